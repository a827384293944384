package delivery

import "smppbridge/bridge/session"

// A submitter identifies the session that submitted a message. The message's receipt should go
// to the same session. Many clients track their messages per connection, and drop a receipt
// that arrives on another connection.
type submitter struct {
	lookedUp bool
	known    bool // true for an open or closed session that this process remembers
	client   session.Client
	bind     *receiver // nil for a transmitter or an ended session
}

// A rank says how suitable a receiver is for a receipt or incoming message. Lower ranks are
// preferred.
type rank uint8

const (
	sameBind     rank = iota
	sameClient        // another bind of the same client, for example after a reconnect
	silentClient      // an unresponsive bind of the same client
	otherBind
	silentBind
)

// submitterOf returns the submitter of p. It returns the zero value if p can go to any
// receiver.
func (m *mailbox) submitterOf(p *pending, receivers []*receiver) submitter {
	if !m.toSubmitter || len(receivers) == 1 {
		return submitter{}
	}
	if s := &p.submitter; !s.lookedUp {
		s.lookedUp = true
		s.client, s.known = m.courier.sessions.ClientOf(m.account, p.Origin)
		for _, r := range receivers {
			if s.known && r.ID() == p.Origin.Session {
				s.bind = r
			}
		}
	}
	return p.submitter
}

// rank returns how suitable a receiver is. The argument "tries" is the number of failed
// delivery attempts. The first attempt goes to the submitting bind, even if that bind is
// unresponsive. This gives the bind a chance to show that it has recovered.
func (s *submitter) rank(to *receiver, tries int) rank {
	switch {
	case to == s.bind && (!to.unresponsive() || tries == 0):
		return sameBind
	case s.known && to.Client == s.client && !to.unresponsive():
		return sameClient
	case s.known && to.Client == s.client && tries == 0:
		return silentClient
	case to.unresponsive():
		return silentBind
	}
	return otherBind
}

// windowFull reports whether the submitting bind had a full deliver_sm window in the given
// delivery round. It returns false for an unresponsive bind.
func (s *submitter) windowFull(round uint64) bool {
	return s.bind != nil && s.bind.fullIn == round && !s.bind.unresponsive()
}
