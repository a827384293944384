package bridgetest

import (
	"context"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// biz returns a delivery report with a BizID but no OutID. Both ids identify the API call that
// sent the SMS. The provider assigns the BizID, and the bridge assigns the OutID.
func (f *fleet) biz(bizID string) []provider.IncomingReport {
	return []provider.IncomingReport{{BizID: bizID, Phone: "13800138000", Ending: store.EndDelivered, Err: "000", DoneAt: time.Now()}}
}

// The helper "ended" checks that message n was delivered, and that the store has no unmatched
// reports.
func (f *fleet) ended(n store.Number) {
	f.t.Helper()
	_, st, err := f.book.Lookup(n)
	if err != nil || st.State != store.StateFinal || st.Ending != store.EndDelivered {
		f.t.Errorf("message: State = %v, Ending = %d, error = %v; want delivered", st.State, st.Ending, err)
	}
	if list, err := f.book.OrphansAfter(0, 10); err != nil || len(list) != 0 {
		f.t.Errorf("unmatched reports = %d (%v), want 0", len(list), err)
	}
}

// TestReportToANodeThatLags sends a delivery report to a lagging node. That node does not know
// yet that the SMS was sent. The report must still be matched to its message.
func TestReportToANodeThatLags(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.at(3).hold()
		n := f.at(2).bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		done := make(chan error, 1)
		go func() { done <- f.at(3).Report(context.Background(), f.biz("biz^1")) }()
		pass(time.Second)
		f.at(3).release()
		if err := <-done; err != nil {
			t.Fatal(err)
		}
		f.ended(n)
		if got := f.at(3).metric("reports_total", "result=orphaned"); got != 0 {
			t.Errorf("%v reports were counted as unmatched, want 0", got)
		}
	})
}

// TestEarlyReportsAreFound checks that the leader matches a delivery report to its message. The
// leader needs the BizID from the API's answer for this. The subtests commit the report and the
// answer in either order, some through a lagging node.
func TestEarlyReportsAreFound(t *testing.T) {
	t.Run("a lagging node commits the report after the answer", func(t *testing.T) {
		inFleet(t, 3, func(t *testing.T, f *fleet) {
			n := f.at(2).bind("any", smpp.Transmitter).accepted("hello")
			f.at(3).hold()
			pass(time.Second)
			if err := f.at(3).Report(t.Context(), f.biz("biz^1")); err != nil {
				t.Fatal(err)
			}
			pass(2 * time.Second)
			f.ended(n)
		})
	})
	t.Run("a lagging former leader commits the answer after the report", func(t *testing.T) {
		inFleet(t, 3, func(t *testing.T, f *fleet) {
			answered, answer := f.at(1).gate()
			f.api.send = func(provider.Call) provider.Answer {
				<-answered
				return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}
			}
			n := f.at(2).bind("any", smpp.Transmitter).accepted("hello")
			pass(time.Second)
			f.lead(f.at(2))
			f.at(1).hold()
			pass(time.Second)
			if err := f.at(3).Report(t.Context(), f.biz("biz^1")); err != nil {
				t.Fatal(err)
			}
			// Give the leader time to try matching the report before the API answers.
			pass(2 * time.Second)
			answer()
			pass(12 * time.Second)
			f.ended(n)
		})
	})
	t.Run("report and answer are committed before the new leader starts", func(t *testing.T) {
		inFleet(t, 3, func(t *testing.T, f *fleet) {
			n := f.at(2).bind("any", smpp.Transmitter).accepted("hello")
			pass(time.Second)
			f.lead(nil)
			// Store more unrelated reports than the leader reads at one time.
			for range 1000 {
				f.keep("", "biz^0")
			}
			f.keep("", "biz^1")
			f.lead(f.at(3))
			pass(time.Second)
			if _, st, err := f.book.Lookup(n); err != nil || st.State != store.StateFinal {
				t.Errorf("message state = %v, error = %v; want final", st.State, err)
			}
		})
	})
}

// keep stores a delivery report without matching it to a message.
func (f *fleet) keep(outID, bizID string) {
	f.t.Helper()
	d := store.DeliveryReport{OutID: outID, BizID: bizID, Phone: "13800138000", Ending: store.EndDelivered, Err: "000"}
	if _, err := f.commit(&store.Report{Reports: []store.DeliveryReport{d}}); err != nil {
		f.t.Fatal(err)
	}
}

// TestKeptReportNamesItsCall checks that a stored, unmatched report is later matched by its
// OutID.
func TestKeptReportNamesItsCall(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		n := f.at(2).bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		a, err := f.book.Attempt(f.at(1).status(n).Attempt)
		if err != nil {
			t.Fatal(err)
		}
		f.keep(a.OutID, "")
		pass(2 * time.Second)
		f.ended(n)
	})
}

// TestForeignReportsCostNothing stores a delivery report for another system's SMS. The report
// can never be matched, so the leader must not propose Raft commands for it.
func TestForeignReportsCostNothing(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.keep("", "biz^of others")
		before := proposals[*store.Report](f)
		pass(time.Minute)
		if got := proposals[*store.Report](f) - before; got != 0 {
			t.Errorf("%d proposals for a report that matches nothing, want none", got)
		}
	})
}
