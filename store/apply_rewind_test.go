package store

import (
	"math/rand/v2"
	"reflect"
	"testing"
)

func TestRewindMovesDeadlines(t *testing.T) {
	const hour = 3600_000
	for _, clockError := range []int64{8 * hour, 87600 * hour} {
		h := newNamed(t)
		h.apply(&Raise{Version: Version})
		timed := func(sendAt, expires int64) Message {
			m := message("a")
			m.SendAt, m.Expires = sendAt, expires
			return m
		}
		before := h.accept(timed(t0+hour, t0+2*hour))[0]
		h.now += clockError
		n := h.accept(timed(0, h.now+hour), timed(0, t0+hour), timed(h.now+hour, 0), message("a"), message("a"))
		h.begin(n[3])
		h.report(DeliveryReport{Number: n[4], Attempt: h.begin(n[4]).ID, Ending: EndDelivered})
		limited := &Accept{Messages: []Submission{{Message: message("a")}}, Charges: [][]Charge{{{Key: "k", Amount: 1, Rules: []Rule{
			{Kind: RuleBucket, Limit: 1, Burst: 1, Period: hour}, {Kind: RuleRolling, Limit: 1, Period: hour}, {Kind: RuleWindow, Limit: 1, Period: hour},
		}}, {Key: PhoneKeyPrefix + "1", Amount: 1, Rules: []Rule{{Kind: RuleRolling, Limit: 1, Period: hour}}}}}}
		h.apply(limited)
		h.apply(&Rewind{To: t0})
		schedule := t0 + hour
		if clockError < maxScheduleDelay {
			schedule += clockError
		}
		for number, want := range map[Number][2]int64{
			before: {t0 + hour, t0 + 2*hour}, n[0]: {t0, t0 + hour}, n[1]: {t0, t0 + hour}, n[2]: {schedule, 0}, n[3]: {t0 + 30_000, 0},
		} {
			if m, s, err := h.Lookup(number); err != nil || [2]int64{s.DueAt, m.Expires} != want {
				t.Errorf("clock jump of %d ms, message %s: DueAt = %d, Expires = %d, error = %v; want %d", clockError, number, s.DueAt, m.Expires, err, want)
			}
		}
		if r := h.outbox("a")[0]; h.Clock() != t0 || r.QueuedAt != t0 || r.DoneAt != t0 {
			t.Errorf("clock jump of %d ms: state clock = %d, receipt = %+v; want all times at t0", clockError, h.Clock(), r)
		}
		if days, err := h.Days("0", "9"); len(days) != 1 || days[0].Day != dayName(t0) || days[0].Delivered != 1 {
			t.Errorf("clock jump of %d ms: Days = %+v, %v; want one delivered message on the day of t0", clockError, days, err)
		}
		for _, h.now = range []int64{t0, t0 + 2*hour} {
			if ok := h.apply(limited).(*AcceptResult).Items[0].Code == AcceptOK; ok != (h.now > t0) {
				t.Errorf("clock jump of %d ms, submit at t0+%d ms: accepted = %t; want false at t0 and true two hours later", clockError, h.now-t0, ok)
			}
		}
	}
}

// A Rewind command sets the store's clock back. Three nodes must reach the same state. The
// first runs normally, the second restarts at random, and the third applies the whole log in
// one batch.
func TestRewindIsTheSameOnAllNodes(t *testing.T) {
	for seed := range uint64(8) {
		h, restarted, batched := newHarness(t), newHarness(t), newHarness(t)
		d := &driver{h: h, rnd: rand.New(rand.NewPCG(seed, 9)), inc: 1}
		var log []Entry
		apply := func(c Command) {
			restarted.now = h.now
			if got, want := restarted.apply(c), h.apply(c); !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d: on the restarted node, %T returned %+v, want %+v", seed, c, got, want)
			}
			log = append(log, Entry{Index: h.index, Term: 1, Command: Encode(h.now, c)})
		}
		apply(&Raise{Version: Version})
		for range 400 {
			apply(d.next())
			if d.chance(5) {
				h.now += (d.rnd.Int64N(2)*2 - 1) << d.rnd.IntN(36)
				apply(&Rewind{To: h.now})
			}
			if d.chance(10) {
				restarted.restart()
			}
		}
		if _, err := batched.Apply(log); err != nil || h.sum() != restarted.sum() || h.sum() != batched.sum() {
			t.Fatalf("seed %d: the nodes' state files differ (Apply error: %v)", seed, err)
		}
	}
}

func TestRewindMovesAHold(t *testing.T) {
	h := newHarness(t)
	h.apply(&Raise{Version: Version})
	h.now += 8 * 3600_000
	h.apply(&Skip{})
	h.apply(&Hold{Attempt: 1})
	h.apply(&Rewind{To: t0})
	if got, err := h.Recovered(); err != nil || got != t0 {
		t.Errorf("time of the Hold = %d, %v; want %d", got, err, t0)
	}
}

func TestRewindKeepsEarlyReportsForTheirTime(t *testing.T) {
	h := newest(t)
	h.now += 10 * maxScheduleDelay
	h.apply(&Report{Reports: []DeliveryReport{{BizID: "biz^1", Phone: "13800138000", Ending: EndDelivered}}})
	h.apply(&Rewind{To: t0})
	for i, want := range []int{1, 0} {
		h.now = t0 + keptOrphans - 1 + 2*int64(i)
		h.apply(&Purge{})
		if list, err := h.Orphans("biz^1"); err != nil || len(list) != want {
			t.Errorf("after %d ms: unmatched reports = %d, error = %v; want %d", h.now-t0, len(list), err, want)
		}
	}
}

func TestRewindBetweenParts(t *testing.T) {
	h := newest(t)
	h.offer(timedPart(1, 2, 1, "before "), 10)
	h.now += 10 * maxScheduleDelay
	h.apply(&Rewind{To: t0})
	h.now = t0
	h.offer(timedPart(1, 2, 2, "the leap"), 10)
	h.now += 10 * maxScheduleDelay
	h.offer(timedPart(2, 2, 1, "during "), 10)
	h.offer(timedPart(3, 2, 1, "never completed"), 10)
	h.apply(&Rewind{To: t0 + 1000})
	h.now = t0 + 2000
	h.offer(timedPart(2, 2, 2, "the leap"), 10)
	if got, want := h.endJoined(), []string{"before the leap", "during the leap"}; !reflect.DeepEqual(got, want) {
		t.Errorf("joined texts = %q, want %q", got, want)
	}
	h.wantNoPartsAfter(historyRetention)
}
