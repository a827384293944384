package bridgetest

import (
	"context"
	"math"
	"net"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// A member is one node of a fleet. Its bridge commits to the shared log.
type member struct {
	*rig
	f      *fleet
	id     string
	change []func(*bridge.Config)

	// The following fields are guarded by fleet.mu.
	applied     int       // number of applied entries
	upTo        int       // the node applies entries only up to this index
	cutOff      bool      // disconnected from all other nodes
	cutFate     fate      // outcome of the node's proposals while it is disconnected
	touched     time.Time // time of the last contact with a leader
	down        bool      // true after a crash
	incarnation uint64
	handlers    map[string]func(context.Context, string, []byte) ([]byte, error)
	stop        func() // stops the node's bridge and SMPP server
}

// start simulates starting the node's process. The node keeps its existing store.
func (m *member) start() {
	f := m.f
	f.mu.Lock()
	m.down = false
	m.incarnation++
	m.handlers = make(map[string]func(context.Context, string, []byte) ([]byte, error))
	incarnation := m.incarnation
	f.mu.Unlock()

	m.listener = smpptest.NewListener()
	cfg := bridge.Config{NodeID: m.id, Cluster: &fleetCluster{m, incarnation}, Store: m.node.Store, Sender: m.api,
		Now: m.node.Now, Steady: m.node.Steady, Log: m.logs.logger(), Registerer: prometheus.NewRegistry()}
	for _, change := range m.change {
		change(&cfg)
	}
	b, err := bridge.New(cfg)
	if err != nil {
		f.t.Fatal(err)
	}
	f.mu.Lock()
	m.use(b, cfg)
	f.mu.Unlock()
	m.run()
}

// run starts the node's bridge and SMPP server.
func (m *member) run() {
	t, b := m.f.t, m.Bridge
	ctx, cancel := context.WithCancel(context.Background())
	serving, close := context.WithCancel(context.Background())
	var running, served sync.WaitGroup
	running.Go(func() {
		if err := b.Run(ctx); err != nil && !m.isDown() {
			t.Errorf("Run of %s: %v", m.id, err)
		}
	})
	m.stopRun = func() { cancel(); running.Wait() }
	if err := b.Announce(ctx); err != nil {
		t.Fatal(err)
	}
	srv := smpp.NewServer(smpp.Config{SystemID: m.id, Log: m.logs.logger(), Throttled: b.Throttled}, b)
	m.server = srv
	m.serve = func(l net.Listener) {
		served.Go(func() {
			if err := srv.Serve(serving, l); err != nil && !m.isDown() {
				t.Errorf("Serve of %s: %v", m.id, err)
			}
		})
	}
	m.serve(m.listener)
	m.stop = func() {
		close()
		served.Wait()
		cancel()
		running.Wait()
	}
}

// crash simulates a killed process. From this moment, none of the node's proposals or requests
// reach other nodes.
func (m *member) crash() {
	m.f.mu.Lock()
	m.f.touchLocked()
	m.down = true
	if m.f.leader == m {
		m.f.leader = nil
	}
	m.f.tellLocked()
	m.f.mu.Unlock()
	m.stop()
}

// bridge returns the node's bridge. It is safe to call from any goroutine.
func (m *member) bridge() *bridge.Bridge {
	m.f.mu.Lock()
	defer m.f.mu.Unlock()
	return m.Bridge
}

func (m *member) isDown() bool {
	m.f.mu.Lock()
	defer m.f.mu.Unlock()
	return m.down
}

// cut disconnects the node from all other nodes. Its proposals then have the given outcome,
// which is "refused" or "lost".
func (m *member) cut(what fate) {
	m.f.mu.Lock()
	defer m.f.mu.Unlock()
	m.f.touchLocked()
	m.cutOff, m.cutFate = true, what
	m.upTo = m.applied
	m.f.tellLocked()
}

// heal reconnects the node after m.cut. The node applies the entries that it has missed.
func (m *member) heal() {
	m.f.mu.Lock()
	defer m.f.mu.Unlock()
	if m.cutOff {
		m.cutOff, m.upTo = false, math.MaxInt
		m.applyLocked()
		m.f.tellLocked()
	}
}

// hold makes the node lag. The node stays connected but stops applying entries.
func (m *member) hold() {
	m.f.mu.Lock()
	defer m.f.mu.Unlock()
	m.upTo = m.applied
}

// release lets the node catch up after m.hold.
func (m *member) release() { m.step(math.MaxInt) }

// step lets a lagging node apply the given number of entries.
func (m *member) step(entries int) {
	m.f.mu.Lock()
	defer m.f.mu.Unlock()
	if m.upTo = math.MaxInt; entries < math.MaxInt {
		m.upTo = m.applied + entries
	}
	m.applyLocked()
	m.f.tellLocked()
}

// applyLocked applies committed entries, up to m.upTo. The caller must hold fleet.mu.
func (m *member) applyLocked() {
	upTo := min(m.upTo, len(m.f.entries))
	if upTo <= m.applied {
		return
	}
	if _, err := m.node.Store.Apply(m.f.entries[m.applied:upTo]); err != nil {
		m.f.t.Errorf("Apply on node %s: %v", m.id, err)
	}
	m.applied = upTo
}
