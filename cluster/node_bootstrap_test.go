package cluster

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"testing"
	"time"

	wal "github.com/hashicorp/raft-wal"

	"smppbridge/cluster/mesh"
	"smppbridge/cluster/testdata/faketime"
)

// An empty node with Bootstrap creates no cluster if an existing one has a member at its address.
func TestBootstrapListensForAnExistingCluster(t *testing.T) {
	const addr = "127.0.0.2:7775"
	member := mesh.Identity{Node: "n2", Cluster: "old", Epoch: 1}
	for _, tt := range []struct {
		name        string
		caller      mesh.Identity
		wants       string
		after       time.Duration
		interrupted bool // whether an earlier bootstrap has written only its term
		standalone  bool
		hasPeers    bool
		creates     bool
	}{
		{name: "a member", caller: member, wants: "n1"},
		{name: "a member whose last dial has timed out", caller: member, wants: "n1", after: 3500 * time.Millisecond},
		{name: "a member, after an interrupted bootstrap", caller: member, wants: "n1", interrupted: true},
		{name: "a member that knows the machine's former name", caller: member, wants: "n7"},
		{name: "a call that names no node", caller: member, creates: true},
		{name: "a member that calls too late", caller: member, wants: "n1", after: callerWait, creates: true},
		{name: "a node of no cluster", caller: mesh.Identity{Node: "n2"}, wants: "n1", creates: true},
		{name: "a node of no cluster, after an interrupted bootstrap", caller: mesh.Identity{Node: "n2"}, wants: "n1", interrupted: true, creates: true},
		{name: "a standalone node does not wait", caller: member, wants: "n1", standalone: true, creates: true},
		{name: "a node with peers does not wait", caller: member, wants: "n1", hasPeers: true, creates: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				s := newTestNode(t, func(c *Config) {
					c.Addr = addr
					c.Insecure = !tt.standalone
					if tt.hasPeers {
						c.Peers = []Peer{{ID: "n1", Addr: addr}}
					}
				})
				if tt.interrupted {
					if err := os.MkdirAll(s.config().walDir(), 0o700); err != nil {
						t.Fatal(err)
					}
					editLog(t, s, func(w *wal.WAL) error { return w.SetUint64([]byte(currentTermKey), 1) })
				}
				caller := listenAs(t, tt.caller)
				call := time.AfterFunc(time.Second/10+tt.after, func() { _, _ = caller.AskAt(t.Context(), tt.wants, addr, subjectStatus, nil) })
				defer call.Stop()
				if err := s.try(); err != nil {
					t.Fatal(err)
				}
				time.Sleep(2 * callerWait) // The decision must last.
				if got := len(s.node.Members()) == 1; got != tt.creates {
					t.Errorf("the node has created a cluster = %v, want %v", got, tt.creates)
				}
				if err := s.node.Ready(); (err == nil) != tt.creates {
					t.Errorf("Ready = %v, want ready = %v", err, tt.creates)
				}
			})
		})
	}
}

// listenAs returns the mesh of a node that is not running Raft.
func listenAs(t *testing.T, id mesh.Identity) *mesh.Mesh {
	t.Helper()
	l, err := faketime.Listen("127.0.0.3:0")
	if err != nil {
		t.Fatal(err)
	}
	m, err := mesh.Listen(mesh.Options{
		Node: id.Node, Self: func() mesh.Identity { return id }, Listener: l, Dial: faketime.Dial,
		HeartbeatTimeout: time.Second, Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = m.Close() })
	return m
}

func TestCancelledBootstrapCreatesNoCluster(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		cancel := make(chan struct{})
		time.AfterFunc(time.Second, func() { close(cancel) })
		s := newTestNode(t, func(c *Config) { c.Insecure, c.Cancel = true, cancel })
		began := time.Now()
		if err := s.try(); !errors.Is(err, context.Canceled) || time.Since(began) >= callerWait {
			t.Fatalf("Start = %v after %v, want context.Canceled at once", err, time.Since(began))
		}
		s.tune = func(c *Config) { c.Bootstrap = false }
		if err := s.try(); err != nil {
			t.Fatal(err)
		}
		if members := s.node.Members(); len(members) > 0 {
			t.Errorf("members after the cancelled start = %v, want none", members)
		}
	})
}
