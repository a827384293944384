package delivery

import (
	"slices"
	"time"
)

// suspendFor is the length of a suspension. A node suspends the delivery of an account's
// receipts when the account's local receiver sessions all stop answering.
const suspendFor = time.Minute

// suspended reports whether this node must stop delivering the account's receipts. It must stop
// if all local receivers are unresponsive and another node has receivers.
//
// As soon as no deliver_sm is in flight, the method marks the local binds as not receiving. The
// other nodes then deliver this node's receipts.
func (m *mailbox) suspended(receivers []*receiver) bool {
	o, now := &m.ownership, time.Now()
	answering := slices.ContainsFunc(receivers, func(r *receiver) bool { return !r.unresponsive() })
	others := slices.ContainsFunc(o.nodes, func(c candidate) bool { return c.node != o.self })
	wanted := o.byOrigin && len(receivers) > 0 && !answering && others
	switch {
	case !m.suspendedUntil.IsZero():
		if !wanted || now.After(m.suspendedUntil) {
			m.resume(receivers)
		}
		return true
	case wanted && m.inFlight == 0 && m.removal.proposed == nil && len(m.removal.done) == 0:
		m.suspendedUntil = now.Add(suspendFor)
		m.courier.node.Log.Info("receivers on this node do not answer; other nodes take over delivery", "system_id", m.account)
		for _, r := range receivers {
			r.SuspendReceiving(true)
		}
	}
	return wanted
}

// resume ends a suspension. The node must then take its receipts back from the other nodes (see
// handover.go). Each unresponsive receiver gets one more chance: its next timeout marks it as
// unresponsive again.
func (m *mailbox) resume(receivers []*receiver) {
	m.suspendedUntil = time.Time{}
	for _, r := range receivers {
		r.SuspendReceiving(false)
		r.silent = min(r.silent, maxTimeouts-1)
	}
	m.ownership.leave()
	m.dropHeld()
}
