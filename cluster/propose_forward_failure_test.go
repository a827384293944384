package cluster_test

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// A connBreaker breaks a follower's connection right after the follower has forwarded a
// command. The leader receives the whole command, but the follower's Write returns an error.
// All later dials fail.
type connBreaker struct {
	armed   atomic.Bool
	torn    atomic.Bool
	reached func() // waits until the leader has applied the command
}

var errTorn = errors.New("torn")

func (w *connBreaker) tune(cfg *cluster.Config) {
	dial := cfg.Dial
	cfg.Dial = func(addr string, timeout time.Duration) (net.Conn, error) {
		if w.torn.Load() {
			return nil, errTorn
		}
		c, err := dial(addr, timeout)
		if err != nil {
			return nil, err
		}
		return breakingConn{c, w}, nil
	}
}

type breakingConn struct {
	net.Conn
	way *connBreaker
}

// Write implements net.Conn. It recognizes a forwarded command by the request type "propose".
func (c breakingConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	if err == nil && strings.HasPrefix(string(p), "\x07propose") && c.way.armed.CompareAndSwap(true, false) {
		c.way.reached()
		c.way.torn.Store(true)
		return 0, errTorn
	}
	return n, err
}

// A follower forwards commands to the leader. A command may arrive even if Write returns an
// error. Propose must then report that the outcome is unknown. Otherwise the ESME could get a
// refusal for an accepted message.
func TestForwardThatFailedMayHaveHappened(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var ways [3]connBreaker
		c := startWithLeader(t, func(cfg *cluster.Config) {
			firstLeads(cfg) // keep the same leader throughout the test
			cfg.EnqueueTimeout = 500 * time.Millisecond
			ways[index(cfg)].tune(cfg)
		})
		leader := c.Leader()
		follower := (leader + 1) % 3
		number(t, c.ProposeOn(follower, acceptCommand("x", 1, "before")))
		has := func(text string) bool { return texts(t, c.Store(leader))[text] == 1 }
		way := &ways[follower]
		way.reached = func() {
			tick := time.NewTicker(time.Millisecond)
			defer tick.Stop()
			for !has("forwarded") && t.Context().Err() == nil {
				<-tick.C
			}
		}
		way.armed.Store(true)
		_, err := c.Node(follower).Propose(context.Background(), acceptCommand("x", 2, "forwarded"))
		if err == nil || errors.Is(err, store.ErrNotProposed) {
			t.Errorf("Propose error = %v, want an error that does not wrap ErrNotProposed", err)
		}
		if !way.torn.Load() || !has("forwarded") {
			t.Fatalf("test setup: connection broken = %t, command applied = %t; want both true", way.torn.Load(), has("forwarded"))
		}
		// If no connection can be opened, the command cannot have reached the leader.
		if _, err := c.Node(follower).Propose(context.Background(), acceptCommand("x", 3, "not sent")); !errors.Is(err, store.ErrNotProposed) {
			t.Errorf("propose while all dials fail: %v, want ErrNotProposed", err)
		}
		way.torn.Store(false)
		number(t, c.ProposeOn(follower, acceptCommand("x", 2, "forwarded")))
		c.Agree()
		for i := range 3 {
			if found := texts(t, c.Store(i)); found["forwarded"] != 1 || found["not sent"] != 0 {
				t.Errorf("messages on n%d = %v, want the forwarded message once and no unsent message", i+1, found)
			}
		}
	})
}
