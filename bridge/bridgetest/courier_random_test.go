package bridgetest

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestReceiptsUnderRandomEvents binds and unbinds receivers on three nodes. The nodes lag, lose
// requests and change leaders. With outages, they are also cut off or crash. The test checks
// these rules:
//   - Every receipt is acknowledged.
//   - A receipt is acknowledged twice only if its node had an outage before the acknowledgement
//     was committed.
//   - A receipt is never in flight on two sessions at once.
//   - A receipt never arrives before its submit_sm_resp was read.
func TestReceiptsUnderRandomEvents(t *testing.T) {
	if testing.Short() { // The simulation checks the same promises.
		t.Skip("runs with LONG=1")
	}
	for _, outages := range []bool{false, true} {
		for seed := range uint64(randomRuns) {
			t.Run(fmt.Sprintf("outages=%v/%d", outages, seed), func(t *testing.T) {
				inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
					c := &chaos{l: l, f: f, seed: seed, rnd: rand.New(rand.NewPCG(seed, 4)), outages: outages}
					defer func() {
						if t.Failed() {
							t.Log(f.logs.String())
						}
					}()
					c.run()
				}, func(c *bridge.Config) { c.Session.EnquireLink = 1000 * time.Hour }) // The submitting ESMEs would answer enquire_link too late.
			})
		}
	}
}

const (
	randomRuns  = 2
	randomSteps = 60
)

// chaos applies random events to a test cluster.
type chaos struct {
	l         *ledger
	f         *fleet
	seed      uint64
	rnd       *rand.Rand // only for the test's own goroutine
	outages   bool
	receivers []*terminal
	senders   []*sender
	busy      bool // a node is lagging, cut off or down
}

// A sender is an ESME that submits, and reads its responses with a delay.
type sender struct {
	*esme
	m *member
}

// draw returns a number below n for another goroutine. The seed, the fake time and the subject decide it,
// so the order of the goroutines does not.
func (c *chaos) draw(n int, subject string) int {
	moment := uint64(time.Now().UnixNano()) + uint64(crc32.ChecksumIEEE([]byte(subject)))
	return rand.New(rand.NewPCG(c.seed, moment)).IntN(n)
}

func (c *chaos) run() {
	c.f.putPolicy(strings.Replace(promisePolicy, "system_id: any,", "system_id: any, binds: 100,", 1))
	pass(time.Second)
	c.l.reports(func() time.Duration { return time.Duration(c.draw(1500, "report")) * time.Millisecond })
	for _, m := range c.f.members {
		c.senders = append(c.senders, &sender{m.bind("any", smpp.Transmitter), m})
	}
	for range randomSteps {
		c.step()
		pass(time.Duration(c.rnd.IntN(600)) * time.Millisecond)
	}
	for _, s := range c.senders {
		if !s.m.isDown() {
			c.read(s)
		}
	}
	for _, m := range c.f.members {
		c.l.terminal(m, "any", takesAll)
	}
	// Wait until the nodes have resent the receipts that got no deliver_sm_resp.
	pass(3 * time.Minute)
	for _, term := range c.receivers {
		term.unbind()
	}
	pass(3 * time.Minute)
	c.check()
}

// step applies one random event.
func (c *chaos) step() {
	m := c.f.at(1 + c.rnd.IntN(3))
	switch n := c.rnd.IntN(20); {
	case n < 6:
		s := c.senders[c.rnd.IntN(len(c.senders))]
		if s.m.reachable() {
			for range 1 + c.rnd.IntN(5) {
				s.submit("hello")
			}
			pass(time.Duration(c.rnd.IntN(3000)) * time.Millisecond) // leave the submit_sm_resp unread for a while
			c.read(s)
		}
	case n < 11:
		if m.reachable() && len(c.receivers) < 8 {
			if term := c.l.terminal(m, "any", c.randomResponder()); term != nil {
				c.receivers = append(c.receivers, term)
			}
		}
	case n < 14:
		if len(c.receivers) > 0 {
			i := c.rnd.IntN(len(c.receivers))
			term := c.receivers[i]
			c.receivers = slices.Delete(c.receivers, i, i+1)
			if c.rnd.IntN(2) == 0 {
				term.unbind()
			} else {
				term.drop()
			}
		}
	case n < 15:
		c.f.links(c.disturbance())
	case n < 16 && m.reachable():
		c.f.lead(m)
	case n < 18:
		c.lag(m)
	case c.outages:
		c.outage(m)
	}
}

// read reads all pending PDUs of s.
func (c *chaos) read(s *sender) {
	s.Send(&smpp.EnquireLink{})
	for {
		h, p := s.Next()
		switch p := p.(type) {
		case *smpp.SubmitSMResp:
			if h.Status == smpp.StatusOK {
				c.l.mu.Lock()
				c.l.answered[p.MessageID] = time.Now()
				c.l.mu.Unlock()
			}
		case *smpp.EnquireLink:
			s.Respond(h.Sequence, smpp.StatusOK, &smpp.EnquireLinkResp{})
		case *smpp.EnquireLinkResp:
			return
		}
	}
}

// randomResponder returns a random behaviour for a receiver.
func (c *chaos) randomResponder() func(string) (time.Duration, smpp.Status, bool) {
	slow, moody := time.Duration(c.rnd.IntN(3000))*time.Millisecond, c.rnd.IntN(3) == 0
	return func(id string) (time.Duration, smpp.Status, bool) {
		switch n := c.draw(20, id); {
		case moody && n == 0:
			return 0, 0, false
		case moody && n < 4:
			return slow, smpp.StatusMsgQFul, true
		}
		return slow, smpp.StatusOK, true
	}
}

// disturbance returns random delays and failures for the links between nodes.
func (c *chaos) disturbance() func(from, to *member, subject string) (time.Duration, error) {
	delay, fail, until := time.Duration(c.rnd.IntN(500))*time.Millisecond, c.rnd.IntN(4), time.Now().Add(4*time.Second)
	return func(from, to *member, subject string) (time.Duration, error) {
		if time.Now().Before(until) && c.draw(4, from.id+to.id+subject) < fail {
			return delay, errCut
		}
		return delay, nil
	}
}

// lag stops a follower from applying Raft log entries for a while.
func (c *chaos) lag(m *member) {
	if m.leads() || !m.reachable() {
		return
	}
	m.hold()
	c.meanwhile(time.Duration(c.rnd.IntN(3000)) * time.Millisecond)
	m.step(1 + c.rnd.IntN(3))
	c.meanwhile(time.Duration(c.rnd.IntN(500)) * time.Millisecond)
	m.release()
}

// outage disconnects or kills a node, and restores it after a while.
func (c *chaos) outage(m *member) {
	if !m.reachable() {
		return
	}
	c.l.mu.Lock()
	c.l.outages = append(c.l.outages, outage{node: m, from: time.Now()})
	c.l.mu.Unlock()
	dies, long := c.rnd.IntN(2) == 0, c.rnd.IntN(2) == 0
	if m.leads() {
		c.f.lead(c.f.at(1 + int(m.id[1]-'0')%3))
	}
	if dies {
		m.crash()
	} else {
		m.cut([]fate{refused, lost}[c.rnd.IntN(2)])
	}
	if c.meanwhile(time.Second); long {
		c.meanwhile(reapAfter)
		c.f.reap(m)
		c.meanwhile(time.Duration(c.rnd.IntN(8000)) * time.Millisecond)
	}
	if dies {
		m.start()
		for i, s := range c.senders {
			if s.m == m {
				s.Close()
				c.senders[i] = &sender{m.bind("any", smpp.Transmitter), m}
			}
		}
		c.receivers = slices.DeleteFunc(c.receivers, func(term *terminal) bool { return term.node == m })
	} else {
		m.heal()
	}
	c.l.mu.Lock()
	// Extend the recorded outage by 2 s. The node needs this time to commit its pending
	// acknowledgements.
	c.l.outages[len(c.l.outages)-1].to = time.Now().Add(2 * time.Second)
	c.l.mu.Unlock()
}

// The method "meanwhile" runs while a node lags or is down. It applies one more random event
// and then waits for d. To limit recursion, a nested call only waits.
func (c *chaos) meanwhile(d time.Duration) {
	if !c.busy {
		c.busy = true
		outages := c.outages
		c.outages = false
		c.step()
		c.outages, c.busy = outages, false
	}
	pass(d)
}

func (c *chaos) check() {
	t, l := c.f.t, c.l
	t.Helper()
	count := c.f.book.LastNumber()
	if count < 20 {
		t.Errorf("accepted messages = %d, want at least 20", count)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	extra := 0
	for n := store.Number(1); n <= count; n++ {
		id, taken, risked := n.String(), 0, false
		read, answered := l.answered[id]
		for _, h := range l.receipts[id] {
			if h.accepted {
				taken++
			}
			risked = risked || l.risked(h)
			if answered && read.After(h.at) {
				t.Errorf("receipt for %s delivered %v before its submit_sm_resp was read", id, read.Sub(h.at))
			}
		}
		if taken == 0 || taken > 1 && !risked {
			t.Errorf("receipt for %s: acknowledgements = %d, want 1 (deliveries = %d, affected by an outage = %v)", id, taken, len(l.receipts[id]), risked)
		}
		extra += max(0, taken-1)
	}
	if got := c.f.at(1).waiting(); got != 0 {
		t.Errorf("%d receipts are in the outbox, want none", got)
	}
	t.Logf("%d messages, %d duplicate acknowledgements, %d outages", count, extra, len(l.outages))
}

// reachable reports whether the node is running, connected and up to date.
func (m *member) reachable() bool {
	m.f.mu.Lock()
	defer m.f.mu.Unlock()
	return !m.down && !m.cutOff && m.applied == len(m.f.entries)
}

func (m *member) leads() bool {
	m.f.mu.Lock()
	defer m.f.mu.Unlock()
	return m.f.leader == m
}
