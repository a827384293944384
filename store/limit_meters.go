package store

import (
	"strings"
)

// A counter checks usage (a Charge) against rate limits and quotas, and records that usage. The
// types "meter" and "phone" implement this interface.
type counter interface {
	// The room method returns the earliest time at which the limits may allow the charge. The
	// result is at least now, and can be the constant "never". The method must not modify the
	// counter. Such a change would not be written to disk, so this node would differ from the
	// others after a restart.
	room(c *Charge, now int64) int64
	// add records the charge at the time of the transaction (t.at).
	add(t *txn, c *Charge)
}

// A meter is a counter that is stored as one record in the bbolt bucket "meters".
type meter struct {
	key   string
	rules []ruleState // one state for each element of Charge.Rules
	dirty bool        // changed since the last write to the database
}

// A ruleState is a meter's state for one rule.
type ruleState struct {
	kind   RuleKind
	bucket bucket  // used for RuleBucket
	level  uint64  // used for RuleLevel
	rule   Rule    // copy of Period and Offset, used to detect a changed rule
	counts []spent // usage by window number (RuleWindow) or by time (RuleRolling)
}

// state returns the state for rule i. The state is reset if the rule's kind or window has
// changed. A token bucket keeps its state when its rate changes (see bucket.refilled).
func (m *meter) state(i int, r *Rule) ruleState {
	if i < len(m.rules) && m.rules[i].kind == r.Kind {
		x := m.rules[i]
		if r.Kind != RuleWindow && r.Kind != RuleRolling || x.rule.Period == r.Period && x.rule.Offset == r.Offset {
			return x
		}
	}
	return ruleState{kind: r.Kind, rule: Rule{Period: r.Period, Offset: r.Offset}}
}

func (m *meter) room(c *Charge, now int64) int64 {
	t := now
	for i := range c.Rules {
		r := &c.Rules[i]
		x := m.state(i, r)
		t = max(t, x.room(r, c.Amount, now))
	}
	return t
}

func (x *ruleState) room(r *Rule, amount uint32, now int64) int64 {
	switch r.Kind {
	case RuleBucket:
		return x.bucket.room(r, amount, now)
	case RuleWindow:
		return windowAllowsAt(r, amount, now, x.inWindow)
	case RuleRolling:
		return rollingAllowsAt(r, amount, now, x.counts)
	}
	if x.level+uint64(amount) > uint64(r.Limit) { // the remaining kind is RuleLevel
		if amount > r.Limit {
			return never
		}
		return now + levelRetryDelay
	}
	return now
}

// inWindow returns the usage in window w.
func (x *ruleState) inWindow(w int64) uint64 {
	for i := range x.counts {
		if x.counts[i].at == w {
			return uint64(x.counts[i].amount)
		}
	}
	return 0
}

func (m *meter) add(t *txn, c *Charge) {
	now := t.at
	for i := range c.Rules {
		r := &c.Rules[i]
		x := m.state(i, r)
		switch r.Kind {
		case RuleBucket:
			x.bucket = x.bucket.refilled(r, now)
			x.bucket.take(c.Amount)
		case RuleWindow:
			x.addWindows(r, c.Amount, now)
		case RuleRolling:
			x.addRolling(r, c.Amount, now)
		case RuleLevel:
			x.level += uint64(c.Amount)
		}
		if i < len(m.rules) {
			m.rules[i] = x
		} else {
			m.rules = append(m.rules, x)
		}
	}
	t.touch(m)
}

// addWindows adds amount to the current time window, and drops expired windows. Near a window
// boundary (within r.Guard), the amount is added to the windows on both sides.
func (x *ruleState) addWindows(r *Rule, amount uint32, now int64) {
	first, last := r.window(now-r.guard()), r.window(now+r.guard())
	for len(x.counts) > 0 && x.counts[0].at < first {
		x.counts = x.counts[1:]
	}
	for w := first; w <= last; w++ {
		i := 0
		for i < len(x.counts) && x.counts[i].at < w {
			i++
		}
		if i == len(x.counts) {
			x.counts = append(x.counts, spent{at: w})
		}
		x.counts[i].amount += amount
	}
}

// rollingSlots is the number of time slots in the period of a RuleRolling. To keep the meter
// small, all charges within a slot are merged and dated at the end of the slot. A charge may
// therefore expire slightly late but never early, so the limit is never exceeded.
const rollingSlots = 1024

func (x *ruleState) addRolling(r *Rule, amount uint32, now int64) {
	for len(x.counts) > 0 && x.counts[0].at+r.span() <= now {
		x.counts = x.counts[1:]
	}
	step := max(r.period()/rollingSlots, 1)
	at := (now/step+1)*step - 1
	if n := len(x.counts); n > 0 && x.counts[n-1].at == at {
		x.counts[n-1].amount += amount
		return
	}
	x.counts = append(x.counts, spent{at: at, amount: amount})
}

// release is called when a message reaches a final state. It decrements the number of
// unfinished messages in each RuleLevel rule.
func (m *meter) release(t *txn) {
	for i := range m.rules {
		if x := &m.rules[i]; x.kind == RuleLevel && x.level > 0 {
			x.level--
			t.touch(m)
		}
	}
}

// touch marks a meter for writing at the next commit.
func (t *txn) touch(m *meter) {
	if !m.dirty {
		m.dirty = true
		t.dirty = append(t.dirty, m)
	}
}

// meter returns the meter for key, and creates it if needed.
func (m *machine) meter(key string) *meter {
	x := m.meters[key]
	if x == nil {
		x = &meter{key: strings.Clone(key)}
		m.meters[x.key] = x
	}
	return x
}

func (m *meter) walk(c *codec) {
	for i := range length(c, &m.rules, 2) {
		x := &m.rules[i]
		kind := x.kind
		if x.bucket.debt > 0 {
			kind = storedDebt
		}
		c.octet((*uint8)(&kind))
		if !c.writes {
			x.kind = kind
		}
		switch kind {
		case RuleBucket:
			x.bucket.walk(c, &x.bucket.level)
		case storedDebt:
			x.kind = RuleBucket
			x.bucket.walk(c, &x.bucket.debt)
		case RuleLevel:
			c.uint64(&x.level)
		case RuleWindow, RuleRolling:
			c.within(&x.rule.Period, maxPeriod)
			c.varint(&x.rule.Offset)
			for j := range length(c, &x.counts, 2) {
				c.varint(&x.counts[j].at)
				c.uint32(&x.counts[j].amount)
			}
		default:
			c.check(false, "rule kind")
		}
	}
}

// walk encodes or decodes a bucket with its level or its debt. The other one is 0.
func (b *bucket) walk(c *codec, tokens *uint64) {
	c.time(&b.at)
	c.within(&b.period, maxPeriod)
	c.uint64(tokens)
}

func (m *meter) encode(b []byte) []byte {
	c := codec{writes: true, out: b}
	m.walk(&c)
	return c.out
}

func decodeMeter(key string, b []byte) (*meter, error) {
	c, m := codec{in: decoder{b: b}}, &meter{key: key}
	m.walk(&c)
	return m, c.in.end()
}
