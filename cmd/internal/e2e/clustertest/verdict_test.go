//go:build linux

package main

import (
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/smpp"
)

// A story builds a sequence of submits, responses and receipts for a test. Times are in
// milliseconds since the start of the story.
type story struct {
	t            *testing.T
	book         *book
	began        time.Time
	sent         []aliyunsim.Entry
	disturbances []disturbance
}

func newStory(t *testing.T) *story {
	s := &story{t: t, book: newBook(new(atomic.Int64)), began: time.Now().Add(-time.Hour)}
	s.book.begin()
	return s
}

func (s *story) at(ms int) time.Time { return s.began.Add(time.Duration(ms) * time.Millisecond) }

// session returns a session that was disconnected at the given time. If that time is 0, the
// session stays open.
func (s *story) session(node, ended int) *session {
	c := &session{node: node}
	if ended > 0 {
		c.ended = s.at(ended)
	}
	return c
}

// submit records a message whose parts are all submitted at the given time.
func (s *story) submit(account string, on *session, sent int, parts int) *message {
	m := s.book.compose(account, phone(s.book.number()), "text", parts)
	for _, p := range m.parts {
		s.book.submitted(p, on)
		p.sent = s.at(sent)
	}
	return m
}

func (s *story) ok(m *message, at int) *message {
	for i, p := range m.parts {
		s.book.answered(p, smpp.StatusOK, m.phone+string(rune('a'+i)))
		p.answered = s.at(at)
	}
	return m
}

// burstsAfterWait plays a submit of the given account that waits for a second. The account "rated"
// then sends its bursts at the given time.
func (s *story) burstsAfterWait(account string, bursts, at int) {
	deliver := func(account string, sent, answered int) {
		m := s.ok(s.submit(account, s.session(0, 0), sent, 1), answered)
		s.execute(m)
		s.receipt(m, m.parts[0].session, answered+500, smpp.StateDelivered)
	}
	deliver(account, 0, 1000)
	for range bursts * ratedBurst {
		deliver("rated", at, at+10)
	}
}

func (s *story) receipt(m *message, on *session, at int, state smpp.MessageState) {
	for _, p := range m.parts {
		s.book.received(receipt{id: p.id, phone: m.phone, state: state, at: s.at(at), session: on})
	}
}

// secondReceiptWith delivers a message on node 0, and repeats its receipt on node 1 at 700 ms.
func (s *story) secondReceiptWith(fault disturbance) {
	s.disturbances = []disturbance{fault}
	m := s.good(s.session(0, 0))
	s.receipt(m, s.session(1, 0), 700, smpp.StateDelivered)
}

func (s *story) execute(m *message) { s.end(m, "DELIVERED") }

// The helper "end" records that the SMS API sent m and reported the delivery result errCode.
func (s *story) end(m *message, errCode string) {
	s.sent = append(s.sent, aliyunsim.Entry{Phone: "86" + m.phone, Params: `{"content":"` + m.content + `"}`, ErrCode: errCode})
}

// The helper "told" records a sent message and its receipt. errCode is the delivery result at
// the SMS API, and state is the state in the receipt.
func (s *story) told(account, errCode string, state smpp.MessageState) {
	m := s.ok(s.submit(account, s.session(0, 0), 0, 1), 10)
	s.end(m, errCode)
	s.receipt(m, m.parts[0].session, 500, state)
}

// The helper "good" records a message that is accepted and sent, and gets a correct receipt.
func (s *story) good(on *session) *message {
	m := s.ok(s.submit("notice", on, 0, 1), 10)
	s.execute(m)
	s.receipt(m, on, 500, smpp.StateDelivered)
	return m
}

// expiredThenUnknown records a message that gets an EXPIRED receipt and then an UNKNOWN
// receipt. The callback runs between the two.
func (s *story) expiredThenUnknown(between func()) {
	m := s.ok(s.submit("otp", s.session(0, 0), 0, 1), 10)
	s.receipt(m, s.session(0, 600), 500, smpp.StateExpired)
	between()
	s.receipt(m, s.session(1, 0), 900, smpp.StateUnknown)
}

// verdicts lists the cases of TestVerdicts. In each case, "tell" records some events, and
// "want" selects the counter that must increase. "bad" is true if the events are a violation.
var verdicts = []struct {
	name string
	tell func(s *story)
	want func(t *tally) int
	bad  bool
}{
	{"lost", func(s *story) {
		m := s.ok(s.submit("notice", s.session(0, 0), 0, 1), 10)
		s.receipt(m, s.session(0, 0), 500, smpp.StateDelivered)
	}, func(t *tally) int { return t.lost }, true},
	{"not sent, and the ESME was told so", func(s *story) {
		m := s.ok(s.submit("notice", s.session(0, 0), 0, 1), 10)
		s.receipt(m, s.session(0, 0), 500, smpp.StateExpired)
	}, func(t *tally) int { return t.accepted }, false},
	{"expired, and unknown after a restore", func(s *story) { s.expiredThenUnknown(s.book.restored) },
		func(t *tally) int { return t.extraAllowed }, false},
	{"expired, and unknown without a restore", func(s *story) { s.expiredThenUnknown(func() {}) },
		func(t *tally) int { return t.wrong }, true},
	{"doubled", func(s *story) { s.execute(s.good(s.session(0, 0))) }, func(t *tally) int { return t.doubled }, true},
	{"ghost", func(s *story) {
		m := s.submit("rated", s.session(0, 0), 0, 1)
		s.book.answered(m.parts[0], smpp.StatusThrottled, "")
		s.execute(m)
	}, func(t *tally) int { return t.ghosts }, true},
	{"sent although the response was lost", func(s *story) {
		m := s.submit("notice", s.session(0, 10), 0, 1)
		s.book.abandoned(m.parts[0])
		s.execute(m)
		s.book.received(receipt{id: "x", phone: m.phone, state: smpp.StateDelivered, session: s.session(1, 0)})
	}, func(t *tally) int { return t.unanswered }, false},
	{"no receipt", func(s *story) { s.execute(s.ok(s.submit("notice", s.session(0, 0), 0, 1), 10)) },
		func(t *tally) int { return t.missing }, true},
	{"receipt before the response, on another session", func(s *story) {
		m := s.ok(s.submit("notice", s.session(0, 0), 0, 1), 1000)
		s.execute(m)
		s.receipt(m, s.session(1, 0), 600, smpp.StateDelivered)
	}, func(t *tally) int { return t.early }, true},
	{"receipt before the response, during a machine stall", func(s *story) {
		s.book.stalled(500 * time.Millisecond)
		m := s.ok(s.submit("notice", s.session(0, 0), 0, 1), 1000)
		s.execute(m)
		s.receipt(m, s.session(1, 0), 600, smpp.StateDelivered)
	}, func(t *tally) int { return t.accepted }, false},
	{"response delayed by a fault", func(s *story) {
		s.disturbances = []disturbance{{node: 0, from: s.at(100), to: s.at(950)}}
		m := s.ok(s.submit("notice", s.session(0, 0), 0, 1), 1000)
		s.execute(m)
		s.receipt(m, s.session(1, 0), 600, smpp.StateDelivered)
	}, func(t *tally) int { return t.late }, false},
	{"second receipt without a reason", func(s *story) {
		s.receipt(s.good(s.session(0, 0)), s.session(1, 0), 700, smpp.StateDelivered)
	}, func(t *tally) int { return t.extra }, true},
	{"second receipt, the first session ended", func(s *story) {
		s.receipt(s.good(s.session(0, 600)), s.session(1, 0), 700, smpp.StateDelivered)
	}, func(t *tally) int { return t.extraAllowed }, false},
	{"second receipt, the first session ended much later", func(s *story) {
		s.receipt(s.good(s.session(0, 60_000)), s.session(1, 0), 70_000, smpp.StateDelivered)
	}, func(t *tally) int { return t.extra }, true},
	{"second receipt, the first node was killed", func(s *story) {
		s.disturbances = []disturbance{{node: 0, from: s.at(600)}}
		s.receipt(s.good(s.session(0, 0)), s.session(1, 0), 2000, smpp.StateDelivered)
	}, func(t *tally) int { return t.extraAllowed }, false},
	{"second receipt from an unplugged node", func(s *story) {
		s.secondReceiptWith(disturbance{node: 1, from: s.at(100), unplugged: true})
	}, func(t *tally) int { return t.extraAllowed }, false},
	{"second receipt from a partitioned node", func(s *story) {
		s.secondReceiptWith(disturbance{node: 1, from: s.at(100)})
	}, func(t *tally) int { return t.extra }, true},
	{"second receipt, a third node was unplugged", func(s *story) {
		s.secondReceiptWith(disturbance{node: 2, from: s.at(100), unplugged: true})
	}, func(t *tally) int { return t.extra }, true},
	{"second receipt from a node that had recovered", func(s *story) {
		s.secondReceiptWith(disturbance{node: 1, from: s.at(1), to: s.at(5), unplugged: true})
	}, func(t *tally) int { return t.extra }, true},
	{"second receipt from a node unplugged after the first", func(s *story) {
		s.secondReceiptWith(disturbance{node: 1, from: s.at(650), unplugged: true})
	}, func(t *tally) int { return t.extra }, true},
	{"second receipt from a node unplugged before the submit", func(s *story) {
		s.secondReceiptWith(disturbance{node: 1, from: s.at(-100), unplugged: true})
	}, func(t *tally) int { return t.extra }, true},
	{"receipt with an unknown id", func(s *story) {
		s.good(s.session(0, 0))
		s.book.received(receipt{id: "unheard of", phone: "13900000000", session: s.session(0, 0)})
	}, func(t *tally) int { return t.wrong }, true},
	{"receipt with the wrong phone number", func(s *story) {
		m := s.ok(s.submit("notice", s.session(0, 0), 0, 1), 10)
		s.execute(m)
		s.book.received(receipt{id: m.parts[0].id, phone: "13900000000", state: smpp.StateDelivered, at: s.at(500), session: m.parts[0].session})
	}, func(t *tally) int { return t.wrong }, true},
	{"sent although one part was refused", func(s *story) {
		m := s.submit("long", s.session(0, 0), 0, 2)
		s.book.answered(m.parts[0], smpp.StatusOK, "1")
		s.book.answered(m.parts[1], smpp.StatusSysErr, "")
		s.execute(m)
	}, func(t *tally) int { return t.ghosts }, true},
	{"delivered, and the ESME was told that it expired", func(s *story) { s.told("notice", "DELIVERED", smpp.StateExpired) },
		func(t *tally) int { return t.wrong }, true},
	{"not delivered, but the receipt says DELIVRD", func(s *story) { s.told("notice", "MB:1", smpp.StateDelivered) },
		func(t *tally) int { return t.wrong }, true},
	{"unknown, in a class that does not resend", func(s *story) { s.told("otp", "DELIVERED", smpp.StateUnknown) },
		func(t *tally) int { return t.unknown }, false},
	{"unknown, in a class that resends", func(s *story) { s.told("notice", "DELIVERED", smpp.StateUnknown) },
		func(t *tally) int { return t.wrong }, true},
	{"not delivered, and the ESME was told so", func(s *story) { s.told("notice", "MB:1", smpp.StateUndeliverable) },
		func(t *tally) int { return t.accepted }, false},
	{"above the account's rate", func(s *story) {
		for range ratedBurst + 2 {
			m := s.ok(s.submit("rated", s.session(0, 0), 0, 1), 10)
			s.execute(m)
			s.receipt(m, m.parts[0].session, 500, smpp.StateDelivered)
		}
	}, func(t *tally) int { return t.overRate }, true},
	{"a second burst after a stall", func(s *story) { s.burstsAfterWait("rated", 2, 1000) }, func(t *tally) int { return t.accepted }, false},
	{"a second burst long after a stall", func(s *story) { s.burstsAfterWait("rated", 2, 2100) }, func(t *tally) int { return t.overRate }, true},
	{"a second burst after a slow API call", func(s *story) { s.burstsAfterWait("submitted", 2, 1000) }, func(t *tally) int { return t.overRate }, true},
	{"all that both buckets hold", func(s *story) { s.burstsAfterWait("rated", 3, 1000) }, func(t *tally) int { return t.accepted }, false},
	{"more than both buckets hold", func(s *story) { s.burstsAfterWait("rated", 4, 1000) }, func(t *tally) int { return t.overRate }, true},
}

// book.judge must detect violations, such as a lost or duplicate message. It must not flag
// correct behaviour that only resembles a violation.
func TestVerdicts(t *testing.T) {
	for _, tt := range verdicts {
		t.Run(tt.name, func(t *testing.T) {
			s := newStory(t)
			tt.tell(s)
			got := s.book.judge(1, byKey(s.sent), s.disturbances)
			if tt.want(&got) == 0 || got.bad(false) > 0 != tt.bad {
				t.Errorf("counter = %d, violations = %d; want counter > 0 and failure = %t; all counters: %s", tt.want(&got), got.bad(false), tt.bad, got.String())
			}
		})
	}
}

// With the argument true, tally.bad treats error responses and disconnects as violations. Nodes
// with an injected fault are exempt. With false, tally.bad ignores error responses and
// disconnects.
func TestErrorsCountAsViolationsOnlyOnRequest(t *testing.T) {
	s := newStory(t)
	for _, node := range []int{0, 1} {
		m := s.submit("notice", s.session(node, 0), 100, 1)
		s.book.answered(m.parts[0], smpp.StatusSysErr, "")
		m.parts[0].answered = s.at(200)
		m = s.submit("notice", s.session(node, 250), 100, 1)
		s.book.abandoned(m.parts[0])
		m.parts[0].answered = s.at(250)
	}
	got := s.book.judge(1, nil, []disturbance{{node: 0, from: s.at(150)}})
	if got.errorsOthers != 1 || got.cutOther != 1 || got.bad(true) != 2 || got.bad(false) != 0 {
		t.Errorf("errorsOthers = %d, cutOther = %d, bad(true) = %d, bad(false) = %d; want 1, 1, 2 and 0", got.errorsOthers, got.cutOther, got.bad(true), got.bad(false))
	}
}

// The SMS API sends a message that no ESME submitted. book.judge must detect this message in
// its check of the whole run, which the argument 0 selects.
func TestSentButNeverSubmitted(t *testing.T) {
	s := newStory(t)
	s.good(s.session(0, 0))
	s.sent = append(s.sent, aliyunsim.Entry{Phone: "8613900000009", Params: `{"content":"garbled"}`})
	if got := s.book.judge(0, byKey(s.sent), nil); got.ghosts != 1 {
		t.Errorf("found %d messages that were sent but never submitted, want 1", got.ghosts)
	}
}

func TestMostCalls(t *testing.T) {
	s := newStory(t)
	var entries []aliyunsim.Entry
	for i, ms := range []int{0, 400, 400, 999, 1000, 1300} { // both entries at 400 ms belong to one API call
		biz := string(rune('a' + i))
		if i == 2 {
			biz = "b"
		}
		entries = append(entries, aliyunsim.Entry{BizID: biz, Time: s.at(ms)})
	}
	if got := mostCalls(entries); got != 4 {
		t.Errorf("mostCalls = %d, want 4 (at 400, 999, 1000 and 1300 ms)", got)
	}
}

func TestGap(t *testing.T) {
	s := newStory(t)
	for _, ms := range []int{0, 10, 20, 520, 530, 2530} {
		s.book.oks = append(s.book.oks, okay{s.at(ms), ms % 3})
	}
	if d, from := s.book.gap(s.at(15)); d != 2*time.Second || !from.Equal(s.at(530)) {
		t.Errorf("gap = %v, start = %v; want 2s and 530ms", d, from.Sub(s.began))
	}
}

func TestLongestWait(t *testing.T) {
	s := newStory(t)
	s.ok(s.submit("notice", s.session(0, 0), 0, 1), 900)
	s.ok(s.submit("notice", s.session(1, 0), 100, 1), 700)
	s.ok(s.submit("submitted", s.session(1, 0), 100, 1), 5000)
	for _, tt := range []struct {
		disturbances []disturbance
		long, from   int
	}{
		{nil, 900, 0},
		{[]disturbance{{node: 0, from: s.at(600)}}, 600, 100},
	} {
		d, from := s.book.longestWait(1, tt.disturbances)
		if d != time.Duration(tt.long)*time.Millisecond || !from.Equal(s.at(tt.from)) {
			t.Errorf("faults %v: longest wait = %v, start = %v; want %dms and %dms", tt.disturbances, d, from.Sub(s.began), tt.long, tt.from)
		}
	}
}
