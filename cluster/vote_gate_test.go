package cluster

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"
)

func TestDirectoryOfAnotherNodeIsRefused(t *testing.T) {
	t.Parallel()
	s := newTestNode(t, nil)
	s.start()
	s.stop()
	s.tune = func(c *Config) { c.NodeID = "n2" }
	if err := s.try(); !errors.Is(err, ErrOtherNode) {
		t.Fatalf("Start with a different id = %v, want ErrOtherNode", err)
	}
	s.tune = nil
	s.start()
}

// The node that founded a cluster has lost its data, and restarts while it copies the log back.
// The start of that log lists the node as the only voter, so the node could elect itself. To
// prevent this, the node votes only for candidates whose log has reached the position
// guardRecord.Floor.
func TestNoVoteBelowTheFloor(t *testing.T) {
	t.Parallel()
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
			t.Errorf("vote granted to a candidate whose log ends at %+v = %t, want %t", last, got, want)
		}
	}
}
