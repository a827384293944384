//go:build linux

package main

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"smppbridge/smpp"
)

// A message is a test SMS with one or more parts. It is never submitted twice. Its phone number
// and text identify it.
type message struct {
	account string
	phone   string
	content string // value of the only template variable
	round   int
	parts   []*part
}

// An answer is the outcome of a submit_sm.
type answer uint8

const (
	pending    answer = iota // not answered yet, or never submitted
	accepted                 // ESME_ROK
	refused                  // answered with an error status
	unanswered               // the connection ended before the response
)

// A part is one submit_sm.
type part struct {
	of       *message
	number   int // part number, starting at 1
	answer   answer
	status   smpp.Status
	id       string // message_id
	session  *session
	sent     time.Time
	answered time.Time
	receipts []receipt
}

// A receipt is a delivery receipt that an ESME has received.
type receipt struct {
	id      string
	phone   string
	state   smpp.MessageState
	at      time.Time
	session *session

	restores int // number of backup restores before this receipt arrived
}

// whole reports whether all parts were accepted.
func (m *message) whole() bool {
	for _, p := range m.parts {
		if p.answer != accepted {
			return false
		}
	}
	return true
}

// key identifies the message in the simulated API's list of sent messages.
func (m *message) key() string { return m.phone + "/" + m.content }

// A book records all submits, responses and receipts of one cluster.
type book struct {
	mu       sync.Mutex
	round    int                 // guarded by mu
	messages []*message          // guarded by mu
	byKey    map[string]*message // guarded by mu
	byID     map[string]*part    // guarded by mu
	// stray holds receipts whose message_id has not appeared in a submit_sm_resp yet. It is
	// guarded by mu.
	stray    map[string][]receipt
	restores int           // guarded by mu
	open     int           // number of unanswered parts, guarded by mu
	oks      []okay        // guarded by mu
	stall    time.Duration // the test machine's longest freeze in this round, guarded by mu

	gapsUntil   time.Time // guarded by mu; see allowGaps
	lossesUntil time.Time // guarded by mu; see allowLosses

	// numbers counts the messages. All books share this counter, so that a new cluster uses new
	// phone numbers.
	numbers *atomic.Int64
}

// The type "okay" records when an ESME_ROK arrived, and from which node.
type okay struct {
	at   time.Time
	node int
}

func newBook(numbers *atomic.Int64) *book {
	return &book{byKey: map[string]*message{}, byID: map[string]*part{}, stray: map[string][]receipt{}, numbers: numbers}
}

// number returns a unique message number.
func (b *book) number() int { return int(b.numbers.Add(1)) }

// begin starts a round, which is one run of a fault scenario. It returns the round's number.
func (b *book) begin() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.round++
	b.stall = 0
	return b.round
}

// stalled records the test machine's longest freeze in this round.
func (b *book) stalled(d time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.stall = d
}

// restored records that the cluster was restored to an older state.
func (b *book) restored() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.restores++
}

// compose records a new message.
func (b *book) compose(account, phone, content string, parts int) *message {
	b.mu.Lock()
	defer b.mu.Unlock()
	m := &message{account: account, phone: phone, content: content, round: b.round}
	for i := range parts {
		m.parts = append(m.parts, &part{of: m, number: i + 1})
	}
	b.messages = append(b.messages, m)
	b.byKey[m.key()] = m
	return m
}

// submitted records that p is sent on s.
func (b *book) submitted(p *part, s *session) {
	b.mu.Lock()
	defer b.mu.Unlock()
	p.session, p.sent = s, time.Now()
	b.open++
}

// answered records the submit_sm_resp of p.
func (b *book) answered(p *part, st smpp.Status, id string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.open--
	p.status, p.answered = st, time.Now()
	if st != smpp.StatusOK {
		p.answer = refused
		return
	}
	p.answer, p.id = accepted, id
	b.oks = append(b.oks, okay{p.answered, p.session.node})
	b.byID[id] = p
	p.receipts = append(b.stray[id], p.receipts...)
	delete(b.stray, id)
}

// abandoned records that p's connection ended before the response.
func (b *book) abandoned(p *part) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.open--
	p.answer, p.answered = unanswered, time.Now()
}

// received records a receipt.
func (b *book) received(r receipt) {
	b.mu.Lock()
	defer b.mu.Unlock()
	r.restores = b.restores
	if p := b.byID[r.id]; p != nil {
		p.receipts = append(p.receipts, r)
		return
	}
	b.stray[r.id] = append(b.stray[r.id], r)
}

// waiting counts the responses and receipts that have not arrived yet. Receipts are expected
// only for messages whose parts were all accepted.
func (b *book) waiting() (answers, receipts int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, m := range b.messages {
		if m.whole() {
			receipts += m.withoutReceipt()
		}
	}
	return b.open, receipts
}

// withoutReceipt counts the parts that have no receipt.
func (m *message) withoutReceipt() (n int) {
	for _, p := range m.parts {
		if len(p.receipts) == 0 {
			n++
		}
	}
	return n
}

// The method "since" counts the submits that a node accepted after t.
func (b *book) since(t time.Time, node int) (n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for i := len(b.oks) - 1; i >= 0 && b.oks[i].at.After(t); i-- {
		if b.oks[i].node == node {
			n++
		}
	}
	return n
}

// submits returns one submit_sm for each part of a message.
func submits(m *message, text string, coding byte) []*smpp.SubmitSM {
	octets, err := smpp.EncodeText(coding, smpp.AlphabetGSM7, text)
	if err != nil {
		panic(fmt.Sprintf("cannot encode a built-in text: %v", err))
	}
	pieces, err := smpp.Split(coding, smpp.AlphabetGSM7, octets, (len(octets)+len(m.parts)-1)/len(m.parts))
	if err != nil || len(pieces) != len(m.parts) {
		panic(fmt.Sprintf("a built-in text has %d parts, want %d: %v", len(pieces), len(m.parts), err))
	}
	list := make([]*smpp.SubmitSM, len(pieces))
	for i, piece := range pieces {
		sm := &smpp.SubmitSM{
			SourceAddr: "1069", DestinationAddr: m.phone, DataCoding: coding,
			RegisteredDelivery: smpp.RegisteredDeliveryAlways, ShortMessage: piece,
		}
		if len(pieces) > 1 {
			udh := smpp.Concat{Ref: 7, Total: uint8(len(pieces)), Seq: uint8(i + 1)}.AppendUDH(nil)
			sm.ESMClass, sm.ShortMessage = smpp.ESMClassUDHI, string(udh)+piece
		}
		list[i] = sm
	}
	return list
}

// longContent returns a text that contains n and needs several SMS.
func longContent(n int) string {
	return fmt.Sprintf("long %08d%s", n, strings.Repeat(" of many words", 30))
}
