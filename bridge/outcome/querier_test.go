package outcome

import (
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/sim/tencentsim"
	"smppbridge/bridge/provider/tencent"
	"smppbridge/bridge/state"
	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
)

// A callRig has a real store, and a clock that stands still.
type callRig struct {
	*Outcomes
	t *testing.T
}

func newCallRig(t *testing.T, now time.Time, q provider.Querier) callRig {
	st, err := store.Open(filepath.Join(t.TempDir(), "state"), store.Options{ClusterID: "sms", NoSync: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	clock := func() time.Time { return now }
	node := state.NewNode(state.Options{Store: st, Cluster: &statetest.Cluster{Store: st}, Now: clock, Steady: clock})
	r := callRig{NewOutcomes(Options{Node: node, Retention: time.Hour, QuerierOf: func(string) provider.Querier { return q }}), t}
	r.apply(&store.Raise{Version: store.Version})
	return r
}

func (r callRig) apply(c store.Command) store.Result {
	index, _ := r.node.Store.Applied()
	results, err := r.node.Store.Apply([]store.Entry{{Index: index + 1, Term: 1, Command: store.Encode(r.node.Now().UnixMilli(), c)}})
	if err != nil {
		r.t.Fatal(err)
	}
	return results[0]
}

// begin accepts a message, and records the start of its call.
func (r callRig) begin(m store.Message, route string) store.AttemptID {
	n := r.apply(&store.Accept{Messages: []store.Submission{{Message: m, Charges: -1}}}).(*store.AcceptResult).Items[0].Number
	_, status, err := r.node.Store.Lookup(n)
	if err != nil {
		r.t.Fatal(err)
	}
	a := store.BeginAttempt{Route: route, CallBy: r.node.Now().UnixMilli() + 30_000, Charges: -1,
		Members: []store.BeginMember{{Number: n, Revision: status.Revision, Phone: m.Phone, Charges: -1}}}
	return r.apply(&store.Begin{Attempts: []store.BeginAttempt{a}}).(*store.BeginResult).Attempts[0].ID
}

func TestReportFromAbroadFindsItsCall(t *testing.T) {
	t.Parallel()
	r := newCallRig(t, time.Now(), nil)
	id := r.begin(store.Message{Account: "bank", Phone: "85261234567"}, "r")
	r.apply(&store.Finish{Outcomes: []store.Outcome{{Attempt: id, Kind: store.OutcomeAccepted, BizID: "77^0"}}})
	for report, want := range map[[2]string]store.AttemptID{
		{"77^0", "85261234567"}: id, {"77", "85261234567"}: id, {"7", "85261234567"}: 0, {"77", "85261234568"}: 0,
	} {
		if got, _ := r.attempts.find(&store.DeliveryReport{BizID: report[0], Phone: report[1]}); got != want {
			t.Errorf("report %v belongs to attempt %d, want %d", report, got, want)
		}
	}
}

// Tencent's records lack our id. Only the store can tell that a record belongs to another call.
func TestAnotherCallIsNotTakenForALostOne(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, now := t.TempDir(), time.Now()
	cfg, clock := tencentsim.DevConfig(), func() time.Time { return now }
	cfg.Now, cfg.ReportDelay, cfg.NoLimits = clock, 0, true
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	done := make(chan error)
	go func() { done <- tencentsim.New(cfg).Run(t.Context(), ln) }()
	t.Cleanup(func() { must(<-done) })
	must(os.WriteFile(filepath.Join(dir, "key"), []byte("sim-key\nsim-secret\n"), 0o600))
	key, err := tencent.OpenKeyFile(filepath.Join(dir, "key"))
	must(err)
	client := tencent.New(tencent.Config{Keys: map[string]*tencent.KeyFile{"k": key}, Corrected: clock})
	route := configs.Route{Name: "r", Kind: configs.KindTencent, Endpoint: ln.Addr().String(), Plain: true, Credentials: "k",
		Timeout: configs.Duration(time.Minute), Tencent: configs.RouteTencent{AppID: "1400000000", Region: "ap-guangzhou"}}
	must(client.SetRoutes([]configs.Route{route}))
	pol := &policy.Policy{Routes: map[string]*policy.Route{"r": {Route: route}, "alibaba": {}}}

	r := newCallRig(t, now, client)
	type call struct {
		route          string
		sent, answered bool
	}
	begin := func(m store.Message, c call) store.Attempt {
		id := r.begin(m, c.route)
		if c.sent {
			answer := client.Send(t.Context(), provider.Call{Route: "r", OutID: "unused", Template: "1000001",
				Recipients: []provider.Recipient{{International: "86" + m.Phone, SignName: "速通银行", Values: []string{"471153"}}}})
			if c.answered {
				r.apply(&store.Finish{Outcomes: []store.Outcome{{Attempt: id, Kind: answer.Kind, BizID: answer.BizID}}})
			}
		}
		a, err := r.node.Store.Attempt(id)
		must(err)
		return a
	}
	for phone, tt := range map[string]struct {
		other       call
		sent, found bool
	}{
		"13900000001": {call{"r", true, true}, false, false},
		"13900000002": {call{"r", true, false}, false, false},
		"13900000003": {call{"r", true, true}, true, true},
		"13900000004": {call{route: "alibaba"}, true, true},
	} {
		m := store.Message{Account: "bank", Phone: phone}
		begin(m, tt.other)
		lost := begin(m, call{route: "r", sent: tt.sent})
		if found, err := r.ask(t.Context(), pol, &lost, &m); found.Known != tt.found {
			t.Errorf("%+v: ask = %+v, %v", tt, found, err)
		}
	}
}

// After an outage, the other calls to the phone may be purged, and their records would be left over.
func TestAnOldCallHasUnknownNeighbours(t *testing.T) {
	t.Parallel()
	r := newCallRig(t, time.Now(), nil)
	for age, want := range map[time.Duration]int{time.Minute: 0, 59 * time.Minute: 1} {
		a := store.Attempt{ID: 1, Begun: r.node.Now().Add(-age).UnixMilli()}
		if got := len(r.withOtherCalls(provider.Query{}, &policy.Policy{}, &a, "13900000001").Others); got != want {
			t.Errorf("a call of age %v has %d other calls, want %d", age, got, want)
		}
	}
}

func TestNeighboursOfALostCall(t *testing.T) {
	for _, tt := range []struct {
		name               string
		ownRoute, itsRoute string
		calls              int // before the lost one
		want               int
	}{
		{"a call to the same provider", "api", "other", 1, 1},
		{"a call to another provider", "api", "centre", 1, 0},
		{"a call on a removed route", "api", "removed", 1, 1},
		{"the lost call's route was removed", "removed", "centre", 1, 1},
		{"too many calls to list", "api", "centre", 100, 1},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			m := rigMessage()
			for range tt.calls {
				r.call(tt.itsRoute, store.Outcome{}, m)
			}
			lost := r.call(tt.ownRoute, store.Outcome{}, m)
			if got := len(r.withOtherCalls(provider.Query{}, r.pol, &lost, m.Phone).Others); got != tt.want {
				t.Errorf("other calls = %d, want %d", got, tt.want)
			}
		})
	}
	inRig(t, "the store cannot be read", func(t *testing.T, r *rig) {
		m := rigMessage()
		lost := r.call("api", store.Outcome{}, m)
		r.node.Store = statetest.OpenStore(t)
		if err := r.node.Store.Close(); err != nil {
			t.Fatal(err)
		}
		if got := len(r.withOtherCalls(provider.Query{}, r.pol, &lost, m.Phone).Others); got != 1 {
			t.Errorf("other calls = %d, want one that stands for the unknown ones", got)
		}
	})
}
