package simulation

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"smppbridge/smpp"
)

const (
	phonePrefix = "13900"
	maxPhones   = 4000
	sharedCount = 5 // the first phones, which all accounts use
)

func phoneNumber(serial int, suffix string) string {
	return fmt.Sprintf("%s%04d%s", phonePrefix, serial%maxPhones, suffix)
}

// isShared reports whether several accounts can write to the phone. A pestered phone gets several
// messages, and another account may send one of them again.
func isShared(phone string) bool {
	return phone < phoneNumber(sharedCount, goodSuffix) || strings.HasSuffix(phone, unluckySuffix)
}

// A client is an account's application. Its methods record their exchanges in the messages, and
// return when they have an answer or have lost the connection.
type client interface {
	submit(d *dice, m *message) // submits the message's whole group
	cancel(d *dice, m *message)
	lookUp(d *dice, m *message)
}

// traffic is the work of all applications and phones.
type traffic struct {
	*simulation
	dice     *dice
	clients  []client
	serial   atomic.Int64 // the last number used in a text, a phone or a dest_code
	pestered atomic.Int64 // the last number used in an unlucky phone
	active   atomic.Int64 // running stories
	flowing  atomic.Bool  // new stories begin
}

func newTraffic(s *simulation) *traffic {
	t := &traffic{simulation: s, dice: newDice(s.seed, "traffic")}
	t.serial.Store(sharedCount)
	for i, a := range s.first.accounts {
		if a.webhook {
			t.clients = append(t.clients, newWebClient(s, i))
		} else {
			t.clients = append(t.clients, &esme{simulation: s, account: i})
		}
	}
	return t
}

// runClients keeps the ESMEs bound until ctx ends.
func (t *traffic) runClients(ctx context.Context) {
	var running sync.WaitGroup
	for _, c := range t.clients {
		if e, ok := c.(*esme); ok {
			running.Go(func() { e.run(ctx) })
		}
	}
	running.Wait()
}

// runDuring begins stories while f runs.
func (t *traffic) runDuring(f func()) {
	time.Sleep(500 * ms) // The clients bind.
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	t.flowing.Store(true)
	running.Go(func() { t.run(ctx) })
	f()
	t.flowing.Store(false)
	cancel()
	running.Wait()
}

func (t *traffic) run(ctx context.Context) {
	d := t.dice
	t.fillWindows(d)
	for sleep(ctx, d.duration(0, 850*ms)) {
		switch n := d.number(0, 99); {
		case n < 12:
			t.burst(d)
		case n < 18 && t.has(replies):
			t.begin(d, func(d *dice) { t.receive(d, t.anyReply(d)) })
		case n < 22 && t.has(optOuts):
			t.begin(d, t.optOut)
		case n >= 22 && n < 37 && t.has(sharedPhones):
			t.begin(d, t.pester)
		case n >= 37 && n < 49 && (t.has(equalBeginnings) || t.has(wholeRepeats)):
			t.begin(d, t.sendLongTexts)
		default:
			t.begin(d, func(d *dice) { t.send(d, t.draw(d, t.anyAccount(d), pick(d, otp, otp, notice, promotion))) })
		}
	}
}

// fillWindows exceeds each window while it is empty, so that the judge knows its exact content.
func (t *traffic) fillWindows(d *dice) {
	for account, keys := range t.first.accounts {
		for i := 0; keys.window > 0 && i < keys.window+2; i++ {
			m := t.plain(account, notice, t.newPhone(goodSuffix))
			m.sendAt = t.now().Truncate(sec) + ackWithin + 3*sec
			t.begin(d, func(d *dice) { t.clients[account].submit(d, m) })
		}
	}
}

// pester sends several messages to one phone, as for a user whose code does not arrive.
func (t *traffic) pester(d *dice) {
	account, c, phone := t.anyAccount(d), pick(d, otp, otp, notice), phoneNumber(int(t.pestered.Add(1)), unluckySuffix)
	if d.percent(20) {
		t.providers.sendOtherSMS(phone, c)
	}
	for range d.number(2, 3) {
		m := t.plain(account, c, phone)
		t.begin(d, func(d *dice) { t.send(d, m) })
		time.Sleep(d.duration(0, 1500*ms))
	}
}

// sendLongTexts sends one phone texts that share their source and their beginning. The application
// may then repeat the last one: at once, as after a time-out of its own, or after its result.
func (t *traffic) sendLongTexts(d *dice) {
	account := d.number(1, len(t.clients)-1) // Account 0 may have no binds.
	m := t.plain(account, pick(d, otp, notice, notice), t.newPhone(pick(d, goodSuffix, offSuffix)))
	m.parts, m.inOrder = d.number(2, 3), true
	submit := func(m *message) (goOn bool) {
		t.clients[account].submit(d, m)
		time.Sleep(pick(d, 0, d.duration(0, 3*sec)))
		return m.accepted() && t.flowing.Load()
	}
	goOn := submit(m)
	for i := d.number(1, 2); i > 0 && goOn && t.has(equalBeginnings); i-- {
		m = m.successor(t.newToken())
		goOn = submit(m)
	}
	if !goOn || !t.has(wholeRepeats) {
		return
	}
	if t.first.accounts[account].dedupe == 0 || d.percent(25) {
		t.sendAgain(d, m)
		return
	}
	repeat := m.successor(m.token)
	repeat.original = m
	submit(repeat)
}

// successor returns a new message with m's addresses and form.
func (m *message) successor(token string) *message {
	next := &message{
		recipient: recipient{token, m.phone}, account: m.account, class: m.class, source: m.source,
		receipts: 1, parts: m.parts, inOrder: m.inOrder, previous: m,
	}
	next.group = []*message{next}
	return next
}

// burst submits many messages at once. Most share an account and a class, so they fill batches
// and reach limits.
func (t *traffic) burst(d *dice) {
	account, c := t.anyAccount(d), pick(d, otp, notice, notice, promotion)
	for range d.number(4, 12) {
		t.begin(d, func(d *dice) {
			own := account
			if d.percent(30) {
				own = t.anyAccount(d)
			}
			t.send(d, t.draw(d, own, c))
		})
	}
}

// sendList submits notifications one at a time, until one is not accepted.
func (t *traffic) sendList(d *dice) {
	for range 40 {
		m := t.plain(listAccount, notice, t.newPhone(goodSuffix))
		t.clients[listAccount].submit(d, m)
		if !m.accepted() {
			return
		}
	}
}

// flood gives one account a backlog of several seconds on a slow route. It prefers an account without
// limits and a class without batches, because only these have a backlog.
func (t *traffic) flood(d *dice) {
	account, c := t.anyAccount(d), pick(d, otp, notice, promotion)
	for range len(t.clients) {
		if keys := &t.first.accounts[account]; keys.rate+keys.window+keys.quota > 0 {
			account = (account + 1) % len(t.clients)
		}
	}
	if t.first.classes[c].batch > 1 {
		c = otp
	}
	for range 5 * t.first.qps {
		m := t.plain(account, c, t.newPhone(goodSuffix))
		t.begin(d, func(d *dice) { t.clients[account].submit(d, m) })
	}
}

// begin runs a story in a goroutine with dice of its own.
func (t *traffic) begin(d *dice, story func(*dice)) {
	own := d.fork("story")
	t.active.Add(1)
	t.actors.Go(func() {
		defer t.active.Add(-1)
		story(own)
	})
}

func (t *traffic) idle() bool             { return t.active.Load() == 0 }
func (t *traffic) anyAccount(d *dice) int { return d.number(0, len(t.clients)-1) }
func (t *traffic) newToken() string       { return fmt.Sprint(100000 + t.serial.Add(1)) }

func (t *traffic) newPhone(suffix string) string { return phoneNumber(int(t.serial.Add(1)), suffix) }

func (t *traffic) anyPhone(d *dice) string {
	if t.has(sharedPhones) && d.percent(25) {
		return phoneNumber(d.number(0, sharedCount-1), goodSuffix)
	}
	suffix := pick(d, goodSuffix, goodSuffix, offSuffix)
	if t.has(badPhones) && d.percent(7) {
		suffix = illegalSuffix
	}
	return t.newPhone(suffix)
}

func (t *traffic) plain(account int, c class, phone string) *message {
	m := &message{recipient: recipient{t.newToken(), phone}, account: account, class: c, receipts: 1, parts: 1}
	m.source, m.group = "95"+m.token, []*message{m}
	return m
}

func (t *traffic) draw(d *dice, account int, c class) *message {
	keys, m := &t.first.accounts[account], t.plain(account, c, t.anyPhone(d))
	now := t.now().Truncate(sec) // The HTTP API has whole seconds.
	if t.has(schedules) && d.percent(20) {
		m.sendAt = now + time.Duration(d.number(2, 6))*sec
	}
	if m.sendAt != 0 && t.has(longCalm) && d.percent(15) { // beyond the retention and the class's validity
		m.sendAt += retention + 15*sec
	}
	if d.percent(20) {
		m.expires = max(now, m.sendAt) + time.Duration(d.number(3, 10))*sec
	}
	switch n := d.number(0, 99); {
	case n < 12 && t.has(parts) && !keys.webhook:
		m.parts = d.number(2, 3)
	case n >= 12 && n < 22 && t.has(groups):
		for range d.number(1, 2) {
			member := *m
			member.phone = t.anyPhone(d)
			if !slices.ContainsFunc(m.group, func(o *message) bool { return o.phone == member.phone }) {
				m.group = append(m.group, &member)
			}
		}
		for _, member := range m.group {
			member.group = m.group
		}
	case n >= 22 && n < 32 && !keys.webhook && keys.window == 0:
		m.receipts = byte(pick(d, 0, 2, 3))
	case n >= 32 && n < 52 && keys.keep:
		m.garbled, m.kept, m.phone = true, !keys.ack, t.newPhone(goodSuffix)
	case n == 32:
		m.garbled = true
	}
	return m
}

func (m *message) text(token string) string {
	if m.garbled {
		return "没有这个模板" + token
	}
	return strings.Replace(templates[m.class].text, "${code}", token, 1)
}

// noteSubmit adds a new exchange to each message of the group. The caller holds simulation.mu.
func (s *simulation) noteSubmit(m *message, node string) (list []*exchange) {
	for _, member := range m.group {
		if len(member.submits) == 0 {
			s.noteMessage(member)
		}
		e := &exchange{sent: s.now(), node: node}
		member.submits, list = append(member.submits, e), append(list, e)
	}
	return list
}

func (h *history) noteMessage(m *message) {
	h.messages, h.bySource[recipient{m.source, m.phone}] = append(h.messages, m), m
	if m.original != nil {
		m.original.repeat = m
	} else {
		h.byToken[m.recipient] = m
	}
}

// send submits a message, and then does one of the things that applications do.
func (t *traffic) send(d *dice, m *message) {
	c, keys := t.clients[m.account], &t.first.accounts[m.account]
	repeatable := t.has(repeats) && (keys.dedupe > 0 || keys.webhook) && m.parts == 1 && m.receipts == 1
	began := t.now()
	repeat := func() {
		if t.now() < began+4*sec { // well within dedupe
			c.submit(d, m)
		}
	}
	if repeatable && d.percent(20) { // An impatient client submits twice, perhaps at the same instant.
		var both sync.WaitGroup
		both.Go(func() { c.submit(d, m) })
		time.Sleep(pick(d, 0, d.duration(0, 50*ms), d.duration(0, 3*sec)))
		repeat()
		both.Wait()
		return
	}
	c.submit(d, m)
	if len(m.submits) == 0 {
		return // The client had no connection.
	}
	if repeatable && m.submits[0].answered == 0 {
		time.Sleep(500 * ms)
		repeat()
		return
	}
	if !m.submits[0].ok() {
		return
	}
	t.followUp(d, m, repeatable)
}

func (t *traffic) followUp(d *dice, m *message, repeatable bool) {
	c := t.clients[m.account]
	// A change comes at any time, or it races with the dispatcher.
	due := max(m.sendAt-t.now(), 0)
	change := pick(d, d.duration(0, due+2*sec), d.duration(0, due), due+d.duration(0, 60*ms)-d.duration(0, 6*t.latency))
	chance := 7
	if m.sendAt != 0 {
		chance = 35
	} else if m.class == otp && t.first.accounts[m.account].secondWay > 0 { // A cancel prevents the second SMS.
		chance = 20
	}
	e, smppClient := c.(*esme)
	switch {
	case m.receipts != 1:
		for range 8 {
			time.Sleep(5 * sec)
			if c.lookUp(d, m); t.hasEnded(m) {
				return
			}
		}
	case t.has(cancels) && d.percent(chance):
		time.Sleep(change)
		c.cancel(d, m)
	case t.has(replaces) && d.percent(chance) && smppClient && m.parts == 1 && len(m.group) == 1:
		time.Sleep(change)
		e.replace(d, m, t.newToken())
	case d.percent(8):
		time.Sleep(d.duration(0, 4*sec))
		c.lookUp(d, m)
	case repeatable && len(m.group) == 1 && m.sendAt+m.expires == 0 && d.percent(30):
		t.sendAgain(d, m)
	case t.has(replies) && !isShared(m.phone) && d.percent(8):
		if t.awaitResult(m) == smpp.StateDelivered { // The phone has heard only from this account.
			t.receive(d, &reply{phone: m.phone, text: "好的", dest: "1070" + t.newToken(), account: m.account})
		}
	}
}

func (t *traffic) hasEnded(m *message) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.ContainsFunc(m.lookups, func(e *exchange) bool { return e.ok() && e.state.Final() })
}

// awaitResult returns the state of the message's receipt, or 0 if it does not come soon.
func (t *traffic) awaitResult(m *message) (state smpp.MessageState) {
	await(8*sec, 500*ms, func() bool {
		t.mu.Lock()
		defer t.mu.Unlock()
		if len(m.results) > 0 {
			state = m.results[0].state
		}
		return state != 0
	})
	return state
}

// sendAgain repeats a message that has failed, whose dedupe window is over, or in another account.
// Each of these is a new message.
func (t *traffic) sendAgain(d *dice, m *message) {
	keys, state := &t.first.accounts[m.account], t.awaitResult(m)
	if state == 0 || state == smpp.StateUnknown || keys.secondWay > 0 {
		return
	}
	account := pick(d, m.account, t.anyAccount(d))
	if state == smpp.StateDelivered && account == m.account {
		if keys.webhook { // A ref is remembered for a day, so it cannot name a new message.
			other := t.plain(account, m.class, m.phone)
			other.source, other.oldRef, other.previous = m.source, true, m
			t.clients[account].submit(d, other)
			return
		}
		time.Sleep(m.firstAnswer() + keys.dedupe + sec - t.now())
	}
	if t.flowing.Load() {
		again := m.successor(m.token)
		if again.account = account; t.first.accounts[account].webhook {
			again.parts = 1
		}
		t.clients[account].submit(d, again)
	}
}

// noteResult records a message's result. The caller holds simulation.mu.
func (s *simulation) noteResult(r *result, source, phone string) {
	m := s.bySource[recipient{source, bare(phone)}]
	if m == nil {
		s.t.Errorf("a result from %s to %s belongs to no message: %+v", source, phone, *r)
		return
	}
	for o := m.previous; o != nil; o = o.previous { // The client knows all ids of the earlier messages.
		if o.account == r.account && slices.ContainsFunc(o.submits, func(x *exchange) bool { return x.id == r.id }) {
			m = o
		}
	}
	m.results = append(m.results, r)
}
