//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"time"
)

// An operator runs maintenance steps on a cluster in random order. In this file, a *node
// represents a host. A step can move a node id and its data from one host to another. One extra
// host is kept as a spare. After each step, all members are ready voters. The spare is then
// stopped and has no data.
type operator struct {
	*round
	// choices is the operator's own random generator. So a seed gives the same steps, no matter
	// which other scenarios run.
	choices *rand.Rand
	spare   *node
	ids     int // number of node ids used so far
}

// operate runs all steps on one cluster. The flag --rounds sets how often each step runs.
func operate(ctx context.Context, r *round) error {
	c, size := r.cluster, len(r.cluster.nodes)
	spare, err := newNode(ctx, c.bin, c.dir, size, c.lab.spaces[size])
	if err != nil {
		return err
	}
	o := &operator{round: r, choices: rand.New(rand.NewPCG(r.options.seed, 0)), spare: spare, ids: size}
	defer func() {
		o.spare.close(ctx)
		_ = os.Remove(o.spare.disk.image)
	}()
	hosts := append(slices.Clone(c.nodes), spare)
	r.beginFault(hosts...)
	c.lab.api.pushTo(hosts)
	fmt.Printf("      to repeat these steps: --only operations --rounds %d --seed %d\n", r.options.rounds, r.options.seed)
	for i, s := range shuffled(o.choices, slices.Repeat(steps(), r.options.rounds)) {
		n := c.nodes[o.choices.IntN(size)]
		fmt.Printf("      %s  step %d, %s on host %d: %s\n", clock(time.Now()), i+1, n.id, n.index+1, s.name)
		if err := inOrder(ctx, func(ctx context.Context) error { return s.play(o, ctx, n) }, o.awaitVoters, o.awaitTraffic); err != nil {
			c.dump(ctx)
			return fmt.Errorf("step %d, %s: %w", i+1, s.name, err)
		}
	}
	return nil
}

func shuffled[T any](random *rand.Rand, list []T) []T {
	random.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list
}

// An action is a part of a step.
type action = func(context.Context) error

// inOrder runs actions until one fails.
func inOrder(ctx context.Context, actions ...action) error {
	for _, a := range actions {
		if err := a(ctx); err != nil {
			return err
		}
	}
	return nil
}

// each returns an action that calls f for each node.
func each(nodes []*node, f func(context.Context, *node) error) action {
	return func(ctx context.Context) (err error) {
		for _, n := range nodes {
			err = errors.Join(err, f(ctx, n))
		}
		return err
	}
}

// eventually repeats f until it succeeds or defaultTimeout expires.
func eventually(ctx context.Context, f func() error) error {
	ctx, cancel := context.WithTimeout(ctx, defaultTimeout)
	defer cancel()
	return until(ctx, f)
}

func start(nodes ...*node) action {
	return each(nodes, func(_ context.Context, n *node) error { return n.proc.start() })
}

func terminate(nodes ...*node) action {
	return each(nodes, func(ctx context.Context, n *node) error { return n.proc.terminate(ctx, stopTimeout) })
}

func kill(nodes ...*node) action {
	return each(nodes, func(_ context.Context, n *node) error { n.proc.kill(); return nil })
}

// cutPower kills nodes and drops their unsynced writes.
func cutPower(nodes ...*node) action {
	return each(nodes, func(ctx context.Context, n *node) error { return errors.Join(unplug(n), n.disk.powerOn(ctx)) })
}

func empty(nodes ...*node) action {
	return each(nodes, func(_ context.Context, n *node) error { return n.wipe() })
}

// keepCopy copies the data directories of stopped nodes, and putBack restores these copies.
func keepCopy(nodes ...*node) action {
	return each(nodes, func(ctx context.Context, n *node) error { return copyDir(ctx, n.dataDir(), n.dataDir()+".old") })
}

func putBack(nodes ...*node) action {
	return each(nodes, func(ctx context.Context, n *node) error { return copyDir(ctx, n.dataDir()+".old", n.dataDir()) })
}

// copyDir copies a directory and replaces the destination. It syncs the copy, because a later
// step may simulate a power loss.
func copyDir(ctx context.Context, from, to string) error {
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	for _, args := range [][]string{{"cp", "-a", "--sparse=always", from, to}, {"sync", "--file-system", to}} {
		if out, err := exec.CommandContext(ctx, args[0], args[1:]...).CombinedOutput(); err != nil {
			return fmt.Errorf("%v: %w: %s", args, err, out)
		}
	}
	return nil
}

// clone gives a host the id and the data of a stopped node.
func clone(from, to *node) action {
	return func(ctx context.Context) error {
		return errors.Join(to.rename(from.id), copyDir(ctx, from.dataDir(), to.dataDir()))
	}
}

// stop stops a node in a random way: SIGTERM, kill -9 or power loss.
func (o *operator) stop(n *node) action {
	return []action{terminate(n), kill(n), cutPower(n)}[o.choices.IntN(3)]
}

// others returns the other members in random order.
func (o *operator) others(n *node) []*node { return shuffled(o.choices, without(o.cluster.nodes, n)) }

// join adds nodes to the cluster. It runs "smppctl cluster join" on the given member until the
// command succeeds.
func (o *operator) join(member *node, nodes ...*node) action {
	return each(nodes, func(ctx context.Context, n *node) error { return o.cluster.joinAt(ctx, member, n) })
}

// remove repeats "smppctl cluster remove" on the given member until n is removed.
func remove(member, n *node) action {
	return func(ctx context.Context) error {
		return eventually(ctx, func() error {
			if s, err := member.clusterStatus(ctx); err != nil || s.Member(n.id) == nil {
				return err
			}
			return member.smppctl(ctx, "cluster", "remove", n.id)
		})
	}
}

// swap replaces the stopped host n with the spare host in the list of members. Host n is wiped
// and becomes the spare host.
func (o *operator) swap(n *node) action {
	return func(context.Context) error {
		o.cluster.nodes[slices.Index(o.cluster.nodes, n)], o.spare = o.spare, n
		return n.wipe()
	}
}

// awaitVoters waits until each member is ready and reports the expected voters and addresses.
func (o *operator) awaitVoters(ctx context.Context) error {
	nodes := o.cluster.nodes
	check := each(nodes, func(ctx context.Context, n *node) error {
		s, err := n.clusterStatus(ctx)
		if err != nil {
			return err
		}
		for _, want := range nodes {
			if m := s.Member(want.id); m == nil || !m.Voter || m.Addr != want.clusterAddr() || len(s.Members) != len(nodes) {
				return fmt.Errorf("node %s lists the members %+v, want %d voters including %s at %s", n.id, s.Members, len(nodes), want.id, want.clusterAddr())
			}
		}
		return n.ready(ctx)
	})
	return eventually(ctx, func() error { return check(ctx) })
}

// awaitTraffic waits until the cluster has accepted some more messages.
func (o *operator) awaitTraffic(ctx context.Context) error {
	began := time.Now()
	return eventually(ctx, func() error {
		got := 0
		for host := range o.cluster.lab.spaces {
			got += o.book.since(began, host)
		}
		if got < flowCount*len(o.cluster.nodes) {
			return fmt.Errorf("the cluster has accepted only %d messages", got)
		}
		return nil
	})
}

// operatorFleet returns the ESMEs that send notices and one-time codes to one node. The other
// test accounts are left out, because restoring a backup would fail their checks. A restore
// resets their rate counters. It also takes so long that their messages can expire.
func (t *traffic) operatorFleet(home int) []*esme {
	return slices.DeleteFunc(t.fleet(home), func(e *esme) bool {
		return !slices.Contains([]string{"notice", "pair", "otp"}, e.account)
	})
}
