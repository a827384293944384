package cluster

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// A store.Mark command makes each node record a hash of its state. The leader compares the
// hashes. If a majority agrees, the leader announces the correct hash in a store.Verify
// command. Otherwise it proposes nothing.
func TestStateHashNeedsAMajority(t *testing.T) {
	tests := []struct {
		name string
		// second and third select the hashes of the nodes n2 and n3. 0 means no hash yet, and 1
		// means the leader's hash. 2 and 3 are two other hashes.
		second, third    int
		late             bool
		named, undecided bool
		diverged         int64
		fatal            bool
	}{
		{name: "all the same", second: 1, third: 1, named: true},
		{name: "one differs", second: 1, third: 2, named: true, diverged: 1},
		{name: "this node differs", second: 2, third: 2, named: true, diverged: 1, fatal: true},
		{name: "all differ", second: 2, third: 3, undecided: true},
		{name: "no answers", late: true},
		{name: "one agrees, one is pending", second: 1},
		{name: "one agrees, one has timed out", second: 1, late: true, named: true},
		{name: "one differs, one is pending", second: 2, late: true},
	}
	for _, test := range tests {
		faketime.Run(t, test.name, func(t *testing.T) {
			s := newTestNode(t, func(c *Config) { c.PulseInterval, c.MarkInterval = time.Hour, 10*time.Hour })
			s.start()
			eventually(t, "the cluster to reach the latest version", func() bool { return s.store.ClusterVersion() == store.Version })
			n, r := s.node, s.node.lead.current()
			if _, err := n.commit(r, &store.Mark{}); err != nil {
				t.Fatal(err)
			}
			mark, own := s.store.Marked()
			a := &auditor{node: n, mark: mark, at: time.Now()}
			if test.late {
				a.at = a.at.Add(-3 * time.Hour)
			}
			var others []raft.Server
			for id, hash := range map[string]int{"n2": test.second, "n3": test.third} {
				others = append(others, raft.Server{ID: raft.ServerID(id)})
				if hash > 0 {
					n.peers.done(id, &peerState{status: nodeStatus{mark: mark, hash: own + uint64(hash) - 1}})
				}
			}
			before := n.raft.LastIndex()
			err := a.countVotes(r, others, 2)
			if named := n.raft.LastIndex() > before; named != test.named || (err != nil) != test.fatal {
				t.Errorf("Verify proposed = %v (error: %v), want %v", named, err, test.named)
			}
			f := n.Figures()
			if (f.Undecided == 1) != test.undecided || f.Diverged != test.diverged {
				t.Errorf("unexpected figures: Undecided = %d, Diverged = %d", f.Undecided, f.Diverged)
			}
			// The node may report a fatal error after countVotes has returned, so the test must
			// poll.
			if test.fatal {
				eventually(t, "a fatal error", func() bool { return len(s.faults()) > 0 })
			}
			if got := s.faults(); (len(got) == 1 && errors.Is(got[0], store.ErrDiverged)) != test.fatal {
				t.Errorf("fatal errors = %v (ErrDiverged expected: %v)", got, test.fatal)
			}
		})
	}
}

func TestPurgeOfMessagesIsAChange(t *testing.T) {
	if got := countChanges([]store.Result{&store.PurgeResult{Messages: 3}, &store.PurgeResult{}}); got != 1 {
		t.Errorf("changes = %d, want 1", got)
	}
}

// NewAuditor returns a function that runs one turn of a new auditor, without the pause between
// comparisons. It reports whether a comparison is running afterwards.
func (n *Node) NewAuditor() func() (running bool, err error) {
	a := &auditor{node: n}
	return func() (bool, error) {
		if a.mark == 0 {
			a.at = time.Time{}
		}
		err := a.audit(context.Background(), n.lead.current())
		return a.mark != 0, err
	}
}
