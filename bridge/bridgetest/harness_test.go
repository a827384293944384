package bridgetest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alexedwards/argon2id"
	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge"
	"smppbridge/bridge/httpapi"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
	"smppbridge/store"
)

// A fate is the simulated outcome of proposing a command to Raft.
type fate = statetest.Fate

const (
	applied = statetest.Applied
	refused = statetest.Refused
	noRoom  = statetest.NoRoom
	lost    = statetest.Lost
	hidden  = statetest.Hidden
)

// api is a fake SMS API. By default, every send succeeds and every query finds nothing. Tests
// can change these defaults by setting api.send and api.find.
type api struct {
	mu    sync.Mutex
	send  func(provider.Call) provider.Answer        // guarded by mu
	find  func(outID string) (provider.Found, error) // guarded by mu
	calls []provider.Call                            // guarded by mu
	finds int                                        // guarded by mu
}

// Send implements Sender.
func (a *api) Send(_ context.Context, c provider.Call) provider.Answer {
	a.mu.Lock()
	a.calls = append(a.calls, c)
	n, send := len(a.calls), a.send
	a.mu.Unlock()
	if send != nil {
		return send(c)
	}
	return provider.Answer{Kind: store.OutcomeAccepted, BizID: fmt.Sprintf("biz^%d", n)}
}

// Find implements Sender.
func (a *api) Find(_ context.Context, _, outID, _ string, _ time.Time) (provider.Found, error) {
	a.mu.Lock()
	if outID != pingID {
		a.finds++
	}
	find := a.find
	a.mu.Unlock()
	if find != nil {
		return find(outID)
	}
	return provider.Found{}, nil
}

func (a *api) called() []provider.Call {
	a.mu.Lock()
	defer a.mu.Unlock()
	return append([]provider.Call(nil), a.calls...)
}

// pingID is the OutId that a ping asks for. Pings do not count as queries about messages.
const pingID = "0"

func (a *api) asked() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.finds
}

// A rig is a test fixture with a bridge, an in-memory SMPP server and a real store. It runs in
// fake time. Only the provider's API and the Raft cluster are simulated.
type rig struct {
	*bridge.Bridge
	cfg    bridge.Config
	state  *state.Node
	policy *policy.Current

	t        testing.TB
	path     string // of the state file
	node     *statetest.Cluster
	api      *api
	listener *smpptest.Listener
	server   *smpp.Server
	logs     *logs
	serve    func(net.Listener) // serves an additional listener
	stopRun  func()             // ends Run and waits for it
	stopped  sync.WaitGroup     // waits for Run
	ends     error              // the error that Run must return
	gates    []func()

	header   http.Header      // for the requests to the HTTP API
	refIndex httpapi.RefIndex // may be nil
}

// inRig runs f with a new rig, in fake time. The optional arguments modify the bridge's
// configuration.
func inRig(t *testing.T, f func(*testing.T, *rig), change ...func(*bridge.Config)) {
	t.Helper()
	inRigAt(t, store.Version, f, change...)
}

// inRigAt is like inRig, but uses the given cluster version.
func inRigAt(t *testing.T, version uint64, f func(*testing.T, *rig), change ...func(*bridge.Config)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, version, change)
		ctx, cancel := context.WithCancel(context.Background())
		running := &r.stopped
		running.Go(func() {
			if err := r.Run(ctx); !errors.Is(err, r.ends) {
				t.Errorf("Run: %v, want %v", err, r.ends)
			}
		})
		r.stopRun = func() { cancel(); running.Wait() }
		if err := r.Announce(ctx); err != nil {
			t.Fatal(err)
		}
		srv := smpp.NewServer(smpp.Config{SystemID: "rig", Log: r.logs.logger(), Throttled: r.Throttled}, r.Bridge)
		r.server = srv
		serving, stop := context.WithCancel(context.Background())
		var served sync.WaitGroup
		r.serve = func(l net.Listener) {
			served.Go(func() {
				if err := srv.Serve(serving, l); err != nil {
					t.Errorf("Serve: %v", err)
				}
			})
		}
		r.serve(r.listener)
		defer func() {
			r.node.Decide(nil)
			for _, open := range r.gates {
				open()
			}
			stop()
			served.Wait()
			r.stopRun()
			if err := r.state.Store.Close(); err != nil {
				t.Error(err)
			}
			r.logs.check(t)
		}()
		// Let the leader's goroutines start before the test submits a message. Otherwise the
		// leader would find a stored message and assume a restart. It could then skip some
		// message numbers (see store.Skip), but the tests expect consecutive numbers.
		synctest.Wait()
		f(t, r)
	})
}

// gate returns a channel and a function that closes it. The channel is also closed at the end
// of the test, so that a failed test does not hang.
func (r *rig) gate() (passed <-chan struct{}, open func()) {
	c := make(chan struct{})
	open = sync.OnceFunc(func() { close(c) })
	r.gates = append(r.gates, open)
	return c, open
}

var rigStore = store.Options{ClusterID: "sms", NoSync: true, MmapSize: 1 << 24}

func newRig(t *testing.T, version uint64, change []func(*bridge.Config)) *rig {
	t.Helper()
	path := filepath.Join(t.TempDir(), "state")
	st, err := store.Open(path, rigStore)
	if err != nil {
		t.Fatal(err)
	}
	r := &rig{t: t, path: path, node: &statetest.Cluster{Store: st}, api: new(api), logs: new(logs), listener: smpptest.NewListener()}
	if _, err := r.node.Apply(&store.Raise{Version: version}); err != nil {
		t.Fatal(err)
	}
	r.putPolicy(promisePolicy)
	cfg := bridge.Config{NodeID: "n1", Cluster: r.node, Store: st, Sender: r.api, Now: r.node.Now, Steady: r.node.Steady,
		Log: r.logs.logger(), Registerer: prometheus.NewRegistry()}
	for _, f := range change {
		f(&cfg)
	}
	b, err := bridge.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	r.use(b, cfg)
	return r
}

// use makes b the rig's bridge. Its Resender shows the state and the policy that all steps share.
func (r *rig) use(b *bridge.Bridge, cfg bridge.Config) {
	r.Bridge, r.cfg = b, cfg
	r.state, r.policy = b.Resender.Node, b.Resender.Policy
}

// runSuccessor runs a new bridge on the rig's store, as after a restart. Call stopRun first.
func (r *rig) runSuccessor() (stop func()) {
	r.t.Helper()
	cfg := r.cfg
	cfg.Registerer = nil
	b, err := bridge.New(cfg)
	if err != nil {
		r.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	r.stopped.Go(func() { _ = b.Run(ctx) }) // It ends with ctx.
	return func() {
		cancel()
		r.stopped.Wait()
	}
}

// rigPassword is the password of all accounts of promisePolicy.
const rigPassword = "secret"

// rigHash is the same for every policy, because a new hash refuses the binds that are in progress.
var rigHash = sync.OnceValues(func() (string, error) {
	return argon2id.CreateHash(rigPassword,
		&argon2id.Params{Memory: 8, Iterations: 1, Parallelism: 1, SaltLength: 16, KeyLength: 32})
})

// putPolicy commits doc as the new policy.
func (r *rig) putPolicy(doc string) {
	r.t.Helper()
	hash, err := rigHash()
	if err != nil {
		r.t.Fatal(err)
	}
	doc = strings.ReplaceAll(doc, "HASH", hash)
	if _, err := configs.ParsePolicy("test", []byte(doc)); err != nil {
		r.t.Fatal(err)
	}
	put := &store.PutPolicy{Base: r.node.Store.Policy().Version, Doc: []byte(doc)}
	if res, err := r.node.Apply(put); err != nil || !res.(*store.PolicyResult).OK {
		r.t.Fatalf("put policy: %v %v", res, err)
	}
}

// An esme is an SMPP client that is connected to a rig.
type esme struct {
	*smpptest.ESME
	r *rig
}

func (r *rig) dial() *esme {
	r.t.Helper()
	conn, err := r.listener.Dial()
	if err != nil {
		r.t.Fatal(err)
	}
	e := &esme{smpptest.New(r.t, conn), r}
	e.Timeout = time.Minute
	return e
}

func (r *rig) bind(account string, typ smpp.BindType) *esme {
	r.t.Helper()
	e := r.dial()
	e.MustBind(typ, account, rigPassword)
	return e
}

// submit sends a submit_sm without waiting for the response.
func (e *esme) submit(text string, change ...func(*smpp.SubmitSM)) uint32 {
	e.r.t.Helper()
	m := submitSM(text)
	m.RegisteredDelivery = smpp.RegisteredDeliveryAlways
	for _, f := range change {
		f(m)
	}
	return e.Send(m)
}

// The helper "accepted" submits a text, expects ESME_ROK, and returns the message number.
func (e *esme) accepted(text string, change ...func(*smpp.SubmitSM)) store.Number {
	e.r.t.Helper()
	e.submit(text, change...)
	return e.number()
}

// number reads a submit_sm_resp, expects ESME_ROK, and returns the message number.
func (e *esme) number() store.Number {
	e.r.t.Helper()
	h, p := e.Expect(smpp.SubmitSMRespID)
	if h.Status != smpp.StatusOK {
		e.r.t.Fatalf("submit_sm status = %v, want ESME_ROK", h.Status)
	}
	n, err := store.ParseNumber(p.(*smpp.SubmitSMResp).MessageID)
	if err != nil {
		e.r.t.Fatal(err)
	}
	return n
}

// status returns the stored status of message n.
func (r *rig) status(n store.Number) store.Status {
	r.t.Helper()
	_, st, err := r.state.Store.Lookup(n)
	if err != nil {
		r.t.Fatal(err)
	}
	return st
}

// stored returns the number of messages in the store.
func (r *rig) stored() int {
	r.t.Helper()
	for n := store.Number(1); ; n++ {
		if _, _, err := r.state.Store.Lookup(n); errors.Is(err, store.ErrNotFound) {
			return int(n) - 1
		} else if err != nil {
			r.t.Fatal(err)
		}
	}
}

// await fails the test unless c is closed within a minute of fake time.
func await(t *testing.T, what string, c <-chan struct{}) {
	t.Helper()
	select {
	case <-c:
	case <-time.After(time.Minute):
		t.Fatalf("timed out waiting for %s", what)
	}
}

// pass advances fake time by d and waits until all goroutines are blocked.
func pass(d time.Duration) {
	time.Sleep(d) // takes no real time in a synctest bubble
	synctest.Wait()
}

// Pause pauses all sending, and lets the dispatcher finish its round. That round could otherwise still
// send a message that is accepted in the same instant.
func (r *rig) Pause() {
	r.Bridge.Pause()
	synctest.Wait()
}

// jump advances the bridge's clock in steps. After each step, the bridge gets time to do the
// work that is now due. For long periods, jump is faster than pass, because pass runs every
// timer tick.
func (r *rig) jump(steps int, step time.Duration) {
	for range steps {
		r.node.Ahead.Add(int64(step))
		r.node.Spent.Add(int64(step))
		pass(2 * time.Second)
	}
}

// skim is like pass for whole minutes, but runs the timers for only two seconds of each minute.
func (r *rig) skim(d time.Duration) { r.jump(int(d/time.Minute), time.Minute-2*time.Second) }
