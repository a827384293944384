package membercheck

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/configs"
)

const denied = "isp.RAM_PERMISSION_DENY"

// A trio is a cluster of three. Each member has its own way to the API.
type trio struct {
	t        *testing.T
	cluster  *clustertest.Cluster
	monitors []*Monitor
	sims     []*aliyunsim.Server
}

func newTrio(t *testing.T) *trio {
	r := &trio{t: t, cluster: clustertest.New(t, 3, nil)}
	for i := range 3 {
		key := &keyFile{"own", "right"}
		sim, api := newAPI(t, key)
		m := newMonitor(key, api, newPolicy())
		m.Cluster = r.cluster.Node(i)
		m.MayLead = func() bool { return true }
		m.Hold = func(_ context.Context, f func() error) error { return f() }
		m.Ask = func(ctx context.Context, member string, req Request) (*Report, error) {
			return r.monitors[member[1]-'1'].Answer(ctx, req), nil
		}
		r.monitors, r.sims = append(r.monitors, m), append(r.sims, sim)
	}
	r.transfer("n1")
	return r
}

func (r *trio) transfer(id string) {
	if err := r.cluster.Node(r.cluster.Leader()).Transfer(r.t.Context(), id); err != nil {
		r.t.Fatal(err)
	}
	r.cluster.Eventually("the leader "+id, func() bool { return r.cluster.Node(r.cluster.Leader()).ID() == id })
}

// look shows the routes to the leader once. It checks the next leader, and the members with a fault.
func (r *trio) look(wantLeader, wantFaults string, routes ...operator.RouteStatus) {
	r.t.Helper()
	m := r.monitors[r.cluster.Leader()]
	r.cluster.Eventually("contact with both voters", func() bool { return len(m.otherVoters()) == 2 })
	m.Routes = func() []operator.RouteStatus { return routes }
	term, cancel := context.WithCancel(r.t.Context())
	defer cancel()
	go func() { // ends with the term or the look
		for m.Cluster.IsLeader() && term.Err() == nil {
			time.Sleep(time.Millisecond)
		}
		cancel()
	}()
	(&sendWatch{Monitor: m, tried: map[string]time.Time{}}).look(term)

	var faults []string
	for _, member := range r.monitors {
		for _, other := range r.monitors {
			member.adopt(other.currentSearch())
		}
		if fault := member.sendFaults["main"]; fault != unknown {
			faults = append(faults, member.Cluster.ID()+" "+string(fault))
		}
	}
	leader := r.cluster.Node(r.cluster.Leader()).ID()
	if got := strings.Join(faults, ", "); leader != wantLeader || got != wantFaults {
		r.t.Fatalf("leader = %s, faults = %q; want %s, %q", leader, got, wantLeader, wantFaults)
	}
}

// fail makes all calls of some members fail, and those of the others work.
func (r *trio) fail(fault aliyunsim.Fault, members ...int) {
	fault.Action = "*"
	for i, sim := range r.sims {
		var faults aliyunsim.Faults
		if slices.Contains(members, i) {
			faults = append(faults, fault)
		}
		if err := sim.SetFaults(faults); err != nil {
			r.t.Fatal(err)
		}
	}
}

func refused(code string) operator.RouteStatus {
	now := time.Now()
	return operator.RouteStatus{Name: "main", Calls: operator.RecentCalls{FirstFailure: now.Add(-failsFor), LastFailure: now, Code: code, Stuck: true}}
}

func unanswered() operator.RouteStatus {
	r := refused("timeout")
	r.Calls.Outage = true
	return r
}

func accepted(route string, ago time.Duration) operator.RouteStatus {
	return operator.RouteStatus{Name: route, Calls: operator.RecentCalls{AcceptedAt: time.Now().Add(-ago)}}
}

func TestLeadershipReturnsAndStaysForAnHour(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newTrio(t)
		r.look("n2", "n1 sends_refused", refused(denied))
		r.look("n3", "n1 sends_refused, n2 sends_refused", refused(denied))
		r.look("n1", "", refused(denied))
		r.look("n1", "", refused(denied))
		r.look("n1", "", accepted("main", 0))
		r.look("n1", "", refused(denied))

		// A member that has sent since may have the leadership again.
		r.transfer("n3")
		r.look("n1", "n3 sends_refused", refused(denied))

		old := r.monitors[0].currentSearch()
		old.At = old.At.Add(-searchLasts)
		r.monitors[0].revise(old)
		r.look("n2", "n1 sends_refused, n3 sends_refused", refused(denied))
	})
}

func TestLeadershipReturnsToTheLastMemberThatSent(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newTrio(t)
		r.look("n2", "n1 sends_refused", refused(denied))
		r.look("n2", "n1 sends_refused", accepted("main", 0))
		r.look("n3", "n1 sends_refused, n2 sends_refused", refused(denied))
		r.look("n2", "n1 sends_refused", refused(denied))
		r.transfer("n1")
		r.look("n1", "", accepted("main", 0))
	})
}

func TestSuspects(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newTrio(t)
		m := r.monitors[0]
		for _, tt := range []struct {
			name      string
			route     operator.RouteStatus
			change    func(*operator.RouteStatus)
			searching bool
			want      result
		}{
			{name: "denied", route: refused(denied), want: sendsRefused},
			{name: "no credit", route: refused("isv.AMOUNT_NOT_ENOUGH")},
			{name: "no answer", route: unanswered(), want: apiUnreachable},
			{name: "messages leave", route: refused(denied), change: func(r *operator.RouteStatus) { r.Calls.Stuck = false }},
			{name: "another kind of route", route: unanswered(), change: func(r *operator.RouteStatus) { r.Name = "centre" }},
			{name: "a new outage", route: unanswered(), change: func(r *operator.RouteStatus) { r.Calls.FirstFailure = time.Now().Add(time.Hour) }},
			{name: "an old refusal", route: refused(denied), change: func(r *operator.RouteStatus) {
				r.Calls.FirstFailure, r.Calls.LastFailure = time.Now().Add(-3*time.Hour), time.Now().Add(-2*time.Hour)
			}},
			{name: "one refusal", route: refused(denied), change: once},
			{name: "one refusal during a search", route: refused(denied), change: once, searching: true, want: sendsRefused},
		} {
			if tt.change != nil {
				tt.change(&tt.route)
			}
			if tt.searching {
				m.revise(Search{}.passedOn("n2", "n1", "main", m.Cluster.Now()))
			}
			if got := m.suspect(tt.route, time.Now().Add(-time.Hour)); got != tt.want {
				t.Errorf("%s: fault = %q, want %q", tt.name, got, tt.want)
			}
		}
	})
}

func once(r *operator.RouteStatus) { r.Calls.FirstFailure = r.Calls.LastFailure }

func TestSuccessorMustServeTheOtherRoutes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newTrio(t)
		r.look("n1", "", refused(denied), accepted("centre", 0))

		// The policy of n1 has a second route, which no other member can use.
		policy := r.monitors[0].Policy()
		policy.Routes = append(policy.Routes, configs.Route{Name: "second", Kind: configs.KindDysmsapi, Credentials: "k"})
		r.look("n1", "", refused(denied), accepted("second", 0))

		r.monitors[1].MayLead = func() bool { return false }
		r.look("n3", "n1 sends_refused", refused(denied), accepted("centre", inUseFor), accepted(configs.RouteDryRun, 0))
	})
}

func TestUnreachableAPI(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newTrio(t)
		page := aliyunsim.Fault{Kind: aliyunsim.FaultHTML502}
		r.fail(page, 0, 1, 2)
		r.look("n1", "", unanswered())
		r.fail(page) // The outage is over.
		r.look("n1", "", unanswered())
		r.fail(aliyunsim.Fault{Kind: aliyunsim.FaultHTML502, Count: reachTries - 1}, 0)
		r.look("n1", "", unanswered())
		r.fail(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isp.SYSTEM_ERROR"}, 0)
		r.look("n1", "", unanswered())

		r.fail(page, 0)
		r.look("n1", "n1 api_unreachable", unanswered(), accepted("centre", 0))
		r.look("n2", "n1 api_unreachable", unanswered())
		r.fail(page)
		r.monitors[0].tryRoutes(t.Context(), named([]string{"main"}))
		r.look("n2", "", accepted("main", 0))
	})
}

// A transfer with calls in flight would make them uncertain.
func TestHandoverWaitsForTheCallsInFlight(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newTrio(t)
		holds := 0
		r.monitors[0].Hold = func(_ context.Context, f func() error) error {
			holds++
			ledBefore := r.cluster.Node(0).IsLeader()
			err := f()
			if leads := r.cluster.Node(0).IsLeader(); !ledBefore || leads {
				t.Errorf("n1 leads before the hold: %t, and at its end: %t; want the transfer within it", ledBefore, leads)
			}
			return err
		}
		r.fail(aliyunsim.Fault{Kind: aliyunsim.FaultHTML502}, 0)
		r.look("n2", "n1 api_unreachable", unanswered())
		if holds != 1 {
			t.Errorf("the calls were held %d times, want 1", holds)
		}
	})
}

func TestSecondTurnOnceAnHour(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newTrio(t)
		everyoneGaveUp := Search{At: r.cluster.Node(0).Now(), GaveUp: []string{"n1", "n2", "n3"}}
		r.fail(aliyunsim.Fault{Kind: aliyunsim.FaultHTML502}, 0)
		for _, want := range []string{"n2", "n1"} {
			r.transfer("n1")
			r.monitors[0].revise(everyoneGaveUp)
			r.look(want, "n1 api_unreachable", unanswered())
		}
	})
}

func TestNoHandoverAfterALateSuccessOrARefusedTransfer(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newTrio(t)
		m := r.monitors[0]
		m.Routes = func() []operator.RouteStatus { return []operator.RouteStatus{accepted("main", 0)} }
		if err := m.passOn(t.Context(), "n2", refused(denied), sendsRefused); err != errRouteWorks {
			t.Errorf("handover after an accepted call = %v, want %v", err, errRouteWorks)
		}
		m.Routes = func() []operator.RouteStatus { return []operator.RouteStatus{refused(denied)} }
		err := m.passOn(t.Context(), "n9", refused(denied), sendsRefused)
		if s := m.currentSearch(); err == nil || len(s.GaveUp) > 0 {
			t.Errorf("handover to no member = %v, search = %+v; want an error, and no member that gave up", err, s)
		}
	})
}

func TestRefusedKeyEndsWithTheNextKey(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newTrio(t)
		m := r.monitors[0]
		m.tryRoutes(t.Context(), m.isDue)
		const revoked = "InvalidAccessKeyId.NotFound"
		r.fail(aliyunsim.Fault{Kind: aliyunsim.FaultGateway, Code: revoked}, 0)
		r.look("n2", "n1 sends_refused", refused(revoked))
		if results := m.tryRoutes(t.Context(), m.isDue); results[keyRefused] != 1 {
			t.Fatalf("tries after the handover = %v, want one with a refused key", results)
		}
		r.look("n2", "", accepted("main", 0))

		// A key that works proves nothing about sends.
		r.fail(aliyunsim.Fault{})
		r.look("n3", "n2 sends_refused", refused(denied))
		r.monitors[1].tryRoutes(t.Context(), r.monitors[1].isDue)
		r.look("n3", "n2 sends_refused", accepted("main", 0))
	})
}

func TestLostTriesDoNotDelayTheOthers(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newTrio(t)
		r.fail(aliyunsim.Fault{Kind: aliyunsim.FaultBlackHole, Count: reachTries - 1}, 0)
		r.look("n1", "", unanswered())
	})
}

func TestAllAreRefusedWhileTheFirstIsDrained(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newTrio(t)
		r.look("n2", "n1 sends_refused", refused(denied))
		r.monitors[0].MayLead = func() bool { return false }
		r.look("n3", "n1 sends_refused, n2 sends_refused", refused(denied))

		// A member that was refused before learns nothing new about the others.
		r.transfer("n2")
		r.monitors[2].MayLead = func() bool { return false }
		r.look("n2", "n1 sends_refused, n2 sends_refused", refused(denied))

		r.transfer("n3")
		r.look("n3", "", refused(denied))
		r.monitors[0].MayLead = func() bool { return true }
		r.look("n1", "", refused(denied))
	})
}

func TestRefusedMemberIsNamedOnlyWithEvidence(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newTrio(t)
		first, second := r.monitors[0], r.monitors[1]
		single := refused(denied)
		single.Calls.Stuck = false
		for _, tt := range []struct {
			name       string
			age        time.Duration // of the handover
			refusedAgo time.Duration
			seen       []operator.RouteStatus // by the successor
			want       float64
		}{
			{name: "no member has sent"},
			{name: "the successor sends", seen: []operator.RouteStatus{accepted("main", 0)}, want: 1},
			{name: "it was refused too", seen: []operator.RouteStatus{single, accepted("main", 0)}},
			{name: "it sends much later", age: searchLasts, seen: []operator.RouteStatus{accepted("main", 0)}},
			{name: "a day has passed", refusedAgo: refusalLasts, seen: []operator.RouteStatus{accepted("main", 0)}},
		} {
			first.setSendFault("main", sendsRefused)
			first.refusedAt = first.refusedAt.Add(-tt.refusedAgo)
			first.revise(Search{}.passedOn("n1", "n2", "main", first.Cluster.Now().Add(-tt.age)))
			second.adopt(first.currentSearch())
			w := &sendWatch{Monitor: second}
			for _, route := range tt.seen {
				second.Routes = func() []operator.RouteStatus { return []operator.RouteStatus{route} }
				w.look(t.Context())
			}
			first.adopt(second.currentSearch())
			if got := testutil.ToFloat64(first.unfit.WithLabelValues(string(sendsRefused))); got != tt.want {
				t.Errorf("%s: metric = %v, want %v", tt.name, got, tt.want)
			}
		}
	})
}
