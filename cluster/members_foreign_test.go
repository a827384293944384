package cluster

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/mesh"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// invitation is the Admission of a leader that adds the other node.
type invitation struct{}

func (invitation) Note(mesh.Link) []byte         { return note{floor: position{1, 1}}.encode() }
func (invitation) Admit(mesh.Link, []byte) error { return nil }

// Until a new node joins a cluster, it accepts the leader of any cluster. After joining, the
// node closes the connections from other clusters and refuses further ones.
func TestJoinClosesConnectionsOfOtherClusters(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, other := pair(t)
		l, err := faketime.Listen("127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		stranger, err := mesh.Listen(mesh.Options{
			Node: "x1", Self: func() mesh.Identity {
				return mesh.Identity{Node: "x1", Cluster: "theirs", Epoch: 1, Lineage: store.Lineage{9}}
			},
			Addr: l.Addr().String(), Listener: l, Dial: faketime.Dial, Admission: invitation{},
			HeartbeatTimeout: waitTimeout, Log: slog.New(slog.DiscardHandler),
			Peers:   map[raft.ServerID]raft.ServerAddress{"n2": raft.ServerAddress(other.node.Addr())},
			Servers: func() []raft.Server { return nil },
		})
		if err != nil {
			t.Fatal(err)
		}
		defer stranger.Close()
		ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
		defer cancel()
		ask := func() error { _, err := stranger.Ask(ctx, "n2", "greeting", nil); return err }
		other.node.Answer("greeting", func(context.Context, string, []byte) ([]byte, error) { return nil, nil })
		if err := ask(); err != nil {
			t.Fatalf("request to n2 before it joined a cluster: %v", err)
		}
		if err := s.node.Join(ctx, "n2", other.node.Addr()); err != nil {
			t.Fatal(err)
		}
		// ask reuses its connection while that is open. So a refusal also proves that n2 closed the
		// earlier connection.
		eventually(t, "n2 to refuse the node of the other cluster", func() bool { return errors.Is(ask(), mesh.ErrForeign) })
		eventually(t, "n2 to store the same Lineage value as n1", func() bool { return other.store.Lineage() == s.store.Lineage() })
		if s.store.Lineage() == (store.Lineage{}) {
			t.Error("Lineage is zero, want a random value")
		}
	})
}

// The lineage is a random value that distinguishes clusters with the same id. Here a peer's
// status report contains a lineage that differs from the node's own. The node must ignore the
// report and close all connections with that peer.
func TestStatusOfAnotherLineageIsIgnored(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, other := pair(t)
		ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
		defer cancel()
		if err := s.node.Join(ctx, "n2", other.node.Addr()); err != nil {
			t.Fatal(err)
		}
		eventually(t, "a status report from n2", func() bool { return !s.node.peers.get("n2").heard.IsZero() })
		strange := other.node.ownStatus()
		strange.cluster, strange.epoch, strange.lineage = s.store.ClusterID(), s.store.Epoch(), store.Lineage{9}
		other.node.Answer(subjectStatus, func(context.Context, string, []byte) ([]byte, error) { return strange.encode(), nil })
		for _, c := range s.dialled(other.node.Addr()) {
			eventually(t, "a connection to end", c.closed.Load)
		}
		eventually(t, "a status report to be refused", func() bool { _, err := s.node.queryStatus(ctx, "n2"); return errors.Is(err, mesh.ErrForeign) })
		if s.node.peers.get("n2").status.lineage == strange.lineage {
			t.Error("a status report with a different lineage was recorded")
		}
	})
}

// A diallingNode records its node's outgoing connections.
type diallingNode struct {
	*testNode
	mu    sync.Mutex
	conns map[string][]*dialledConn // guarded by mu; keyed by address
}

// A dialledConn records whether it was closed.
type dialledConn struct {
	net.Conn
	closed atomic.Bool
}

// Close implements net.Conn.
func (c *dialledConn) Close() error {
	c.closed.Store(true)
	return c.Conn.Close()
}

func (s *diallingNode) dial(addr string, timeout time.Duration) (net.Conn, error) {
	c, err := faketime.Dial(addr, timeout)
	if err != nil {
		return nil, err
	}
	dialled := &dialledConn{Conn: c}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conns[addr] = append(s.conns[addr], dialled)
	return dialled, nil
}

// dialled returns the connections made to addr so far.
func (s *diallingNode) dialled(addr string) []*dialledConn {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.conns[addr])
}

// pair starts two nodes. n1 is a single-node cluster, and n2 belongs to no cluster yet.
func pair(t *testing.T) (*diallingNode, *testNode) {
	t.Helper()
	quick := func(c *Config) { c.PulseInterval = 50 * time.Millisecond }
	s := &diallingNode{conns: make(map[string][]*dialledConn)}
	s.testNode = newTestNode(t, func(c *Config) { quick(c); c.Dial = s.dial })
	other := newTestNode(t, func(c *Config) { quick(c); c.NodeID, c.Bootstrap = "n2", false })
	s.start()
	if err := other.try(); err != nil {
		t.Fatal(err)
	}
	return s, other
}
