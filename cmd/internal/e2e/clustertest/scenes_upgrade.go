//go:build linux

package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"smppbridge/smpp"
)

// rollingUpgrade replaces a release with the daemon under test, node by node. During
// the upgrade, old and new nodes take turns as leader. At the end, the cluster version must
// be the newest.
func rollingUpgrade(ctx context.Context, r *round) error {
	c := r.cluster
	c.bin = c.lab.bin
	last := c.nodes[len(c.nodes)-1]
	for _, n := range c.nodes {
		if err := upgrade(ctx, r, n); err != nil {
			return err
		}
		if n == last {
			break
		}
		for _, leader := range []*node{n, last} {
			if err := leadAWhile(ctx, c, leader); err != nil {
				return err
			}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, defaultTimeout)
	defer cancel()
	return awaitNewVersion(ctx, last)
}

func awaitNewVersion(ctx context.Context, n *node) error {
	return until(ctx, func() error {
		s, err := n.clusterStatus(ctx)
		if err == nil && s.Version != s.Supported {
			return fmt.Errorf("the cluster version is %d, want %d", s.Version, s.Supported)
		}
		return err
	})
}

// upgrade restarts a node with the daemon under test. On the first node, the old daemon is
// killed instead of stopped cleanly. This checks that the new daemon can open the data left by
// a crash.
func upgrade(ctx context.Context, r *round, n *node) error {
	r.beginFault(n)
	defer r.endFault(n)
	if n.index == 0 {
		n.proc.kill()
	} else if err := n.proc.terminate(ctx, stopTimeout); err != nil {
		return err
	}
	n.proc.install(r.cluster.bin.daemon)
	if err := n.proc.start(); err != nil {
		return err
	}
	return r.cluster.awaitReady(ctx, n)
}

// leadAWhile makes n the leader, and lets traffic run for a second.
func leadAWhile(ctx context.Context, c *cluster, n *node) error {
	ctx, cancel := context.WithTimeout(ctx, defaultTimeout)
	defer cancel()
	if err := until(ctx, func() error {
		if c.agreed(ctx, nil) == n {
			return nil
		}
		return n.smppctl(ctx, "cluster", "transfer", n.id)
	}); err != nil {
		return err
	}
	return pause(ctx, time.Second)
}

// drainedUpgrade follows the steps of cmd/manual/en/upgrade.md on each node. ESMEs must not notice
// the upgrade, so any refused or unanswered submit is a failure.
func drainedUpgrade(ctx context.Context, r *round) error {
	for _, n := range r.cluster.nodes {
		healthy := func(ctx context.Context) error {
			return eventually(ctx, func() error { return n.smppctl(ctx, "cluster", "status", "--check") })
		}
		drain := func(ctx context.Context) error { return n.smppctl(ctx, "drain", "--grace", "1s") }
		if err := inOrder(ctx, healthy, drain, terminate(n), start(n), healthy); err != nil {
			return err
		}
	}
	return r.book.allAccepted(r.number)
}

// allAccepted returns an error if any submit in the given test round was refused or got no
// response.
func (b *book) allAccepted(round int) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	failures := map[string]int{}
	for _, m := range b.messages {
		for _, p := range m.parts {
			switch {
			case m.round != round:
			case p.answer == refused:
				failures[fmt.Sprintf("%s refused with %v", m.account, p.status)]++
			case p.answer == unanswered:
				failures[m.account+" unanswered"]++
			}
		}
	}
	if len(failures) > 0 {
		return fmt.Errorf("submits that were not accepted: %v", failures)
	}
	return nil
}

// upgradeFleet returns the test ESMEs that bind to one node. At --load 1, a three-node cluster
// gets 250 messages per second in total. The rate-limited account is left out, so there is no
// valid reason to refuse a submit.
func (t *traffic) upgradeFleet(home int) []*esme {
	rates := map[string]float64{"notice": 29, "pair": 15, "otp": 5, "submitted": 2, "long": 3, "capped": 0.4}
	fleet := slices.DeleteFunc(t.fleet(home), func(e *esme) bool { return e.account == "rated" })
	for _, e := range fleet {
		if e.kind != smpp.Receiver {
			e.rate, e.window = rates[e.account]*t.load, 100
		}
	}
	return fleet
}
