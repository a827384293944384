package main

import (
	"sync"
	"time"

	"smppbridge/smpp"
)

// A messageID holds an SMPP message_id. To save memory, an id of exactly 10 lower-case
// hexadecimal digits is stored as a number. Any other id is stored as text. So "000000002a" and
// "2A" are different ids.
type messageID struct {
	numeric bool
	number  uint64 // value of a numeric id
	text    string // value of any other id
}

// messageIDDigits is the length of a numeric message_id.
const messageIDDigits = 10

// parseMessageID converts s to a messageID. It does not allocate memory for a numeric id.
func parseMessageID[T string | []byte](s T) messageID {
	if len(s) != messageIDDigits {
		return messageID{text: string(s)}
	}
	var n uint64
	for i := range len(s) {
		c := s[i]
		switch {
		case '0' <= c && c <= '9':
			n = n<<4 | uint64(c-'0')
		case 'a' <= c && c <= 'f':
			n = n<<4 | uint64(c-'a'+10)
		default:
			return messageID{text: string(s)}
		}
	}
	return messageID{numeric: true, number: n}
}

// A submitKey identifies one submit_sm. It packs three values: the message number, the index of
// the part, and a flag for a resubmit.
type submitKey uint64

func newSubmitKey(n int64, part int) submitKey { return submitKey(n)<<9 | submitKey(part)<<1 }

func (p submitKey) number() int64         { return int64(p >> 9) }
func (p submitKey) part() int             { return int(p >> 1 & 0xFF) }
func (p submitKey) isResubmit() bool      { return p&1 != 0 }
func (p submitKey) asResubmit() submitKey { return p | 1 }

// An answer holds a received submit_sm_resp and the send time of its request.
type answer struct {
	status smpp.Status
	id     messageID // set only with ESME_ROK
	key    submitKey
	at     time.Duration // time at which the submit_sm was scheduled to be sent
	late   time.Duration // delay between the scheduled and the actual send time
}

// A receipt holds the fields of a delivery receipt that smppload checks.
type receipt struct {
	id            messageID
	state         smpp.MessageState
	idMismatch    bool   // the text and the TLVs have different message_ids
	stateMismatch bool   // the text and the TLVs have different states
	validAddrs    bool   // the addresses have the format that this load test uses
	putOff        bool   // it got a temporary error, so the server offers it again
	phone         uint64 // phone number without --dest-prefix (set only with validAddrs)
	conn          uint32 // ID of the connection on which the receipt arrived
	after         int    // number of responses that precede this receipt in its batch
}

// A batch holds the PDUs that one Read call returned. They are added to the results together.
type batch struct {
	conn     uint32        // ID of the connection
	now      time.Duration // time at which the Read call returned
	answers  []answer
	receipts []receipt
	incoming uint64 // number of deliver_sm PDUs that are not receipts
	stray    uint64 // number of unexpected responses and invalid requests
}

func (b *batch) reset() {
	b.answers, b.receipts = b.answers[:0], b.receipts[:0]
	b.incoming, b.stray = 0, 0
}

func (b *batch) empty() bool {
	return len(b.answers) == 0 && len(b.receipts) == 0 && b.incoming == 0 && b.stray == 0
}

// A ledger records the results of a load test. All sessions share one ledger, because a receipt
// and its submit_sm_resp can arrive on different sessions.
type ledger struct {
	mu           sync.Mutex // guards the fields below
	matches      receiptMatcher
	putOff       map[messageID]receipt // receipts that got a temporary error, and are not counted
	statuses     map[smpp.Status]uint64
	states       map[smpp.MessageState]uint64 // number of receipts by state, including duplicates
	latency      histogram                    // time from the scheduled send time to the submit_sm_resp
	late         histogram                    // time from the scheduled send time to the actual send time
	delay        histogram                    // time from the scheduled send time to the receipt
	lastOK       time.Duration
	gap          time.Duration // longest time between two ESME_ROK responses
	lastDone     time.Duration // when a receipt was last matched with a submit_sm_resp
	idMismatches uint64
	incoming     uint64
	stray        uint64
	unknown      uint64          // number of submits left unanswered by broken connections
	checks       *receiptChecker // nil without --registered
	series       *series         // nil without --series

	awaiting bool          // true if no more submit_sm_resp PDUs will arrive
	complete chan struct{} // channel that ledger.await returns
}

// newLedger returns an empty ledger. Either argument may be nil.
func newLedger(c *receiptChecker, s *series) *ledger {
	return &ledger{
		matches:  newMatches(c != nil),
		putOff:   make(map[messageID]receipt),
		statuses: make(map[smpp.Status]uint64),
		states:   make(map[smpp.MessageState]uint64),
		checks:   c, series: s,
		complete: make(chan struct{}),
	}
}

// record adds a batch to the results. It processes the PDUs in their order of arrival.
func (l *ledger) record(b *batch) {
	if b.empty() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.series != nil {
		l.series.advance(b.now)
	}
	done := 0
	for i := range b.receipts {
		r := &b.receipts[i]
		l.answersLocked(b, done, r.after)
		done = r.after
		l.receiptLocked(r, b.now)
	}
	l.answersLocked(b, done, len(b.answers))
	l.incoming += b.incoming
	l.stray += b.stray
	l.closeCompleteLocked()
}

// hasAccepted reports whether a submit_sm_resp had this id.
func (l *ledger) hasAccepted(id messageID) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.matches.hasAccepted(id)
}

// answersLocked records b.answers[from:to].
func (l *ledger) answersLocked(b *batch, from, to int) {
	var ok uint64
	for i := from; i < to; i++ {
		a := &b.answers[i]
		l.latency.add(b.now - a.at)
		l.late.add(a.late)
		if l.series != nil {
			l.series.addResponse(b.now, a)
		}
		if a.status != smpp.StatusOK {
			l.statuses[a.status]++
			continue
		}
		ok++
		if r, early := l.putOff[a.id]; early { // It is this run's after all, with wrong addresses.
			delete(l.putOff, a.id)
			l.countReceiptLocked(&r, b.now)
		}
		if l.matches.accept(a.id, a.at, a.key) {
			if l.checks != nil {
				l.checks.recordResponse(a.id, a.key, b.conn)
			}
			l.completedLocked(b.now, a.at)
		}
	}
	if ok > 0 {
		l.statuses[smpp.StatusOK] += ok
		if l.lastOK > 0 {
			l.gap = max(l.gap, b.now-l.lastOK)
		}
		l.lastOK = max(l.lastOK, b.now)
	}
}

func (l *ledger) receiptLocked(r *receipt, now time.Duration) {
	_, wasPutOff := l.putOff[r.id]
	if (r.putOff || wasPutOff) && !l.matches.hasAccepted(r.id) {
		l.putOff[r.id] = *r
		return
	}
	l.countReceiptLocked(r, now)
}

func (l *ledger) countReceiptLocked(r *receipt, now time.Duration) {
	l.states[r.state]++
	if r.idMismatch {
		l.idMismatches++
	}
	c := l.checks
	if !r.state.Final() { // A receipt with a non-final state does not complete a message.
		if c != nil {
			c.interim++
		}
		return
	}
	match, at, from := l.matches.receive(r.id, r.conn)
	if match == matchFirst {
		l.completedLocked(now, at)
	}
	if c == nil {
		return
	}
	c.checkState(r)
	switch match {
	case matchFirst:
		c.checkAddresses(r, from.key)
	case matchEarly:
		c.held[r.id] = *r
	case matchRepeat:
		c.duplicates = append(c.duplicates, duplicateReceipt{before: from.conn, conn: r.conn, at: now})
	}
}

// completedLocked records that both the submit_sm_resp and the receipt of a message have
// arrived.
func (l *ledger) completedLocked(now, at time.Duration) {
	l.delay.add(now - at)
	l.lastDone = max(l.lastDone, now)
	if l.series != nil {
		l.series.addReceipt(now - at)
	}
}

// recordDisconnect records that a connection ended unexpectedly.
func (l *ledger) recordDisconnect(conn uint32, now time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.checks != nil {
		l.checks.broken[conn] = now
	}
}

// abandon records the submits that had no response when their connection broke.
func (l *ledger) abandon(keys []submitKey) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unknown += uint64(len(keys))
	if l.checks == nil {
		return
	}
	for _, p := range keys {
		l.checks.recordUnanswered(p)
	}
}

// responseCount returns the number of submit_sm_resp PDUs received so far.
func (l *ledger) responseCount() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.latency.count
}

// await returns a channel that is closed when every accepted message has its receipt. Call it
// only after the last submit_sm_resp.
func (l *ledger) await() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.awaiting = true
	l.closeCompleteLocked()
	return l.complete
}

func (l *ledger) closeCompleteLocked() {
	closeIf(l.complete, l.awaiting && l.matches.missing() == 0)
}
