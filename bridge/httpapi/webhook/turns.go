package webhook

import (
	"time"

	"smppbridge/bridge/operator"
	"smppbridge/store"
)

// A turn belongs to a reply that is being posted. Its phone's later replies wait until the receiver has
// taken it, but for no longer than operator.ReplyTurn.
type turn struct {
	seq     uint64
	until   time.Time // zero once the reply is taken
	waiting []uint64  // in order
}

// takeTurn reports whether a new entry may be posted now. Otherwise nextInTurn returns it later.
func (q *queue) takeTurn(e *store.Receipt) bool {
	if !e.Incoming {
		return true
	}
	if t := q.turns[e.Source.Addr]; t != nil { // nextInTurn has just set the timer for its end.
		t.waiting = append(t.waiting, e.Seq)
		return false
	}
	q.turns[e.Source.Addr] = &turn{seq: e.Seq, until: time.Now().Add(operator.ReplyTurn)}
	return true
}

func (q *queue) endTurn(e *store.Receipt) {
	if t := q.turns[e.Source.Addr]; t != nil && t.seq == e.Seq {
		t.until = time.Time{}
	}
}

// nextInTurn returns a reply whose wait has ended, or nil.
func (q *queue) nextInTurn() (*attempt, error) {
	for phone, t := range q.turns {
		if !q.isDue(t.until) {
			continue
		}
		for len(t.waiting) > 0 {
			e, err := q.reread(t.waiting[0])
			if err != nil {
				return nil, err
			}
			t.waiting = t.waiting[1:]
			if e != nil {
				t.seq = e.Seq
				t.until = time.Now().Add(operator.ReplyTurn)
				return &attempt{entry: *e}, nil
			}
		}
		delete(q.turns, phone)
	}
	return nil, nil
}
