package delivery

import (
	"time"

	"smppbridge/bridge/operator"
)

// maxTick is the most that one round adds to turns.clock. A longer gap was time without a receiver.
const maxTick = 2 * courierIdle

// turns keeps each phone's replies in order, because a deliver_sm has no time by which the client could
// sort them. A reply is sent when the one before it is answered, or has had operator.ReplyTurn.
//
// A turn outlasts the client's binds. Otherwise a client that binds only briefly would never get past a
// reply that it does not take.
type turns struct {
	latest map[string]turn // by phone
	clock  time.Duration   // for how long the mailbox has had a receiver
	ticked time.Time
}

// A turn belongs to the reply that its phone's later ones wait for.
type turn struct {
	seq   uint64
	began time.Duration // on turns.clock
}

func (t *turns) tick(now time.Time) {
	t.clock += min(now.Sub(t.ticked), maxTick)
	t.ticked = now
}

// begin gives p its turn, unless it has had one.
func (t *turns) begin(p *pending) {
	if !p.Incoming || p.hasHadTurn || p.stage == answered {
		return
	}
	p.hasHadTurn = true
	if p.Seq > t.latest[p.Source.Addr].seq {
		t.latest[p.Source.Addr] = turn{p.Seq, t.clock}
	}
}

func (t *turns) end(p *pending) {
	if p.Incoming && t.latest[p.Source.Addr].seq == p.Seq {
		delete(t.latest, p.Source.Addr)
	}
}

// awaitsTurn reports whether p is a reply that must not overtake an earlier one.
func (m *mailbox) awaitsTurn(p *pending) bool {
	if !p.Incoming || p.hasHadTurn {
		return false
	}
	if m.rereadOutbox { // The earlier one may be among the entries that this node has just taken over.
		return true
	}
	ahead := m.turns.latest[p.Source.Addr]
	isAhead := ahead.seq < p.Seq && m.known[ahead.seq] != nil
	return isAhead && m.turns.clock-ahead.began < operator.ReplyTurn
}
