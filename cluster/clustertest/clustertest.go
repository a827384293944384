// Package clustertest runs a cluster in one process, over loopback TCP. Each node has its own
// store and directory. Tests can stop, crash and restart nodes, and cut the links between them
// in one or both directions. A failed test prints the nodes' logs.
//
// Under faketime.Test, which this project's tests use, the connections are in memory.
package clustertest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/internal/testlog"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/cluster/testdata/lowport"
	"smppbridge/store"
)

// waitTimeout is the timeout of every wait. It is long enough for a busy machine where each disk
// sync takes half a second.
const waitTimeout = time.Minute

// A Cluster is a set of nodes under test.
type Cluster struct {
	t     testing.TB
	nodes []*member
	peers []cluster.Peer
	tune  func(*cluster.Config)
	net   *fabric
	log   *testlog.Log
}

type member struct {
	dir   string
	alone bool // starts without peers and waits for Join (see Add and Empty)
	net   *network
	node  *cluster.Node // nil while the node is down
	store *store.Store  // nil while the node is down

	mu    sync.Mutex
	fatal error // guarded by mu
}

// New starts n nodes that form one cluster. The optional tune function modifies each node's
// configuration. The nodes are stopped at the end of the test. The test fails if a node had a
// fatal error.
func New(t testing.TB, n int, tune func(*cluster.Config)) *Cluster {
	t.Helper()
	c := &Cluster{t: t, tune: tune, net: newFabric(), log: testlog.New(t)}
	for range n {
		c.settle()
	}
	for i := range n {
		c.Start(i)
	}
	t.Cleanup(func() {
		c.Heal()
		for i, m := range c.nodes {
			if m.node != nil {
				c.Stop(i)
			}
			if err := m.fault(); err != nil {
				t.Errorf("node %s had a fatal error: %v", c.peers[i].ID, err)
			}
		}
	})
	return c
}

// settle gives the next node an id, an address and a directory, and returns its index.
func (c *Cluster) settle() int {
	c.t.Helper()
	l, err := listenAtNewPort()
	if err != nil {
		c.t.Fatal(err)
	}
	i := len(c.nodes)
	c.peers = append(c.peers, cluster.Peer{ID: fmt.Sprintf("n%d", i+1), Addr: l.Addr().String()})
	c.nodes = append(c.nodes, &member{dir: filepath.Join(c.t.TempDir(), c.peers[i].ID), net: c.net.network(i, l)})
	return i
}

// listenAtNewPort listens on a port that stays free while its node is stopped.
func listenAtNewPort() (net.Listener, error) {
	if faketime.Active() {
		return faketime.Listen("127.0.0.2:0") // That network hands its ports out in turn.
	}
	return lowport.TryListen()
}

// Add starts a new node and returns its index. The node is not a member until the test calls
// Join for it.
func (c *Cluster) Add() int {
	c.t.Helper()
	i := c.settle()
	c.nodes[i].alone = true
	c.Start(i)
	return i
}

// Peer returns the id and the address of node i.
func (c *Cluster) Peer(i int) cluster.Peer { return c.peers[i] }

// Dir returns the log directory of node i. The state file has the same path plus ".db".
func (c *Cluster) Dir(i int) string { return c.nodes[i].dir }

// Fatal returns the fatal error of node i, or nil. It clears the error, so that the test does
// not fail at cleanup.
func (c *Cluster) Fatal(i int) error {
	m := c.nodes[i]
	m.mu.Lock()
	defer m.mu.Unlock()
	err := m.fatal
	m.fatal = nil
	return err
}

// Start starts node i with its existing data. The node must be down.
func (c *Cluster) Start(i int) {
	c.t.Helper()
	m := c.nodes[i]
	l, err := m.net.open(c.peers[i].Addr)
	if err != nil {
		c.t.Fatal(err)
	}
	cfg := cluster.Config{
		NodeID: c.peers[i].ID, Dir: m.dir, Addr: c.peers[i].Addr, Peers: c.founders(), Bootstrap: true,
		Listener: l, Dial: m.net.dial, Fatal: m.fail,
		// These are the daemon's timeouts.
		HeartbeatTimeout: time.Second, ElectionTimeout: time.Second, LeaderLeaseTimeout: time.Second,
		SegmentBytes: 4 << 20, // small segments speed up the creation of the Raft log
	}
	if m.alone {
		cfg.Peers, cfg.Bootstrap = nil, false
	}
	if c.tune != nil {
		c.tune(&cfg)
	}
	cfg.Log = c.log.Logger(c.peers[i].ID, cfg.Log)
	m.store, err = store.Open(m.dir+".db", store.Options{MmapSize: 4 << 30})
	if err != nil {
		c.t.Fatal(err)
	}
	if m.node, err = cluster.Start(cfg, m.store); err != nil {
		c.t.Fatal(err)
	}
}

// founders returns the initial members of the cluster.
func (c *Cluster) founders() (ps []cluster.Peer) {
	for i, m := range c.nodes {
		if !m.alone {
			ps = append(ps, c.peers[i])
		}
	}
	return ps
}

// Stop shuts node i down gracefully.
func (c *Cluster) Stop(i int) {
	c.t.Helper()
	m := c.nodes[i]
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	err := errors.Join(m.node.Shutdown(ctx), m.store.Close())
	m.node, m.store = nil, nil
	if err != nil {
		c.t.Errorf("stop node %s: %v", c.peers[i].ID, err)
	}
}

// Crash cuts the network of node i and then stops the node, so the other nodes get no notice.
// The node still closes its files cleanly. A test that needs half-written files must kill a
// real process instead.
func (c *Cluster) Crash(i int) {
	c.nodes[i].net.cut()
	c.Stop(i)
}

// Empty deletes all data of node i, which must be down. After its next start, the node waits
// until the test calls Join for it.
func (c *Cluster) Empty(i int) {
	c.t.Helper()
	m := c.nodes[i]
	m.alone = true
	if err := errors.Join(os.RemoveAll(m.dir), os.Remove(m.dir+".db")); err != nil {
		c.t.Fatal(err)
	}
}

// Node returns node i, or nil if the node is down.
func (c *Cluster) Node(i int) *cluster.Node { return c.nodes[i].node }

// Store returns the store of node i, or nil if the node is down.
func (c *Cluster) Store(i int) *store.Store { return c.nodes[i].store }

// Leader waits until a running node is the leader and is ready. It returns that node's index.
func (c *Cluster) Leader() int {
	c.t.Helper()
	leader := -1
	c.Eventually("a leader", func() bool {
		for i, m := range c.nodes {
			if m.node != nil && m.node.IsLeader() && m.node.Ready() == nil {
				leader = i
				return true
			}
		}
		return false
	})
	return leader
}

// Propose proposes cmd on the current leader, and retries until the proposal succeeds. A
// command with a store.Token is applied only once, despite the retries.
func (c *Cluster) Propose(cmd store.Command) store.Result {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	for {
		res, err := c.Node(c.Leader()).Propose(ctx, cmd)
		if err == nil {
			return res
		}
		if ctx.Err() != nil {
			c.t.Fatalf("propose: %v", err)
		}
	}
}

// Agree waits until the state files of all running nodes are at the same Raft index. The files
// then contain every command that was proposed successfully before Agree was called.
func (c *Cluster) Agree() {
	c.t.Helper()
	leader := c.Leader()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	if err := c.Node(leader).Sync(ctx); err != nil {
		c.t.Fatalf("sync on node %s: %v", c.peers[leader].ID, err)
	}
	index, _ := c.Store(leader).Applied()
	c.Eventually(fmt.Sprintf("all nodes to reach index %d", index), func() bool {
		low, high := ^uint64(0), uint64(0)
		for _, m := range c.nodes {
			if m.store != nil {
				at, _ := m.store.Applied()
				low, high = min(low, at), max(high, at)
			}
		}
		return low == high && low >= index
	})
}

// Eventually waits until ok returns true.
func (c *Cluster) Eventually(what string, ok func() bool) {
	c.t.Helper()
	Eventually(c.t, what, ok)
}

// Eventually waits until ok returns true. It fails the test after a timeout.
func Eventually(t testing.TB, what string, ok func() bool) {
	t.Helper()
	limit := time.NewTimer(waitTimeout)
	defer limit.Stop()
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for !ok() {
		select {
		case <-tick.C:
		case <-limit.C:
			t.Fatalf("timeout after %v waiting for: %s", waitTimeout, what)
		}
	}
}

func (m *member) fail(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.fatal = err
}

func (m *member) fault() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.fatal
}
