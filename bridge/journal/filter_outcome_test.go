package journal

import (
	"errors"
	"strings"
	"testing"

	"smppbridge/store"
)

func TestFilterBySamePhoneTimeAndReceipt(t *testing.T) {
	r := newSearchRig(t, t.TempDir())
	r.hidden, r.cfg.Outboxes = "13700000000", longOutbox(10_005) // more than one page
	r.add(store.Step{Number: 1, Route: "main", Ending: store.EndDelivered})
	r.add(store.Step{Number: 2, Route: "main", Ending: store.EndRejected, Phone: "13911110000"})
	r.add(store.Step{Number: 3, Route: "main"})
	r.add(store.Step{Number: 4, Head: 3, Phone: "13911110000"})
	r.add(store.Step{Number: 5, Phone: r.hidden, Ending: store.EndRejected, Account: "other"})
	r.add(store.Step{Number: 10_006, Phone: "13922220000", Ending: store.EndExpired, Err: "062"})
	r.add(store.Step{Number: 10_005, Phone: "13922220000", Ending: store.EndDeleted, Err: "000"})
	r.commitAndImport()
	for f, want := range map[Filter]string{
		{SamePhone: "0000000001"}:             "[3 1]",
		{SamePhone: "0000000003"}:             "[3 1]",
		{SamePhone: "0000000003.4"}:           "[4 2]",
		{ID: "0000000003.4"}:                  "[4]",
		{State: StateOpen}:                    "[4 3]",
		{Slower: "4s"}:                        "[1]",
		{Slower: "4.5s"}:                      "[]",
		{Receipt: "delivered", Route: "main"}: "[2 1]",
		{Receipt: "refused"}:                  "[]",
		{Receipt: "Waiting", Route: "main"}:   "[3 2]",
		{Receipt: "waiting", Err: "000"}:      "[10005]",
		{Receipt: "waiting", Err: "062"}:      "[]",
		{Code: "Expired", Err: "62"}:          "[10006]",
		{State: "Failed", Code: "cancelled"}:  "[]",
		{Code: "cancelled"}:                   "[10005]",
	} {
		got, counts := r.numbers(f, 1), r.count(f)
		if got != want || int(counts.Total.Accepted) != len(strings.Fields(strings.Trim(want, "[]"))) {
			t.Errorf("filter %+v: messages = %s, count = %d; want %s", f, got, counts.Total.Accepted, want)
		}
	}
	if strings.Contains(r.logged.String(), "unreadable") {
		t.Errorf("a query failed: %s", &r.logged)
	}
	for _, f := range []Filter{{SamePhone: "0000000005"}, {SamePhone: " "}, {Slower: "30"}, {Slower: "-1s"}, {Receipt: "x"}} {
		if _, err := r.Find(t.Context(), Query{Filter: f}); !errors.Is(err, ErrBadQuery) {
			t.Errorf("filter %+v: error = %v, want ErrBadQuery", f, err)
		}
	}
	for receipts, want := range map[longOutbox]error{200_000: nil, 200_001: ErrBadQuery} {
		if _, err := waitingReceipts(receipts+1, "shop"); !errors.Is(err, want) {
			t.Errorf("%d waiting receipts: error = %v, want %v", receipts, err, want)
		}
	}
}

// A longOutbox has a reply, and then the receipts of the messages 2 and up.
type longOutbox uint64

func (longOutbox) OutboxAccounts() []string { return []string{"shop", "other"} }

func (o longOutbox) Outbox(_ string, after uint64, limit int) (page []store.Receipt, _ error) {
	for seq := after + 1; seq <= uint64(o) && len(page) < limit; seq++ {
		page = append(page, store.Receipt{Seq: seq, Number: store.Number(seq), Incoming: seq == 1})
	}
	return page, nil
}
