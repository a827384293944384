package cluster_test

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// A repairRig is a test cluster. Tests use it to delete or copy a node's data, and to change a
// node's address.
type repairRig struct {
	*clustertest.Cluster
	t        *testing.T
	logs     map[string]*nodeLog // keyed by the names that clustertest assigns, n1 to n4
	accepted uint64
}

// newRepairRig starts a cluster whose only node is n1.
func newRepairRig(t *testing.T, version uint64) *repairRig {
	r := &repairRig{t: t, logs: map[string]*nodeLog{"n1": {}, "n2": {}, "n3": {}, "n4": {}}}
	r.Cluster = clustertest.New(t, 1, func(cfg *cluster.Config) {
		fastPolling(cfg)
		cfg.Version, cfg.Peers, cfg.Log = version, nil, slog.New(slog.NewTextHandler(r.logs[cfg.NodeID], nil))
		if cfg.NodeID == "n4" {
			cfg.NodeID = "n3" // the fourth node is a copy of n3
		}
	})
	r.Eventually("the cluster to reach the requested version", func() bool { return r.Store(0).ClusterVersion() == version })
	return r
}

// grow adds n2 and n3 to the cluster.
func (r *repairRig) grow() *repairRig {
	r.join("n2", r.Add())
	r.join("n3", r.Add())
	r.accept()
	return r
}

func (r *repairRig) join(id string, place int) {
	r.t.Helper()
	leader := r.Node(r.Leader())
	if err := leader.Join(timeoutContext(r.t), id, r.Peer(place).Addr); err != nil {
		r.t.Fatal(err)
	}
	awaitVote(r.t, leader, id)
	awaitVote(r.t, r.Node(place), id)
}

// accept commits a message on all running nodes.
func (r *repairRig) accept() {
	r.accepted++
	r.Propose(acceptCommand("x", r.accepted, fmt.Sprint("message ", r.accepted)))
	r.Agree()
}

// awaitSeenBy commits a message and waits until one node sees another node's progress. place is
// the zero-based index of the observing node. For example, awaitSeenBy(2, "n2") waits until n3
// knows that n2 has applied the message.
func (r *repairRig) awaitSeenBy(place int, id string) {
	r.accept()
	index, _ := r.Store(place).Applied()
	r.Eventually("a status report of "+id, func() bool { m, _ := member(r.Node(place), id); return m.Applied >= index })
}

// save copies a node's data and returns the path of the copy. The node is stopped during the
// copy and restarted afterwards.
func (r *repairRig) save(place int) string {
	to := filepath.Join(r.t.TempDir(), "copy")
	r.Stop(place)
	r.copyData(r.Dir(place), to)
	r.Start(place)
	return to
}

func (r *repairRig) copyData(from, to string) {
	r.t.Helper()
	file, err := os.ReadFile(from + ".db")
	if err := errors.Join(err, os.RemoveAll(to), os.CopyFS(to, os.DirFS(from)), os.WriteFile(to+".db", file, 0o600)); err != nil {
		r.t.Fatal(err)
	}
}

// restore crashes a node and restarts it with a saved copy of the data.
func (r *repairRig) restore(place int, from string) {
	r.Crash(place)
	r.copyData(from, r.Dir(place))
	r.Start(place)
}

func (r *repairRig) awaitLog(text string, places ...int) {
	r.t.Helper()
	for _, i := range places {
		r.Eventually(fmt.Sprintf("%q in the log of %s", text, r.Peer(i).ID), func() bool { return r.logs[r.Peer(i).ID].has(text) })
	}
}

func (r *repairRig) hasAll(place int) {
	r.t.Helper()
	r.accept()
	if got := len(texts(r.t, r.Store(place))); got != int(r.accepted) {
		r.t.Errorf("%s has %d messages, want %d", r.Peer(place).ID, got, r.accepted)
	}
}

func TestEmptiedNodeGrantsNoVote(t *testing.T) {
	for _, version := range []uint64{store.Version - 1, store.Version} {
		faketime.Run(t, fmt.Sprint("cluster version ", version), func(t *testing.T) {
			r := newRepairRig(t, version).grow()
			r.Stop(2)
			r.accept()
			r.Crash(0)
			r.Crash(1)
			r.Empty(1)
			r.Start(1)
			r.Start(2)
			if index, term := r.Store(2).Applied(); r.Node(2).AskVote(r.Peer(1), index, term) {
				t.Fatal("the emptied node votes for a node that lacks a message")
			}
			r.Start(0)
			r.join("n2", 1)
			r.hasAll(1)
			// Check that n2 may vote again. With n1 down, an election needs the vote of n2.
			r.Crash(0)
			r.hasAll(2)
		})
	}
}

func TestEmptiedNodeWaitsToBeJoined(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newRepairRig(t, store.Version).grow()
		r.awaitSeenBy(1, "n1")
		r.Stop(0)
		r.Empty(0)
		if err := r.Node(r.Leader()).Join(timeoutContext(t), "n1", r.Peer(0).Addr); !errors.Is(err, cluster.ErrRefused) {
			t.Errorf("Join of a stopped member = %v, want ErrRefused", err)
		}
		r.Start(0)
		r.awaitLog("no vote until it is joined again", 0)
		r.awaitLog("a node that has lost data is cut off", 1, 2)
		index, _ := r.Store(0).Applied()
		if m, _ := member(r.Node(1), "n1"); m.Voter || index != 0 {
			t.Errorf("before the join: voter = %t, applied index = %d; want false and 0", m.Voter, index)
		}
		r.join("n1", 0)
		r.hasAll(0)
	})
}

// n3 is stopped and misses a message. n2 loses the same message, because the test restores an
// old copy of n2's data. If n2 voted for n3, the cluster would lose the message. But n3
// remembers the log index that n2 reported before the restore. That index shows n2 that it has
// lost data, so n2 does not vote.
func TestOldCopyGrantsNoVote(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newRepairRig(t, store.Version).grow()
		old := r.save(1)
		r.awaitSeenBy(2, "n2")
		r.Stop(2)
		r.accept()
		r.Crash(0)
		r.restore(1, old)
		r.Start(2)
		if index, term := r.Store(2).Applied(); r.Node(2).AskVote(r.Peer(1), index, term) {
			t.Fatal("the node with outdated data voted for a node that lacks a message")
		}
		r.awaitLog("old copy", 1, 2)
		r.Stop(2)
		r.Stop(1)
		r.Start(1)
		if err := r.Node(1).Ready(); !errors.Is(err, cluster.ErrOutdated) {
			t.Errorf("Ready after a restart = %v, want ErrOutdated", err)
		}
		r.Start(2)
		r.Start(0)
		r.hasAll(1) // n2 catches up without a call of Join
		awaitVote(t, r.Node(r.Leader()), "n2")
	})
}

func TestOutdatedNodeCanBeRecovered(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newRepairRig(t, store.Version).grow()
		old := r.save(1)
		r.awaitSeenBy(2, "n2")
		r.Crash(0)
		r.restore(1, old)
		r.awaitLog("old copy", 1)
		r.Crash(1)
		r.Crash(2)
		recoverNode(t, r.Cluster, 1)
		r.Start(1)
		r.Eventually("the recovered node to be ready", func() bool { return r.Node(1).Ready() == nil })
	})
}

func TestCopyOfALoneFounderStops(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newRepairRig(t, store.Version)
		old := r.save(0)
		r.grow().awaitSeenBy(1, "n1")
		r.restore(0, old)
		r.Eventually("the node with outdated data to stop", func() bool { return errors.Is(r.Fatal(0), cluster.ErrOutdated) })
	})
}

func TestCopyBesideTheOriginalIsRefused(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newRepairRig(t, store.Version).grow()
		r.restore(r.Add(), r.save(2))
		err := r.Node(0).Join(timeoutContext(t), "n3", r.Peer(3).Addr)
		if !errors.Is(err, cluster.ErrRefused) || !strings.Contains(err.Error(), "still runs at "+r.Peer(2).Addr) {
			t.Fatalf("Join = %v, want a refusal that contains the address of the original node", err)
		}
		r.Eventually("both nodes to log the conflict", func() bool {
			const conflict = "two nodes have the same node_id"
			return r.logs[r.Peer(2).ID].has(conflict) && r.logs[r.Peer(3).ID].has(conflict)
		})
	})
}

func TestOriginalIsCutOffAfterAMove(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newRepairRig(t, store.Version).grow()
		old := r.save(2)
		r.Stop(2)
		r.restore(r.Add(), old)
		r.join("n3", 3)
		r.hasAll(3)
		r.Start(2)
		r.Eventually("the original node to report ErrOutdated", func() bool { return errors.Is(r.Node(2).Ready(), cluster.ErrOutdated) })
		r.awaitLog("second node", 0, 2)
		r.Stop(2)
		r.hasAll(3)
	})
}

func TestOneNodeWithTwoAddressesIsNoCopy(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		r := newRepairRig(t, store.Version).grow()
		alias := strings.Replace(r.Peer(2).Addr, ":", ":0", 1)
		if err := r.Node(0).Join(timeoutContext(t), "n3", alias); err != nil {
			t.Fatal(err)
		}
		r.hasAll(2)
		if m, _ := member(r.Node(0), "n3"); m.Addr != alias || !m.Voter {
			t.Errorf("member %+v, want a voter at %s", m, alias)
		}
	})
}
