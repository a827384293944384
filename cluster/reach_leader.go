package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/hashicorp/raft"
)

// announce records the leader's new address in Raft's configuration. It runs periodically. It
// acts only if a majority can connect to the new address and no voter reports a failure. This
// keeps a mistyped address from replacing a working address.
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
// than this node, so that leadership cannot go back and forth. If there is no such voter, this
// node stays leader. It can then at least serve its own clients.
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
		if errors.Is(err, ErrRefused) { // that voter cannot lead for another reason, such as a full disk
			continue
		}
		if err == nil {
			n.log.Error(msg, "member", blocked.node, "addr", addr)
		}
		return err
	}
	return nil
}

// objection returns the connectivity problem that prevents a handover to the given node, or "".
// A problem matters only if that node has fewer working links than this node.
func (r *reachability) objection(id string) string {
	if l, ok := r.link(id); ok && l.links < r.workingLinks() {
		return l.blocked
	}
	return ""
}
