//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"
)

// scenes returns all fault scenarios, starting with the simple ones.
func scenes() []scene {
	return []scene{
		{name: "nothing", core: true, nodes: 1, quiet: true, play: nothing},
		{name: "kill -9 leader", core: true, nodes: 1, quiet: true, play: onLeader(killed)},
		{name: "kill -9 follower", nodes: 3, quiet: true, play: onFollower(killed)},
		{name: "kill -9 leader twice", nodes: 3, play: killTwice},
		{name: "kill -9 all", nodes: 1, play: killAll},
		{name: "power loss leader", core: true, nodes: 1, quiet: true, play: onLeader(powerLoss)},
		{name: "power loss follower", nodes: 3, quiet: true, play: onFollower(powerLoss)},
		{name: "power loss all", nodes: 1, play: powerLossAll},
		{name: "power loss all, leader away", core: true, nodes: 3, play: powerLossLeaderLast},
		{name: "disk errors leader", nodes: 1, quiet: true, play: onLeader(diskErrors)},
		{name: "disk errors follower", nodes: 3, quiet: true, play: onFollower(diskErrors)},
		{name: "disk full leader", nodes: 3, play: onLeader(diskFull)},
		{name: "disk full follower", nodes: 3, quiet: true, play: onFollower(diskFull)},
		{name: "slow disk, kill leader", core: true, nodes: 3, play: onLeader(slowDiskElection)},
		{name: "frozen disk leader", core: true, nodes: 3, play: onLeader(frozenDisk)},
		{name: "slow disks, kill all", nodes: 1, play: slowColdStart},
		{name: "freeze leader 2s", nodes: 1, quiet: true, play: onLeader(frozen(2 * time.Second))},
		{name: "freeze leader 6s", nodes: 1, play: onLeader(frozen(6 * time.Second))},
		{name: "freeze leader 40s", nodes: 1, long: true, play: onLeader(frozen(40 * time.Second))},
		{name: "freeze follower 3s", nodes: 3, quiet: true, play: onFollower(frozen(3 * time.Second))},
		{name: "freeze while calling", core: true, nodes: 1, play: freezeCalling},
		{name: "partition leader", core: true, nodes: 3, quiet: true, play: onLeader(partition(3*time.Second, both()))},
		{name: "partition follower", nodes: 3, quiet: true, play: onFollower(partition(3*time.Second, both()))},
		{name: "leader cannot send", core: true, nodes: 3, quiet: true, play: onLeader(partition(3*time.Second, sending()))},
		{name: "leader cannot receive", nodes: 3, quiet: true, play: onLeader(partition(3*time.Second, receiving()))},
		{name: "follower cannot send", nodes: 3, quiet: true, play: onFollower(partition(3*time.Second, sending()))},
		{name: "follower cannot receive", nodes: 3, quiet: true, play: onFollower(partition(3*time.Second, receiving()))},
		{name: "leader's cable pulled", nodes: 3, quiet: true, play: onLeader(unplugged)},
		{name: "flapping link", core: true, nodes: 3, play: onLeader(flapping)},
		{name: "loss 10%", nodes: 3, play: between(4*time.Second, condition{loss: 0.1})},
		{name: "loss 30%", nodes: 3, play: between(4*time.Second, condition{loss: 0.3})},
		{name: "round trip 0ms", nodes: 3, play: distant(0)},
		{name: "round trip 2ms", nodes: 3, play: distant(2 * time.Millisecond)},
		{name: "round trip 30ms", nodes: 3, play: distant(30 * time.Millisecond)},
		{name: "delay 100±50ms", nodes: 3, play: between(4*time.Second, condition{delay: 100 * time.Millisecond, jitter: 50 * time.Millisecond})},
		{name: "unsound API, kill leader", core: true, nodes: 1, play: unsoundAPI},
		{name: "mix", core: true, nodes: 1, quiet: true, mixed: true, play: mix},
		{name: "hostile path", core: true, nodes: 1, quiet: true, hostile: true, play: hostilePath},
		{name: "leader outside RAM policy", core: true, nodes: 3, quiet: true, hostile: true, play: onLeader(outsideRAMPolicy)},
		{name: "rolling restart", core: true, nodes: 1, quiet: true, play: rollingRestart},
		{name: "rolling upgrade", core: true, nodes: 1, upgrade: true, play: rollingUpgrade},
		{name: "upgrade with drain", core: true, nodes: 3, drains: true, play: drainedUpgrade},
		{name: "wrong clock", core: true, nodes: 3, play: onLeader(wrongClock)},
		{name: "transfer", nodes: 3, quiet: true, play: transfer},
		{name: "join and leave", nodes: 3, quiet: true, play: joinAndLeave},
		{name: "replace a dead node", nodes: 3, quiet: true, play: replace},
		{name: "majority lost", core: true, nodes: 3, play: loseMajority},
		{name: "majority lost, two recovered", nodes: 3, play: recoverTwo},
		{name: "random operations", nodes: 3, moves: true, play: operate},
	}
}

// The scenario "nothing" injects no fault. Its results are the baseline for the other
// scenarios.
func nothing(ctx context.Context, _ *round) error { return pause(ctx, 2*time.Second) }

// onLeader applies the fault f to the leader.
func onLeader(f func(context.Context, *round, *node) error) func(context.Context, *round) error {
	return func(ctx context.Context, r *round) error {
		n, err := r.cluster.leader(ctx)
		if err != nil {
			return err
		}
		return f(ctx, r, n)
	}
}

// onFollower applies the fault f to a random follower.
func onFollower(f func(context.Context, *round, *node) error) func(context.Context, *round) error {
	return func(ctx context.Context, r *round) error {
		n, err := r.follower(ctx)
		if err != nil {
			return err
		}
		return f(ctx, r, n)
	}
}

// killed kills a node and restarts it a moment later.
func killed(ctx context.Context, r *round, n *node) error {
	r.beginFault(n)
	n.proc.kill()
	if err := pause(ctx, time.Duration(500+r.random.IntN(1500))*time.Millisecond); err != nil {
		return err
	}
	return n.proc.start()
}

// killTwice kills and restarts the leader, and then does the same to the next leader.
func killTwice(ctx context.Context, r *round) error {
	for range 2 {
		n, err := r.cluster.leader(ctx)
		if err != nil {
			return err
		}
		r.beginFault(n)
		n.proc.kill()
		if err := n.proc.start(); err != nil {
			return err
		}
		if err := r.cluster.awaitReady(ctx, n); err != nil {
			return err
		}
	}
	return nil
}

func killAll(ctx context.Context, r *round) error {
	r.beginFault(r.cluster.nodes...)
	for _, n := range r.cluster.nodes {
		n.proc.signal(syscall.SIGKILL, true)
	}
	for _, n := range r.cluster.nodes {
		n.proc.kill()
	}
	var err error
	for _, n := range r.cluster.nodes {
		err = errors.Join(err, n.proc.start())
	}
	return err
}

// powerLoss kills a node, drops its unsynced writes and restarts it. The process is suspended
// before its disk is switched off. Otherwise the process could answer clients after the
// simulated power loss.
func powerLoss(ctx context.Context, r *round, n *node) error {
	r.beginFault(n)
	if err := unplug(n); err != nil {
		return err
	}
	if err := pause(ctx, time.Duration(200+r.random.IntN(1000))*time.Millisecond); err != nil {
		return err
	}
	return plug(ctx, n)
}

var errRunning = errors.New("the process is still running")

// diskErrors makes all disk operations of a running node fail. The node must exit, and must not
// acknowledge a message that was not stored.
func diskErrors(ctx context.Context, r *round, n *node) error {
	r.beginFault(n)
	r.exitsAllowed = true
	if err := n.disk.powerOff(); err != nil {
		return err
	}
	wait, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	if until(wait, func() error {
		if n.proc.takeEndings() == nil {
			return errRunning
		}
		return nil
	}) != nil {
		return fmt.Errorf("%s did not exit after its disk failed: %w", n.id, errRunning)
	}
	// The process has already exited. kill prevents an automatic restart while the disk is
	// being remounted.
	n.proc.kill()
	return plug(ctx, n)
}

// diskFull fills a node's disk for a while. The node is allowed to refuse submits or to exit. A
// node that exits is restarted, as under systemd.
func diskFull(ctx context.Context, r *round, n *node) error {
	r.beginFault(n)
	r.exitsAllowed = true
	if err := n.disk.fill(); err != nil {
		return err
	}
	err := pause(ctx, 3*time.Second)
	return errors.Join(err, n.disk.free())
}

func powerLossAll(ctx context.Context, r *round) error {
	r.beginFault(r.cluster.nodes...)
	for _, n := range r.cluster.nodes {
		n.proc.freeze()
	}
	for _, n := range r.cluster.nodes {
		if err := unplug(n); err != nil {
			return err
		}
	}
	for _, n := range r.cluster.nodes {
		if err := plug(ctx, n); err != nil {
			return err
		}
	}
	return nil
}

// powerLossLeaderLast cuts the power of all nodes, and restarts the followers before the
// leader. The followers' disks must hold every message that the leader accepted.
func powerLossLeaderLast(ctx context.Context, r *round) error {
	leader, err := r.cluster.leader(ctx)
	if err != nil {
		return err
	}
	r.beginFault(r.cluster.nodes...)
	for _, n := range r.cluster.nodes {
		n.proc.freeze()
	}
	for _, n := range r.cluster.nodes {
		err = errors.Join(err, unplug(n))
	}
	others := without(r.cluster.nodes, leader)
	for _, n := range others {
		err = errors.Join(err, plug(ctx, n))
	}
	if err == nil {
		err = r.cluster.awaitReady(ctx, others...)
	}
	if err == nil {
		err = pause(ctx, time.Second)
	}
	return errors.Join(err, plug(ctx, leader))
}

func unplug(n *node) error {
	n.proc.freeze()
	err := n.disk.powerOff()
	n.proc.kill()
	return err
}

func plug(ctx context.Context, n *node) error {
	if err := n.disk.powerOn(ctx); err != nil {
		return err
	}
	return n.proc.start()
}

// frozen suspends a node's process for the duration d. The kernel still accepts connections and
// data for it.
func frozen(d time.Duration) func(context.Context, *round, *node) error {
	return func(ctx context.Context, r *round, n *node) error {
		r.beginFault(n)
		n.proc.freeze()
		defer n.proc.thaw()
		return pause(ctx, d)
	}
}

// freezeCalling suspends the leader in the middle of its API calls. The link to the API is
// slowed first, so that some calls are recorded but not sent yet. The suspension lasts longer
// than the policy's resend_after. After that time, a message with an unknown outcome may be
// sent again.
func freezeCalling(ctx context.Context, r *round) error {
	n, err := r.cluster.leader(ctx)
	if err != nil {
		return err
	}
	f := r.cluster.lab.fabric
	f.set(n.ip, apiIP(), condition{delay: 150 * time.Millisecond, jitter: 100 * time.Millisecond})
	if err := pause(ctx, time.Second); err != nil {
		return err
	}
	return frozen(6*time.Second)(ctx, r, n)
}
