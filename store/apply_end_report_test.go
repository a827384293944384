package store

import "testing"

func TestFound(t *testing.T) {
	for _, tt := range []struct {
		item   FoundItem
		state  State
		action Action
	}{
		{FoundItem{Sent: true, DueAt: t0 + 9}, StateSent, ActionReport},
		{FoundItem{Retry: true, DueAt: t0 + 9}, StateRetry, ActionSend},
		{FoundItem{DueAt: t0 + 9}, StateUncertain, ActionResolve},
	} {
		h := newHarness(t)
		n := h.accept(message("shop"))[0]
		a := h.begin(n)
		tt.item.Number, tt.item.Revision = n, h.status(n).Revision
		if h.apply(&Found{Items: []FoundItem{tt.item}}).(*FoundResult).Applied != 0 {
			t.Error("the Found command was applied while the API call was running")
		}
		h.finish(Outcome{Attempt: a.ID, Kind: OutcomeUncertain, DueAt: t0})
		if h.apply(&Found{Items: []FoundItem{tt.item}}).(*FoundResult).Applied != 0 {
			t.Error("a Found command with the wrong revision was applied")
		}
		tt.item.Revision = h.status(n).Revision
		if h.apply(&Found{Items: []FoundItem{tt.item}}).(*FoundResult).Applied != 1 {
			t.Error("a valid Found command was not applied")
		}
		if st := h.want(n, tt.state, tt.action); st.DueAt != t0+9 {
			t.Errorf("DueAt = t0%+d, want the command's DueAt", st.DueAt-t0)
		}
	}
}

// A receipt's done date must lie between the time of acceptance and the current time. The
// provider has its own clock and can report a time outside this range. The store then clamps
// the time.
func TestDoneDateIsPlausible(t *testing.T) {
	for _, tt := range []struct {
		name           string
		reported, want int64
	}{
		{"as reported", t0 + 300, t0 + 300},
		{"not given", 0, t0 + 1000},
		{"before the message was accepted", t0 - 700, t0},
		{"from the future", t0 + 5000, t0 + 1000},
	} {
		h := newHarness(t)
		n := h.accept(message("shop"))[0]
		a := h.begin(n)
		h.now += 1000
		h.report(DeliveryReport{Number: n, Attempt: a.ID, Ending: EndDelivered, DoneAt: tt.reported})
		if st, r := h.status(n), h.outbox("shop")[0]; st.DoneAt != tt.want || r.DoneAt != tt.want {
			t.Errorf("%s: Status.DoneAt = t0%+d, Receipt.DoneAt = t0%+d; want t0%+d", tt.name, st.DoneAt-t0, r.DoneAt-t0, tt.want-t0)
		}
	}
}

func TestReportsThatDoNotMatch(t *testing.T) {
	h := newHarness(t)
	n := h.accept(message("shop"), message("shop"))
	a := h.begin(n[0])
	for _, r := range []DeliveryReport{
		{Number: n[1], Attempt: a.ID, Ending: EndDelivered}, // the message does not belong to the attempt
		{Number: n[0], Attempt: 99, Ending: EndDelivered},   // no such attempt
		{Number: 999, Attempt: a.ID, Ending: EndDelivered},  // no such message
	} {
		if code := h.report(r); code != ReportMismatch {
			t.Errorf("result of the report %+v = %d, want ReportMismatch", r, code)
		}
	}
}

func TestOrphans(t *testing.T) {
	h := newHarness(t)
	n := h.accept(message("shop"))[0]
	a := h.begin(n)
	early := DeliveryReport{BizID: "b1", Phone: "13800000000", Ending: EndDelivered, DoneAt: t0 + 5}
	if code := h.report(early); code != ReportOrphaned {
		t.Fatalf("result of an early report = %d, want ReportOrphaned", code)
	}
	h.finish(Outcome{Attempt: a.ID, Kind: OutcomeAccepted, BizID: "b1", DueAt: t0})
	h.restart()
	got, err := h.Orphans("b1")
	early.Orphan = 1
	if err != nil || len(got) != 1 || got[0] != early {
		t.Fatalf("Orphans = %+v, %v; want the early report", got, err)
	}
	r := got[0]
	if code := h.report(r); code != ReportOrphaned {
		t.Errorf("stored report without a message number: got result %d, want ReportOrphaned", code)
	}
	if f := h.Figures(); f.Orphans != 1 {
		t.Errorf("got %d unmatched reports after applying the same report twice, want 1", f.Orphans)
	}
	r.Number, r.Attempt = n, a.ID
	if code := h.report(r); code != ReportApplied {
		t.Errorf("stored report with a message number: got result %d, want ReportApplied", code)
	}
	for _, phone := range []string{"13800000001", "13800000002"} {
		h.report(DeliveryReport{BizID: "batch", Phone: phone, Ending: EndDelivered})
	}
	if f := h.Figures(); f.Orphans != 2 {
		t.Errorf("got %d unmatched reports, want the 2 of the batch", f.Orphans)
	}
	if got, _ := h.Orphans("b1"); len(got) != 0 {
		t.Errorf("the stored report was not deleted after it was applied")
	}
	h.report(DeliveryReport{BizID: "b2", Ending: EndDelivered})
	h.now += keptOrphans + 1
	h.apply(&Purge{Limit: 10})
	if got, _ := h.Orphans("b2"); len(got) != 0 {
		t.Errorf("Purge did not delete an unmatched report older than 72 h")
	}
}
