package store

import (
	"fmt"
	"slices"
	"testing"
)

func heard(account string, digest byte, keepFor int64) IncomingItem {
	return IncomingItem{
		Account: account, Digest: [16]byte{3: digest}, KeepFor: keepFor, Source: Address{1, 1, "8613800000000"}, Dest: Address{5, 0, "10690000"},
		ReplyState: "MO", Text: fmt.Sprint("退订", digest), At: t0 - 500,
	}
}

func (h *harness) hear(items ...IncomingItem) []bool {
	h.t.Helper()
	return h.apply(&Incoming{Items: items}).(*IncomingResult).Taken
}

// Incoming (mobile-originated) messages and receipts wait in the same queue, the account's
// outbox. The Delivered command removes both kinds of entry.
func TestIncomingEntersTheOutbox(t *testing.T) {
	h := newest(t)
	wake, cancel := h.Watch(WatchOutbox)
	defer cancel()
	finish := func() {
		n := h.accept(message("shop"))[0]
		h.apply(&Close{Items: []CloseItem{{Number: n, Revision: 1, Ending: EndRejected, Err: "1"}}})
		<-wake
	}
	finish()
	h.now += 1000
	if got := h.hear(heard("shop", 1, 1000), heard("bank", 2, 1000)); !slices.Equal(got, []bool{true, true}) {
		t.Fatalf("IncomingResult.Taken = %v, want true for new messages and false for duplicates", got)
	}
	select {
	case <-wake:
	default:
		t.Error("the watcher was not notified of the new outbox entries")
	}
	finish()
	for range 2 {
		box := h.outbox("shop")
		if len(box) != 3 || box[0].Incoming || !box[1].Incoming || box[2].Incoming || box[0].Seq >= box[1].Seq || box[1].Seq >= box[2].Seq {
			t.Fatalf("outbox = %+v, want a receipt, an incoming message and a receipt", box)
		}
		want := Receipt{
			Seq: box[1].Seq, Account: "shop", Incoming: true, ByPhone: true, Text: "退订1", Source: Address{1, 1, "8613800000000"}, Dest: Address{5, 0, "10690000"},
			ReplyState: "MO", AcceptedAt: t0 - 500, QueuedAt: t0 + 1000,
		}
		if box[1] != want {
			t.Errorf("entry %+v\nwant %+v", box[1], want)
		}
		if f := h.Figures(); f.Outbox != 2 || f.Incoming != 2 || f.OldestOutbox != t0 || !slices.Equal(h.OutboxAccounts(), []string{"bank", "shop"}) {
			t.Errorf("figures = %+v, accounts = %v; want 2 receipts and 2 incoming messages, for bank and shop", f, h.OutboxAccounts())
		}
		h.restart()
	}
	seqs := []uint64{h.outbox("shop")[0].Seq, h.outbox("shop")[1].Seq}
	if r := h.apply(&Delivered{brief: true, Account: "shop", Seqs: append(seqs, seqs...)}).(*DeliveredResult); r.Applied != 2 {
		t.Errorf("DeliveredResult.Applied = %d, want 2", r.Applied)
	}
	if f := h.Figures(); f.Outbox != 1 || f.Incoming != 1 || f.OldestOutbox != t0+1000 {
		t.Errorf("Figures = %+v, want delivered entries to be excluded", f)
	}
	h.apply(&Delivered{brief: true, Account: "bank", Seqs: []uint64{h.outbox("bank")[0].Seq}})
	if f := h.Figures(); f.Incoming != 0 || len(h.OutboxAccounts()) != 1 {
		t.Errorf("Figures = %+v, want delivered entries to be excluded", f)
	}
}

// The store ignores an incoming message if it saw the same digest during the last KeepFor
// milliseconds. This applies even to another account, and after a restart. A later repeat
// counts as a new message.
func TestIncomingComesAgain(t *testing.T) {
	h := newest(t)
	if got := h.hear(heard("shop", 1, 1000), heard("shop", 1, 1000), heard("bank", 1, 1000), heard("shop", 0, 1000), heard("shop", 0, 1000)); !slices.Equal(got, []bool{true, false, false, true, true}) {
		t.Errorf("IncomingResult.Taken = %v, want true for new messages and false for duplicates", got)
	}
	for _, step := range []struct {
		at   int64
		want bool
	}{{999, false}, {1000, true}, {1999, false}, {2000, true}} {
		h.now = t0 + step.at
		h.restart()
		if got := h.hear(heard("shop", 1, 1000)); got[0] != step.want {
			t.Errorf("message repeated after %d ms: unexpected IncomingResult.Taken = %t", step.at, got[0])
		}
	}
	if got := h.hear(heard("shop", 1, 5000)); got[0] {
		t.Error("a duplicate with a longer KeepFor was stored")
	}
}

// The store keeps a digest of each incoming message to detect duplicates. Two store commands,
// Purge and Incoming, remove expired digests. The digests must disappear from memory and from
// the database file.
func TestIncomingIsForgotten(t *testing.T) {
	h := newest(t)
	for i := range byte(20) {
		h.hear(heard("shop", i+1, 1000))
	}
	h.now += 1000
	for i := range byte(5) {
		h.hear(heard("shop", 100+i, 1000))
	}
	if n := len(h.machine.heard); n != 20-10+5 {
		t.Errorf("the store has %d digests after Incoming, want 15", n)
	}
	h.apply(&Purge{Before: h.now})
	h.restart()
	if n := len(h.machine.heard); n != 5 {
		t.Errorf("the store has %d digests after Purge, want 5", n)
	}
}

// Until the cluster version rises, a member of the previous release must reach the same state.
func TestRefusedIncomingIsHeldFromItsVersion(t *testing.T) {
	for version, wantHeld := range map[uint64]int{RepliesVersion - 1: 0, RepliesVersion: 1} {
		h := newHarness(t)
		h.apply(&Raise{Version: version})
		h.hear(heard("shop", 1, 0))
		entry := h.outbox("shop")[0]
		h.now += 1000
		refusal := &Delivered{Account: "shop", Seqs: []uint64{entry.Seq}, Statuses: []uint32{0x65}}
		h.apply(refusal)
		h.apply(refusal) // a retry of the proposal
		h.restart()
		held := h.outbox(NoOwner)
		if len(held) != wantHeld || len(h.outbox("shop")) != 0 || entry.ByPhone != (version == RepliesVersion) {
			t.Fatalf("version %d: the entry %+v has left %+v, want %d held", version, entry, held, wantHeld)
		}
		if wantHeld > 0 && (held[0].RefusedBy != "shop" || held[0].Text != entry.Text || held[0].QueuedAt != entry.QueuedAt) {
			t.Errorf("held entry = %+v, want %+v with RefusedBy", held[0], entry)
		}
	}
}
