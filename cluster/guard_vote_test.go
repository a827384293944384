package cluster

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/testdata/faketime"
)

func TestDirectoryOfAnotherNodeIsRefused(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		s.stop()
		s.tune = func(c *Config) { c.NodeID = "n2" }
		if err := s.try(); !errors.Is(err, ErrOtherNode) {
			t.Fatalf("Start with a different id = %v, want ErrOtherNode", err)
		}
		s.tune = nil
		s.start()
	})
}

// The first node of a cluster has lost its data. It restarts while copying the Raft log from
// the leader. The oldest log entries list this node as the only voter, so the node could elect
// itself. guardRecord.Floor prevents this: the node votes only for candidates whose log reaches
// that position.
func TestNoVoteBelowTheFloor(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		if err := s.node.dataGuard.update(func(r *guardRecord) { r.Floor = position{500, 7} }); err != nil {
			t.Fatal(err)
		}
		term := s.node.raft.CurrentTerm()
		s.stop()
		if err := s.try(); err != nil {
			t.Fatal(err)
		}
		n := s.node
		eventually(t, "an election to end", func() bool { return n.raft.State() == raft.Leader || n.raft.CurrentTerm() > term+1 })
		if n.raft.State() == raft.Leader {
			t.Fatal("the node has elected itself")
		}
		for last, want := range map[position]bool{{499, 7}: false, {900, 6}: false, {500, 7}: true, {501, 8}: true} {
			if got := n.AskVote(Peer{"n1", n.Addr()}, last.Index, last.Term); got != want {
				t.Errorf("the candidate's log ends at %+v: AskVote = %t, want %t", last, got, want)
			}
		}
	})
}
