package dispatch

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/liveness"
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
	}{
		{"a healthy API", roundTrip, nil},
		{"a slow API", 3 * time.Second, nil},
		{"a gateway that passes only sends", roundTrip, errSilent},
	} {
		underNewLeader(t, tt.name, cautionPolicy, func(t *testing.T, r *pingRig) {
			r.callsTake(tt.takes)
			r.queriesEnd(tt.queries, tt.takes)
			codes := r.accept("any", "码1234", waitingCodes)
			r.wantRisked(tt.takes-time.Millisecond, codes, circuitFailures)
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
		r.wantRisked(time.Second, r.accept("main", "码1234", waitingCodes), circuitFailures)
	})
	inOutage(t, "the other codes take the next route", roundTrip, func(t *testing.T, r *pingRig) {
		r.wantSent(time.Second, r.accept("any", "码1234", waitingCodes)[circuitFailures:]...)
	})
	inOutage(t, "the next routes are down too", roundTrip, func(t *testing.T, r *pingRig) {
		r.fail(lostCall, allCalls)
		r.wantRisked(time.Second, r.accept("any", "码1234", waitingCodes), 3*circuitFailures)
	})
	inOutage(t, "a large backlog causes no busy loop, and lets notices pass", time.Minute, func(t *testing.T, r *pingRig) {
		r.accept("main", "久hello", backlogReads+100)
		r.wantTried(time.Second, r.acceptTo("main", "知hello", 9999), true)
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
		r.wantRisked(time.Second, r.accept("main", "码1234", waitingCodes), circuitFailures)
	})
}

func TestWhichMessagesTheCautionHolds(t *testing.T) {
	for _, tt := range []struct {
		name, text, kind string
		want             int
	}{
		{"notices that can be resent", "知hello", configs.KindDysmsapi, 8},
		{"codes that expire before their resend", "再1234", configs.KindDysmsapi, circuitFailures},
		{"a batch that is never resent", "久hello", configs.KindDysmsapi, circuitFailures},
		{"notices at Tencent Cloud", "知hello", configs.KindTencent, circuitFailures},
		{"notices at a message centre", "知hello", configs.KindSMPP, circuitFailures},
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
		r.wantRisked(time.Second, r.commit(batch)[1:], circuitFailures)
	})
}

func TestWhichAnswersEndTheCaution(t *testing.T) {
	rejected := provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033"}
	rejectedByAPI, errorOfAPI := rejected, lostCall
	rejectedByAPI.RequestID, errorOfAPI.RequestID = "1", "1"
	systemError := provider.Answer{Kind: store.OutcomeUncertain, Code: "isp.SYSTEM_ERROR", RequestID: "1"}
	errorOfCentre := provider.Answer{Kind: store.OutcomeRetry, Said: "ESME_RSYSERR", Err: "021", Outage: true, Declined: true}
	for _, tt := range []struct {
		name   string
		answer provider.Answer
		after  time.Duration
		want   int
	}{
		{"one stray 503", errorOfAPI, 0, circuitFailures - 1},
		{"an uncertain answer with status 200", systemError, 0, circuitFailures},
		{"an internal error of a message centre", errorOfCentre, 0, circuitFailures},
		{"our own client refuses the message", rejected, 0, circuitFailures},
		{"the API refuses the message", rejectedByAPI, trustFor, waitingCodes},
		{"that answer is too old", rejectedByAPI, trustFor + time.Millisecond, circuitFailures},
	} {
		underNewLeader(t, tt.name, cautionPolicy, func(t *testing.T, r *pingRig) {
			r.fail(tt.answer, toBadPhone)
			r.wantTried(tt.after, r.acceptTo("main", "码1234", badPhone), true)
			r.callsTake(roundTrip)
			codes := r.accept("main", "码1234", waitingCodes)
			r.wantRisked(roundTrip-time.Millisecond, codes, tt.want)
			r.wantRisked(time.Millisecond, codes, waitingCodes)
			r.wantOpen("a1", false)
		})
	}
	inOutage(t, "a call turns out to be executed", roundTrip, func(t *testing.T, r *pingRig) {
		first := r.acceptTo("main", "码1234", badPhone)
		pass(atOnce)
		r.apply(&store.Finish{Outcomes: []store.Outcome{{Attempt: r.status(first).Attempt, Kind: store.OutcomeAccepted, BizID: "1"}}})
		r.wantRisked(0, r.accept("main", "码1234", waitingCodes), waitingCodes)
	})
}

func TestCautionCountsTheCallsFromBeforeIt(t *testing.T) {
	underNewLeader(t, "the API begins to hang", cautionPolicy, func(t *testing.T, r *pingRig) {
		r.wantSent(atOnce, r.acceptTo("main", "码1234", 0))
		r.callsTake(time.Minute)
		r.wantRisked(trustFor, r.accept("main", "码1234", 3), 3)
		r.wantRisked(time.Second, r.accept("main", "码1234", waitingCodes), circuitFailures-3)
	})
}

func TestCautionIgnoresCallsFromBeforeTheLastAnswer(t *testing.T) {
	hang := func(r *pingRig, takes time.Duration, codes int) {
		r.callsTake(takes)
		r.wantRisked(atOnce, r.acceptWithPrefix("138", "码1234", codes), codes)
	}
	answer := func(r *pingRig) {
		r.callsTake(0)
		r.wantSent(atOnce, r.acceptTo("main", "知hello", 9))
	}
	for name, before := range map[string]func(*pingRig){
		"they still hang": func(r *pingRig) {
			hang(r, time.Minute, 2*circuitFailures)
			answer(r)
		},
		"it happens twice": func(r *pingRig) {
			for range 2 {
				hang(r, time.Minute, circuitFailures+1)
				answer(r)
			}
		},
		"they fail after it": func(r *pingRig) {
			hang(r, time.Second, circuitFailures-2)
			answer(r)
			r.fail(lostCall, allCalls)
			pass(time.Second)
		},
	} {
		underNewLeader(t, name, cautionPolicy, func(t *testing.T, r *pingRig) {
			answer(r)
			before(r)
			pass(trustFor)
			r.callsTake(time.Minute)
			r.wantRisked(time.Second, r.accept("main", "码1234", waitingCodes), circuitFailures)
		})
	}
}

// Beside a spare, the circuit should open soon, because each further call can lose a code.
func TestCautionCountsOlderCallsBesideASpare(t *testing.T) {
	const hanging = circuitFailures - 2
	for name, tt := range map[string]struct {
		account      string
		sparesPaused bool
		risked       int
	}{
		"a usable spare":            {"any", false, circuitFailures - hanging},
		"paused spares":             {"any", true, circuitFailures},
		"an account with one route": {"main", false, circuitFailures},
	} {
		underNewLeader(t, name, cautionPolicy, func(t *testing.T, r *pingRig) {
			if tt.sparesPaused {
				r.pause(policy.PauseRoute, "a2")
				r.pause(policy.PauseRoute, "b1")
			}
			r.callsTake(time.Minute)
			r.wantRisked(atOnce, r.acceptWithPrefix("138", "码1234", hanging), hanging)
			r.callsTake(0)
			r.wantSent(atOnce, r.acceptTo("main", "知hello", 9))
			pass(trustFor)
			r.callsTake(time.Minute)
			r.wantRisked(time.Second, r.accept(tt.account, "码1234", waitingCodes), tt.risked)
		})
	}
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
			r.failOn("a1", n)
		}
		notice := r.acceptTo("any", "知hello", 9999)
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
		if k := r.stateOf("a1").caution; k.running != 0 {
			t.Errorf("caution = %+v, want no call", k)
		}
	})
}
