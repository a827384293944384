package store

import (
	"math/rand/v2"
	"testing"
)

// utc8 is the UTC offset of China Standard Time, in ms.
const utc8 = 8 * 3600 * 1000

// TestPhoneWindows checks per-phone rate limits at the boundaries of their time windows. A
// "charge" is one use of a limit. The provider enforces the same limits, but sees each message
// slightly later than the store does. Rule.Guard adds a safety margin of one second for this
// delay. The time t0 is the start of an hour in UTC+8.
func TestPhoneWindows(t *testing.T) {
	minute := Rule{Kind: RuleWindow, Limit: 1, Period: 60_000, Offset: utc8, Guard: 1000}
	hour := Rule{Kind: RuleWindow, Limit: 5, Period: 3_600_000, Offset: utc8, Guard: 1000}
	day := Rule{Kind: RuleWindow, Limit: 2, Period: 86_400_000, Offset: utc8, Guard: 1000}
	rolling := Rule{Kind: RuleRolling, Limit: 2, Period: 60_000, Guard: 1000}
	tests := []struct {
		name   string
		rule   Rule
		spent  []int64 // times of earlier charges, in ms after t0
		at     int64
		amount uint32
		want   int64 // earliest time at which the limit allows the charge
	}{
		{"first", minute, nil, 0, 1, 0},
		{"same minute", minute, []int64{10_000}, 20_000, 1, 61_000},
		{"next minute, within the guard", minute, []int64{10_000}, 60_500, 1, 61_000},
		{"next minute", minute, []int64{10_000}, 61_000, 1, 61_000},
		{"charged at :59.5, which counts in this minute and the next", minute, []int64{59_500}, 61_000, 1, 121_000},
		{"charged at :00.5, which counts in this minute and the previous one", minute, []int64{60_500}, 30_000, 1, 121_000},
		{"charged at :58.9, which counts only in this minute", minute, []int64{58_900}, 61_000, 1, 61_000},
		{"charged at :59.0, so the guard reaches the next minute", minute, []int64{59_000}, 61_000, 1, 121_000},
		{"hour not full", hour, []int64{1000, 2000, 3000, 4000}, 5000, 1, 5000},
		{"hour full", hour, []int64{1000, 2000, 3000, 4000, 5000}, 6000, 1, 3_601_000},
		{"an amount of two", hour, []int64{1000, 2000, 3000, 4000}, 5000, 2, 3_601_000},
		{"amount above the limit", hour, nil, 0, 6, never - t0},
		{"the day ends at midnight in UTC+8", day, []int64{0, 1}, 2, 1, 12*3_600_000 + 1000},
		{"rolling not full", rolling, []int64{0}, 1, 1, 1},
		{"rolling full", rolling, []int64{0, 10}, 11, 1, 61_000},
		{"rolling: the oldest charge has just expired", rolling, []int64{0, 10}, 61_000, 1, 61_000},
		{"a charge expires after 25 h", Rule{Kind: RuleRolling, Limit: 1, Period: 26 * 3_600_000}, []int64{0}, chargeRetention, 1, chargeRetention},
		{"a charge counts for 25 h", Rule{Kind: RuleRolling, Limit: 1, Period: 26 * 3_600_000}, []int64{0}, chargeRetention - 1, 1, 26 * 3_600_000},
		{"rolling, an amount of two", rolling, []int64{0, 10}, 11, 2, 61_010},
	}
	for _, tt := range tests {
		var charges []spent
		for i, at := range tt.spent {
			charges = append(charges, spent{at: t0 + at, seq: uint64(i), amount: 1})
		}
		c := Charge{Amount: tt.amount, Rules: []Rule{tt.rule}}
		if got := phoneAllowsAt(charges, &c, t0+tt.at) - t0; got != tt.want {
			t.Errorf("%s: earliest allowed time = %d, want %d", tt.name, got, tt.want)
		}
	}
}

// RuleWindow has two implementations, which must give the same results. The function
// phoneAllowsAt handles per-phone limits, and meter.room handles all other limits.
func TestMeterAgreesWithPhone(t *testing.T) {
	for seed := range uint64(200) {
		rnd := rand.New(rand.NewPCG(seed, 1))
		r := Rule{Kind: RuleWindow, Limit: rnd.Uint32N(6) + 1, Period: rnd.Int64N(5000) + 1, Offset: rnd.Int64N(9000) - 4500, Guard: rnd.Int64N(1500)}
		var charges []spent
		m := meter{key: "m"}
		tx := &txn{machine: &machine{}}
		now := t0
		for range 200 {
			now += rnd.Int64N(r.Period/2 + 2)
			c := Charge{Amount: rnd.Uint32N(3), Rules: []Rule{r}}
			got, want := m.room(&c, now), phoneAllowsAt(charges, &c, now)
			if got != want {
				t.Fatalf("seed %d: meter.room gives a delay of %d ms, but phoneAllowsAt gives %d ms; rule %+v", seed, got-now, want-now, r)
			}
			if got == now {
				tx.at = now
				m.add(tx, &c)
				charges = append(charges, spent{at: now, amount: c.Amount})
			}
		}
	}
}

// After the initial burst, a token bucket allows exactly Rule.Limit charges per period. Extra
// calls of meter.room must not change this rate.
func TestBucketIsExact(t *testing.T) {
	for seed := range uint64(100) {
		rnd := rand.New(rand.NewPCG(seed, 2))
		r := Rule{Kind: RuleBucket, Limit: rnd.Uint32N(1000) + 1, Burst: rnd.Uint32N(50) + 1, Period: rnd.Int64N(100_000) + 1}
		m, tx := meter{}, &txn{machine: &machine{}}
		c := Charge{Amount: 1, Rules: []Rule{r}}
		var passed uint64
		now := t0
		for range 5000 {
			at := m.room(&c, now)
			// Sometimes call room again during the wait. The result must not change.
			if at > now && rnd.IntN(3) > 0 && at-now > 1 {
				if mid := now + 1 + rnd.Int64N(at-now-1); m.room(&c, mid) != at {
					t.Fatalf("seed %d: the earliest allowed time was %d, but changed when checked again at %d", seed, at, mid)
				}
			}
			now = at
			tx.at = now
			m.add(tx, &c)
			passed++
		}
		// The loop takes each token as soon as it appears. So "passed" should equal Burst plus
		// the tokens added since t0. But time advances in whole milliseconds, and a bucket that
		// fills within 1 ms can lose tokens. For such a bucket, the test checks only the upper
		// bound.
		want := uint64(r.Burst) + uint64(now-t0)*uint64(r.Limit)/uint64(r.Period)
		perMs := uint64(r.Limit)/uint64(r.Period) + 1
		roomy := uint64(r.Burst) > perMs
		if passed > want || roomy && passed+perMs < want {
			t.Errorf("seed %d: allowed charges = %d in %d ms, want %d; rule %+v", seed, passed, now-t0, want, r)
		}
	}
}

func TestBucketAtItsBounds(t *testing.T) {
	largest := Rule{Kind: RuleBucket, Limit: 1<<32 - 1, Burst: 1<<32 - 1, Period: maxPeriod}
	tests := []struct {
		name   string
		b      bucket
		rule   Rule
		amount uint32
		at     int64
		want   int64
	}{
		{"a new bucket is full", bucket{}, Rule{Limit: 1, Burst: 5, Period: 1000}, 5, 0, 0},
		{"amount above the burst", bucket{}, Rule{Limit: 1, Burst: 5, Period: 1000}, 6, 0, never},
		{"never refilled", bucket{period: 1000}, Rule{Limit: 0, Burst: 5, Period: 1000}, 1, 0, never},
		{"one token per 3 ms", bucket{period: 3}, Rule{Limit: 1, Burst: 5, Period: 3}, 1, 0, 3},
		{"the largest rule", bucket{period: maxPeriod}, largest, 1<<32 - 1, 0, maxPeriod},
		{"after a very long time", bucket{period: maxPeriod}, largest, 1<<32 - 1, maxTime - 1, maxTime - 1},
		{"period became longer", bucket{period: 1000, level: 3000}, Rule{Limit: 1, Burst: 5, Period: 2000}, 3, 0, 0},
		{"period became shorter", bucket{period: 2000, level: 6000}, Rule{Limit: 1, Burst: 5, Period: 1000}, 4, 0, 1000},
		{"burst became smaller", bucket{period: 1000, level: 5000}, Rule{Limit: 1, Burst: 2, Period: 1000}, 3, 0, never},
		{"zero period", bucket{}, Rule{Limit: 1, Burst: 1, Period: 0}, 1, 0, 0},
	}
	for _, tt := range tests {
		if got := tt.b.room(&tt.rule, tt.amount, tt.at); got != tt.want {
			t.Errorf("%s: earliest allowed time = %d, want %d", tt.name, got, tt.want)
		}
	}
}

// For a RuleRolling, a meter rounds the times of charges to time slots. The rounding may delay
// a charge, but must never allow a charge too early.
func TestRollingNeverLetsMorePass(t *testing.T) {
	for seed := range uint64(100) {
		rnd := rand.New(rand.NewPCG(seed, 3))
		r := Rule{Kind: RuleRolling, Limit: rnd.Uint32N(50) + 1, Period: rnd.Int64N(100_000) + 1, Guard: rnd.Int64N(2000)}
		m, tx := meter{}, &txn{machine: &machine{}}
		var log []spent
		for now, i := t0, 0; i < 500; i++ {
			now += rnd.Int64N(r.Period/10 + 2)
			c := Charge{Amount: rnd.Uint32N(4), Rules: []Rule{r}}
			exact, got := rollingAllowsAt(&r, c.Amount, now, log), m.room(&c, now)
			if got < exact || exact == never != (got == never) {
				t.Fatalf("seed %d: delay of the meter = %d, want at least the exact delay %d; rule %+v", seed, got-now, exact-now, r)
			}
			if step := r.Period/rollingSlots + 1; got != never && got > exact+step {
				t.Fatalf("seed %d: rounding added a delay of %d ms, want at most one time slot; rule %+v", seed, got-exact, r)
			}
			if got == now {
				tx.at = now
				m.add(tx, &c)
				log = append(log, spent{at: now, amount: c.Amount})
			}
			if len(m.rules) > 0 && len(m.rules[0].counts) > 2*rollingSlots+int(2*r.Guard) {
				t.Fatalf("seed %d: the meter has too many time slots: %d", seed, len(m.rules[0].counts))
			}
		}
	}
}

func TestMeterEncodingRoundTrips(t *testing.T) {
	rules := []Rule{
		{Kind: RuleBucket, Limit: 3, Burst: 9, Period: 777}, {Kind: RuleWindow, Limit: 100, Period: 60_000, Offset: utc8, Guard: 1000},
		{Kind: RuleRolling, Limit: 100, Period: 60_000}, {Kind: RuleLevel, Limit: 100},
	}
	m, tx := &meter{key: "m"}, &txn{machine: &machine{}}
	for i := range 5 {
		tx.at = t0 + int64(i)*300
		m.add(tx, &Charge{Amount: 1, Rules: rules})
	}
	again, err := decodeMeter("m", m.encode(nil))
	if err != nil {
		t.Fatal(err)
	}
	for amount := range uint32(120) {
		c := Charge{Amount: amount, Rules: rules}
		if got, want := again.room(&c, tx.at+5), m.room(&c, tx.at+5); got != want {
			t.Fatalf("amount %d: earliest allowed time after decoding = %d, want %d", amount, got, want)
		}
	}
}

// phoneBegin applies a Begin command, which asks to start an API call for message n. The given
// rules are the limits for the message's phone number.
func (h *harness) phoneBegin(n Number, rules ...Rule) BegunMember {
	h.t.Helper()
	r := h.apply(&Begin{
		Charges:  [][]Charge{{{Key: PhoneKeyPrefix + "13800000000", Amount: 1, Rules: rules}}},
		Attempts: []BeginAttempt{{CallBy: h.now + 1000, Charges: -1, Members: []BeginMember{{Number: n, Revision: h.status(n).Revision, Phone: "13800000000"}}}},
	}).(*BeginResult)
	return r.Attempts[0].Members[0]
}

func TestRejectedCallLeavesThePhoneLimitUnused(t *testing.T) {
	daily := Rule{Kind: RuleRolling, Limit: 1, Period: 24 * 3_600_000}
	for version, want := range map[uint64]bool{refundVersion - 1: false, refundVersion: true} {
		h := newHarness(t)
		h.apply(&Raise{Version: version})
		n := h.accept(message("shop"), message("bank"))
		h.phoneBegin(n[0], daily)
		h.finish(Outcome{Attempt: 1, Kind: OutcomeRejected, Ending: EndRejected, Err: "038"})
		h.restart()
		if got := h.phoneBegin(n[1], daily).Granted; got != want {
			t.Errorf("at cluster version %d, the next message is granted: %t, want %t", version, got, want)
		}
	}
}

func TestPhoneLimitPostpones(t *testing.T) {
	minute := Rule{Kind: RuleWindow, Limit: 1, Period: 60_000, Offset: utc8, Guard: 1000}
	h := newHarness(t)
	m := message("shop")
	soon := m
	soon.Expires = t0 + 30_000
	n := h.accept(m, m, soon)
	h.now += 5000
	if got := h.phoneBegin(n[0], minute); !got.Granted {
		t.Fatalf("Begin of the first message = %+v, want it granted", got)
	}
	h.restart() // the charge must survive a restart
	if got, want := h.phoneBegin(n[1], minute), (BegunMember{Limit: 0, DueAt: t0 + 61_000}); got != want {
		t.Fatalf("Begin of the second message = %+v, want %+v", got, want)
	}
	if st := h.want(n[1], StateAccepted, ActionSend); st.DueAt != t0+61_000 {
		t.Errorf("DueAt of the second message = t0%+d, want t0+61000", st.DueAt-t0)
	}
	if got := h.phoneBegin(n[2], minute); got.DueAt != t0+30_000 {
		t.Errorf("Begin = %+v, want DueAt at the message's expiry, which is before the next window", got)
	}
	if at, ok, err := h.NextDue(ActionSend, 0); at != t0+30_000 || !ok || err != nil {
		t.Errorf("NextDue = %d, %t, %v; want t0+30000", at, ok, err)
	}
	// If an API call certainly sent nothing, it does not count against the limit.
	h.finish(Outcome{Attempt: 1, Kind: OutcomeRetry, DueAt: h.now})
	if got := h.phoneBegin(n[0], minute); !got.Granted {
		t.Errorf("the first API call sent nothing, but the next Begin was not granted: %+v", got)
	}
	// The same is true if a later status query shows that the API call sent nothing.
	h.finish(Outcome{Attempt: 2, Kind: OutcomeUncertain, DueAt: h.now})
	h.apply(&Found{Items: []FoundItem{{Number: n[0], Revision: h.status(n[0]).Revision, Retry: true, DueAt: h.now}}})
	if got := h.phoneBegin(n[0], minute); !got.Granted {
		t.Errorf("the status query found no SMS, but the next Begin was not granted: %+v", got)
	}
	h.now = t0 + 61_000
	if got := h.phoneBegin(n[1], minute); !got.Granted {
		t.Errorf("Begin in the next minute = %+v, want it granted", got)
	}
	// After 25 hours the charges expire, and Purge deletes them.
	h.now += chargeRetention
	if h.machine.phones.Len() != 2 {
		t.Errorf("got %d charges in memory before the purge, want 2", h.machine.phones.Len())
	}
	h.apply(&Purge{Limit: 1})
	if h.machine.phones.Len() != 0 {
		t.Errorf("got %d charges in memory after the purge, want 0", h.machine.phones.Len())
	}
	if got := h.phoneBegin(h.accept(m)[0], minute); !got.Granted {
		t.Errorf("Begin after 25 h = %+v, want it granted", got)
	}
}

func TestChargeThatNeverFits(t *testing.T) {
	h := newHarness(t)
	m := message("shop")
	soon := m
	soon.Expires = t0 + 30_000
	n := h.accept(m, soon)
	none := Rule{Kind: RuleWindow, Limit: 0, Period: 60_000}
	if got := h.phoneBegin(n[0], none); got.DueAt != t0+blockedRetryDelay {
		t.Errorf("message without an expiry: DueAt = t0%+d, want t0+blockedRetryDelay", got.DueAt-t0)
	}
	if got := h.phoneBegin(n[1], none); got.DueAt != t0+30_000 {
		t.Errorf("message with an expiry: DueAt = t0%+d, want t0+30000", got.DueAt-t0)
	}
	if h.machine.phones.Len() != 0 {
		t.Error("a refused charge left a phone counter in memory")
	}
}
