package delivery

import (
	"testing"

	"smppbridge/bridge/session"
)

// A node stops delivering if another node can do better. It hands over only when the outbox shows
// the result of each of its deliveries.
func TestSilentReceiversAreSuspended(t *testing.T) {
	c, _ := newCourier(t)
	for _, tt := range []struct {
		name             string
		change           func(*mailbox)
		stops, handsOver bool
	}{
		{"another node has a receiver", func(*mailbox) {}, true, true},
		{"no other node has a receiver", func(m *mailbox) { m.ownership.nodes = m.ownership.nodes[:1] }, false, false},
		{"a hash chooses the owners", func(m *mailbox) { m.ownership.byOrigin = false }, false, false},
		{"this node has no receiver", func(m *mailbox) { m.receivers = receiverList{} }, false, false},
		{"a deliver_sm is in flight", func(m *mailbox) { m.inFlight = 1 }, true, false},
		{"a removal is not proposed yet", func(m *mailbox) { m.removal.done = []uint64{1} }, true, false},
		{"a removal is not committed yet", func(m *mailbox) { m.removal.proposed = []uint64{1} }, true, false},
	} {
		m := newMailbox(c, "any")
		m.ownership.byOrigin = true
		m.ownership.nodes = []candidate{{node: "n1"}, {node: "n2"}}
		m.receivers.add(new(session.Session))
		m.receivers.all[0].silent = maxTimeouts
		tt.change(m)
		stops := m.suspended(m.receivers.all)
		if handsOver := !m.suspendedUntil.IsZero(); stops != tt.stops || handsOver != tt.handsOver {
			t.Errorf("%s: stops = %t, hands over = %t; want %t and %t", tt.name, stops, handsOver, tt.stops, tt.handsOver)
		}
	}
}
