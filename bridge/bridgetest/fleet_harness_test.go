package bridgetest

import (
	"context"
	"fmt"
	"math"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
)

// A fleet is a test cluster of several bridges that runs on a fake clock. Each bridge has its
// own store and SMPP server. One shared log simulates Raft. By default, a proposed command is
// committed and applied immediately. Tests can inject faults or make a node lag.
type fleet struct {
	t       *testing.T
	members []*member
	logs    *logs
	api     *api

	mu sync.Mutex
	// book is an extra store that never lags. It supplies each command's result and is guarded
	// by mu.
	book    *store.Store
	entries []store.Entry // committed entries, guarded by mu
	log     []proposal    // all proposals in order, guarded by mu
	stamp   int64         // timestamp of the last entry, guarded by mu
	term    uint64        // guarded by mu
	leader  *member       // current leader or nil, guarded by mu
	// fate chooses each proposal's outcome, and may block to simulate a delay. The field is
	// guarded by mu.
	fate func(*member, store.Command) fate
	link func(from, to *member, subject string) (time.Duration, error) // guarded by mu
	// Each change of the fleet or a member closes and replaces this channel. It is guarded by
	// mu.
	changed chan struct{}
}

// A proposal is a command and the member that proposed it.
type proposal struct {
	by      *member
	command store.Command
}

// Once a node has been unreachable for reapAfter, the leader deletes the records of that node's
// binds. The node itself notices its isolation after a third of this time.
const reapAfter = 3 * time.Second

// askWithin is the timeout of a request to an unreachable node.
const askWithin = 2 * time.Second

// inFleet runs the test function with n nodes, named "n1", "n2" and so on. The first node is
// the leader. The optional change functions modify each node's configuration.
func inFleet(t *testing.T, n int, test func(*testing.T, *fleet), change ...func(*bridge.Config)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		f := &fleet{t: t, logs: new(logs), api: new(api), changed: make(chan struct{}), book: statetest.OpenStore(t)}
		for i := range n {
			m := &member{f: f, id: fmt.Sprintf("n%d", i+1), upTo: math.MaxInt, change: change}
			m.rig = &rig{t: t, node: &statetest.Cluster{Store: statetest.OpenStore(t)}, api: f.api, logs: f.logs}
			f.members = append(f.members, m)
		}
		f.leader = f.members[0]
		if _, err := f.commit(&store.Raise{Version: store.Version}); err != nil {
			t.Fatal(err)
		}
		f.putPolicy(promisePolicy)
		for _, m := range f.members {
			m.start()
		}
		defer f.end()
		test(t, f)
	})
}

// The end method stops all nodes gracefully and closes their stores. It first reconnects all
// nodes and lets them catch up.
func (f *fleet) end() {
	f.decide(nil)
	f.links(nil)
	f.lead(f.members[0])
	for _, m := range f.members {
		m.heal()
		m.release()
	}
	for _, m := range f.members {
		for _, open := range m.gates {
			open()
		}
		if !m.isDown() {
			m.stop()
		}
	}
	for _, m := range f.members {
		if err := m.node.Store.Close(); err != nil {
			f.t.Error(err)
		}
	}
	if err := f.book.Close(); err != nil {
		f.t.Error(err)
	}
	f.logs.check(f.t)
}

// The method "at" returns a node by its number, counting from 1.
func (f *fleet) at(number int) *member { return f.members[number-1] }

// tellLocked wakes the goroutines that wait for a change. The caller must hold f.mu.
func (f *fleet) tellLocked() {
	close(f.changed)
	f.changed = make(chan struct{})
}

// decide sets the function that chooses the outcome of each proposal.
func (f *fleet) decide(fate func(*member, store.Command) fate) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.fate = fate
}

// links sets the function that chooses the delay and error of each request between nodes.
func (f *fleet) links(link func(from, to *member, subject string) (time.Duration, error)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.link = link
}

// lead makes m the leader and lets it apply all committed entries. If m is nil, there is no
// leader.
func (f *fleet) lead(m *member) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if m == f.leader {
		return
	}
	f.touchLocked()
	f.leader = m
	f.term++
	if m != nil {
		m.upTo = math.MaxInt
		m.applyLocked()
	}
	f.tellLocked()
}

// touchLocked records that all connected nodes have just had contact with the leader. The
// caller must hold f.mu.
func (f *fleet) touchLocked() {
	for _, m := range f.members {
		if f.leader != nil && !m.cutOff && !m.down {
			m.touched = time.Now()
		}
	}
}

// commit appends a command to the log. Nodes apply it unless they are lagging or disconnected.
func (f *fleet) commit(cmd store.Command) (store.Result, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := time.Now().UnixMilli()
	if f.leader != nil {
		now = f.leader.node.Now().UnixMilli()
	}
	f.stamp = max(f.stamp, now)
	e := store.Entry{Index: uint64(len(f.entries) + 1), Term: f.term + 1, Command: store.Encode(f.stamp, cmd)}
	res, err := f.book.Apply([]store.Entry{e})
	if err != nil {
		return nil, err
	}
	f.entries = append(f.entries, e)
	for _, m := range f.members {
		m.applyLocked()
	}
	f.tellLocked()
	return res[0], nil
}

// putPolicy commits doc as the new policy.
func (f *fleet) putPolicy(doc string) {
	f.t.Helper()
	hash, err := rigHash()
	if err != nil {
		f.t.Fatal(err)
	}
	doc = strings.ReplaceAll(doc, "HASH", hash)
	if _, err := configs.ParsePolicy("test", []byte(doc)); err != nil {
		f.t.Fatal(err)
	}
	res, err := f.commit(&store.PutPolicy{Base: f.book.Policy().Version, Doc: []byte(doc)})
	if err != nil || !res.(*store.PolicyResult).OK {
		f.t.Fatalf("put policy: %v %v", res, err)
	}
}

// reap deletes the records of a node's binds. A real leader does this when the node is
// unreachable.
func (f *fleet) reap(m *member) {
	f.t.Helper()
	for _, v := range f.book.AllBinds() {
		if v.Node != m.id {
			continue
		}
		if _, err := f.commit(&store.BindClose{Node: v.Node, Incarnation: v.Incarnation, Session: v.Session}); err != nil {
			f.t.Fatal(err)
		}
	}
}

// proposals counts the proposed commands of type C on all nodes.
func proposals[C store.Command](f *fleet) (count int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, p := range f.log {
		if _, ok := p.command.(C); ok {
			count++
		}
	}
	return count
}

// await waits until ok returns true. It calls ok after each change, with fleet.mu held.
func (f *fleet) await(ctx context.Context, ok func() bool) error {
	for {
		f.mu.Lock()
		done, changed := ok(), f.changed
		f.mu.Unlock()
		if done {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
