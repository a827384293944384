package dispatch

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// mixedLengths returns n lengths from 1 to 10 parts. About half are single parts.
func mixedLengths(n int) []int {
	list := make([]int, n)
	for i := range list {
		list[i] = max(1, int(chance(*modelSeed, "length", i)*19)-8)
	}
	return list
}

func lengths(n, parts int) []int { return slices.Repeat([]int{parts}, n) }

// throttlesLaterParts throttles the later parts of each message for the given time.
func throttlesLaterParts(d time.Duration) limiter {
	started := make(map[string]time.Time)
	return func(phone string, part int) bool {
		if part == 1 {
			started[phone] = time.Now()
		}
		return part == 1 || time.Since(started[phone]) >= d
	}
}

// The flag -model.seed varies the lengths, the throttling and the start within the SMSC's second.
func TestNoFragmentAtLimitedSMSC(t *testing.T) {
	for _, tt := range []struct {
		qps    int
		smsc   string
		allows limiter
		list   []int
	}{
		{1, "1 a second", perSecond(1), mixedLengths(15)},
		{1, "1 a second, 15 parts", perSecond(1), lengths(2, 15)},
		{1, "30% at random", atRandom(0.3), lengths(8, 10)},
		{5, "5 in any second", inAnySecond(5), mixedLengths(30)},
		{5, "2 a second", perSecond(2), mixedLengths(30)},
		{5, "20% at random", atRandom(0.2), mixedLengths(30)},
		{20, "20 a second", perSecond(20), mixedLengths(60)},
		{20, "5 in any second", inAnySecond(5), mixedLengths(60)},
		{20, "20% at random", atRandom(0.2), mixedLengths(60)},
		{1000, "1000 a second", perSecond(1000), mixedLengths(60)},
		{1000, "20 a second", perSecond(20), mixedLengths(100)},
		{1000, "20 a second, 10 parts", perSecond(20), lengths(60, 10)},
		{1000, "20 a second, then single parts", perSecond(20), slices.Concat(lengths(15, 10), lengths(300, 1))},
		{1000, "5 a second", perSecond(5), mixedLengths(60)},
		{1000, "20% at random", atRandom(0.2), mixedLengths(60)},
	} {
		name := fmt.Sprintf("qps %d, %s", tt.qps, tt.smsc)
		inPartsRig(t, name, fmt.Sprint("qps: ", tt.qps), tt.allows, func(t *testing.T, r *partsRig) {
			pass(between(0, time.Second, chance(*modelSeed, name)))
			r.notices(tt.list...)
			r.wantAllWhole()
		})
	}
}

func TestBurstOfLongCodesLeavesNoFragment(t *testing.T) {
	inPartsRig(t, "5 a second", "qps: 1000", perSecond(5), func(t *testing.T, r *partsRig) {
		r.notices(mixedLengths(20)...)
		for range 100 {
			r.code(2)
		}
		r.wantAllWhole()
	})
}

// New codes could take the SMSC's whole rate, because a throttled part is repeated only once a second.
func TestSteadyLongCodesLeaveNoFragment(t *testing.T) {
	for _, status := range []smpp.Status{smpp.StatusThrottled, smpp.StatusMsgQFul} {
		inPartsRig(t, status.String(), "qps: 1000", perSecond(4), func(t *testing.T, r *partsRig) {
			r.smsc.throttleWith(status)
			pass(400 * time.Millisecond) // The repeats then come after the first codes of each second.
			r.notices(10)
			for range 60 {
				r.code(2)
				pass(200 * time.Millisecond)
			}
			r.wantAllWhole()
		})
	}
}

// The SMSC throttles no new code here, so there is no sign of overload.
func TestLongCodesAtFullRateLeaveRoomForRepeats(t *testing.T) {
	inPartsRig(t, "3 in any second", "qps: 3", inAnySecond(3), func(t *testing.T, r *partsRig) {
		r.notices(lengths(8, 5)...)
		for range 30 {
			r.code(3)
			pass(500*time.Millisecond - commitTime)
		}
		r.wantAllWhole()
	})
}

func TestOnlyExemptMessagesPayForRepeats(t *testing.T) {
	for _, tt := range []struct {
		parts, throttled int
		want             float64
	}{{1, 1, 1}, {2, 0, 2}, {2, 1, 3}, {2, 5, 3}} {
		load := partsLoad{throttled: tt.throttled, debt: 1}
		load.begin(&call{parts: tt.parts})
		if got := load.debt - 1; got != tt.want {
			t.Errorf("%d parts behind %d throttled messages cost %v submit_sm, want %v", tt.parts, tt.throttled, got, tt.want)
		}
	}
}

func TestLongCodeWaitsOnlyAtAnOverloadedSMSC(t *testing.T) {
	for _, tt := range []struct {
		name      string
		kind      string        // of the earlier messages
		phones    []int         // their recipients
		pause     time.Duration // after each of them
		throttled int           // calls in flight with a throttled later part
		calls     int
	}{
		{"two recipients", "code", []int{1, 2}, time.Second, 1, 0},
		{"the second recipient again", "code", []int{1, 2, 2}, time.Second, 1, 0},
		{"the first recipient again", "code", []int{1, 1, 2}, 8 * time.Second, 1, 0},
		{"later parts", "started code", []int{1, 2}, time.Second, 1, 0},
		{"retries", "retried code", []int{1, 2}, time.Second, 1, 0},
		{"one recipient", "code", []int{1, 1}, time.Second, 2, 1},
		{"only one recently", "code", []int{1, 2}, overloadLasts / 2, 1, 1},
		{"notifications", "notice", []int{1, 2}, time.Second, 2, 1},
		{"not throttled", "failed code", []int{1, 2}, time.Second, 1, 1},
		{"no part waits", "code", []int{1, 2}, time.Second, 0, 1},
	} {
		inRigWith(t, tt.name, fmt.Sprintf(partsPolicy, "qps: 20"), func(t *testing.T, r *rig) {
			site := &partsRig{rig: r}
			for _, phone := range tt.phones {
				site.submit(tt.kind != "notice", 1)
				earlier := r.planRound(1).calls[0]
				earlier.members[0].Message.Phone = fmt.Sprint("1380000000", phone)
				answer := provider.Answer{Kind: store.OutcomeRetry, Throttled: true, Err: errcode.Throttled}
				switch tt.kind {
				case "retried code":
					earlier.members[0].Status.Err = answer.Err
				case "failed code":
					answer = provider.Answer{Kind: store.OutcomeRetry, Err: errcode.NotCalled}
				case "started code":
					r.routes.notePartThrottled(earlier)
					answer = provider.Answer{Kind: store.OutcomeAccepted}
				}
				r.routes.learn(earlier, &answer)
				r.cancel(r.node.Store.LastNumber())
				pass(tt.pause)
			}
			site.code(2)
			r.stateOf("carrier").parts.throttled = tt.throttled
			if got := len(r.planRound(1).calls); got != tt.calls {
				t.Errorf("%d calls, want %d", got, tt.calls)
			}
		})
	}
}

func TestCodeLeavesDuringListOfParts(t *testing.T) {
	for _, tt := range []struct {
		name   string
		qps    int
		allows limiter
		list   []int
	}{
		{"two parts", 20, perSecond(20), lengths(150, 2)},
		{"ten parts", 20, inAnySecond(20), lengths(30, 10)},
		{"mixed", 50, inAnySecond(50), mixedLengths(200)},
	} {
		inPartsRig(t, tt.name, fmt.Sprint("qps: ", tt.qps), tt.allows, func(t *testing.T, r *partsRig) {
			r.notices(tt.list...)
			acceptedAt := make(map[string]time.Time)
			for i := range 25 {
				pass(between(0, time.Second, chance(*modelSeed, "code", i)))
				acceptedAt[r.code(1)] = time.Now()
			}
			r.wantAllWhole()
			for phone, at := range acceptedAt {
				if took := r.handset(phone).last.Sub(at); took > 3*time.Second {
					t.Errorf("a code left after %v, want at most 3s", took)
				}
			}
		})
	}
}

// A list takes the time of its submit_sm at the route's qps, whatever its billed segments.
func TestQPSCountsEachSubmit(t *testing.T) {
	for _, tt := range []struct {
		name, settings string
		list           []int
		want           time.Duration
	}{
		{"single parts", "qps: 20", lengths(100, 1), 5 * time.Second},
		{"single parts at a low rate", "qps: 1", lengths(20, 1), 19 * time.Second},
		{"message_payload", "qps: 20, smpp: {long: payload}", lengths(100, 3), 5 * time.Second},
		{"two parts", "qps: 20", lengths(50, 2), 5 * time.Second},
		{"the route's signature adds a part", "qps: 20, smpp: {signature: front}", lengths(50, 1), 5 * time.Second},
		{"single parts between others", "qps: 20", slices.Repeat([]int{1, 1, 2}, 25), 5 * time.Second},
		{"several messages in a commit", "qps: 500", lengths(400, 2), 1600 * time.Millisecond},
		{"ten parts at a low rate", "qps: 1", lengths(3, 10), 29 * time.Second},
	} {
		inPartsRig(t, tt.name, tt.settings, unlimited, func(t *testing.T, r *partsRig) {
			start := time.Now()
			r.notices(tt.list...)
			if took := r.wantAllWhole().Sub(start); (took - tt.want).Abs() > tt.want/10 {
				t.Errorf("the list took %v, want %v within 10%%", took, tt.want)
			}
		})
	}
}

func TestOnlySinglePartsAndCodesPassThrottledParts(t *testing.T) {
	const throttledFor = 5 * time.Second
	inPartsRig(t, "five messages", "qps: 1000", throttlesLaterParts(throttledFor), func(t *testing.T, r *partsRig) {
		start := time.Now()
		r.notices(lengths(circuitFailures, 2)...)
		pass(1500 * time.Millisecond)
		notices := r.notices(2, 1)
		longCode := r.code(2)
		passing := []string{notices[1], r.code(1)}
		pass(3 * commitTime)
		for _, phone := range passing {
			if h := r.handset(phone); !h.isWhole() {
				t.Errorf("%s: a single-part message waits", phone)
			}
		}
		if len(r.handset(longCode).parts) == 0 {
			t.Error("a two-part code waits")
		}
		r.wantAllWhole()
		if after := r.handset(notices[0]).first.Sub(start); after < throttledFor || after > throttledFor+2*time.Second {
			t.Errorf("the two-part notification left after %v, want just over %v", after, throttledFor)
		}
	})
}

func TestListBehindThrottledPartsIsNotReadAgain(t *testing.T) {
	inRigWith(t, "two parts", fmt.Sprintf(partsPolicy, "qps: 20"), func(t *testing.T, r *rig) {
		(&partsRig{rig: r}).notices(lengths(4*maxPassed, 2)...)
		r.stateOf("carrier").parts.throttled = 1
		r.planRound(64)
		if plan := r.planRound(64); len(plan.calls) > 0 || plan.reads > maxPassed {
			t.Errorf("calls = %d, messages read = %d; want 0 and at most %d", len(plan.calls), plan.reads, maxPassed)
		}
	})
}

func TestUnsentPartsHoldNoRoute(t *testing.T) {
	for name, tt := range map[string]struct {
		end  func(*rig, *call)
		want bool
	}{
		"abandoned": {func(r *rig, c *call) { r.routes.abandon(c) }, false},
		"not bound": {func(r *rig, c *call) { r.routes.learn(c, &provider.Answer{Kind: store.OutcomeRetry, Outage: true}) }, false},
		"throttled": {func(r *rig, c *call) { r.routes.learn(c, &provider.Answer{Kind: store.OutcomeRetry, Throttled: true}) }, true},
	} {
		inRigWith(t, name, fmt.Sprintf(partsPolicy, "qps: 1"), func(t *testing.T, r *rig) {
			(&partsRig{rig: r}).notices(10)
			tt.end(r, r.planRound(1).calls[0])
			if got := r.stateOf("carrier").parts.holdsRoute(); got != tt.want {
				t.Errorf("the route is held: %t, want %t", got, tt.want)
			}
		})
	}
}

// What took a tenth of a second at the default qps would hold the route for over a minute.
func TestLowerQPSInheritsNoHold(t *testing.T) {
	inRigWith(t, "1000 to 1", fmt.Sprintf(partsPolicy, "qps: 1000"), func(t *testing.T, r *rig) {
		(&partsRig{rig: r}).notices(lengths(10, 10)...)
		r.routes.startRound(r.current.Load(), r.loadPauses())
		r.planRound(64)
		if !r.stateOf("carrier").parts.holdsRoute() {
			t.Fatal("the list does not hold the route")
		}
		r.route("carrier").QPS = 1
		if c := r.routes.startRound(r.current.Load(), r.loadPauses()); c.room == 0 {
			t.Errorf("the route is held for %v after the change", r.routes.partsWait)
		}
	})
}

// The leader must not take a slow message for the remains of a crash.
func TestSlowPartsAreNotUncertain(t *testing.T) {
	inPartsRig(t, "twenty parts", "qps: 1", unlimited, func(t *testing.T, r *partsRig) {
		r.notices(20)
		n := r.node.Store.LastNumber()
		pass(18 * time.Second)
		if st := r.status(n); st.Action != store.ActionCall {
			t.Errorf("status before the last part = %+v, want a call in flight", st)
		}
		r.wantAllWhole()
	})
}

// kill ends the leader like a crash: its connection breaks, and its last outcomes are never committed.
func (r *partsRig) kill() {
	afterCrash := func(o store.Outcome) bool { return o.Code == "partly_sent" || o.Code == "connection_lost" }
	r.cluster.Decide(func(cmd store.Command) statetest.Fate {
		if finish, ok := cmd.(*store.Finish); ok && slices.ContainsFunc(finish.Outcomes, afterCrash) {
			return statetest.Refused
		}
		return statetest.Applied
	})
	r.smsc.mu.Lock()
	r.smsc.conn.Close()
	r.smsc.mu.Unlock()
	r.stop()
}

func TestLeaderKilledBetweenParts(t *testing.T) {
	for name, tt := range map[string]struct {
		allows limiter
		after  time.Duration
		parts  int
	}{
		"before the first response": {unlimited, responseTime / 2, 1},
		"between two parts":         {unlimited, 1500 * time.Millisecond, 2},
		"before the last response":  {unlimited, 2*time.Second + responseTime/2, 3},
		"while a part is throttled": {throttlesLaterParts(5 * time.Second), 1500 * time.Millisecond, 1},
	} {
		inPartsRig(t, name, "qps: 1", tt.allows, func(t *testing.T, r *partsRig) {
			interrupted := r.notices(3)[0]
			n := r.node.Store.LastNumber()
			next := r.notices(3)[0]
			pass(tt.after)
			r.kill()
			r.lead()
			pass(10 * time.Minute)
			if h := r.handset(interrupted); len(h.parts) != tt.parts || h.hasDuplicate() {
				t.Errorf("the interrupted message has the parts %v, want the first %d", h.parts, tt.parts)
			}
			if st := r.status(n); st.Ending != store.EndUnknown {
				t.Errorf("its status = %+v, want the ending unknown", st)
			}
			if h := r.handset(next); !h.isWhole() {
				t.Errorf("the next message has the parts %v, want each once", h.parts)
			}
		})
	}
}

func TestLeaderHandsOverAfterThrottledParts(t *testing.T) {
	inPartsRig(t, "three messages", "qps: 1", throttlesLaterParts(5*time.Second), func(t *testing.T, r *partsRig) {
		r.notices(3, 3, 3)
		pass(1500 * time.Millisecond)
		r.stop()
		r.lead()
		r.wantAllWhole()
	})
}
