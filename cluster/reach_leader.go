package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/hashicorp/raft"
)

// announce runs periodically on the leader. If the leader's address has changed, announce
// records the new address in Raft's configuration. A mistyped address must not replace a
// working one. So the address is recorded only if a majority can connect to it and no voter
// reports a failure.
func (r *reachability) announce(_ context.Context, term *leaderTerm) error {
	n := r.node
	was, moved := r.moved()
	if !moved {
		return nil
	}
	reached := 1
	for _, l := range r.links() {
		if l.advertisedErr != "" {
			return nil
		}
		if l.err == nil {
			reached++
		}
	}
	if _, quorum := n.otherVoters(); reached < quorum {
		return nil
	}
	err := n.queue.do(term, func() raft.Future {
		return n.raft.AddVoter(raft.ServerID(n.cfg.NodeID), n.trans.LocalAddr(), 0, n.cfg.EnqueueTimeout)
	})
	if err != nil {
		return err
	}
	n.log.Info("address changed", "node", n.cfg.NodeID, "addr", n.Addr(), "was", was)
	return nil
}

// guard runs periodically on the leader. It checks that the network link to each voter works in
// both directions. If a link works in only one direction, the leader hands over to the voter
// with the most working links.
//
// That voter must reach enough nodes to win the election. It must also have more working links
// than this node, so that leadership cannot go back and forth. If no voter qualifies, this node
// stays leader, so that it can at least serve its own clients.
func (r *reachability) guard(_ context.Context, term *leaderTerm) error {
	n := r.node
	blocked, ok := r.blockedLink()
	msg, addr := "leadership handed over because a member cannot reach this node", blocked.addr
	if !ok {
		blocked, ok = r.unreachedLink()
		msg, addr = "leadership handed over because this node cannot reach a member", n.mesh.AddrOf(blocked.node)
	}
	if !ok {
		return nil
	}
	_, quorum := n.otherVoters()
	needed := max(r.workingLinks()+1, uint64(quorum-1))
	best := slices.SortedFunc(slices.Values(r.links()), func(a, b link) int { return cmp.Compare(b.links, a.links) })
	for _, l := range best {
		if l.links < needed {
			break
		}
		err := n.yieldTo(term, l.node)
		if errors.Is(err, ErrRefused) { // that voter cannot lead, for example with a full disk
			continue
		}
		if err == nil {
			n.log.Error(msg, "member", blocked.node, "addr", addr)
		}
		return err
	}
	return nil
}

// objection returns a network problem that makes the given candidate unsuitable as the next
// leader, or "". A problem counts only if the candidate has fewer working links than the local
// node.
func (r *reachability) objection(id string) string {
	if l, ok := r.link(id); ok && l.links < r.workingLinks() {
		return l.blocked
	}
	return ""
}
