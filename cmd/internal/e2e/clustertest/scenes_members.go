//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
)

// stopTimeout is the timeout for a node's shutdown.
const stopTimeout = time.Minute

// rollingRestart gracefully restarts one node after the other.
func rollingRestart(ctx context.Context, r *round) error {
	for _, n := range r.cluster.nodes {
		r.beginFault(n)
		if err := n.proc.terminate(ctx, stopTimeout); err != nil {
			return err
		}
		if err := n.proc.start(); err != nil {
			return err
		}
		if err := r.cluster.awaitReady(ctx, n); err != nil {
			return err
		}
		r.endFault(n)
	}
	return nil
}

// transfer hands over the leadership twice.
func transfer(ctx context.Context, r *round) error {
	for range 2 {
		before, err := r.cluster.leader(ctx)
		if err != nil {
			return err
		}
		if r.faultStart.IsZero() {
			r.faultStart = time.Now()
		}
		if err := r.cluster.nodes[r.random.IntN(len(r.cluster.nodes))].smppctl(ctx, "cluster", "transfer"); err != nil {
			return err
		}
		after, err := r.cluster.leader(ctx)
		if err != nil {
			return err
		}
		if before == after {
			return errors.New("the leader did not change after the transfer")
		}
		if err := pause(ctx, time.Second); err != nil {
			return err
		}
	}
	return nil
}

// joinAndLeave adds a node while the cluster is under load. The new node then leaves again.
func joinAndLeave(ctx context.Context, r *round) error {
	c := r.cluster
	size := len(c.nodes)
	r.faultStart = time.Now()
	n, err := c.add(ctx, size)
	if n == nil {
		return err
	}
	defer func() {
		c.nodes = c.nodes[:size]
		c.lab.api.pushTo(c.nodes)
		n.close(ctx)
	}()
	if err == nil {
		err = pause(ctx, time.Second)
	}
	if err == nil {
		n.proc.expectEnd()
		err = n.smppctl(ctx, "cluster", "leave")
	}
	if err != nil {
		return err
	}
	left, err := c.leader(ctx, n)
	if err != nil {
		return err
	}
	s, err := left.clusterStatus(ctx)
	if err == nil && len(s.Members) != size {
		err = fmt.Errorf("got %d members after the new node left, want %d", len(s.Members), size)
	}
	return err
}

// replace kills a follower and removes it from the cluster. It then adds an empty node with the
// same id.
func replace(ctx context.Context, r *round) error {
	n, err := r.follower(ctx)
	if err != nil {
		return err
	}
	leader, err := r.cluster.leader(ctx)
	if err != nil {
		return err
	}
	r.beginFault(n)
	n.proc.kill()
	if err := leader.smppctl(ctx, "cluster", "remove", n.id); err != nil {
		return err
	}
	if err := n.wipe(); err != nil {
		return err
	}
	if err := n.proc.start(); err != nil {
		return err
	}
	return r.cluster.joinAt(ctx, leader, n)
}

// loseMajority wipes all followers and recovers the cluster from the leader, which has every
// accepted message.
func loseMajority(ctx context.Context, r *round) error {
	leader, err := r.cluster.leader(ctx)
	if err != nil {
		return err
	}
	others := without(r.cluster.nodes, leader)
	r.beginFault(r.cluster.nodes...)
	for _, n := range append(others, leader) {
		n.proc.kill()
	}
	for _, n := range others {
		err = errors.Join(err, n.wipe())
	}
	if err = errors.Join(err, leader.recover(ctx), leader.proc.start()); err != nil {
		return err
	}
	if err := r.cluster.awaitReady(ctx, leader); err != nil {
		return err
	}
	r.book.allowGaps()
	return rejoin(ctx, r, leader, others)
}

// rejoin starts wiped nodes and joins them to the cluster of the given member.
func rejoin(ctx context.Context, r *round, member *node, empty []*node) error {
	for _, n := range empty {
		if err := n.proc.start(); err != nil {
			return err
		}
		if err := r.cluster.joinAt(ctx, member, n); err != nil {
			return err
		}
	}
	return nil
}

// recoverTwo is like loseMajority, but the operator also recovers a second node by mistake.
// This creates two single-node clusters, which must refuse to merge. The second node can join
// only after its data is wiped. Until then, that node could send duplicates, so the test
// disconnects it from the ESMEs and the provider's API.
func recoverTwo(ctx context.Context, r *round) error {
	leader, err := r.cluster.leader(ctx)
	if err != nil {
		return err
	}
	others := without(r.cluster.nodes, leader)
	second := others[0]
	r.beginFault(r.cluster.nodes...)
	for _, n := range append(others, leader) {
		n.proc.kill()
	}
	atEdge(r, second, condition{down: true})
	err = errors.Join(others[1].wipe(), leader.recover(ctx), second.recover(ctx), leader.proc.start(), second.proc.start())
	if err == nil {
		err = r.cluster.awaitReady(ctx, leader, second)
	}
	if err == nil {
		err = errors.Join(refuses(ctx, leader, second), refuses(ctx, second, leader))
	}
	second.proc.kill()
	if err = errors.Join(err, second.wipe()); err != nil {
		return err
	}
	atEdge(r, second, condition{})
	r.book.allowGaps()
	return rejoin(ctx, r, leader, others)
}

// The function "refuses" checks that the given member rejects a join of node n. The error must
// say that the two nodes were recovered separately.
func refuses(ctx context.Context, member, n *node) error {
	err := member.smppctl(ctx, "cluster", "join", n.id, n.clusterAddr())
	if err == nil || !strings.Contains(err.Error(), "each was recovered by itself") {
		return fmt.Errorf("%s did not refuse node %s as separately recovered; result of the join: %w", member.id, n.id, cmp.Or(err, errors.New("done")))
	}
	return nil
}

// unsoundAPI injects many kinds of faults into the simulated provider API, and kills the
// leader.
func unsoundAPI(ctx context.Context, r *round) error {
	sim := r.cluster.lab.api.sim
	if err := sim.SetFaults(aliyunsim.Faults{
		{Kind: aliyunsim.FaultDrop, Executed: true, Probability: 0.03},
		{Kind: aliyunsim.FaultDrop, Probability: 0.03},
		{Kind: aliyunsim.FaultHang, Probability: 0.01, DelayMS: 2500},
		{Kind: aliyunsim.FaultHTML502, Executed: true, Probability: 0.02},
		{Kind: aliyunsim.FaultEmpty503, Probability: 0.02},
		{Kind: aliyunsim.FaultTruncated, Executed: true, Probability: 0.02},
		{Kind: aliyunsim.FaultThrottle, Probability: 0.03},
		{Kind: aliyunsim.FaultLatency, Probability: 0.2, DelayMS: 100, JitterMS: 300},
		{Kind: aliyunsim.FaultReportEarly, Probability: 0.1},
		{Kind: aliyunsim.FaultReportNoOutID, Probability: 0.05},
		// This delay exceeds the policy's resend_after, so the node must ask the API for the
		// message's status.
		{Kind: aliyunsim.FaultReportLate, Probability: 0.3, DelayMS: 4500},
		{Kind: aliyunsim.FaultReportDuplicate, Probability: 0.1, DelayMS: 50},
	}); err != nil {
		return err
	}
	defer func() { _ = sim.SetFaults(nil) }() // clearing the faults cannot fail
	if err := pause(ctx, time.Second); err != nil {
		return err
	}
	if err := onLeader(killed)(ctx, r); err != nil {
		return err
	}
	return pause(ctx, time.Second)
}
