package failovertest

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// A route's circuit breaker opens after failuresToOpen failed API calls. The node then tests
// the route only with an occasional call, named a probe. To judge the speed of a failover,
// these tests count API calls. Elapsed time would depend on the machine.
const (
	failuresToOpen = 5
	openFor        = 5 * time.Second // minimum time for which the circuit stays open
	routeWorkers   = 8
)

// A failover is a test node with three routes in order of priority. The first two routes share
// an Alibaba Cloud account. The third route uses another account.
type failover struct {
	*System
	endpoints [3]net.Listener
}

// startFailover starts the node. If inactive is true, the API rejects the AccessKey of the
// first Alibaba Cloud account.
func startFailover(t *testing.T, inactive bool) *failover {
	t.Helper()
	cfg := aliyunsim.DevConfig()
	cfg.Reports = aliyunsim.ReportConfig{Delay: 20 * time.Millisecond, Window: 5 * time.Millisecond,
		Retries: RetryEvery(50*time.Millisecond, 1000)}
	second := cfg.Accounts[0]
	second.Name, second.Keys = "second", []aliyunsim.Key{{ID: "second-key", Secret: "second-secret"}}
	cfg.Accounts[0].Keys = []aliyunsim.Key{{ID: "sim-key", Secret: SimSecret, Inactive: inactive}}
	cfg.Accounts = append(cfg.Accounts, second)
	sim, err := aliyunsim.New(OnTestNetwork(cfg))
	if err != nil {
		t.Fatal(err)
	}
	r := &failover{}
	for i := range r.endpoints {
		r.endpoints[i] = ListenAnywhere(t)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- sim.Run(ctx, r.endpoints[0], r.endpoints[1:]...) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("simulator: %v", err)
		}
	})
	key, err := aliyun.Static("second-key", "second-secret", "")
	if err != nil {
		t.Fatal(err)
	}
	timeout := time.Second
	if inactive { // No call hangs then, and a slow answer must not make a message uncertain.
		timeout = 20 * time.Second
	}
	r.System = NewSystem(t, sim, "", func(o *node.Options) {
		o.Credentials["second"] = key
		o.Policy = r.policy(o.Policy, timeout)
	})
	r.Start()
	r.EndWithTest()
	return r
}

// policy replaces the default route in doc with the three test routes.
func (r *failover) policy(doc []byte, timeout time.Duration) []byte {
	const sim = `  - {name: sim, kind: dysmsapi, endpoint: "", plain: true, qps: 100000, workers: 32, timeout: 20s}` + "\n"
	var routes strings.Builder
	for i, credentials := range []string{"default", "default", "second"} {
		fmt.Fprintf(&routes, "  - {name: road%d, endpoint: %q, plain: true, qps: 1000, workers: %d, timeout: %v, priority: %d, credentials: %s}\n",
			i, r.endpoints[i].Addr(), routeWorkers, timeout, i, credentials)
	}
	if !strings.Contains(string(doc), sim) {
		r.T.Fatal("the policy has no route to replace")
	}
	return []byte(strings.Replace(string(doc), sim, routes.String(), 1))
}

// routes returns the status of each route.
func (r *failover) routes() []operator.RouteStatus {
	r.T.Helper()
	list, ok := r.Bridge.Routes()
	if !ok {
		r.T.Fatal("the node is not the leader")
	}
	return list
}

// circuits returns the name and circuit state of each route.
func (r *failover) circuits() (list []string) {
	for _, route := range r.routes() {
		list = append(list, route.Name+" "+route.Circuit)
	}
	slices.Sort(list)
	return list
}

// The method "running" returns the number of API calls in progress.
func (r *failover) running() (n int) {
	for _, route := range r.routes() {
		n += route.Running
	}
	return n
}

// owners returns, for each phone number, the Alibaba Cloud accounts that sent an SMS to that
// number.
func (r *failover) owners() map[string][]string {
	list := map[string][]string{}
	for _, e := range r.Sim.Ledger() {
		list[e.Phone] = append(list[e.Phone], e.Account)
	}
	return list
}

// calls returns the number of API calls on a route.
func (r *failover) calls(route string) (n int) {
	_, text := r.Admin(http.MethodGet, "/metrics")
	name := `smppbridge_aliyun_call_seconds_count{route="` + route + `"} `
	_, rest, found := strings.Cut(text, name)
	if !found {
		r.T.Fatalf("the metric %s is missing", name)
	}
	if _, err := fmt.Sscan(rest, &n); err != nil {
		r.T.Fatal(err)
	}
	return n
}

// A stream submits each message to a different phone number.
type stream struct {
	*Client
	phones, ids []string
}

func (s *stream) send() (to string) {
	to = fmt.Sprintf("139%08d", len(s.phones))
	s.phones = append(s.phones, to)
	s.ids = append(s.ids, s.MustSubmit(to, "private "+to))
	return to
}

// During every kind of outage, the node switches to the next route. It switches back when the
// first route recovers. Each message is sent once and gets a receipt.
func TestOutageOfARoute(t *testing.T) {
	kinds := []aliyunsim.OutageKind{aliyunsim.OutageRefuse, aliyunsim.OutageError500, aliyunsim.OutageBlackHole,
		aliyunsim.OutageHTML502, aliyunsim.OutageEmpty503}
	if testing.Short() {
		kinds = kinds[:2]
	}
	for _, kind := range kinds {
		run := RunInFakeTime
		if kind == aliyunsim.OutageRefuse {
			run = RunInRealTime // The simulator opens a real port after this outage.
		}
		run(t, string(kind), func(t *testing.T) {
			r := startFailover(t, false)
			s := &stream{Client: r.Bind("test", smpp.Transceiver)}
			for range 5 {
				s.send()
				s.Receipt(s.ids[len(s.ids)-1])
			}
			Want(t, "calls on the second route before the outage", r.calls("road1"), 0)

			if err := r.Sim.BeginOutage(aliyunsim.Outage{Kind: kind, Endpoint: r.endpoints[0].Addr().String()}); err != nil {
				t.Fatal(err)
			}
			r.awaitFailover(s)
			if err := r.Sim.EndOutages(); err != nil {
				t.Fatal(err)
			}
			r.awaitFailback(s)
			for _, id := range s.ids {
				Want(t, "receipt", s.Receipt(id).State, smpp.StateDelivered)
			}
			Want(t, "calls on the third route", r.calls("road2"), 0)
			owners := r.owners()
			for _, to := range s.phones {
				if len(owners[to]) != 1 {
					t.Errorf("the message was sent by the provider accounts %v, want exactly one", owners[to])
				}
			}
		})
	}
}

// awaitFailover waits until messages use the next route. It checks that only a few API calls
// failed before the switch.
func (r *failover) awaitFailover(s *stream) {
	r.T.Helper()
	began, before, calls := time.Now(), r.Sim.Counters().Executed, r.calls("road0")
	r.Eventually("messages use the next route", func() bool {
		s.send()
		// The first route is down, so a new SMS must have used another route.
		return r.Sim.Counters().Executed > before
	})
	calls = r.calls("road0") - calls
	// Besides failuresToOpen, allow for the other workers' concurrent API calls and for the
	// probes.
	most := failuresToOpen + routeWorkers - 1 + int(time.Since(began)/openFor)
	if calls > most {
		r.T.Errorf("%d API calls failed before the failover, want at most %d", calls, most)
	}
}

// awaitFailback waits until the first route's circuit breaker is closed and no API call is
// running. It then checks that new messages use the first route.
func (r *failover) awaitFailback(s *stream) {
	r.T.Helper()
	r.Eventually("the circuit is closed", func() bool {
		s.send()
		return r.circuits()[0] == "road0 closed"
	})
	for _, id := range s.ids {
		s.Receipt(id)
	}
	r.Eventually("no calls are in progress", func() bool { return r.running() == 0 })
	before := r.calls("road1")
	for range 20 {
		s.send()
		s.Receipt(s.ids[len(s.ids)-1])
	}
	Want(r.T, "calls on the second route after the recovery", r.calls("road1")-before, 0)
}

// Some errors affect a whole Alibaba Cloud account. The node must then skip all routes of that
// account and use a different Alibaba Cloud account.
func TestAccountErrorOnARoute(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		r := startFailover(t, true)
		s := &stream{Client: r.Bind("test", smpp.Transceiver)}
		for i := range 20 {
			to := s.send()
			Want(t, "receipt", s.Receipt(s.ids[len(s.ids)-1]).State, smpp.StateDelivered)
			if got := r.owners()[to]; !slices.Equal(got, []string{"second"}) {
				t.Errorf("the message was sent by the provider accounts %v, want [second]", got)
			}
			// Check only after the first message, because the node may probe road1 later.
			if i == 0 {
				Want(t, "calls on the second route, which has the same inactive key", r.calls("road1"), 0)
			}
		}
		circuits := strings.ReplaceAll(strings.Join(r.circuits(), ", "), "half-open", "open")
		Want(t, "circuits", circuits, "road0 open, road1 open, road2 closed")
	})
}
