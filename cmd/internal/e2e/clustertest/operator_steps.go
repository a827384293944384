//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"time"

	"smppbridge/cmd/internal/adminapi"
)

// A step is a maintenance procedure from the manual's cluster.md or recovery.md. Some steps
// simulate an operator's mistake and its repair. Each step acts on a random node. In the step
// names below, "it" means that node.
type step struct {
	name string
	play func(*operator, context.Context, *node) error
}

func steps() []step {
	return []step{
		{"replace it with a new id", (*operator).replaceNode},
		{"empty it and join it again", (*operator).emptyNode},
		{"move it to another host", (*operator).moveNode},
		{"start a copy beside it", (*operator).copyNode},
		{"start an old copy of it", (*operator).revertNode},
		{"lose its disk while the others lag or are down", (*operator).loseDisk},
		{"lose it and recover another node", (*operator).recoverSurvivor},
		{"lose all nodes and recover its backup", (*operator).restoreBackup},
		{"restore old copies of all nodes and recover", (*operator).restoreCopies},
	}
}

// replaceNode replaces n with a new node. Either n leaves after the new node has joined, or n
// is stopped first and then removed.
func (o *operator) replaceNode(ctx context.Context, n *node) error {
	o.ids++
	member, fresh, id := o.others(n)[0], o.spare, fmt.Sprintf("n%d", o.ids)
	if err := errors.Join(o.cluster.lab.certify(ctx, id), fresh.rename(id)); err != nil {
		return err
	}
	if o.choices.IntN(2) == 0 {
		return inOrder(ctx, o.stop(n), start(fresh), o.join(member, fresh), remove(member, n), o.swap(n))
	}
	leave := func(ctx context.Context) error {
		n.proc.expectEnd()
		return eventually(ctx, func() error { return n.smppctl(ctx, "cluster", "leave") })
	}
	return inOrder(ctx, start(fresh), o.join(member, fresh), leave, kill(n), o.swap(n))
}

// emptyNode replaces n with a node that has the same id but no data. A random choice decides
// whether n is first removed from the cluster, and whether the host changes.
func (o *operator) emptyNode(ctx context.Context, n *node) error {
	member, fresh := o.others(n)[0], o.spare
	switch o.choices.IntN(3) {
	case 0:
		return inOrder(ctx, o.stop(n), remove(member, n), empty(n), start(n), o.join(member, n))
	case 1:
		return inOrder(ctx, o.stop(n), empty(n), start(n), o.join(member, n))
	}
	if err := fresh.rename(n.id); err != nil {
		return err
	}
	return inOrder(ctx, o.stop(n), start(fresh), o.join(member, fresh), o.swap(n))
}

func (o *operator) moveNode(ctx context.Context, n *node) error {
	return inOrder(ctx, o.stop(n), clone(n, o.spare), start(o.spare), o.join(o.others(n)[0], o.spare), o.swap(n))
}

// copyNode checks that a copy of n cannot join while n is running. It then permanently stops
// either the copy or the original.
func (o *operator) copyNode(ctx context.Context, n *node) error {
	member, second := o.others(n)[0], o.spare
	refused := func(ctx context.Context) error {
		if member.smppctl(ctx, "cluster", "join", n.id, second.clusterAddr()) == nil {
			return fmt.Errorf("a copy of %s could join while the original was running", n.id)
		}
		return nil
	}
	err := inOrder(ctx, o.stop(n), clone(n, second), start(n), o.awaitVoters, start(second), awaitRunning(second), refused, o.awaitTraffic)
	if err != nil {
		return err
	}
	if o.choices.IntN(2) == 0 {
		return inOrder(ctx, kill(second), empty(second))
	}
	return inOrder(ctx, o.stop(n), o.join(member, second), o.swap(n))
}

// awaitRunning waits until the nodes answer at their admin listeners.
func awaitRunning(nodes ...*node) action {
	return each(nodes, func(ctx context.Context, n *node) error {
		return eventually(ctx, func() error { _, err := n.clusterStatus(ctx); return err })
	})
}

func (o *operator) revertNode(ctx context.Context, n *node) error {
	return inOrder(ctx, o.stop(n), keepCopy(n), start(n), o.awaitVoters, o.awaitTraffic,
		o.stop(n), putBack(n), start(n), o.join(o.others(n)[0], n))
}

// electionTime is how long loseDisk watches for an election that must not succeed. On a slow
// machine this time may be too short to reveal a bug, but it cannot cause a false failure.
const electionTime = 4 * time.Second

// loseDisk stops a minority of the nodes, so that they miss some messages. It then stops the
// other nodes and wipes n. Next, it restarts only n and the minority. Together they are a
// majority, but none of them has all messages. So they must not elect a leader until an
// up-to-date node returns.
func (o *operator) loseDisk(ctx context.Context, n *node) error {
	others := o.others(n)
	behind, current := others[:len(others)/2], others[len(others)/2:]
	noLeader := func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, electionTime)
		defer cancel()
		if leader, err := o.cluster.leader(ctx, current...); err == nil {
			return fmt.Errorf("%s became leader, although it lacks accepted messages", leader.id)
		}
		return nil
	}
	return inOrder(ctx, kill(behind...), o.awaitTraffic, o.awaitTraffic, kill(n), cutPower(current...), empty(n),
		start(n), start(behind...), awaitRunning(n), awaitRunning(behind...), noLeader, start(current...), o.join(behind[0], n))
}

// recoverSurvivor kills all nodes, wipes n and recovers the cluster from another node. No
// accepted message is lost, because each one is on at least one disk other than n's.
func (o *operator) recoverSurvivor(ctx context.Context, n *node) error {
	return inOrder(ctx, kill(o.cluster.nodes...), empty(n), o.recoverNewest(o.others(n)))
}

func (o *operator) restoreBackup(ctx context.Context, n *node) error {
	all, host, file := o.cluster.nodes, o.others(n)[0], filepath.Join(o.cluster.dir, "backup")
	defer func() { _ = os.Remove(file) }()
	backUp := func(ctx context.Context) error {
		return eventually(ctx, func() error { return n.smppctl(ctx, "cluster", "snapshot", file) })
	}
	resume := post(adminapi.Resume, n) // A restored cluster is paused.
	return inOrder(ctx, o.buildBacklog, backUp, o.sendSome(resume), empty(all...), o.recoverAt(host, "--backup", file), resume)
}

func (o *operator) restoreCopies(ctx context.Context, _ *node) error {
	all := o.cluster.nodes
	resume := post(adminapi.Resume, all[0]) // The copies have the pause too.
	restart := func(ctx context.Context) error { return inOrder(ctx, start(all...), resume) }
	return inOrder(ctx, o.buildBacklog, kill(all...), keepCopy(all...), o.sendSome(restart), putBack(all...), o.recoverNewest(all), resume)
}

// buildBacklog prepares for a backup. It pauses sending and waits until unsent messages have
// accumulated. It then stops the ESMEs, because a restore would lose any message accepted after
// the backup. The ESMEs stay stopped until sendSome has run.
func (o *operator) buildBacklog(ctx context.Context) error {
	if err := inOrder(ctx, post(adminapi.Pause, o.cluster.nodes[0]), o.awaitTraffic, o.awaitTraffic); err != nil {
		return err
	}
	o.traffic.stop()
	return eventually(ctx, func() error {
		if !o.traffic.answered() {
			return errors.New("a submit_sm has no answer")
		}
		return nil
	})
}

// sendSome makes a backup outdated. It resumes sending by running the given action. As soon as
// some messages are sent, it kills all nodes. The backup still lists those messages as unsent.
func (o *operator) sendSome(resume action) action {
	return func(ctx context.Context) error {
		defer o.traffic.resume()
		api := o.cluster.lab.api
		mark := api.mark()
		sent := func(ctx context.Context) error {
			return eventually(ctx, func() error {
				if api.mark() == mark {
					return errors.New("no message of the backlog was sent")
				}
				return nil
			})
		}
		return inOrder(ctx, resume, sent, kill(o.cluster.nodes...))
	}
}

func post(op adminapi.Operation[adminapi.Empty, adminapi.Paused], nodes ...*node) action {
	return each(nodes, func(ctx context.Context, n *node) error {
		return eventually(ctx, func() error {
			_, err := op.Call(ctx, n.admin, adminapi.Empty{}, nil)
			return err
		})
	})
}

// lastEntry matches the Raft term and log index in the output of "smppbridged recover".
var lastEntry = regexp.MustCompile(`(?m)^term +(\d+)\nindex +(\d+)`)

// recoverNewest recovers the cluster from the node with the newest Raft log. It compares terms
// first, then indexes.
func (o *operator) recoverNewest(nodes []*node) action {
	return func(ctx context.Context) error {
		best, highest := nodes[0], []int{0, 0}
		for _, n := range nodes {
			// Without --yes, the command only prints its plan and exits with an error.
			out, err := exec.CommandContext(ctx, o.cluster.bin.daemon, "recover", "--config", n.configFile()).CombinedOutput()
			m := lastEntry.FindSubmatch(out)
			if m == nil {
				return fmt.Errorf("%s: no index in the output of smppbridged recover: %w: %s", n.id, err, out)
			}
			term, _ := strconv.Atoi(string(m[1]))
			index, _ := strconv.Atoi(string(m[2]))
			if last := []int{term, index}; slices.Compare(last, highest) > 0 {
				best, highest = n, last
			}
		}
		return o.recoverAt(best)(ctx)
	}
}

// recoverAt recovers the cluster from n. It then wipes the other nodes and joins them again.
func (o *operator) recoverAt(n *node, flags ...string) action {
	return func(ctx context.Context) error {
		if err := n.recover(ctx, flags...); err != nil {
			return err
		}
		o.book.restored()
		o.book.allowLosses()
		others := without(o.cluster.nodes, n)
		return inOrder(ctx, start(n), empty(others...), start(others...), o.join(n, others...))
	}
}
