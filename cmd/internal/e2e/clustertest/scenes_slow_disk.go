//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"smppbridge/cmd/internal/adminapi"
)

// While a sync takes slowSync, a leader must be elected within slowElection.
const (
	slowSync     = 200 * time.Millisecond
	slowElection = 10 * time.Second
)

// slowDiskElection kills the leader, and gives one survivor a slow disk. Both happen at once,
// because a slow follower would fall far behind a leader under this load.
func slowDiskElection(ctx context.Context, r *round, leader *node) error {
	slow := without(r.cluster.nodes, leader)[r.random.IntN(len(r.cluster.nodes)-1)]
	r.beginFault(r.cluster.nodes...)
	leader.proc.kill()
	if err := restartWithSyncs(slowSync, slow); err != nil {
		return err
	}
	if err := eventually(ctx, func() error { _, err := slow.clusterStatus(ctx); return err }); err != nil {
		return err
	}
	started := time.Now()
	if _, err := r.cluster.leader(ctx, leader); err != nil {
		return err
	}
	if took := time.Since(started); took > slowElection && r.cluster.lab.probe.peek() < stalled {
		return fmt.Errorf("the election took %v, want %v at most", took.Round(time.Millisecond), slowElection)
	}
	return restartWithSyncs(0, slow, leader)
}

// After the leader's disk has frozen, every node must accept messages again within frozenOutage.
const frozenOutage = 20 * time.Second

// frozenDisk freezes the leader's file system, as a backup agent does. It thaws it only after another
// node leads, and the clients of all nodes, including the frozen one, go on.
func frozenDisk(ctx context.Context, r *round, leader *node) (err error) {
	r.beginFault(r.cluster.nodes...)
	thaw, err := leader.disk.freeze()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, thaw()) }()
	frozenAt := time.Now()
	if _, err := r.cluster.leader(ctx, leader); err != nil {
		return err
	}
	if err := r.flow(ctx); err != nil {
		return err
	}
	if took := time.Since(frozenAt); took > frozenOutage && r.cluster.lab.probe.peek() < stalled {
		return fmt.Errorf("all nodes accepted messages again after %v, want %v at most", took.Round(time.Millisecond), frozenOutage)
	}
	return nil
}

// slowColdStart starts all nodes on slow disks. They must elect a leader, and list the problem.
func slowColdStart(ctx context.Context, r *round) error {
	r.beginFault(r.cluster.nodes...)
	if err := restartWithSyncs(slowSync, r.cluster.nodes...); err != nil {
		return err
	}
	if _, err := r.cluster.leader(ctx); err != nil {
		return err
	}
	if err := awaitProblem(ctx, r.cluster.nodes[0], "SmppbridgeDiskSlow"); err != nil {
		return err
	}
	return restartWithSyncs(0, r.cluster.nodes...)
}

func awaitProblem(ctx context.Context, n *node, name string) error {
	return eventually(ctx, func() error {
		list, err := adminapi.ListProblems.Call(ctx, n.admin, adminapi.Empty{}, nil)
		if err == nil && !slices.ContainsFunc(list.Problems, func(p adminapi.Problem) bool { return p.Name == name }) {
			return fmt.Errorf("%s does not list the problem %s", n.id, name)
		}
		return err
	})
}

// restartWithSyncs kills nodes and starts them under strace, which delays each sync. With -D, the
// daemon stays a child of this process. A delay of 0 starts the nodes as usual.
func restartWithSyncs(delay time.Duration, nodes ...*node) error {
	var strace []string
	if delay > 0 {
		inject := fmt.Sprintf("inject=fsync,fdatasync:delay_exit=%d", delay.Microseconds())
		strace = []string{"strace", "-D", "-f", "--seccomp-bpf", "-qq", "-o", os.DevNull, "-e", "trace=fsync,fdatasync", "-e", inject}
	}
	for _, n := range nodes {
		n.proc.kill()
	}
	for _, n := range nodes {
		n.proc.setWrapper(strace)
		if err := n.proc.start(); err != nil {
			return err
		}
	}
	return nil
}
