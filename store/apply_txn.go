package store

import (
	"bytes"
	"fmt"

	bolt "go.etcd.io/bbolt"

	"smppbridge/store/internal/multimap"
)

// A machine is the in-memory part of the replicated state. It is guarded by Store.turn.
// Store.Stage applies Raft log entries to the machine. Store.Commit saves the changes to the
// state file, and Open loads them again. After a failed Stage, memory and file can differ, so
// the store applies no further entries.
type machine struct {
	cluster  string
	meta     meta
	meters   map[string]*meter
	phones   *multimap.Map[spent] // rate limit usage, by phone key without PhoneKeyPrefix
	nodes    map[string]uint64    // each node's incarnation, a number that changes when the node restarts
	binds    map[string][]Bind    // each account's binds, sorted by sessionKey
	sessions map[sessionKey]string
	// recent holds the recent messages, for duplicate detection. If a digestKey has several
	// values, only the newest is used.
	recent  *multimap.Map[recentMessage]
	heard   map[digest]heardMessage
	days    map[dayKey]*dayCount
	charges []spent // scratch buffer for phone.charges
	encoded []byte  // scratch buffer for hashing a result
}

// A sessionKey identifies an SMPP session within the cluster.
type sessionKey struct {
	node                 string
	incarnation, session uint64
}

// A txn is the transaction for all log entries that are applied between two calls of Commit.
//
// Its methods return no errors. They record the first error in the field err, and the
// transaction is then never committed.
type txn struct {
	*machine
	tx      *bolt.Tx
	buffers *writeBuffers
	at      int64 // the time of the entry that is being applied
	arena   *arena
	members []memberRecord // scratch buffer for beginAttempt
	err     error

	dirty     []*meter    // changed meters (counters for limits), to be written before the commit
	dirtyDays []*dayCount // changed daily statistics, to be written before the commit
	lastDay   *dayCount   // the most recently changed dayCount
	noted     int         // number of entries that the current Accept command added to machine.recent
	answerBy  int64       // latest Message.AnswerBy in this transaction
	multi     run         // the submit_multi that is being accepted
	view      changes     // changes that become visible to readers after the commit

	finalReporter *finalReporter // nil if ReportFinals was not called
	observer      ResultObserver // empty if ObserveResults was not called
	phoneObserver PhoneObserver  // nil if ObservePhones was not called
	recallDue     bool           // Store.recall must follow the commit

	observed bool         // whether this node was leader at the current entry (see ObserveFinals)
	finals   []FinalCount // counts of finished messages, reported after the commit

	handsetTimes []handsetTime // reported after the commit

	steps *stepRecorder // nil if ReportSteps was not called
}

func (t *txn) fail(err error) {
	if t.err == nil && err != nil {
		t.err = err
	}
}

func (t *txn) buffer(id bucketID) *writeBuffer {
	b := &t.buffers[id]
	if b.bucket == nil {
		b.attach(id.find(t.tx))
	}
	return b
}

// bucket flushes a bucket's write buffer and returns the bbolt bucket for reading. Later writes
// with t.put or t.del go to the buffer, so the returned bucket may not show them. After such a
// write, call t.bucket again before reading. Otherwise nodes could read different data, because
// they flush at different times.
func (t *txn) bucket(id bucketID) *bolt.Bucket {
	b := t.buffer(id)
	t.fail(id.writeError(b.flush()))
	return b.bucket
}

// get returns the value of a key, or nil. The value belongs to the transaction and must not be
// modified.
func (t *txn) get(id bucketID, key []byte) []byte {
	value, _ := t.buffer(id).find(key)
	return value
}

// put stores a value. It also updates the rolling hash that nodes use to compare their states.
// The caller must not modify the value before the commit. The key is copied, so the caller can
// reuse it.
func (t *txn) put(id bucketID, key, value []byte) {
	t.hashChange(hashPut, id, key, value)
	t.set(id, key, value)
}

// set is like put, but does not update the rolling hash. Use it for writes that do not belong
// to one particular command.
func (t *txn) set(id bucketID, key, value []byte) {
	t.fail(id.writeError(t.buffer(id).write(key, value, false)))
}

func (t *txn) del(id bucketID, key []byte) {
	b := t.buffer(id)
	if _, ok := b.find(key); ok {
		t.hashChange(hashDel, id, key, nil)
		t.fail(id.writeError(b.write(key, nil, true)))
	}
}

// delRange deletes the keys in the range [from, to).
func (t *txn) delRange(id bucketID, from, to []byte) {
	var keys [][]byte
	c := t.bucket(id).Cursor()
	for k, _ := c.Seek(from); k != nil && bytes.Compare(k, to) < 0; k, _ = c.Next() {
		keys = append(keys, k)
	}
	for _, k := range keys { // deleting during the iteration would move the cursor
		t.del(id, k)
	}
}

// status reads a message's status and reports whether the message exists.
func (t *txn) status(n Number) (Status, bool) {
	v := t.get(bktStates, key8(uint64(n)))
	if v == nil {
		return Status{}, false
	}
	s, err := decodeStatus(v)
	if err != nil {
		t.fail(fmt.Errorf("status of message %s: %w", n, err))
		return Status{}, false
	}
	return s, true
}

// create writes the initial status of the new message n.
func (t *txn) create(n Number, raw []byte, v *messageView, s Status) {
	s.Revision, s.AcceptedAt, s.ChangedAt = 1, t.at, t.at
	t.meta.states[s.State]++
	if s.Action != 0 {
		t.setDue(n, string(v.account), s.Action, s.DueAt)
	}
	t.writeStatus(n, &s)
	t.steps.accepted(n, raw, v, &s)
}

// move changes the status of message n to s. The argument "was" is the old status. The method
// also updates Revision, ChangedAt and the index of scheduled actions. The caller must record
// the change in the message's history (t.steps).
func (t *txn) move(n Number, was *Status, s Status) {
	account := ""
	if moves(was, &s) && (was.Action.Sends() || s.Action.Sends()) {
		_, v := t.message(n)
		account = string(v.account)
	}
	t.moveOf(n, account, was, s)
}

// moves reports whether a status change affects the index of scheduled actions (bktDue).
func moves(was, s *Status) bool {
	return was.Action != s.Action || was.DueAt != s.DueAt && s.Action != 0
}

// moveOf is like move, for callers that know the message's account.
func (t *txn) moveOf(n Number, account string, was *Status, s Status) {
	s.Revision, s.ChangedAt = was.Revision+1, t.at
	if s.Action == 0 {
		s.DueAt = 0
	}
	s.Held = s.Held && s.State == StateUncertain
	if moves(was, &s) {
		if was.Action != 0 {
			t.del(bktDue, dueKey(was.Action, account, was.DueAt, n))
			t.meta.due[was.Action.counter()]--
			t.view.due.add(was.Action, account, -1)
		}
		if s.Action != 0 {
			t.setDue(n, account, s.Action, s.DueAt)
		}
	}
	t.meta.states[was.State]--
	t.meta.states[s.State]++
	t.writeStatus(n, &s)
}

func (t *txn) setDue(n Number, account string, a Action, at int64) {
	t.put(bktDue, dueKey(a, account, at, n), nil)
	t.meta.due[a.counter()]++
	t.view.due.add(a, account, 1)
	switch {
	case a.Sends():
		t.view.touch(WatchSend)
	case a == ActionResolve:
		t.view.touch(WatchResolve)
	}
}

func (t *txn) writeStatus(n Number, s *Status) {
	t.put(bktStates, key8(uint64(n)), appendStatus(t.arena.empty(statusSize), s))
}

// message returns the encoded message n and its decoded leading fields.
func (t *txn) message(n Number) ([]byte, messageView) {
	raw := t.get(bktMessages, key8(uint64(n)))
	if raw == nil {
		t.fail(fmt.Errorf("message %s has a status but no record: %w", n, errCodec))
		return nil, messageView{}
	}
	d := decoder{b: raw}
	v := d.view()
	if d.err != nil {
		t.fail(fmt.Errorf("message %s: %w", n, d.err))
	}
	return raw, v
}

// attempt reads the record of an attempt and reports whether it exists.
func (t *txn) attempt(id AttemptID) (attemptRecord, bool) {
	v := t.get(bktAttempts, key8(uint64(id)))
	if v == nil {
		return attemptRecord{}, false
	}
	a, err := decodeAttempt(v)
	if err != nil {
		t.fail(fmt.Errorf("attempt %d: %w", id, err))
		return attemptRecord{}, false
	}
	a.id = id
	return a, true
}

// counter returns the counter for a Charge.Key.
func (t *txn) counter(key string) counter {
	if isPhoneKey(key) {
		return t.phone(key)
	}
	return t.meter(key)
}

// A chargeSet holds the limits that a message counts against, and the counter of each limit.
type chargeSet struct {
	charges  []Charge
	counters []counter
	// ratePassed is true if the rate has already admitted the message's text or Whole. The rate is
	// then not checked, but it can still be charged.
	ratePassed bool
	// refuses is true in the set that refuses the members of a Whole, and throttles if a rate is the cause.
	refuses, throttles bool
}

// resolve looks up the counters for a command's charge sets.
func (t *txn) resolve(sets [][]Charge) []chargeSet {
	r := make([]chargeSet, len(sets))
	for i, set := range sets {
		r[i] = chargeSet{charges: set, counters: make([]counter, len(set))}
		for j := range set {
			r[i].counters[j] = t.counter(set[j].Key)
		}
	}
	return r
}

// room returns (-1, now) if all limits in the set have enough capacity left. Otherwise it
// returns the index of the first exceeded limit and the earliest time for a retry.
func (s *chargeSet) room(now int64) (limit int, at int64) {
	limit, at = -1, now
	for i, c := range s.counters {
		if s.ratePassed && s.charges[i].isRate() {
			continue
		}
		if fits := c.room(&s.charges[i], now); fits > now {
			if limit < 0 {
				limit = i
			}
			at = max(at, fits)
		}
	}
	return limit, at
}

// add applies all charges to their counters.
func (s *chargeSet) add(t *txn) {
	for i, c := range s.counters {
		c.add(t, &s.charges[i])
	}
}

// flush writes the changed meters, the daily statistics, t.meta and the write buffers to bbolt.
// It runs once per transaction.
func (t *txn) flush() {
	t.flushMeters()
	t.flushDays()
	t.set(bktMeta, []byte(metaState), t.meta.encode(t.arena.empty(256)))
	for id := range bucketCount {
		t.fail(id.writeError(t.buffers[id].flush()))
	}
}

func (t *txn) flushMeters() {
	for _, m := range t.dirty {
		m.dirty = false
		t.set(bktMeters, []byte(m.key), m.encode(t.arena.empty(64)))
	}
	t.dirty = t.dirty[:0]
}
