package dispatch

import (
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// queueOnFullRoute leaves five messages waiting for a busy route. The account "mixed" has two
// routes, named "part" and "rest". The planner reads the five messages while all four workers
// of "part" are busy.
func (r *rig) queueOnFullRoute() {
	r.t.Helper()
	for i := range 5 {
		r.acceptTo("mixed", "知hello", 100+i)
	}
	r.setRunning("part", 4)
	r.planRound(64)
}

// A long backlog waits for a route that has one free worker. The planner must stop reading the
// backlog once it has planned an API call for that worker. The same account also has a newer
// message for another route. The planner must find that message in the same round.
func TestFullRouteIsNotSearched(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		for range 5 {
			r.accept("mixed", "知hello", 300)
		}
		r.setRunning("part", 4)
		for range 3 {
			r.planRound(64) // reads the whole backlog, but can send nothing
		}
		r.acceptTo("mixed", "批hello", 9999)
		r.setRunning("part", 3)
		plan := r.planRound(64)
		if len(plan.calls) != 2 || plan.reads > 64+2 {
			t.Errorf("calls = %d, messages read = %d; want 2 and at most 66", len(plan.calls), plan.reads)
		}
	})
}

// While a route's circuit breaker is open, the planner reads the route's messages only once,
// not in every round. If an account has no usable route, the planner does not read the
// account's messages at all.
func TestWaitingIsNotReadAgain(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.accept("main", "知hello", 200)
		r.accept("mixed", "知hello", 200)
		r.trip("a1")
		r.trip("part")
		for i, want := range []int{200, 0, 0} {
			plan := r.newPlan(64)
			r.planner.prepare(plan)
			if err := r.planner.planCalls(plan); err != nil {
				t.Fatal(err)
			}
			plan.endRound()
			if len(plan.calls) > 0 || len(plan.closing) > 0 {
				t.Errorf("calls = %d, ended messages = %d; want 0 and 0", len(plan.calls), len(plan.closing))
			}
			if plan.reads != want {
				t.Errorf("round %d: messages read = %d, want %d", i+1, plan.reads, want)
			}
		}
	})
}

// While the planner fills a batch for one template, it also reads messages that use another
// template. It must remember those messages for the next API call.
func TestReadWhileGatheringIsKept(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.queueOnFullRoute()
		for i := range 3 {
			r.acceptTo("mixed", "批hello", i)
			r.acceptTo("mixed", "众hello", 3+i)
		}
		if got := callsOf(r.planRound(1)); got != "SMS_3:3" {
			t.Fatalf("first call = %s, want SMS_3:3", got)
		}
		if got := callsOf(r.planRound(1)); got != "SMS_4:3" {
			t.Errorf("second call = %q, want SMS_4:3", got)
		}
	})
}

// Each planning round continues in the backlog where the previous round stopped. It takes
// messages until all workers of the route are busy. No message may appear in two API calls.
func TestNextRoundContinuesInTheBacklog(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.queueOnFullRoute()
		r.accept("mixed", "批hello", 1)
		r.setRunning("rest", 4) // both routes of the account now have no free worker
		r.planRound(64)
		seen := make(map[store.Number]bool)
		for i, n := range []int{1, 1, 3} {
			if i == 2 {
				pass(state.IdleScanInterval) // after this time, the planner reads recent messages again
				// The test never committed the earlier API calls, so their messages may be
				// planned again.
				clear(seen)
			}
			r.setRunning("part", 4-n)
			plan := r.planRound(n)
			if len(plan.calls) != n {
				t.Errorf("round %d: calls = %d, want %d", i, len(plan.calls), n)
			}
			for _, c := range plan.calls {
				if number := c.members[0].Number; seen[number] {
					t.Errorf("message %s is in two calls", number)
				} else {
					seen[number] = true
				}
			}
		}
	})
}

// This test covers three ways in which a planned API call fails to start. The dispatcher
// abandons the call, the store refuses the call, or the whole plan is discarded. In each case,
// the next round must plan the same messages again.
func TestUnstartedCallIsPlannedAgain(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.queueOnFullRoute()
		r.accept("mixed", "批hello", 3)
		for _, giveUp := range []func(*call){
			func(c *call) { r.abandon([]*call{c}) },
			func(c *call) {
				c.keepGranted(make([]store.BegunMember, len(c.members)))
				r.abandon([]*call{c})
			},
			func(*call) {},
		} {
			plan := r.planRound(64)
			if got := callsOf(plan); got != "SMS_3:3" {
				t.Fatalf("calls = %q, want SMS_3:3", got)
			}
			giveUp(plan.calls[0])
		}
	})
}

// The planner reads messages in the order of their due times. A retry can put a message back at
// a position that the planner has already read. The planner must still find the message within
// 30 seconds. If the due time is recent, the limit is about one second.
func TestDueBeforeOthersThatWereRead(t *testing.T) {
	t.Run("recent", func(t *testing.T) { dueBefore(t, 300*time.Millisecond, state.IdleScanInterval) })
	t.Run("long", func(t *testing.T) { dueBefore(t, 10*time.Second, 30*time.Second) })
}

func dueBefore(t *testing.T, by, within time.Duration) {
	t.Helper()
	inRig(t, func(t *testing.T, r *rig) {
		r.queueOnFullRoute()
		n := r.acceptTo("mixed", "批hello", 1)
		st := r.status(n)
		begun, err := r.cluster.Apply(&store.Begin{Attempts: []store.BeginAttempt{{Route: "rest", Charges: -1,
			Members: []store.BeginMember{{Number: n, Revision: st.Revision, Phone: "13900000001", Charges: -1}}}}})
		if err != nil {
			t.Fatal(err)
		}
		pass(by)
		r.acceptTo("mixed", "众hello", 2)
		if got := callsOf(r.planRound(64)); got != "SMS_4:1" {
			t.Fatalf("calls = %q, want SMS_4:1", got)
		}
		retry := store.Outcome{Attempt: begun.(*store.BeginResult).Attempts[0].ID, Kind: store.OutcomeRetry, DueAt: st.DueAt}
		if _, err := r.cluster.Apply(&store.Finish{Outcomes: []store.Outcome{retry}}); err != nil {
			t.Fatal(err)
		}
		pass(within)
		if got := callsOf(r.planRound(64)); !strings.Contains(got, "SMS_3:1") {
			t.Errorf("after %v: calls = %q, want them to include SMS_3:1", within, got)
		}
	})
}

// A new message is due from the timestamp of its command, but appears only after the commit. A
// round in between may read past that time. The next round must still find the message.
func TestMessageCommittedBehindTheCursor(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.queueOnFullRoute()
		attempt := r.beginCall(r.acceptTo("mixed", "众hello", 1))
		retry := store.Outcome{Attempt: attempt, Kind: store.OutcomeRetry, DueAt: r.node.Now().Add(commitTime / 2).UnixMilli()}
		r.apply(&store.Finish{Outcomes: []store.Outcome{retry}})
		r.cluster.ShowLate(commitTime)
		r.acceptTo("mixed", "批hello", 2)
		pass(commitTime / 2)
		if got := callsOf(r.planRound(64)); got != "SMS_4:1" {
			t.Fatalf("during the commit: calls = %q, want SMS_4:1", got)
		}
		pass(commitTime / 2)
		if got := callsOf(r.planRound(64)); !strings.Contains(got, "SMS_3:1") {
			t.Errorf("after the commit: calls = %q, want them to include SMS_3:1", got)
		}
	})
}

// A replace_sm that ends a schedule makes its message due like a new one, but without a new number.
func TestMessageReplacedBehindTheCursor(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.queueOnFullRoute()
		scheduled := r.submission("mixed", "批hello", 2)
		scheduled.Message.SendAt = r.node.Now().Add(time.Minute).UnixMilli()
		n := r.commit([]store.Submission{scheduled})[0]
		attempt := r.beginCall(r.acceptTo("mixed", "众hello", 1))
		retry := store.Outcome{Attempt: attempt, Kind: store.OutcomeRetry, DueAt: r.node.Now().Add(commitTime / 2).UnixMilli()}
		r.apply(&store.Finish{Outcomes: []store.Outcome{retry}})
		pass(commitTime / 2)
		if got := callsOf(r.planRound(64)); got != "SMS_4:1" {
			t.Fatalf("during the commit: calls = %q, want SMS_4:1", got)
		}
		r.cluster.Ahead.Store(int64(-time.Millisecond)) // The command was stamped before that round.
		r.apply(&store.Replace{Number: n, Revision: r.status(n).Revision, Message: r.submission("mixed", "批hello", 2).Message})
		r.cluster.Ahead.Store(0)
		if got := callsOf(r.planRound(64)); !strings.Contains(got, "SMS_3:1") {
			t.Errorf("after the commit: calls = %q, want them to include SMS_3:1", got)
		}
	})
}

// Without a commit, the planner does not return to the state clock, which can be long ago.
func TestDueSinceTheLastCommitIsNotReadAgain(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.queueOnFullRoute()
		attempt := r.beginCall(r.acceptTo("mixed", "知hello", 9))
		retry := store.Outcome{Attempt: attempt, Kind: store.OutcomeRetry, DueAt: r.node.Now().Add(time.Millisecond).UnixMilli()}
		r.apply(&store.Finish{Outcomes: []store.Outcome{retry}})
		pass(time.Millisecond)
		for i, want := range []int{1, 0} {
			if plan := r.planRound(64); plan.reads != want {
				t.Errorf("round %d: messages read = %d, want %d", i+1, plan.reads, want)
			}
		}
	})
}

// The search for a route's waiting messages ends where the unread messages begin.
func TestNewMessagesAreNotSearchedForAnotherRoute(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.accept("mixed", "知hello", 3)
		r.setRunning("part", 4)
		r.planRound(64)
		const newer = 300
		r.accept("mixed", "批hello", newer)
		r.setRunning("part", 0)
		if plan := r.planRound(64); len(plan.calls) != 3+4 || plan.reads >= 2*newer {
			t.Errorf("calls = %d, messages read = %d; want 7 and fewer than %d", len(plan.calls), plan.reads, 2*newer)
		}
	})
}

func TestMessageIsNeitherSentNorAProbe(t *testing.T) {
	for name, block := range map[string]func(*rig, store.Number){
		"expired":                         func(*rig, store.Number) { pass(time.Hour) },
		"its template is paused":          func(r *rig, _ store.Number) { r.pause(policy.PauseTemplate, "SMS_2") },
		"it waits for a newer message":    func(r *rig, n store.Number) { r.planner.newest.held[n] = time.Now().Add(newestHold) },
		"from a backup, but due after it": func(r *rig, n store.Number) { r.planner.unchecked = r.status(n).DueAt },
	} {
		for _, circuit := range []circuitState{circuitClosed, circuitHalfOpen} {
			inRigWith(t, name+", circuit "+circuit.String(), rigPolicy, func(t *testing.T, r *rig) {
				n := r.acceptTo("main", "知hello", 1)
				pass(time.Second)
				r.recordCall(n, store.Outcome{Kind: store.OutcomeRetry})
				r.stateOf("a1").circuit.state = circuit
				block(r, n)
				if got := callsOf(r.planRound(64)); got != "" {
					t.Errorf("calls = %q, want none", got)
				}
			})
		}
	}
}

func TestLaneGetsOnlyItsShare(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		numbers := r.accept("main", "知hello", 3)
		lane := slices.Index(Lanes[:], r.status(numbers[0]).Action)
		plan := r.newPlan(64)
		r.planner.prepare(plan)
		if err := r.planner.serveLane(plan, lane, 2); err != nil || len(plan.calls) != 2 {
			t.Errorf("calls = %d, err = %v; want 2 and no error", len(plan.calls), err)
		}
	})
}

// A lane keeps its deficit only while a call could take one of its messages.
func TestLaneKeepsItsDeficit(t *testing.T) {
	busy := func(route string) func(*rig) { return func(r *rig) { r.setRunning(route, 4) } }
	tripped := func(route string) func(*rig) { return func(r *rig) { r.trip(route) } }
	for _, tt := range []struct {
		name, account string
		prepare       func(*rig)
		want          bool
	}{
		{"its only route is busy", "main", busy("a1"), true},
		{"its only route has an open circuit", "main", tripped("a1"), false},
		{"the template's route is busy", "mixed", busy("part"), true},
		{"the template's route has an open circuit", "mixed", tripped("part"), false},
		{"the template is paused", "main", func(r *rig) { r.pause(policy.PauseTemplate, "SMS_2") }, false},
	} {
		inRigWith(t, tt.name, rigPolicy, func(t *testing.T, r *rig) {
			lane := slices.Index(Lanes[:], r.status(r.acceptTo(tt.account, "知hello", 1)).Action)
			tt.prepare(r)
			for round := range 2 { // The second round does not read the message again.
				r.planner.share.owed[lane] = laneShare
				r.planRound(64)
				if got := r.planner.share.owed[lane] > 0; got != tt.want {
					t.Errorf("round %d: the deficit is kept: %t, want %t", round+1, got, tt.want)
				}
			}
		})
	}
}
