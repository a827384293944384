//go:build linux

package main

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"smppbridge/smpp"
)

// These values are inserted into the nodes' policy.
const (
	resendAfter = "3s"
	ratedRate   = 15 // messages per second for the account "rated", over the whole cluster
	ratedBurst  = 15
)

// The traffic type runs the ESMEs during one run of a fault scenario.
type traffic struct {
	addrs    []string // the nodes' SMPP addresses
	book     *book
	load     float64 // multiplies all rates
	stopped  atomic.Bool
	running  sync.WaitGroup
	cancel   context.CancelFunc
	longs    *longs
	capped   *capped
	sessions sessionLog
}

// A sessionLog lists all SMPP sessions of one run of a fault scenario.
type sessionLog struct {
	mu   sync.Mutex
	list []*session // guarded by mu
}

func (l *sessionLog) add(s *session) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.list = append(l.list, s)
}

// An esme is a test client that keeps one session open. It first connects to the node with
// index esme.home, and moves to the next node after a failure. It never submits a message
// twice.
type esme struct {
	traffic *traffic
	account string
	kind    smpp.BindType
	home    int
	rate    float64                        // submit_sm per second (0 for a pure receiver)
	source  func() (*part, *smpp.SubmitSM) // returns the next submit_sm, or nil
	window  int
	last    time.Time // when esme.due last ran (owned by the goroutine of esme.run)
	owed    float64   // submit_sm that are due but unsent (owned by the same goroutine)
}

// startTraffic starts ESMEs of several accounts on every node.
func startTraffic(ctx context.Context, c *cluster, b *book, s scene, load float64) *traffic {
	ctx, cancel := context.WithCancel(ctx)
	t := &traffic{book: b, load: load, cancel: cancel, longs: &longs{book: b, account: "long"},
		capped: &capped{book: b, account: "capped", text: "动态密码%s，请勿转发。"}}
	for _, n := range c.nodes {
		t.addrs = append(t.addrs, n.smppAddr)
	}
	t.longs.queues = make([][]waiting, len(c.nodes))
	fleet := t.fleet
	if s.mixed {
		t.longs.account, t.capped.account, t.capped.text = "mix-long", "mix-capped", "支付码%s，请勿转发。"
		fleet = t.mixFleet
	}
	if s.hostile {
		fleet = t.hostileFleet
	}
	if s.drains {
		fleet = t.upgradeFleet
	}
	if s.moves {
		t.addrs = append(t.addrs, net.JoinHostPort(nodeIP(len(c.nodes)).String(), smppPort))
		fleet = t.operatorFleet
	}
	for home := range c.nodes {
		for _, e := range fleet(home) {
			t.running.Go(func() { e.run(ctx) })
		}
	}
	return t
}

// fleet returns the ESMEs that first connect to the given node.
func (t *traffic) fleet(home int) []*esme {
	trx := func(account string, rate float64, source func() (*part, *smpp.SubmitSM)) *esme {
		return &esme{traffic: t, account: account, kind: smpp.Transceiver, home: home, rate: rate * t.load,
			source: source, window: 20}
	}
	tx, rx := trx("pair", 15, t.text("pair")), trx("pair", 0, nil)
	tx.kind, rx.kind = smpp.Transmitter, smpp.Receiver
	return []*esme{
		trx("notice", 30, t.text("notice")), trx("notice", 30, t.text("notice")), tx, rx,
		trx("otp", 15, t.code("otp", "您的验证码是%s，5分钟内有效，请勿泄露。")), trx("submitted", 10, t.text("submitted")),
		trx("rated", 15, t.text("rated")), trx("capped", 1.5, t.capped.next),
		trx("long", 6, func() (*part, *smpp.SubmitSM) { return t.longs.next(home) }),
	}
}

// text returns a generator of short messages.
func (t *traffic) text(account string) func() (*part, *smpp.SubmitSM) {
	return t.textTo(account, phone)
}

// textTo returns a generator of short messages. Its function argument maps a message number to
// a phone number.
func (t *traffic) textTo(account string, to func(n int) string) func() (*part, *smpp.SubmitSM) {
	return func() (*part, *smpp.SubmitSM) {
		n := t.book.number()
		m := t.book.compose(account, to(n), fmt.Sprintf("message %08d", n), 1)
		return m.parts[0], submits(m, m.content, smpp.DataCodingDefault)[0]
	}
}

// code returns a generator of one-time codes.
func (t *traffic) code(account, text string) func() (*part, *smpp.SubmitSM) {
	return func() (*part, *smpp.SubmitSM) {
		n := t.book.number()
		m := t.book.compose(account, phone(n), fmt.Sprintf("%06d", n%1_000_000), 1)
		return m.parts[0], submits(m, fmt.Sprintf(text, m.content), smpp.DataCodingUCS2)[0]
	}
}

// phone returns a unique phone number for message n.
func phone(n int) string { return fmt.Sprintf("139%08d", n) }

// The type "capped" generates three one-time codes for each phone number, and submits them
// through different nodes. The API allows only one code per phone number and minute, so the
// cluster must enforce that limit.
type capped struct {
	book    *book
	account string
	text    string
	mu      sync.Mutex
	phone   string // guarded by mu
	count   int    // guarded by mu
}

func (c *capped) next() (*part, *smpp.SubmitSM) {
	n := c.book.number()
	c.mu.Lock()
	if c.count%3 == 0 {
		c.phone = phone(n)
	}
	c.count++
	to := c.phone
	c.mu.Unlock()
	m := c.book.compose(c.account, to, fmt.Sprintf("%06d", n%1_000_000), 1)
	sm := submits(m, fmt.Sprintf(c.text, m.content), smpp.DataCodingUCS2)[0]
	// The message is valid for only 4 s (SMPP 3.4, 7.1.1), so that it expires soon if the limit
	// delays it.
	sm.ValidityPeriod = "000000000004000R"
	return m.parts[0], sm
}

// The type "longs" generates long messages whose parts are submitted through different nodes.
type longs struct {
	book    *book
	account string
	mu      sync.Mutex
	queues  [][]waiting // indexed by the ESME's home node (guarded by mu)
}

// The type "waiting" holds a message part that an ESME has not submitted yet.
type waiting struct {
	part *part
	sm   *smpp.SubmitSM
}

// next returns the next part for the ESME of a node. It starts a new message if the ESME's
// queue is empty.
func (l *longs) next(home int) (*part, *smpp.SubmitSM) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queues[home]) == 0 {
		const parts = 3
		n := l.book.number()
		m := l.book.compose(l.account, phone(n), longContent(n), parts)
		for i, sm := range submits(m, m.content, smpp.DataCodingDefault) {
			at := (home + i) % len(l.queues)
			l.queues[at] = append(l.queues[at], waiting{m.parts[i], sm})
		}
	}
	first := l.queues[home][0]
	l.queues[home] = l.queues[home][1:]
	return first.part, first.sm
}

// due returns how many submit_sm the ESME may send now, given its rate and window.
func (e *esme) due(now time.Time, unanswered int) int {
	if e.rate == 0 || e.traffic.stopped.Load() {
		return 0
	}
	e.owed = min(e.owed+e.rate*now.Sub(e.last).Seconds(), float64(e.window))
	e.last = now
	n := min(int(e.owed), e.window-unanswered)
	e.owed -= float64(n)
	return max(0, n)
}

// run keeps a session bound until ctx ends.
func (e *esme) run(ctx context.Context) {
	for turn := 0; ctx.Err() == nil; turn++ {
		node := (e.home + turn) % len(e.traffic.addrs)
		s, r, err := e.connect(ctx, node)
		if err != nil {
			_ = pause(ctx, 50*time.Millisecond)
			continue
		}
		e.traffic.sessions.add(s)
		e.last, e.owed = time.Now(), 0
		gone := make(chan struct{})
		go func() { // This goroutine ends when either side closes the connection.
			defer close(gone)
			s.read(r)
			_ = s.conn.Close()
		}()
		s.keep(ctx, gone)
		<-gone
		s.finish()
	}
}

// stop makes the ESMEs stop submitting. They still accept receipts.
func (t *traffic) stop() { t.stopped.Store(true) }

// resume restarts the submits after traffic.stop.
func (t *traffic) resume() { t.stopped.Store(false) }

// answered reports whether every submit_sm has received its response. After traffic.stop there
// are no new submits, so a true result stays true.
func (t *traffic) answered() bool {
	t.sessions.mu.Lock()
	defer t.sessions.mu.Unlock()
	return !slices.ContainsFunc(t.sessions.list, func(s *session) bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return len(s.pending) > 0
	})
}

// close unbinds all ESMEs.
func (t *traffic) close() {
	t.cancel()
	t.running.Wait()
}
