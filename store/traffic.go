package store

import (
	"encoding/binary"

	bolt "go.etcd.io/bbolt"
)

// ReadAccepted scans at most limit stored messages, in order, starting after the given message
// number. It returns the messages of the accounts that the function "wants" selects. It also
// returns the last message number scanned.
//
// A long message is returned only after its parts are joined. The bridge can send a copy of a
// message through another provider (see SecondWay). Such copies are omitted.
func ReadAccepted(s *Store, after Number, limit int, wants func(account []byte) bool) (items []DueItem, last Number, err error) {
	last = after
	err = s.read(func(tx *bolt.Tx) error {
		messages, c := readMessages(tx), bktMessages.find(tx).Cursor()
		for k, raw := c.Seek(binary.BigEndian.AppendUint64(nil, uint64(after)+1)); k != nil && limit > 0; k, raw = c.Next() {
			last, limit = Number(binary.BigEndian.Uint64(k)), limit-1
			d := decoder{b: raw}
			if v := d.view(); v.flags&(hasSegment|hasAvoidCompany) != 0 || !wants(v.account) {
				continue
			}
			m, st, err := messages.read(last)
			if err != nil {
				return err
			}
			items = append(items, DueItem{Number: last, DueAt: st.DueAt, Message: m, Status: st})
		}
		return nil
	})
	return items, last, err
}

// A PhoneResult is the final state of a message that the bridge tried to send.
type PhoneResult struct {
	Account, Phone string
	Route          string // route of the last attempt
	Ending         Ending
	Err            string
	AcceptedAt, At int64 // Unix ms
}

// A PhoneObserver receives the final states of messages. It is called on every node while
// commands are applied. After a crash, it can receive the same result twice. Its methods must
// not block or call the store.
type PhoneObserver interface {
	// Wants reports whether Observe should be called for the messages of this account.
	Wants(account []byte) bool
	// Observe receives one result.
	Observe(PhoneResult)
}

// A fullObserver is a PhoneObserver with further methods, under the same rules.
type fullObserver interface {
	// ObserveUnsent receives the final state of a message that ended before any call.
	ObserveUnsent(PhoneResult)
	// ObserveReport receives the route of each delivery report that ends a message.
	ObserveReport(route string)
}

// ObservePhones registers an observer. It replaces any earlier observer.
func ObservePhones(s *Store, o PhoneObserver) {
	s.turn.Lock()
	defer s.turn.Unlock()
	s.phoneObserver = o
}

// observePhone tells the PhoneObserver that a message has reached its final state. It changes
// nothing in the store.
func (t *txn) observePhone(raw, account []byte, was *Status, e *end) {
	if t.phoneObserver == nil || !t.phoneObserver.Wants(account) {
		return
	}
	d := decoder{b: raw}
	d.skipTexts(d.view().flags)
	d.skipToPhone()
	x := PhoneResult{Account: string(account), Phone: string(d.octets(maxString)), Ending: e.ending, Err: e.err, AcceptedAt: was.AcceptedAt, At: t.at}
	if was.Attempt == 0 {
		if o, ok := t.phoneObserver.(fullObserver); ok {
			o.ObserveUnsent(x)
		}
		return
	}
	if !e.isOf(was.Attempt) && t.get(bktAttempts, key8(uint64(was.Attempt))) == nil {
		// The attempt's record is missing. Stop here, because t.lastAttempt below would fail the
		// whole transaction.
		return
	}
	x.Route = t.lastAttempt(was, e).route
	t.phoneObserver.Observe(x)
}
