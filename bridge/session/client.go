package session

import (
	"net/netip"

	"smppbridge/store"
)

// maxEndedSessions is the maximum number of endedSession records per account.
const maxEndedSessions = 256

// TestSystemType is the system_type of a bind that tests an account. Such a bind gets only the
// receipts of its own messages, and does not count as a receiver of the account.
const TestSystemType = "smppctl-test"

// A Client identifies the program that opened a session. It consists of the IP address and some
// fields of the bind request. A program's transmitter and receiver have the same Client, even
// after a reconnect.
type Client struct {
	addr        netip.Addr
	systemType  string
	transceiver bool
}

// SystemType returns the system_type of the client's bind.
func (c Client) SystemType() string { return c.systemType }

// An endedSession keeps the Client of a closed session, because receipts for the session's
// messages can still arrive.
type endedSession struct {
	id     uint64
	client Client
}

// ClientOf returns the Client of the session that o identifies. It returns false for a session
// on another node, or from before this node's restart. It also returns false for an ended
// session whose record has been dropped.
func (r *Registry) ClientOf(account string, o store.Origin) (c Client, ok bool) {
	if o.Node != r.node.ID || o.Incarnation != r.node.Incarnation.Load() {
		return Client{}, false
	}
	b := r.records
	b.mu.Lock()
	defer b.mu.Unlock()
	if s := b.sessions[o.Session]; s != nil {
		return s.Client, true
	}
	for _, e := range b.accountLocked(account).ended {
		if e.id == o.Session {
			return e.client, true
		}
	}
	return Client{}, false
}

// rememberLocked keeps the Client of a session that has ended.
func (a *accountBinds) rememberLocked(s *Session) {
	if len(a.ended) == maxEndedSessions {
		a.ended = a.ended[1:]
	}
	a.ended = append(a.ended, endedSession{s.ID(), s.Client})
}
