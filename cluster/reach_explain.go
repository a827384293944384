package cluster

import (
	"errors"
	"fmt"
	"net"
	"time"
)

// AddressFault checks this node's advertised address. It returns an error if another voter
// cannot reach that address, or if the cluster has recorded a different address. The error says
// how to fix the fault. Despite such a fault, the node may be ready to serve clients.
func (n *Node) AddressFault() error {
	if l, ok := n.reach.find(func(l link) bool { return l.steady && l.advertisedErr != "" }); ok {
		return phrasef("%s cannot reach this node at %s (%s): check cluster.advertise, name resolution and firewalls",
			l.node, n.Addr(), l.advertisedErr)
	}
	recorded, moved := n.reach.moved()
	if l, ok := n.reach.blockedLink(); ok { // the voter dials an address other than the advertised one
		recorded, moved = l.addr, true
	}
	if others, _ := n.otherVoters(); !moved || len(others) == 0 {
		return nil
	}
	return phrasef("this node advertises %s, but the cluster knows it at %s: if it has moved, it must be joined again "+
		"with `smppctl cluster join %s %s` at another member", n.Addr(), recorded, n.cfg.NodeID, n.Addr())
}

// explain says why this node has no contact with a leader. It wraps the error of
// Node.AddressFault. If there is no such error, it wraps the argument symptom. It then appends
// the voters that this node cannot reach.
func (r *reachability) explain(symptom error) error {
	err := r.node.AddressFault()
	if err == nil {
		err = symptom
	}
	for _, l := range r.links() {
		if l.undialled() {
			err = phrasef("%w; this node cannot reach %s at %s (%s)", err, l.node, r.node.mesh.AddrOf(l.node), dialFailure(l.err))
		}
	}
	return err
}

// dialFailure returns the cause of a failed connection in a few words.
func dialFailure(err error) string {
	if dns, ok := errors.AsType[*net.DNSError](err); ok {
		return fmt.Sprintf("it cannot resolve the name %q: %s", dns.Name, dns.Err)
	}
	if op, ok := errors.AsType[*net.OpError](err); ok {
		return op.Error()
	}
	return err.Error()
}

// faultReminder is how often a persistent link failure is logged.
const faultReminder = 10 * time.Minute

// logFaults logs new link failures. A failure that persists is logged again once per
// faultReminder.
func (r *reachability) logFaults() {
	n := r.node
	present := make(map[string]time.Time)
	due := func(fault string) bool {
		if at, ok := r.logged[fault]; ok && time.Since(at) < faultReminder {
			present[fault] = at
			return false
		}
		present[fault] = time.Now()
		return true
	}
	_, settled := r.find(func(l link) bool { return l.steady })
	_, unreachable := r.find(func(l link) bool { return l.steady && l.advertisedErr != "" })
	if err := n.AddressFault(); err != nil && settled && due(fmt.Sprint("address ", unreachable)) {
		n.log.Error("this node's cluster address needs attention", "addr", n.Addr(), "err", err)
	}
	for _, l := range r.links() {
		if l.steady && l.undialled() && due("member "+l.node) {
			n.log.Warn("this node cannot reach a member", "member", l.node, "addr", n.mesh.AddrOf(l.node), "err", dialFailure(l.err))
		}
	}
	r.logged = present
}
