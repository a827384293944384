package store

import (
	"errors"
	"testing"
)

func TestLifeOfAMessage(t *testing.T) {
	h := newHarness(t)
	n := h.accept(message("shop"))[0]
	st := h.want(n, StateAccepted, ActionSend)
	if st.DueAt != t0 || st.AcceptedAt != t0 || st.Revision != 1 {
		t.Fatalf("initial status = %+v, want revision 1, accepted and due at t0", st)
	}
	due, err := h.due(ActionSend, "shop", t0, 10)
	if err != nil || len(due) != 1 || due[0].Number != n || due[0].Message.Text != "your code is 1" {
		t.Fatalf("due messages = %+v, %v; want the accepted message", due, err)
	}

	h.now += 10
	a := h.begin(n)
	if a.ID != 1 || a.OutID != "test-1-1" || !a.Members[0].Granted {
		t.Fatalf("attempt = %+v, want it granted with OutId test-1-1", a)
	}
	h.want(n, StateSending, ActionCall)

	h.now += 50
	if !h.finish(Outcome{Attempt: a.ID, Kind: OutcomeAccepted, BizID: "biz^0", DueAt: h.now + 1000}) {
		t.Fatal("the Finish command had no effect")
	}
	h.want(n, StateSent, ActionReport)
	for name, find := range map[string]func() (Attempt, error){
		"OutId": func() (Attempt, error) { return h.AttemptByOutID("test-1-1") },
		"BizId": func() (Attempt, error) { return h.AttemptByBizID("biz^0") },
	} {
		if got, err := find(); err != nil || got.ID != a.ID || got.Members[0].Number != n || got.Route != "main" {
			t.Errorf("attempt by %s = %+v, %v; want the message's attempt", name, got, err)
		}
	}

	h.now += 900
	r := DeliveryReport{Number: n, Attempt: a.ID, Ending: EndDelivered, Err: "000", DoneAt: h.now - 300}
	if code := h.report(r); code != ReportApplied {
		t.Fatalf("report result = %d, want ReportApplied", code)
	}
	st = h.want(n, StateFinal, 0)
	if st.Ending != EndDelivered || st.Err != "000" || st.DoneAt != h.now-300 || st.Receipt != 1 {
		t.Fatalf("final status = %+v, want the report's values and receipt 1", st)
	}
	m, _, _ := h.Lookup(n)
	if m.Text != "" || m.Params != "" {
		t.Fatal("the text of a final message was not erased")
	}
	if m.Dest.Addr != "8613800000000" || m.TemplateCode != "SMS_1" {
		t.Fatalf("final message = %+v, want its destination and template to be kept", m)
	}
	if _, err := h.AttemptByBizID("biz^0"); !errors.Is(err, ErrNotFound) {
		t.Errorf("AttemptByBizID after the message is final: error = %v, want ErrNotFound", err)
	}
	if code := h.report(r); code != ReportDuplicate {
		t.Errorf("result of the repeated report = %d, want ReportDuplicate", code)
	}

	box := h.outbox("shop")
	if len(box) != 1 {
		t.Fatalf("outbox entries = %d, want 1", len(box))
	}
	want := Receipt{
		Seq: 1, Account: "shop", Number: n, Origin: m.Origin, Source: m.Source, Dest: m.Dest, ServiceType: "CMT", DataCoding: 8,
		Ending: EndDelivered, Err: "000", AcceptedAt: t0, DoneAt: h.now - 300, QueuedAt: h.now,
	}
	if box[0] != want {
		t.Errorf("receipt:\n got %+v\nwant %+v", box[0], want)
	}
	if got := h.apply(&Delivered{brief: true, Account: "shop", Seqs: []uint64{1, 1, 99}}).(*DeliveredResult).Applied; got != 1 {
		t.Errorf("DeliveredResult.Applied = %d, want 1", got)
	}
	if box := h.outbox("shop"); len(box) != 0 || len(h.OutboxAccounts()) != 0 {
		t.Errorf("after delivery: outbox entries = %d, accounts = %v; want none", len(box), h.OutboxAccounts())
	}
}

// TestOutcomes applies every possible outcome of an API call to a message. The message is in
// StateSending or, after a leader change, in StateUncertain.
func TestOutcomes(t *testing.T) {
	tests := []struct {
		name      string
		uncertain bool // whether the leader changes before the outcome arrives
		outcome   Outcome
		state     State
		action    Action
		applied   bool
	}{
		{"accepted", false, Outcome{Kind: OutcomeAccepted, DueAt: t0 + 5000}, StateSent, ActionReport, true},
		{"rejected", false, Outcome{Kind: OutcomeRejected, Ending: EndRejected, Err: "033"}, StateFinal, 0, true},
		{"retry", false, Outcome{Kind: OutcomeRetry, DueAt: t0 + 5000}, StateRetry, ActionSend, true},
		{"uncertain", false, Outcome{Kind: OutcomeUncertain, DueAt: t0 + 5000}, StateUncertain, ActionResolve, true},
		{"accepted late", true, Outcome{Kind: OutcomeAccepted, DueAt: t0 + 5000}, StateSent, ActionReport, true},
		{"rejected late", true, Outcome{Kind: OutcomeRejected, Ending: EndRejected}, StateFinal, 0, true},
		{"retry late", true, Outcome{Kind: OutcomeRetry, DueAt: t0 + 5000}, StateRetry, ActionSend, true},
		{"uncertain late", true, Outcome{Kind: OutcomeUncertain, DueAt: t0 + 5000}, StateUncertain, ActionResolve, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h := newHarness(t)
			n := h.accept(message("shop"))[0]
			a := h.begin(n)
			if tt.uncertain {
				h.apply(&Lead{Node: "n2", DueAt: t0 + 100})
				h.want(n, StateUncertain, ActionResolve)
			}
			tt.outcome.Attempt = a.ID
			if got := h.finish(tt.outcome); got != tt.applied {
				t.Errorf("the outcome was applied: %t, want %t", got, tt.applied)
			}
			st := h.want(n, tt.state, tt.action)
			if tt.applied && tt.action != 0 && st.DueAt != t0+5000 {
				t.Errorf("DueAt = t0%+d, want the command's DueAt", st.DueAt-t0)
			}
			if h.finish(tt.outcome) {
				t.Error("repeating the outcome had an effect")
			}
		})
	}
}

func TestRetriedAttemptLeavesNewOneAlone(t *testing.T) {
	h := newHarness(t)
	n := h.accept(message("shop"))[0]
	first := h.begin(n)
	h.finish(Outcome{Attempt: first.ID, Kind: OutcomeUncertain, DueAt: t0})
	h.apply(&Found{Items: []FoundItem{{Number: n, Revision: h.status(n).Revision, Retry: true, DueAt: t0}}})
	h.want(n, StateRetry, ActionSend)
	second := h.begin(n)
	if second.ID != first.ID+1 || h.status(n).Tries != 2 {
		t.Fatalf("second attempt: ID = %d, Tries = %d; want 2 and 2", second.ID, h.status(n).Tries)
	}
	if h.finish(Outcome{Attempt: first.ID, Kind: OutcomeRejected, Ending: EndRejected}) {
		t.Error("the outcome of the first attempt was applied to the second attempt")
	}
	h.want(n, StateSending, ActionCall)
	// A late delivery report shows that the first attempt succeeded.
	if code := h.report(DeliveryReport{Number: n, Attempt: first.ID, Ending: EndDelivered}); code != ReportApplied {
		t.Errorf("delivery report for the first attempt: got result %d, want ReportApplied", code)
	}
	h.want(n, StateFinal, 0)
	// The message is already final, so the outcome of the second attempt does not change the
	// message. The store still records the BizID, the provider's id for that attempt.
	h.finish(Outcome{Attempt: second.ID, Kind: OutcomeAccepted, BizID: "b2", DueAt: t0})
	h.want(n, StateFinal, 0)
	if a, err := h.Attempt(second.ID); err != nil || a.BizID != "b2" {
		t.Errorf("second attempt = %+v, %v; want BizID b2", a, err)
	}
}

func TestBeginGrantsOnlyWhatItNames(t *testing.T) {
	h := newHarness(t)
	m := message("shop")
	expired, later := m, m
	expired.Expires = t0 + 100
	later.SendAt = t0 + 5000
	n := h.accept(m, expired, later, m)
	h.now += 100
	a := BeginAttempt{CallBy: h.now + 1000, Charges: -1, Members: []BeginMember{
		{Number: n[0], Revision: 1, Charges: -1},
		{Number: n[0], Revision: 1, Charges: -1}, // the same message again
		{Number: n[1], Revision: 1, Charges: -1}, // expires exactly now
		{Number: n[2], Revision: 1, Charges: -1}, // not due yet
		{Number: n[3], Revision: 2, Charges: -1}, // wrong revision
		{Number: 999, Revision: 1, Charges: -1},  // no such message
	}}
	r := h.apply(&Begin{Attempts: []BeginAttempt{a, {Charges: -1, Members: a.Members[1:]}}}).(*BeginResult)
	for i, m := range r.Attempts[0].Members {
		if m.Granted != (i == 0) || m.Limit != -1 {
			t.Errorf("result for message %d = %+v, want Limit -1, and Granted only for message 0", i, m)
		}
	}
	if r.Attempts[1].ID != 0 || r.Attempts[1].OutID != "" {
		t.Errorf("attempt ID = %d, want 0 because Begin refused all messages of the attempt", r.Attempts[1].ID)
	}
	if got, _ := h.Attempt(r.Attempts[0].ID); len(got.Members) != 1 {
		t.Errorf("messages in the stored attempt = %d, want 1", len(got.Members))
	}
	h.want(n[1], StateAccepted, ActionSend)
}

// A leader whose clock has jumped forward might try to expire a message early, with a Close
// command. The store ignores that command until the message's expiry time. A message that was
// joined from parts is exempt from this check. The policy may give such a message an earlier
// expiry time, which the store does not know.
func TestCloseCannotExpireAMessageEarly(t *testing.T) {
	h := newHarness(t)
	m := message("shop")
	m.Expires = t0 + 5000
	waits := h.accept(m)[0]
	var parts []Number
	for i := range 2 {
		m := part(1, 2, uint8(i+1), "x")
		m.Expires = t0 + 5000
		parts = append(parts, h.accept(m)...)
	}
	whole := h.status(parts[0]).Whole
	alone := h.accept(part(2, 2, 1, "x"))[0]
	until := h.want(alone, StatePart, ActionParts).DueAt
	expire := func(n Number) int {
		c := &Close{Items: []CloseItem{{Number: n, Revision: h.status(n).Revision, Ending: EndExpired}}}
		return h.apply(c).(*CloseResult).Applied
	}
	steps := []struct {
		name string
		n    Number
		at   int64
		want int
	}{
		{"message before its expiry", waits, t0 + 4999, 0},
		{"joined message before its expiry", whole, t0 + 4999, 1},
		{"message at its expiry", waits, t0 + 5000, 1},
		{"incomplete long message before its deadline", alone, until - 1, 0},
		{"incomplete long message at its deadline", alone, until, 1},
	}
	for _, s := range steps {
		h.now = s.at
		if got := expire(s.n); got != s.want {
			t.Errorf("%s: CloseResult.Applied = %d, want %d", s.name, got, s.want)
		}
	}
}

// A Close command makes a message final. TestClose checks which endings the command may set in
// each message state.
func TestClose(t *testing.T) {
	states := map[string]func(h *harness, n Number){
		"accepted": func(*harness, Number) {},
		"sending":  func(h *harness, n Number) { h.begin(n) },
		"sent": func(h *harness, n Number) {
			h.finish(Outcome{Attempt: h.begin(n).ID, Kind: OutcomeAccepted, DueAt: h.now})
		},
		"uncertain": func(h *harness, n Number) {
			h.finish(Outcome{Attempt: h.begin(n).ID, Kind: OutcomeUncertain, DueAt: h.now})
		},
		"retry": func(h *harness, n Number) {
			h.finish(Outcome{Attempt: h.begin(n).ID, Kind: OutcomeRetry, DueAt: h.now})
		},
	}
	allowed := map[string][]Ending{
		"accepted": {EndExpired, EndDeleted, EndRejected, EndUnknown, EndUndeliverable},
		"retry":    {EndExpired, EndDeleted, EndRejected, EndUnknown, EndUndeliverable},
		"sent":     {EndUnknown, EndUndeliverable}, "uncertain": {EndUnknown, EndUndeliverable},
	}
	for name, reach := range states {
		for _, e := range []Ending{EndExpired, EndDeleted, EndRejected, EndUnknown, EndUndeliverable} {
			h := newHarness(t)
			n := h.accept(message("shop"))[0]
			reach(h, n)
			rev := h.status(n).Revision
			if h.apply(&Close{Items: []CloseItem{{Number: n, Revision: rev + 1, Ending: e}}}).(*CloseResult).Applied != 0 {
				t.Errorf("%s: a Close command with the wrong revision was applied", name)
			}
			want := 0
			for _, ok := range allowed[name] {
				if ok == e {
					want = 1
				}
			}
			got := h.apply(&Close{Items: []CloseItem{{Number: n, Revision: rev, Ending: e, Err: "too long an err"}}}).(*CloseResult).Applied
			if got != want {
				t.Errorf("state %s, ending %d: CloseResult.Applied = %d, want %d", name, e, got, want)
			}
			if box := h.outbox("shop"); len(box) != want || want == 1 && (box[0].Ending != e || box[0].Err != "too long") {
				t.Errorf("state %s, ending %d: outbox = %+v, want a matching receipt only if the Close command took effect", name, e, box)
			}
		}
	}
}

func TestReceiptsAsWanted(t *testing.T) {
	for _, wants := range []Wants{0, WantsSuccess, WantsFailure, WantsSuccess | WantsFailure} {
		for _, e := range []Ending{EndDelivered, EndUndeliverable} {
			h := newHarness(t)
			m := message("shop")
			m.Wants, m.KeepText = wants, true
			n := h.accept(m)[0]
			a := h.begin(n)
			h.report(DeliveryReport{Number: n, Attempt: a.ID, Ending: e})
			want := 0
			if wants&WantsSuccess != 0 && e == EndDelivered || wants&WantsFailure != 0 && e != EndDelivered {
				want = 1
			}
			if got := len(h.outbox("shop")); got != want {
				t.Errorf("Message.Wants %b, final state %d: receipts = %d, want %d", wants, e, got, want)
			}
			if kept, _, _ := h.Lookup(n); kept.Text != m.Text || kept.Params != m.Params {
				t.Error("KeepText did not keep the text")
			}
		}
	}
}
