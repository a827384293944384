package store

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// recalledMessages keeps the start with a large state quick.
const recalledMessages = 100_000

// pastCalls holds the arguments of ResultObserver.Past.
type pastCalls struct {
	results              []PhoneResult
	missedUpTo, lastCall int64
}

// recall tells the observer the results of the latest calls. The caller must hold s.turn.
func (s *Store) recall() {
	if s.observer.Past == nil {
		return
	}
	if s.staged != nil {
		s.staged.recallDue = true
		return
	}
	var past pastCalls
	if err := s.read(func(tx *bolt.Tx) error { return past.read(tx, recalledMessages) }); err != nil {
		s.log.Error("cannot read the results of the latest calls", "err", err)
		past = pastCalls{missedUpTo: s.machine.meta.clock, lastCall: s.machine.meta.clock}
	}
	slices.Reverse(past.results)
	s.observer.Past(past.results, past.missedUpTo, past.lastCall)
}

// read goes backwards through about limit messages. It stops where a purge has been, because that
// leaves only the messages with late results.
func (p *pastCalls) read(tx *bolt.Tx, limit int) error {
	gaps, err := readGaps(bktMeta.find(tx))
	if err != nil {
		return err
	}
	skippedFrom := map[uint64]uint64{} // Each new leader skips numbers.
	for _, g := range gaps {
		skippedFrom[g.last] = cmp.Or(skippedFrom[g.after], g.after)
	}

	messages, calls := readMessages(tx), bktAttempts.find(tx).Cursor()
	var later uint64
	for k, raw := calls.Last(); k != nil; k, raw = calls.Prev() {
		id := binary.BigEndian.Uint64(k)
		call, err := decodeAttempt(raw)
		if err != nil {
			return fmt.Errorf("attempt %d: %w", id, err)
		}
		call.id, p.lastCall = AttemptID(id), cmp.Or(p.lastCall, call.begun)
		nextIsPurged := later != 0 && id != cmp.Or(skippedFrom[later-1], later-1)
		if limit <= 0 || nextIsPurged || !p.add(&call, messages) {
			p.missedUpTo = call.begun
			return nil
		}
		later, limit = id, limit-len(call.members)
	}
	return nil
}

// add appends the results of a call, and reports whether it could read all of its messages.
func (p *pastCalls) add(call *attemptRecord, r *messageReader) bool {
	for i := range call.members {
		m := &call.members[i]
		k := key8(uint64(m.number))
		s, err := decodeStatus(r.states.get(k))
		if err != nil {
			return false
		}
		isResult := s.State == StateFinal && (s.Partner == 0 || s.Decisive)
		if !isResult || s.Attempt != call.id {
			continue
		}
		raw := r.messages.get(k)
		var failed Message // Decoding the delivered messages too would slow down the start.
		if s.Ending != EndDelivered {
			failed, err = decodeMessage(raw)
			if err != nil {
				return false
			}
		}
		d := decoder{b: raw}
		p.results = append(p.results, PhoneResult{
			Account: string(d.view().account), Phone: m.phone, Route: call.route,
			Ending: s.Ending, Err: s.Err, Code: failed.Code, AcceptedAt: s.AcceptedAt, At: call.begun,
		})
	}
	return true
}
