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
	Sign           string // the SMS signature; only ResultObserver.End gets it
	Ending         Ending
	Err            string
	AcceptedAt, At int64  // Unix ms
	Code           string // the provider's code for a failure; see errcode.Cause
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

// A ResultObserver receives the results of all accounts, under the rules for a PhoneObserver. Each
// function is optional.
type ResultObserver struct {
	// End receives each final state. calledAt is the start of the last call, or 0 without one. The
	// text is encoded, and valid only during the call; it is empty if it was erased. answered is true
	// if the result comes from the provider.
	End func(x PhoneResult, calledAt int64, template string, text []byte, answered bool)
	// Report receives each delivery report that ends a message.
	Report func(route, phone string, call AttemptID, calledAt, at int64)
	// Past replaces all earlier results: at the registration, after a snapshot, and after a Rewind.
	// It receives those of the calls after missedUpTo, oldest first. Their At is the start of the call.
	Past func(results []PhoneResult, missedUpTo, lastCall int64)
	// Handset receives the time from a message's acceptance to its delivery. Like the callback of
	// ObserveFinals, and only together with one, it is called during Commit and on one node of the cluster.
	Handset func(class, route string, ms int64)
}

// ObserveResults registers an observer. It replaces any earlier ResultObserver.
func ObserveResults(s *Store, o ResultObserver) {
	s.turn.Lock()
	defer s.turn.Unlock()
	s.observer = o
	s.recall()
}

// ObservePhones registers an observer. It replaces any earlier PhoneObserver.
func ObservePhones(s *Store, o PhoneObserver) {
	s.turn.Lock()
	defer s.turn.Unlock()
	s.phoneObserver = o
}

// observePhone tells the observers that a message has reached its final state. It changes
// nothing in the store.
func (t *txn) observePhone(raw, account []byte, was *Status, e *end) {
	wanted := t.phoneObserver != nil && was.Attempt != 0 && t.phoneObserver.Wants(account)
	if !wanted && t.observer.End == nil {
		return
	}
	var call attemptRecord
	if was.Attempt != 0 {
		if !e.isOf(was.Attempt) && t.get(bktAttempts, key8(uint64(was.Attempt))) == nil {
			// The attempt's record is missing. Stop here, because t.lastAttempt below would fail the
			// whole transaction.
			return
		}
		call = t.lastAttempt(was, e)
	}
	d := decoder{b: raw}
	v := d.view()
	d.skipTexts(v.flags)
	text := raw[v.texts:d.off]
	d.skipToPhone()
	x := PhoneResult{
		Account: string(account), Phone: string(d.octets(maxString)), Route: call.route,
		Ending: e.ending, Err: e.err, Code: e.code, AcceptedAt: was.AcceptedAt, At: t.at,
	}
	if wanted {
		t.phoneObserver.Observe(x)
	}
	if t.observer.End != nil {
		d.skip(maxString) // class
		x.Sign = string(d.octets(maxString))
		template := call.template
		if template == "" {
			d.off = v.texts
			d.skipToTemplate(v.flags)
			template = string(d.octets(maxString))
		}
		t.observer.End(x, call.begun, template, text, e.attempt != nil || e.code != "")
	}
}
