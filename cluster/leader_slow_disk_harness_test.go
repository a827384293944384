package cluster_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/store"
)

// hangs is a duration of a sync that outlasts every test.
const hangs = 24 * time.Hour

// A fakeDisk delays the writes of a node.
type fakeDisk struct {
	mu      sync.Mutex
	sync    time.Duration // guarded by mu
	only    []string      // the kinds of write that are delayed, or nil for all; guarded by mu
	changed chan struct{} // ends the running delays when closed; guarded by mu
}

// slow sets the duration of each sync.
func (d *fakeDisk) slow(sync time.Duration, only ...string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.changed != nil {
		close(d.changed)
	}
	d.sync, d.only, d.changed = sync, only, make(chan struct{})
}

func (d *fakeDisk) write(kind string) {
	d.mu.Lock()
	delay, only, changed := d.sync, d.only, d.changed
	d.mu.Unlock()
	if delay == 0 || only != nil && !slices.Contains(only, kind) {
		return
	}
	if kind == cluster.StableWrite || kind == cluster.StateWrite { // bbolt syncs twice.
		delay *= 2
	}
	select {
	case <-time.After(delay):
	case <-changed:
	}
}

// A diskSite is a cluster with the daemon's timeouts, in which n1 leads.
type diskSite struct {
	*clustertest.Cluster
	t     *testing.T
	disks []fakeDisk

	clients sync.WaitGroup
	ctx     context.Context
	stop    context.CancelFunc
}

func newDiskSite(t *testing.T, nodes int) *diskSite {
	s := &diskSite{t: t, disks: make([]fakeDisk, nodes)}
	s.Cluster = clustertest.New(t, nodes, func(cfg *cluster.Config) {
		cfg.SegmentBytes, cfg.MaxLogBytes = 64<<10, 256<<10
		cfg.MarkInterval = time.Hour // An idle site then writes nothing.
		cfg.BeforeDiskWrite(s.disks[cfg.NodeID[1]-'1'].write)
	})
	if err := s.Node(0).StartElection(); err != nil {
		t.Fatal(err)
	}
	awaitVersion(t, s.Store(0), store.Version)
	awaitHeard(t, s.Node(0))
	s.ctx, s.stop = context.WithCancel(t.Context())
	t.Cleanup(s.heal)
	return s
}

// heal makes all disks fast, and stops the clients.
func (s *diskSite) heal() {
	s.stop()
	s.slowAll(0)
	s.clients.Wait()
}

func (s *diskSite) slowAll(sync time.Duration, only ...string) {
	for i := range s.disks {
		s.disks[i].slow(sync, only...)
	}
}

// elections returns how many elections the running nodes have won since n1's first one.
func (s *diskSite) elections() (count uint64) {
	for i := range s.disks {
		if n := s.Node(i); n != nil {
			count += n.Figures().Reigns
		}
	}
	return count - 1
}

// A codeClient proposes one message after another on one node. It sets no timeout.
type codeClient struct {
	accepted atomic.Uint64
	wait     atomic.Int64 // how long the last accepted message took
	longest  atomic.Int64 // the longest of those waits
}

func (s *diskSite) startClient(node int) *codeClient {
	c, n := &codeClient{}, s.Node(node)
	s.clients.Go(func() {
		began := time.Now()
		for s.ctx.Err() == nil {
			seq := c.accepted.Load() + 1
			_, err := n.Propose(s.ctx, acceptCommand(n.ID(), seq, fmt.Sprint(n.ID(), " message ", seq)))
			if err == nil {
				c.wait.Store(int64(time.Since(began)))
				c.longest.Store(max(c.longest.Load(), c.wait.Load()))
				c.accepted.Store(seq)
				time.Sleep(300 * time.Millisecond)
				began = time.Now()
			} else {
				time.Sleep(20 * time.Millisecond)
			}
		}
	})
	return c
}

// writeFor proposes empty commands for the duration d.
func (s *diskSite) writeFor(d time.Duration) {
	ctx, cancel := context.WithTimeout(s.ctx, d)
	defer cancel()
	for ctx.Err() == nil {
		_, _ = s.Node(2).Propose(ctx, &store.Close{}) // A handover can make it fail.
		time.Sleep(100 * time.Millisecond)
	}
}

// freeze makes a node's disk hang for 10 s, and then lets the node catch up.
func (s *diskSite) freeze(node int) {
	s.disks[node].slow(hangs)
	s.writeFor(10 * time.Second)
	s.disks[node].slow(0)
	s.writeFor(4 * time.Second)
}

// handBack makes n1 the leader of three nodes again.
func (s *diskSite) handBack() {
	handTo(s.t, s.Node(s.LeaderOf(0, 1, 2)), "n1")
	s.LeaderOf(0, 1, 2)
}
