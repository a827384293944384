package dispatch

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/internal/liveness"
	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/store"
)

// cautionPolicy has enough workers for all codes at once. Messages with 久 go in batches.
var cautionPolicy = strings.NewReplacer("workers: 4", "workers: 64", "validity: 24h", "validity: 24h, batch: 10").Replace(pingPolicy)

const (
	waitingCodes = 30 // within the first cpuLimit
	roundTrip    = 100 * time.Millisecond
)

// inOutage runs f with a new leader, whose calls on route a1 and queries fail after the given time.
func inOutage(t *testing.T, name string, after time.Duration, f func(*testing.T, *pingRig)) {
	t.Helper()
	underNewLeader(t, name, cautionPolicy, func(t *testing.T, r *pingRig) {
		r.fail(lostCall, onRoute("a1"))
		r.callsTake(after)
		r.queriesEnd(errSilent, after)
		f(t, r)
	})
}

// wantRisked lets time pass, and checks how many of the messages have had a call.
func (r *pingRig) wantRisked(after time.Duration, numbers []store.Number, want int) {
	r.t.Helper()
	pass(after)
	got := 0
	for _, n := range numbers {
		if r.status(n).Attempt != 0 {
			got++
		}
	}
	if got != want {
		r.t.Fatalf("after %v: %d messages have had a call, want %d", after, got, want)
	}
}

func TestNewLeaderNeedsOneRoundTrip(t *testing.T) {
	for _, tt := range []struct {
		name    string
		takes   time.Duration
		queries error
		before  int // the calls before the first answer
	}{
		{"a healthy API", roundTrip, nil, 1},
		{"a slow API", 3 * time.Second, nil, 2},
		{"a gateway that passes only sends", roundTrip, errSilent, 1},
	} {
		underNewLeader(t, tt.name, cautionPolicy, func(t *testing.T, r *pingRig) {
			r.callsTake(tt.takes)
			r.queriesEnd(tt.queries, tt.takes)
			codes := r.accept("any", "码1234", waitingCodes)
			r.wantRisked(tt.takes-time.Millisecond, codes, tt.before)
			r.wantRisked(time.Millisecond, codes, waitingCodes)
			r.wantSent(tt.takes+atOnce, codes...)
			r.mu.Lock()
			defer r.mu.Unlock()
			for _, c := range r.sent {
				if c.Route != "a1" {
					t.Fatalf("a code took route %s, want a1", c.Route)
				}
			}
		})
	}
}

func TestNewLeaderInAnOutage(t *testing.T) {
	for name, after := range map[string]time.Duration{"503": roundTrip, "the API hangs": 30 * time.Second} {
		inOutage(t, name, after, func(t *testing.T, r *pingRig) {
			codes := r.accept("main", "码1234", waitingCodes)
			r.wantRisked(riskEvery-time.Millisecond, codes, 1)
			r.wantOpen("a1", false)
			r.wantRisked(time.Millisecond, codes, 2)
			r.wantRisked(time.Minute, codes, circuitFailures)
			r.wantOpen("a1", true)
			r.callsTake(0)
			r.endOutage()
			r.wantSent(2*time.Second, codes[circuitFailures:]...)
		})
	}
	inOutage(t, "only queries work", roundTrip, func(t *testing.T, r *pingRig) {
		r.queriesEnd(nil, 0)
		r.wantRisked(time.Second, r.accept("main", "码1234", waitingCodes), circuitFailures)
		r.wantOpen("a1", true)
	})
	inOutage(t, "the first codes come after an hour", roundTrip, func(t *testing.T, r *pingRig) {
		pass(time.Hour)
		r.wantRisked(time.Second, r.accept("main", "码1234", waitingCodes), 1)
	})
	inOutage(t, "the other codes take the next route", roundTrip, func(t *testing.T, r *pingRig) {
		r.wantSent(9*time.Second, r.accept("any", "码1234", waitingCodes)[circuitFailures:]...)
	})
	inOutage(t, "the next route is down too", roundTrip, func(t *testing.T, r *pingRig) {
		r.fail(lostCall, allCalls)
		r.wantRisked(9*time.Second, r.accept("any", "码1234", waitingCodes), circuitFailures+1)
	})
	inOutage(t, "a large backlog causes no busy loop, and lets notices pass", time.Minute, func(t *testing.T, r *pingRig) {
		r.accept("main", "久hello", backlogReads+100)
		r.wantTried(time.Second, r.acceptTo("main", "知hello", 9), true)
		if rounds := testutil.ToFloat64(r.metrics.rounds); rounds > 20 {
			t.Errorf("%v rounds, want at most 20", rounds)
		}
	})
}

func TestEachNewRouteIsCautious(t *testing.T) {
	underNewLeader(t, "after a change of the policy", cautionPolicy, func(t *testing.T, r *pingRig) {
		r.wantSent(time.Second, r.acceptTo("main", "码1234", 0))
		r.queriesEnd(errSilent, 0)
		r.fail(lostCall, allCalls)
		old := r.node.Store.Policy()
		r.apply(&store.PutPolicy{Doc: []byte(strings.ReplaceAll(string(old.Doc), " a1", " added")), Base: old.Version})
		if err := r.current.Reload(); err != nil {
			t.Fatal(err)
		}
		r.wantRisked(time.Second, r.accept("main", "码1234", waitingCodes), 1)
	})
}

func TestWhichMessagesTheCautionHolds(t *testing.T) {
	for _, tt := range []struct {
		name, text, kind string
		want             int
	}{
		{"notices that can be resent", "知hello", configs.KindDysmsapi, 8},
		{"codes that expire before their resend", "再1234", configs.KindDysmsapi, 1},
		{"a batch that is never resent", "久hello", configs.KindDysmsapi, 1},
		{"notices at Tencent Cloud", "知hello", configs.KindTencent, 1},
		{"notices at a message centre", "知hello", configs.KindSMPP, 1},
	} {
		inOutage(t, tt.name, roundTrip, func(t *testing.T, r *pingRig) {
			pass(0)
			r.querier = tt.kind == configs.KindTencent
			if tt.kind == configs.KindSMPP {
				r.route("a1").Kind = tt.kind
				r.queriesEnd(provider.ErrCannotAsk, 0)
			}
			r.wantRisked(time.Second, r.accept("main", tt.text, 8), tt.want)
		})
	}
	inOutage(t, "members of a batch that expire soon", roundTrip, func(t *testing.T, r *pingRig) {
		var batch []store.Submission
		for i := range 8 {
			batch = append(batch, r.submission("main", "批hello", i))
			if i > 0 {
				batch[i].Message.Expires = r.node.Now().Add(10 * time.Second).UnixMilli()
			}
		}
		r.wantRisked(time.Second, r.commit(batch)[1:], 1)
	})
}

func TestFirstCallFails(t *testing.T) {
	rejected := provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033"}
	rejectedByAPI, errorOfAPI := rejected, lostCall
	rejectedByAPI.RequestID, errorOfAPI.RequestID = "1", "1"
	systemError := provider.Answer{Kind: store.OutcomeUncertain, Code: "isp.SYSTEM_ERROR", RequestID: "1"}
	errorOfCentre := provider.Answer{Kind: store.OutcomeRetry, Said: "ESME_RSYSERR", Err: "021", Outage: true, Declined: true}
	for _, tt := range []struct {
		name    string
		answer  provider.Answer
		queries error
		allBy   time.Duration // when the last call starts
	}{
		{"one stray 503", errorOfAPI, nil, 3 * roundTrip},
		{"one stray 503, without queries", errorOfAPI, errSilent, riskEvery + roundTrip},
		{"an internal error with status 200", systemError, errSilent, riskEvery + roundTrip},
		{"an internal error of a message centre", errorOfCentre, errSilent, 2 * roundTrip},
		{"the API refuses the message", rejectedByAPI, errSilent, roundTrip},
		{"our own client refuses the message", rejected, errSilent, 2 * roundTrip},
	} {
		underNewLeader(t, tt.name, cautionPolicy, func(t *testing.T, r *pingRig) {
			r.fail(tt.answer, callsTo("13900000000"))
			r.callsTake(roundTrip)
			r.queriesEnd(tt.queries, roundTrip)
			codes := r.accept("main", "码1234", waitingCodes)
			r.wantTried(tt.allBy-time.Millisecond, codes[waitingCodes-1], false)
			r.wantRisked(time.Millisecond, codes[1:], waitingCodes-1)
			r.wantOpen("a1", false)
		})
	}
	inOutage(t, "it turns out to be executed", roundTrip, func(t *testing.T, r *pingRig) {
		codes := r.accept("main", "码1234", waitingCodes)
		pass(atOnce)
		r.apply(&store.Finish{Outcomes: []store.Outcome{{Attempt: r.status(codes[0]).Attempt, Kind: store.OutcomeAccepted, BizID: "1"}}})
		r.wantRisked(time.Second, codes, waitingCodes)
	})
}

// These answers open no circuit, so nothing else would end the wait.
func TestRefusedListDoesNotProlongTheCaution(t *testing.T) {
	for name, answer := range map[string]provider.Answer{
		"an unknown code of the API":    {Kind: store.OutcomeUncertain, RequestID: "1", Said: "FailedOperation.New", Whole: true},
		"a refusal of a message centre": {Kind: store.OutcomeRejected, Ending: store.EndRejected, Said: "ESME_RINVDSTADR", Whole: true},
	} {
		underNewLeader(t, name, cautionPolicy, func(t *testing.T, r *pingRig) {
			r.fail(answer, callsTo("138"))
			r.callsTake(roundTrip)
			r.acceptWithPrefix("138", "码1234", 20)
			r.wantTried(roundTrip, r.acceptTo("main", "码1234", 0), true)
		})
	}
}

func TestMessagesDoNotReturnToAFailedRouteForACaution(t *testing.T) {
	underNewLeader(t, "the next route is new", cautionPolicy, func(t *testing.T, r *pingRig) {
		r.wantSent(time.Second, r.acceptTo("any", "码1234", 9))
		r.callsTake(roundTrip)
		r.fail(provider.Answer{Kind: store.OutcomeRetry, Outage: true, Whole: true}, onRoute("a1"))
		r.wantSent(time.Second, r.accept("any", "码1234", 3)...)
		r.wantFailedAtMost(3)
	})
	inRigWith(t, "many of them cause no busy loop, and let notices pass", cautionPolicy, func(t *testing.T, r *rig) {
		r.routes.monitor = liveness.NewMonitor(r, nil, r.node.Steady)
		r.stateOf("a2").caution.running = circuitFailures
		for _, n := range r.accept("any", "久hello", backlogReads+100) {
			r.routes.failed[n] = []string{"a1"}
		}
		notice := r.acceptTo("any", "知hello", 9)
		for range 2 {
			if _, err := r.leadership.round(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if r.status(notice).Attempt == 0 {
			t.Error("the notice has had no call after two rounds")
		}
	})
}

func TestAbandonedCallRisksNothing(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		c := &call{route: r.route("a1"), risky: true}
		r.routes.claim(c)
		r.routes.abandon(c)
		if k := r.stateOf("a1").caution; k.running != 0 || !k.next.IsZero() {
			t.Errorf("caution = %+v, want no call and no wait", k)
		}
	})
}

func TestOlderCallDoesNotEndTheWaitAfterANewerOne(t *testing.T) {
	older := &call{risky: true, planned: time.Now()}
	newer := &call{risky: true, planned: older.planned.Add(riskEvery)}
	var k caution
	k.begin(older)
	k.begin(newer)
	k.end(older, false)
	if want := newer.planned.Add(riskEvery); !k.next.Equal(want) {
		t.Errorf("next risky call at %v, want %v", k.next, want)
	}
}
