package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/store"
)

// Clients on all nodes share rate limits and quotas. The test changes the leader, partitions
// the network and crashes nodes. The results must be linearizable: each request must appear to
// take effect at one instant while it is running.
//
// If the outcome of a proposal is unknown, the client either retries or gives up. After the
// run, the test reads the missing outcomes from the store.
func TestLimitsAreLinearizable(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	t.Parallel()
	c := clustertest.New(t, 3, func(cfg *cluster.Config) {
		fastPolling(cfg)
		cfg.Now = coarse
	})
	s := newLimitsRun(t, c)
	ctx, cancel := context.WithCancel(context.Background())
	var lanes sync.WaitGroup
	for i := range 6 {
		l := &lane{limitsRun: s, id: i, rand: rand.New(rand.NewPCG(7, uint64(i)))}
		lanes.Go(func() { l.run(ctx) })
	}
	s.disturb()
	cancel()
	lanes.Wait()
	s.judge()
}

// A nodeHandle gives clients access to a node, which may go down at any moment.
type nodeHandle struct {
	node  *cluster.Node
	store *store.Store
}

// A limitsRun records the requests of all clients.
type limitsRun struct {
	t       *testing.T
	cluster *clustertest.Cluster
	budgets []*budget
	handles [3]atomic.Pointer[nodeHandle] // nil while the node is down
	began   time.Time
	done    atomic.Int64 // number of finished requests
	doubts  atomic.Int64 // number of proposals whose outcome was unknown at first

	mu       sync.Mutex
	requests []*request // guarded by mu
}

// A request records one client operation and its outcome.
type request struct {
	budgetRequest
	budget     *budget
	lane       int
	text       string // prefix of the message texts (Accept commands only)
	of         int    // number of messages requested
	subject    store.Number
	begin      bool
	answer     answer
	outcome    outcome
	call, back time.Duration
}

type outcome int

const (
	told  outcome = iota // the client got the result
	never                // the command is known not to be in the Raft log
	doubt                // the client gave up without knowing the outcome
)

func newLimitsRun(t *testing.T, c *clustertest.Cluster) *limitsRun {
	s := &limitsRun{t: t, cluster: c, budgets: budgets(), began: time.Now()}
	for i := range 3 {
		s.up(i)
	}
	return s
}

func (s *limitsRun) up(i int) { s.handles[i].Store(&nodeHandle{s.cluster.Node(i), s.cluster.Store(i)}) }

func (s *limitsRun) crash(i int) {
	s.handles[i].Store(nil)
	s.cluster.Crash(i)
}

// disturb injects a series of faults, and lets the clients make progress between them.
func (s *limitsRun) disturb() {
	c := s.cluster
	others := func(i int) []int { return []int{(i + 1) % 3, (i + 2) % 3} }
	cut := func(cut func(leader int)) func(int) {
		return func(leader int) {
			cut(leader)
			c.LeaderOf(others(leader)...)
			s.progress(20)
			c.Heal()
		}
	}
	restart := func(i int) {
		s.crash(i)
		s.progress(20)
		c.Start(i)
		s.up(i)
	}
	for _, what := range []func(leader int){
		func(leader int) { _ = c.Node(leader).StepDown(timeoutContext(s.t)) },
		cut(func(leader int) { c.Isolate(leader, clustertest.Drop) }),
		restart,
		cut(func(leader int) { c.Isolate(leader, clustertest.Reset) }),
		func(leader int) { restart(others(leader)[0]) },
		cut(c.Mute),
		func(leader int) { _ = c.Node(leader).StepDown(timeoutContext(s.t)) },
	} {
		s.progress(60)
		what(c.LeaderOf(0, 1, 2))
	}
	s.progress(60)
	// A slow machine needs extra requests to hit each limit often enough.
	for extra := 0; extra < 30 && !s.allRefused(); extra++ {
		s.progress(60)
	}
}

// minRefused is the number of refusals that each budget must cause during the test. A budget is
// a set of limits. With fewer refusals, the test would prove little.
const minRefused = 5

// allRefused reports whether each set of limits has refused at least minRefused messages or API
// calls.
func (s *limitsRun) allRefused() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	refused := make(map[*budget]int)
	for _, r := range s.requests {
		for _, u := range r.answer.units {
			if u.number == 0 {
				refused[r.budget]++
			}
		}
	}
	return !slices.ContainsFunc(s.budgets, func(b *budget) bool { return refused[b] < minRefused })
}

// progress waits until the given number of additional requests have finished.
func (s *limitsRun) progress(requests int64) {
	s.t.Helper()
	from := s.done.Load()
	s.cluster.Eventually("the clients to make progress", func() bool { return s.done.Load() >= from+requests })
}

// A lane is a client that sends one request at a time to a random node.
type lane struct {
	*limitsRun
	id   int
	rand *rand.Rand
	seq  uint64
	open map[*budget][]store.Number // this client's unfinished messages
}

func (l *lane) run(ctx context.Context) {
	l.open = make(map[*budget][]store.Number)
	for ctx.Err() == nil {
		// Skip the last budget, which limits API calls and is reserved for lane.begin.
		b := l.budgets[l.rand.IntN(len(l.budgets)-1)]
		open := l.open[b]
		if n := len(open); n > 0 && l.rand.IntN(10) < 4 {
			k := l.rand.IntN(n)
			l.finish(b, open[k])
			open[k] = open[n-1]
			l.open[b] = open[:n-1]
			continue
		}
		l.accept(b)
	}
}

// nodeHandle returns a node that is up.
func (l *lane) nodeHandle() *nodeHandle {
	for {
		if s := l.handles[l.rand.IntN(3)].Load(); s != nil {
			return s
		}
	}
}

// ask records the start of a request.
func (l *lane) ask(b *budget) *request {
	return &request{budget: b, lane: l.id, call: time.Since(l.began), budgetRequest: budgetRequest{from: coarse().UnixMilli()}}
}

// note records the end of a request.
func (l *lane) note(r *request) {
	r.back, r.until = time.Since(l.began), coarse().UnixMilli()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.requests = append(l.requests, r)
	l.done.Add(1)
}

// errLost simulates an answer that never reached the client.
var errLost = errors.New("the answer got lost")

// propose simulates an unreliable client that proposes cmd. It retries on random nodes until it
// gets a result. Sometimes it discards a result or gives up early.
func (l *lane) propose(cmd store.Command) (store.Result, outcome) {
	unknown := false
	for {
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		res, err := l.nodeHandle().node.Propose(ctx, cmd)
		cancel()
		if err == nil && l.rand.IntN(4) == 0 {
			err = errLost
		}
		if err == nil {
			return res, told
		}
		if !errors.Is(err, store.ErrNotProposed) {
			unknown = true
			l.doubts.Add(1)
		}
		switch {
		case unknown && l.rand.IntN(4) == 0:
			return nil, doubt
		case !unknown && l.rand.IntN(4) == 0:
			return nil, never
		}
	}
}

// largeBatch is a number of messages that exceeds every rate limit and quota in this test. A
// request of this size causes refusals even on a slow machine.
const largeBatch = 14

// accept proposes one to three messages, or occasionally a large batch.
func (l *lane) accept(b *budget) {
	l.seq++
	r := l.ask(b)
	r.of, r.text = 1+l.rand.IntN(3), fmt.Sprintf("%s %d %d", b.name, l.id, l.seq)
	if l.rand.IntN(8) == 0 {
		r.of = largeBatch
	}
	cmd := &store.Accept{
		Token:   store.Token{Node: fmt.Sprint("lane", l.id), Incarnation: 1, Seq: l.seq, Lowest: max(l.seq, 2) - 1},
		Charges: [][]store.Charge{b.charges},
	}
	for i := range r.of {
		m := store.Message{Account: b.name, Phone: "13900000000", Text: fmt.Sprint(r.text, " ", i), TemplateCode: "SMS_1", KeepText: true}
		cmd.Messages = append(cmd.Messages, store.Submission{Message: m})
	}
	res, outcome := l.propose(cmd)
	r.outcome = outcome
	if outcome == told {
		for _, it := range res.(*store.AcceptResult).Items {
			switch it.Code {
			case store.AcceptOK:
				l.open[b] = append(l.open[b], it.Number)
			case store.AcceptOverLimit:
			default:
				l.t.Errorf("%s: result code = %d, want AcceptOK or AcceptOverLimit", r.text, it.Code)
			}
			r.answer.units = append(r.answer.units, unit{number: uint64(it.Number), limit: int(it.Limit)})
		}
	}
	l.note(r)
}

// finish brings one of this client's messages to a final state, either deleted or delivered.
func (l *lane) finish(b *budget, n store.Number) {
	if l.rand.IntN(2) == 0 {
		l.begin(n)
	}
	r := l.ask(b)
	r.end, r.subject = true, n
	for r.outcome = doubt; r.outcome != told; {
		st, ok := l.look(n)
		if !ok {
			continue
		}
		if st.State == store.StateFinal {
			r.outcome = told
			break
		}
		var cmd store.Command = &store.Close{Items: []store.CloseItem{{Number: n, Revision: st.Revision, Ending: store.EndDeleted}}}
		if st.State == store.StateSending {
			cmd = &store.Report{Reports: []store.DeliveryReport{{Number: n, Attempt: st.Attempt, Ending: store.EndDelivered}}}
		}
		if _, o := l.propose(cmd); o == doubt && l.rand.IntN(3) == 0 {
			break
		}
	}
	l.note(r)
}

// look reads a message's status on a random node, after that node has caught up with the
// leader.
func (l *lane) look(n store.Number) (store.Status, bool) {
	nodeHandle := l.nodeHandle()
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	if err := nodeHandle.node.Sync(ctx); err != nil {
		return store.Status{}, false
	}
	_, st, err := nodeHandle.store.Lookup(n)
	return st, err == nil
}

// begin proposes a message's first send attempt. It does nothing if there is no leader.
func (l *lane) begin(n store.Number) {
	for i := range l.handles {
		nodeHandle := l.handles[i].Load()
		if nodeHandle == nil || !nodeHandle.node.IsLeader() {
			continue
		}
		b := l.budgets[len(l.budgets)-1]
		r := l.ask(b)
		r.begin, r.subject, r.of = true, n, 1
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		defer cancel()
		res, err := nodeHandle.node.Propose(ctx, &store.Begin{
			Charges: [][]store.Charge{b.charges},
			Attempts: []store.BeginAttempt{{Route: "r", CallBy: math.MaxInt32, Charges: -1, Members: []store.BeginMember{
				{Number: n, Revision: 1, Phone: "13900000000"},
			}}},
		})
		switch {
		case errors.Is(err, store.ErrNotProposed):
			r.outcome = never
		case err != nil:
			r.outcome = doubt
			l.doubts.Add(1)
		default:
			a := res.(*store.BeginResult).Attempts[0]
			if !a.Members[0].Granted && a.Members[0].Limit < 0 {
				l.t.Errorf("the send attempt of message %v was refused, but the result names no limit", n)
			}
			r.answer.units = []unit{{number: uint64(a.ID), limit: int(a.Members[0].Limit)}}
		}
		l.note(r)
		return
	}
}
