package store

import (
	"encoding/binary"
	"fmt"

	bolt "go.etcd.io/bbolt"
)

// recover starts a new epoch after the cluster has lost a majority of its nodes. An epoch is
// the period between two recoveries. API calls (attempts) are numbered, and recover records the
// last known number of the old epoch. Any higher number in that epoch must belong to a call
// that a lost node made.
func (t *txn) recover(c *Recover) None {
	m := &t.meta
	t.put(bktMeta, epochKey(m.epoch), append(key8(m.nextAttempt), key8(uint64(t.at))...))
	m.epoch, m.lineage = m.epoch+1, c.Lineage
	for _, next := range []*uint64{&m.nextNumber, &m.nextAttempt, &m.nextReceipt, &m.nextOrphan, &m.nextSend} {
		*next += c.Leap
	}
	t.forgetNodes()
	for _, n := range t.sendable() {
		t.hold(n, c.DueAt)
	}
	return None{}
}

// epochKey returns the key of a past epoch in the meta bucket. The value holds the epoch's last
// attempt number and its end time.
func epochKey(epoch uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte(metaEpoch), epoch)
}

// Recovered returns the time of the last Recover or Hold command, or 0 if there was none.
func (s *Store) Recovered() (at int64, err error) {
	err = s.read(func(tx *bolt.Tx) error {
		h, err := readHeader(tx)
		if err != nil {
			return err
		}
		if v := bktMeta.find(tx).Get(epochKey(h.meta.epoch - 1)); len(v) == 16 {
			at = int64(binary.BigEndian.Uint64(v[8:]))
		}
		gaps, err := readGaps(bktMeta.find(tx))
		for _, g := range gaps {
			at = max(at, g.heldAt)
		}
		return err
	})
	return at, err
}

// LostOutID reports whether an OutId (the bridge's id for an API call) belongs to a lost call.
// A call is lost if this cluster made it but the store has no record of it. Messages marked
// with Status.Held may have been sent by such a call.
//
// The OutId contains an epoch and an attempt number. The call is lost in either of these cases:
//
//   - The attempt number is in a range that a Skip command left unused.
//   - The epoch has ended, and the attempt number is higher than the last one recorded for that
//     epoch.
func (s *Store) LostOutID(outID string) (lost bool, err error) {
	cluster, epoch, id, err := ParseOutID(outID)
	if err != nil {
		return false, nil // the bridge did not create this OutId
	}
	err = s.read(func(tx *bolt.Tx) error {
		b := bktMeta.find(tx)
		v := b.Get(epochKey(epoch))
		g, err := findGap(b, id)
		lost = string(b.Get([]byte(metaCluster))) == cluster && (g != nil || len(v) == 16 && uint64(id) > binary.BigEndian.Uint64(v))
		return err
	})
	return lost, err
}

// forgetNodes deletes the records of all nodes, including their SMPP binds and idempotency
// tokens. The surviving nodes register again later.
func (t *txn) forgetNodes() {
	for k, _ := t.bucket(bktNodes).Cursor().First(); k != nil; k, _ = t.bucket(bktNodes).Cursor().First() {
		d := decode(k)
		node := d.string(maxString)
		t.fail(d.end())
		if t.err != nil {
			return
		}
		t.del(bktNodes, k)
		delete(t.nodes, node)
		t.view.nodeGone(node)
	}
	t.delAll(bktTokens)
	c := t.bucket(bktBinds).Cursor()
	for k, raw := c.First(); k != nil; k, raw = c.Next() {
		v, err := decodeBind(raw)
		t.fail(err)
		delete(t.sessions, v.key())
		delete(t.binds, v.Account)
		t.view.bindsChanged(v.Account)
	}
	t.delAll(bktBinds)
}

// delAll empties a bucket.
func (t *txn) delAll(id bucketID) {
	var keys [][]byte
	c := t.bucket(id).Cursor()
	for k, _ := c.First(); k != nil; k, _ = c.Next() {
		keys = append(keys, k)
	}
	for _, k := range keys {
		t.del(id, k)
	}
}

// sendable lists all messages that are not final. It omits the parts of long messages.
func (t *txn) sendable() []Number {
	var numbers []Number
	c := t.bucket(bktStates).Cursor()
	for k, raw := c.First(); k != nil; k, raw = c.Next() {
		n := Number(binary.BigEndian.Uint64(k))
		s, err := decodeStatus(raw)
		if err != nil {
			t.fail(fmt.Errorf("status of message %s: %w", n, err))
			return nil
		}
		switch s.State {
		case StateFinal, StatePart, StateJoined:
		default:
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// hold puts a message into StateUncertain, because the lost nodes may have sent it. Every
// message in that state must refer to an attempt. If necessary, hold creates a placeholder
// attempt in the current epoch. The placeholder has no route, and its start time is the
// message's AcceptedAt.
func (t *txn) hold(n Number, dueAt int64) {
	was, ok := t.status(n)
	_, v := t.message(n)
	if !ok || t.err != nil || v.sendAt > t.at+clockMargin {
		return
	}
	next := was
	next.State, next.Action, next.DueAt, next.Held = StateUncertain, ActionResolve, dueAt, true
	if next.Attempt == 0 {
		m, err := decodeMessage(t.get(bktMessages, key8(uint64(n))))
		t.fail(err)
		t.meta.nextAttempt++
		next.Attempt = AttemptID(t.meta.nextAttempt)
		a := attemptRecord{epoch: t.meta.epoch, begun: was.AcceptedAt, members: []memberRecord{{number: n, phone: m.Phone}}}
		t.put(bktAttempts, key8(t.meta.nextAttempt), a.encode(t.arena.empty(64)))
		t.view.begun(next.Attempt, &a)
	}
	t.move(n, &was, next)
	t.steps.change(n, ReasonHeld, &was, &next)
}

// clockMargin is how far the clock of a lost leader may have been ahead, in ms. If a message is
// scheduled later than now + clockMargin, that leader cannot have sent it.
const clockMargin = 60_000
