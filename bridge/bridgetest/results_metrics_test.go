package bridgetest

import (
	"errors"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestResultsCountOnceInACluster checks that only one node counts a message's final state in
// its metrics. The test tries to provoke double counting. It changes the leader, lets a node
// lag, and sends each delivery report to two nodes.
func TestResultsCountOnceInACluster(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		e := f.at(2).bind("any", smpp.Transmitter)
		report := func(ending store.Ending, code string) {
			pass(time.Second)
			calls := f.api.called()
			c := calls[len(calls)-1]
			for _, m := range f.members[:2] {
				r := provider.IncomingReport{OutID: c.OutID, Phone: c.Recipients[0].Phone, Ending: ending, Err: code}
				if err := m.Report(t.Context(), []provider.IncomingReport{r}); err != nil {
					t.Fatal(err)
				}
			}
		}
		f.at(3).hold()
		e.accepted("hello")
		report(store.EndDelivered, "000")
		e.accepted("one ", sar(1, 2, 1))
		e.accepted("two", sar(1, 2, 2))
		report(store.EndDelivered, "000")
		f.at(3).release()
		f.lead(f.at(3))
		e.accepted("hello")
		report(store.EndUndeliverable, "001")
		e.accepted("hello")
		report(store.EndUnknown, "x1")
		n := e.accepted("hello", inAnHour)
		cancel := store.CloseItem{Number: n, Revision: f.at(2).status(n).Revision, Ending: store.EndDeleted}
		if _, err := f.commit(&store.Close{Items: []store.CloseItem{cancel}}); err != nil {
			t.Fatal(err)
		}
		e.accepted("one ", sar(2, 3, 1))
		e.accepted("two", sar(2, 3, 2)) // the third part never comes
		pass(20 * time.Minute)
		for series, want := range map[string]float64{
			"results_total": 6, "template_results_total": 6,
			"results_total account=any state=delivered error=000":          2,
			"results_total state=failed":                                   2,
			"results_total state=unknown error=other":                      1,
			"results_total state=cancelled":                                1,
			"template_results_total template=SMS_2 state=delivered":        2,
			"template_results_total template=SMS_2 state=failed error=001": 1,
			"template_results_total template=other":                        1,

			"handset_seconds": 2, "handset_seconds class=notice route=main": 2,
		} {
			got, words := 0.0, strings.Fields(series)
			for _, m := range f.members {
				got += m.metric(words[0], words[1:]...)
			}
			if got != want {
				t.Errorf("sum of %s over all nodes = %v, want %v", series, got, want)
			}
		}
	})
}

func TestOwnRefusalsBlameNoTemplate(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := bindWithProviders(r)
		noRoute := func(m *smpp.SubmitSM) { m.DestinationAddr = "+447700900123" }
		e.accepted("bye Li", noRoute)
		e.accepted("hello ", sar(1, 2, 1), noRoute)
		e.accepted("Li", sar(1, 2, 2), noRoute)
		e.accepted("no ", sar(2, 2, 1))
		e.accepted("template", sar(2, 2, 2))
		pass(time.Second)
		for series, want := range map[string]float64{
			"results_total error=031": 3, "template_results_total": 0, "recent_failures kind=long_text": 1,
			"unroutable_total": 2, "unroutable_total template=SMS_2": 1, "unroutable_total template=SMS_3": 1,
		} {
			words := strings.Fields(series)
			if got := r.metric(words[0], words[1:]...); got != want {
				t.Errorf("%s = %v, want %v", series, got, want)
			}
		}
	})
}

func TestPhonesLackAReportUntilOneIsPolled(t *testing.T) {
	inPolls(t, func(t *testing.T, r *rig, a *detailsAPI) {
		e := r.bind("any", smpp.Transmitter)
		for _, n := range []int{1, 2, 3, 3} {
			e.accepted("hello", phoneOf(n))
			pass(time.Second)
		}
		r.skim(14 * time.Minute)
		wantValue(t, "phones after 14 minutes", r.metric("unreported_phones"), 0)
		r.skim(2 * time.Minute)
		wantValue(t, "phones after 16 minutes", r.metric("unreported_phones"), 3)
		r.bind("any", smpp.Transmitter).accepted("hello", phoneOf(4))
		pass(time.Second)
		a.end(4)
		r.skim(3 * time.Minute)
		wantValue(t, "phones after a polled report", r.metric("unreported_phones"), 0)
	})
}

func TestExpiredReceiptsOfARemovedAccountAreNotCounted(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		bindWithProviders(r).accepted("bye Li", func(m *smpp.SubmitSM) { m.DestinationAddr, m.RegisteredDelivery = "+447700900123", 1 })
		pass(time.Second)
		r.putPolicy(strings.Replace(providersPolicy, "system_id: any", "system_id: other", 1))
		if r.metric("outbox_receipts") != 1 {
			t.Fatal("no receipt waits")
		}
		r.jump(8, 10*time.Hour)
		pass(20 * time.Second)
		if left, counted := r.metric("outbox_receipts"), r.metric("receipts_total", "result=expired"); left+counted > 0 {
			t.Errorf("receipts = %v, counted as expired = %v; want none", left, counted)
		}
	})
}

func TestUnansweredQueriesProlongARowOfFailedCalls(t *testing.T) {
	for _, queryErr := range []error{nil, errors.New("no answer")} {
		a := &api{
			send: func(provider.Call) provider.Answer {
				return provider.Answer{Kind: store.OutcomeUncertain, Outage: true, Whole: true}
			},
			find: func(string) (provider.Found, error) { return provider.Found{}, queryErr },
		}
		inRig(t, func(t *testing.T, r *rig) {
			r.bind("any", smpp.Transmitter).accepted("hello")
			pass(time.Minute)
			if row := r.metric("route_failed_calls"); row == 0 || (row >= 3) != (queryErr != nil) {
				t.Errorf("after one lost call and queries with the error %v, the row has %v calls", queryErr, row)
			}
		}, func(c *bridge.Config) { c.Sender = a })
	}
}
