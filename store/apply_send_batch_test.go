package store

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
)

// acceptFor accepts one message for each argument. batchPhone converts the argument to a phone
// number.
func (h *harness) acceptFor(phones ...int) []Number {
	h.t.Helper()
	messages := make([]Message, len(phones))
	for i := range phones {
		messages[i] = message("shop")
		messages[i].Phone = batchPhone(phones[i])
	}
	return h.accept(messages...)
}

func batchPhone(i int) string { return fmt.Sprintf("138%08d", i) }

// phoneCharge returns a Charge that counts one message against the phone number's per-minute
// limit.
func phoneCharge(phone string, limit uint32) []Charge {
	return []Charge{{Key: PhoneKeyPrefix + phone, Amount: 1, Rules: []Rule{{Kind: RuleWindow, Limit: limit, Period: 60_000, Offset: utc8}}}}
}

// routeCharge returns the Charges that count one API call against the route's limits. The
// limits allow a burst of two calls, and then one call per second.
func routeCharge() []Charge {
	return []Charge{
		{Key: "calls/main", Amount: 1, Rules: []Rule{{Kind: RuleWindow, Limit: 1000, Period: 60_000}}},
		{Key: "route/main", Amount: 1, Rules: []Rule{{Kind: RuleBucket, Limit: 1, Burst: 2, Period: 1000}}},
	}
}

// beginCall begins one API call for the given messages. The call counts against the route's
// limits. Each message counts against the limit of its phone number.
func (h *harness) beginCall(numbers ...Number) BegunAttempt {
	h.t.Helper()
	a := BeginAttempt{Route: "main", CallBy: h.now + 30_000}
	c := &Begin{Charges: [][]Charge{routeCharge()}}
	for i, n := range numbers {
		m, st, err := h.Lookup(n)
		if err != nil {
			h.t.Fatal(err)
		}
		c.Charges = append(c.Charges, phoneCharge(m.Phone, 1))
		a.Members = append(a.Members, BeginMember{Number: n, Revision: st.Revision, Phone: m.Phone, Charges: i + 1})
	}
	c.Attempts = []BeginAttempt{a}
	return h.apply(c).(*BeginResult).Attempts[0]
}

func granted(a BegunAttempt) (which []int) {
	for i, m := range a.Members {
		if m.Granted {
			which = append(which, i)
		}
	}
	return which
}

// An API call counts once against the route's limit, even if it carries several messages. If
// the store refuses every message in the call, the call does not count at all.
func TestCallIsChargedOnce(t *testing.T) {
	h := newHarness(t)
	n := h.acceptFor(1, 2, 1, 2, 3)
	first := h.beginCall(n[0], n[1])
	if got := granted(first); !slices.Equal(got, []int{0, 1}) || first.Limit != -1 || first.Again != 0 {
		t.Fatalf("first call = %+v, want both messages granted", first)
	}
	if got := h.beginCall(n[0]); got.ID != 0 || got.Limit != -1 {
		t.Fatalf("message is already being sent: beginCall = %+v, want ID 0 and Limit -1", got)
	}
	// Both phone numbers have reached their limit. The messages wait for the next minute, and
	// the call does not count against the route's limit.
	late := h.beginCall(n[2], n[3])
	if late.ID != 0 || late.Limit != -1 || late.Members[0].Limit != 0 || late.Members[0].DueAt != t0+60_000 {
		t.Fatalf("phone numbers at their limit: beginCall = %+v, want the messages postponed by one minute", late)
	}
	h.apply(&Finish{brief: true, Outcomes: []Outcome{{Attempt: first.ID, Kind: OutcomeRetry, DueAt: h.now}}})
	// The first API call failed, so its messages no longer count against the per-phone limits.
	if second := h.beginCall(n[0], n[1]); len(granted(second)) != 2 {
		t.Fatalf("second call = %+v, want both messages granted", second)
	}

	was := h.status(n[4])
	sum := h.machine.meta.nextSend
	refused := h.beginCall(n[4])
	// Failed API calls still count against the route's limit. So the two earlier calls have
	// used up the burst.
	want := BegunAttempt{Limit: 1, Again: t0 + 1000, Members: []BegunMember{{Limit: -1}}}
	if !reflect.DeepEqual(refused, want) {
		t.Errorf("route at its rate limit: beginCall = %+v, want %+v", refused, want)
	}
	if st := h.status(n[4]); st != was || h.machine.meta.nextSend != sum {
		t.Errorf("status after a refused call = %+v, want the unchanged status %+v", st, was)
	}
	h.restart()
	h.now = refused.Again - 1
	if got := h.beginCall(n[4]); got.Limit != 1 || got.Again != refused.Again {
		t.Errorf("1 ms before the retry time: beginCall = %+v, want the same refusal", got)
	}
	h.now = refused.Again
	if got := h.beginCall(n[4]); len(granted(got)) != 1 {
		t.Errorf("call at the retry time = %+v, want one message granted", got)
	}
}

// A rate limit of 0 never allows an API call. The store must still return a retry time, because
// the operator might raise the limit.
func TestCallThatNeverFits(t *testing.T) {
	h := newHarness(t)
	n := h.accept(message("shop"))[0]
	c := &Begin{
		Charges:  [][]Charge{{{Key: "route/off", Amount: 1, Rules: []Rule{{Kind: RuleBucket, Period: 1000}}}}},
		Attempts: []BeginAttempt{{Members: []BeginMember{{Number: n, Revision: 1, Charges: -1}}}},
	}
	if got := h.apply(c).(*BeginResult).Attempts[0]; got.Limit != 0 || got.Again != h.now+blockedRetryDelay || got.ID != 0 {
		t.Errorf("call = %+v, want a refusal with a retry after blockedRetryDelay", got)
	}
}

// A batch is one API call that carries several messages, its members. The members share one
// BizId, the provider's id for the call. But each member has its own delivery report, status
// query and receipt.
func TestBatchIsResolvedOneByOne(t *testing.T) {
	h := newHarness(t)
	n := h.acceptFor(0, 1, 2, 3, 4)
	a := h.beginCall(n...)
	h.finish(Outcome{Attempt: a.ID, Kind: OutcomeUncertain, DueAt: h.now})
	for _, n := range n {
		h.want(n, StateUncertain, ActionResolve)
	}
	byPhone := func(phone string) Number {
		call, err := h.AttemptByOutID(a.OutID)
		if err != nil {
			t.Fatal(err)
		}
		i := slices.IndexFunc(call.Members, func(m Member) bool { return m.Phone == phone })
		return call.Members[i].Number
	}
	if code := h.report(DeliveryReport{Number: byPhone(batchPhone(2)), Attempt: a.ID, Ending: EndDelivered, Err: "000"}); code != ReportApplied {
		t.Fatalf("report result = %d, want ReportApplied", code)
	}
	h.want(n[2], StateFinal, 0)
	found := &Found{Items: []FoundItem{
		{Number: n[0], Sent: true, DueAt: h.now + 100}, {Number: n[1], Retry: true, DueAt: h.now}, {Number: n[3], DueAt: h.now + 200},
		{Number: n[2], Retry: true, DueAt: h.now}, // this message is already final
	}}
	for i := range found.Items {
		found.Items[i].Revision = h.status(found.Items[i].Number).Revision
	}
	if got := h.apply(found).(*FoundResult).Applied; got != 3 {
		t.Fatalf("FoundResult.Applied = %d, want 3", got)
	}
	h.want(n[0], StateSent, ActionReport)
	h.want(n[1], StateRetry, ActionSend)
	for i := range n {
		if h.status(n[i]).Alone {
			t.Errorf("member %d: Status.Alone = true after a lost response, want false", i)
		}
	}
	h.want(n[4], StateUncertain, ActionResolve)

	// The API's response to the batch arrives late. The store records the BizId, and moves the
	// remaining uncertain members to StateSent.
	h.finish(Outcome{Attempt: a.ID, Kind: OutcomeAccepted, BizID: "b^0", DueAt: h.now + 500})
	h.want(n[3], StateSent, ActionReport)
	h.want(n[4], StateSent, ActionReport)
	h.want(n[1], StateRetry, ActionSend)
	other := h.begin(h.acceptFor(9)...)
	if code := h.report(DeliveryReport{Number: n[4], Attempt: other.ID, Ending: EndDelivered}); code != ReportMismatch {
		t.Errorf("delivery report with the wrong attempt: got result %d, want ReportMismatch", code)
	}
	for _, i := range []int{0, 3, 4} {
		if call, err := h.AttemptByBizID("b^0"); err != nil || call.ID != a.ID {
			t.Errorf("before the delivery report for member %d: AttemptByBizID = %+v, %v; want the batch call", i, call, err)
		}
		if code := h.report(DeliveryReport{Number: byPhone(batchPhone(i)), Attempt: a.ID, Ending: EndUndeliverable, Err: "001"}); code != ReportApplied {
			t.Errorf("delivery report for member %d: got result %d, want ReportApplied", i, code)
		}
	}
	var receipts []Number
	for _, r := range h.outbox("shop") {
		receipts = append(receipts, r.Number)
	}
	if want := []Number{n[2], n[0], n[3], n[4]}; !slices.Equal(receipts, want) {
		t.Errorf("messages with receipts = %v, want %v", receipts, want)
	}

	// The batch did not send n[1], so the per-phone limit allows a retry.
	again := h.beginCall(n[1])
	if len(granted(again)) != 1 {
		t.Fatalf("retry of a single member = %+v, want it granted", again)
	}
	if _, err := h.AttemptByBizID("b^0"); !errors.Is(err, ErrNotFound) {
		t.Errorf("AttemptByBizID after all messages of the call are resolved: error = %v, want ErrNotFound", err)
	}
}

// Once Status.Alone is set, the message never again shares an API call with other messages.
func TestMessageMarkedAloneIsNeverBatched(t *testing.T) {
	h := newHarness(t)
	n := h.accept(message("shop"), message("shop"), message("shop"))
	a := h.begin(n[0], n[1])
	h.finish(Outcome{Attempt: a.ID, Kind: OutcomeRetry, Alone: true, DueAt: h.now})
	h.restart()
	if due, err := h.due(ActionSend, "shop", h.now, 9); err != nil || len(due) != 3 || !due[0].Status.Alone || !due[1].Status.Alone || due[2].Status.Alone {
		t.Fatalf("due messages = %+v, %v; want 3, with Alone set on the first two", due, err)
	}
	revision := h.status(n[0]).Revision
	if got := h.begin(n[0], n[2]); !slices.Equal(granted(got), []int{1}) || got.Members[0].Limit != -1 {
		t.Errorf("two messages, only the first has Status.Alone: got %+v, want only the second granted", got)
	}
	if got := h.begin(n[0], n[1]); got.ID != 0 || h.status(n[0]).Revision != revision {
		t.Errorf("two messages, both have Status.Alone: got %+v, want none granted", got)
	}
	a = h.begin(n[0])
	if len(granted(a)) != 1 {
		t.Fatalf("one message that has Status.Alone: got %+v, want the message granted", a)
	}
	h.finish(Outcome{Attempt: a.ID, Kind: OutcomeRetry, DueAt: h.now})
	if !h.status(n[0]).Alone {
		t.Error("a retry cleared Status.Alone")
	}
	a = h.begin(n[1])
	h.finish(Outcome{Attempt: a.ID, Kind: OutcomeUncertain, DueAt: h.now})
	h.apply(&Found{Items: []FoundItem{{Number: n[1], Revision: h.status(n[1]).Revision, Retry: true, DueAt: h.now}}})
	if st := h.want(n[1], StateRetry, ActionSend); !st.Alone {
		t.Error("the Found command cleared Status.Alone")
	}
	// If a call for a single message has an unknown outcome, Status.Alone is not set.
	single := h.accept(message("shop"))[0]
	a = h.begin(single)
	h.finish(Outcome{Attempt: a.ID, Kind: OutcomeUncertain, Alone: true, DueAt: h.now})
	h.apply(&Found{Items: []FoundItem{{Number: single, Revision: h.status(single).Revision, Retry: true, DueAt: h.now}}})
	if st := h.want(single, StateRetry, ActionSend); st.Alone {
		t.Error("Status.Alone = true after an uncertain call for one message, want false")
	}
	// One bad message can make a whole batch fail. Here a status query shows that a message of
	// a failed batch was not sent. That message must be retried in a separate API call.
	several := h.acceptFor(5, 6)
	a = h.beginCall(several...)
	h.finish(Outcome{Attempt: a.ID, Kind: OutcomeUncertain, Alone: true, DueAt: h.now})
	h.apply(&Found{Items: []FoundItem{{Number: several[0], Revision: h.status(several[0]).Revision, Retry: true, DueAt: h.now}}})
	if st := h.want(several[0], StateRetry, ActionSend); !st.Alone {
		t.Error("Status.Alone = false for a message of a failed batch call, want true")
	}
}

// A delivery report identifies its message by the API call and the phone number. So a call must
// not contain the same phone number twice.
func TestOnePhoneOnceInACall(t *testing.T) {
	h := newHarness(t)
	n := h.accept(message("shop"), message("shop"))
	a := BeginAttempt{Charges: -1}
	for _, n := range n {
		a.Members = append(a.Members, BeginMember{Number: n, Revision: 1, Phone: "13800000000", Charges: -1})
	}
	got := h.apply(&Begin{Attempts: []BeginAttempt{a}}).(*BeginResult).Attempts[0]
	if !slices.Equal(granted(got), []int{0}) {
		t.Errorf("granted members = %v, want [0]", granted(got))
	}
	if st := h.want(n[1], StateAccepted, ActionSend); st.Revision != 1 {
		t.Errorf("status of the second message = %+v, want revision 1", st)
	}
}
