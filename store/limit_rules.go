package store

import (
	"errors"
	"math/bits"
	"slices"
)

const (
	// maxPeriod is the upper limit for Rule.Period, Rule.Offset and Rule.Guard, in ms (49
	// days). It ensures that Burst * Period fits in 64 bits.
	maxPeriod = 1 << 32

	// The constant "never" is the retry time when waiting cannot help. For example, the
	// requested amount may exceed the whole limit.
	never = int64(maxTime)

	// levelRetryDelay is the retry delay, in ms, after a RuleLevel limit is reached. Such a
	// rule limits the number of unfinished messages. The delay is fixed, because the store
	// cannot predict when a message will finish.
	levelRetryDelay = 1000
)

// checkCharges returns an error if a set of charges has an invalid rule or a repeated key. A
// charge adds an amount to a meter, which is the usage counter of a rate limit or quota. Both
// Encode and Decode call checkCharges.
func checkCharges(set []Charge) error {
	for i := range set {
		phone := isPhoneKey(set[i].Key)
		for j := range set[i].Rules {
			switch k := set[i].Rules[j].Kind; {
			case k < RuleBucket || k > RuleLevel:
				return errors.New("rule kind")
			case phone && k != RuleWindow && k != RuleRolling:
				return errors.New("phone meters support only window rules")
			}
		}
		for j := range i {
			if set[j].Key == set[i].Key {
				return errors.New("duplicate key in a charge set")
			}
		}
	}
	return nil
}

// An API call and its messages each have their own charges. The method "apart" reports whether
// these two sets use different meters. That is required, because the store checks the two sets
// separately. With a shared meter, both checks could pass although the sum exceeds the limit.
func (c *Begin) apart(a *BeginAttempt) bool {
	if a.Charges < 0 {
		return true
	}
	for i := range a.Members {
		if set := a.Members[i].Charges; set >= 0 && shareKey(c.Charges[a.Charges], c.Charges[set]) {
			return false
		}
	}
	return true
}

func shareKey(a, b []Charge) bool {
	return slices.ContainsFunc(a, func(c Charge) bool {
		return slices.ContainsFunc(b, func(o Charge) bool { return o.Key == c.Key })
	})
}

// period returns r.Period, but at least 1 ms.
func (r *Rule) period() int64 { return max(r.Period, 1) }

// guard returns r.Guard, capped at one period. A charge within this distance of a window
// boundary also counts in the neighbouring window. The cap ensures that a charge counts in at
// most three windows.
func (r *Rule) guard() int64 { return min(r.Guard, r.period()) }

// window returns the number of the calendar window that contains t.
func (r *Rule) window(t int64) int64 {
	t += r.Offset
	w := t / r.period()
	if t%r.period() < 0 {
		w--
	}
	return w
}

// start returns the start time of window w, in Unix ms.
func (r *Rule) start(w int64) int64 { return w*r.period() - r.Offset }

// span is how long a charge counts in a rolling window.
func (r *Rule) span() int64 { return r.period() + r.Guard }

// windowAllowsAt returns the earliest time >= now at which a RuleWindow allows the amount.
// Within r.Guard of a window boundary, the amount must fit into both windows. The callback
// returns the amount that is already used in a window.
func windowAllowsAt(r *Rule, amount uint32, now int64, count func(w int64) uint64) int64 {
	if amount > r.Limit {
		return never
	}
	g := r.guard()
	for t := now; ; {
		full := false
		for w := r.window(t + g); w >= r.window(t-g) && !full; w-- {
			if count(w)+uint64(amount) > uint64(r.Limit) {
				t, full = r.start(w+1)+g, true
			}
		}
		if !full {
			return t
		}
	}
}

// The struct "spent" records an amount that was counted against a limit. Some of these records
// are stored in the bbolt bucket "sends". For those, seq is part of the database key.
type spent struct {
	at     int64
	seq    uint64
	amount uint32
}

// rollingAllowsAt returns the earliest time >= now at which a RuleRolling allows the amount. The
// charges must be sorted by time.
func rollingAllowsAt(r *Rule, amount uint32, now int64, charges []spent) int64 {
	if amount > r.Limit {
		return never
	}
	var sum uint64
	for i := range charges {
		if charges[i].at+r.span() > now {
			sum += uint64(charges[i].amount)
		}
	}
	t := now
	for i := range charges {
		if sum+uint64(amount) <= uint64(r.Limit) {
			break
		}
		if out := charges[i].at + r.span(); out > now {
			sum -= uint64(charges[i].amount)
			t = out
		}
	}
	return t
}

// A bucket is a token bucket. Its level is the number of tokens multiplied by the period. With
// this scaling, the level grows by an integer each ms, so there are no rounding errors.
type bucket struct {
	at     int64 // time of the last update of level
	period int64 // the Rule.Period by which level is currently scaled
	level  uint64
	debt   uint64 // tokens that were taken from the empty bucket, scaled like level
}

// take removes tokens from a refilled bucket. Missing tokens become a debt.
func (b *bucket) take(tokens uint32) {
	cost := uint64(tokens) * uint64(b.period)
	paid := min(cost, b.level)
	b.level -= paid
	b.debt += cost - paid
}

// refilled returns b, refilled up to now at the rate of r. Refilling in two steps gives the
// same result as refilling in one.
func (b bucket) refilled(r *Rule, now int64) bucket {
	full := uint64(r.Burst) * uint64(r.period())
	if b.period == 0 { // a new bucket starts full
		return bucket{at: now, period: r.period(), level: full}
	}
	if b.period != r.period() {
		b.level = scale(b.level, uint64(r.period()), uint64(b.period))
		b.debt = scale(b.debt, uint64(r.period()), uint64(b.period))
		b.period = r.period()
	}
	b.level = min(b.level, full)
	if dt := uint64(max(now-b.at, 0)); r.Limit > 0 && dt > 0 {
		gain := scale(dt, uint64(r.Limit), 1)
		repaid := min(gain, b.debt)
		b.debt -= repaid
		b.level += min(gain-repaid, full-b.level)
	}
	b.at = max(b.at, now)
	return b
}

// scale returns v * mul / div, or the maximum uint64 on overflow.
func scale(v, mul, div uint64) uint64 {
	hi, lo := bits.Mul64(v, mul)
	if hi >= div {
		return 1<<64 - 1
	}
	q, _ := bits.Div64(hi, lo, div)
	return q
}

// room returns the earliest time >= now at which the bucket has the given number of
// tokens.
func (b bucket) room(r *Rule, amount uint32, now int64) int64 {
	b = b.refilled(r, now)
	cost := uint64(amount) * uint64(r.period())
	switch {
	case cost <= b.level:
		return now
	case amount > r.Burst || r.Limit == 0:
		return never
	}
	short := cost - b.level + b.debt
	wait := (short-1)/uint64(r.Limit) + 1
	return min(now+int64(min(wait, maxTime)), never)
}
