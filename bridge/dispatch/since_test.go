package dispatch

import (
	"net/http"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// Many rules count calls or time since an event. On a fresh route, such a count equals the total, so a
// test would not notice a missing reset. These tests begin with traffic above the rule's threshold, and
// then repeat the event.

const repetitions = 3

// onUsedRoutes runs f after a leader has run for hours, and routes a1 and a2 have each sent more
// messages than any rule counts.
func onUsedRoutes(t *testing.T, name string, f func(*testing.T, *pingRig)) {
	t.Helper()
	const earlier = messagesPerProbe + 1
	underNewLeader(t, name, cautionPolicy, func(t *testing.T, r *pingRig) {
		r.fail(noConnection, onRoute("a1"))
		r.wantSentOn("a2", atOnce, r.accept("any", "知1", earlier)...)
		r.endOutage()
		pass(maxOpenPeriod)
		r.wantSentOn("a1", atOnce, r.accept("main", "知1", earlier)...)
		pass(2 * maxPingWait)
		f(t, r)
	})
}

// wantSentOn lets time pass, and checks that the route has accepted the messages.
func (r *pingRig) wantSentOn(route string, after time.Duration, numbers ...store.Number) {
	r.t.Helper()
	r.wantSent(after, numbers...)
	for _, n := range numbers {
		if got := r.lastAttempt(n).Route; got != route {
			r.t.Fatalf("message %s was sent on route %s, want %s", n, got, route)
		}
	}
}

func (r *pingRig) lastAttempt(n store.Number) store.Attempt {
	r.t.Helper()
	attempt, err := r.node.Store.Attempt(r.status(n).Attempt)
	if err != nil {
		r.t.Fatal(err)
	}
	return attempt
}

// reportDelivery commits a delivery report for the message's last call.
func (r *pingRig) reportDelivery(n store.Number) {
	attempt := r.lastAttempt(n)
	report := store.DeliveryReport{Number: n, Attempt: attempt.ID, BizID: "biz^" + attempt.OutID, Ending: store.EndDelivered}
	for _, m := range attempt.Members {
		if m.Number == n {
			report.Phone = m.Phone
		}
	}
	r.apply(&store.Report{Reports: []store.DeliveryReport{report}})
}

// findUnsent queues an uncertain message again, as if queries had shown that it was not sent.
func (r *pingRig) findUnsent(n store.Number) {
	r.apply(&store.Found{Items: []store.FoundItem{{Number: n, Revision: r.status(n).Revision, Retry: true}}})
}

// failCalls makes route a1 fail one call to each of the first n phones.
func (r *pingRig) failCalls(a provider.Answer, account string, n int) []store.Number {
	r.fail(a, onRoute("a1"))
	return r.acceptSpaced(account, "知1", 1, n)
}

// closeCircuit ends the outage of route a1, and sends the probes that close its circuit.
func (r *pingRig) closeCircuit(after time.Duration) {
	r.t.Helper()
	r.endOutage()
	r.wantSentOn("a1", after+atOnce, r.accept("main", "知1", circuitSuccesses)...)
	r.wantOpen("a1", false)
}

func TestRejectionsCountSinceTheLastAcceptance(t *testing.T) {
	onUsedRoutes(t, "the same phones each time", func(t *testing.T, r *pingRig) {
		for range repetitions {
			r.wantState(0, store.StateFinal, r.failCalls(badSignature, "any", circuitFailures-1)...)
			r.wantSentOn("a2", 0, r.acceptSpaced("any", "知1", circuitFailures, circuitFailures)...)
			r.endOutage()
			r.wantSentOn("a1", atOnce, r.acceptTo("any", "知1", 1))
		}
	})
}

func TestRetriesCountSinceTheLastAcceptance(t *testing.T) {
	onUsedRoutes(t, "throttling", func(t *testing.T, r *pingRig) {
		for range repetitions {
			r.fail(queueFull, onRoute("a1"))
			n := r.acceptTo("any", "知1", 1)
			r.wantState(giveUpAfter-time.Millisecond, store.StateRetry, n)
			r.wantSentOn("a2", atOnce, n)
			r.endOutage()
			r.wantSentOn("a1", atOnce, r.acceptTo("any", "知1", 1))
		}
	})
}

func TestWaitForABusySpareCountsSinceTheLastMove(t *testing.T) {
	onUsedRoutes(t, "a second message moves", func(t *testing.T, r *pingRig) {
		r.setRunning("a2", r.route("a2").Workers)
		r.fail(queueFull, onRoute("a1"))
		first := r.acceptTo("any", "知1", 1)
		pass(2*giveUpAfter - 2*time.Second)
		second := r.acceptTo("any", "知1", 2)
		pass(atOnce)
		r.endOutage()
		r.wantState(giveUpAfter-time.Second, store.StateRetry, first, second)
		r.wantSentOn("a1", 2*time.Second, first, second)
	})
}

func TestSpareCountsSinceTheLastLostProbe(t *testing.T) {
	const untilNextProbe = maxOpenPeriod + urgentProbeDelay + time.Second
	for name, earlier := range map[string]func(*pingRig){
		"the spare has sent messages": func(*pingRig) {},
		"the spare has lost a call": func(r *pingRig) {
			r.fail(lostCall, allCalls)
			r.wantState(atOnce, store.StateUncertain, r.acceptTo("any", "知1", 9))
			r.fail(lostCall, onRoute("a1"))
		},
	} {
		onUsedRoutes(t, name, func(t *testing.T, r *pingRig) {
			r.failCalls(lostCall, "any", circuitFailures)
			earlier(r)
			pass(untilNextProbe)
			for range repetitions {
				r.wantState(atOnce, store.StateUncertain, r.acceptTo("any", "码1", 1))
				pass(untilNextProbe)
				r.wantSentOn("a2", 0, r.acceptSpaced("any", "码1", 100, messagesPerProbe)...)
			}
		})
	}
}

func TestFailuresCountSinceTheLastSuccess(t *testing.T) {
	for _, tt := range []struct {
		name, account string
		answer        provider.Answer
	}{
		{"no response on an only route", "main", lostCall},
		{"no response beside a spare", "any", lostCall},
		{"arrears", "main", noCredit},
	} {
		onUsedRoutes(t, tt.name, func(t *testing.T, r *pingRig) {
			for range repetitions {
				for range 2 {
					r.failCalls(tt.answer, tt.account, circuitFailures-1)
					r.wantOpen("a1", false)
					r.endOutage()
					r.wantSentOn("a1", 2*time.Second, r.acceptTo("main", "知1", 9))
				}
				r.failCalls(tt.answer, tt.account, circuitFailures)
				r.wantOpen("a1", true)
				r.closeCircuit(firstOpenPeriod)
			}
		})
	}
}

func TestRefusalsCountSinceTheCodeChanged(t *testing.T) {
	badKey := noCredit
	badKey.Code, badKey.Err = "InvalidAccessKeyId.NotFound", "046"
	onUsedRoutes(t, "two codes in turn", func(t *testing.T, r *pingRig) {
		for i, answer := range []provider.Answer{noCredit, badKey, noCredit} {
			r.fail(answer, allCalls)
			r.acceptSpaced("main", "知1", 10*i, circuitFailures-1)
			r.wantOpen("a1", false)
		}
		r.acceptSpaced("main", "知1", 100, 1)
		r.wantOpen("a1", true)
	})
}

func TestProbesCountSinceTheCircuitLastOpened(t *testing.T) {
	onUsedRoutes(t, "successes and failures in turn", func(t *testing.T, r *pingRig) {
		r.failCalls(lostCall, "main", circuitFailures)
		for range repetitions {
			r.endOutage()
			r.wantSent(firstOpenPeriod+atOnce, r.acceptTo("main", "知1", 9))
			r.wantOpen("a1", true)
			r.failCalls(lostCall, "main", 1)
		}
		r.closeCircuit(firstOpenPeriod)
	})
}

func TestConfirmationsCountSinceTheOutageBegan(t *testing.T) {
	onUsedRoutes(t, "two close the circuit", func(t *testing.T, r *pingRig) {
		for range repetitions {
			lost := r.failCalls(lostCall, "main", circuitFailures)
			for i, n := range lost[len(lost)-circuitSuccesses:] {
				r.reportDelivery(n)
				pass(2 * time.Second)
				r.wantOpen("a1", i+1 < circuitSuccesses)
			}
		}
	})
	onUsedRoutes(t, "late reports do not count", func(t *testing.T, r *pingRig) {
		lost := r.failCalls(lostCall, "main", circuitFailures)
		pass(confirmWithin + time.Second)
		for _, n := range lost {
			r.reportDelivery(n)
		}
		pass(2 * time.Second)
		r.wantOpen("a1", true)
	})
}

func TestCautionCountsSinceTheLastResponse(t *testing.T) {
	const callTime = trustFor / 2
	onUsedRoutes(t, "bursts with pauses", func(t *testing.T, r *pingRig) {
		r.callsTake(callTime)
		for range repetitions {
			codes := r.accept("main", "码1", waitingCodes)
			r.wantRisked(callTime/2, codes, circuitFailures)
			r.wantRisked(callTime, codes, waitingCodes)
			pass(callTime + 2*trustFor)
		}
	})
}

func TestQueriesCountSinceTheCircuitBecameHalfOpen(t *testing.T) {
	onUsedRoutes(t, "queries hang in each outage", func(t *testing.T, r *pingRig) {
		for range repetitions {
			r.poll()
			r.queriesEnd(errSilent, time.Hour)
			r.failCalls(lostCall, "main", circuitFailures)
			codes := r.accept("main", "码1", circuitSuccesses)
			r.wantRisked(time.Minute, codes, 0)
			r.endOutage()
			r.wantSent(2*time.Second, codes...)
		}
	})
}

func TestDelayOfUrgentProbesCountsSinceTheCircuitBecameHalfOpen(t *testing.T) {
	onUsedRoutes(t, "beside a spare", func(t *testing.T, r *pingRig) {
		for range repetitions {
			r.failCalls(lostCall, "any", circuitFailures)
			r.endOutage()
			pass(firstOpenPeriod + urgentProbeDelay - time.Second)
			r.wantSentOn("a2", atOnce, r.acceptTo("any", "码1", 1))
			pass(time.Second)
			r.wantSentOn("a1", 0, r.acceptSpaced("any", "码1", 1, circuitSuccesses)...)
			r.wantOpen("a1", false)
		}
	})
}

func TestChecksOfQueriesCountSinceTheLastCheck(t *testing.T) {
	for name, tt := range map[string]struct {
		err   error
		pings int // of one check
	}{"queries work": {nil, 1}, "queries are blocked": {errSilent, 3}} {
		underNewLeader(t, name, pingPolicy, func(t *testing.T, r *pingRig) {
			r.queriesEnd(tt.err, 0)
			for checks := 1; checks <= repetitions; checks++ {
				for range 3 {
					r.wantSent(210*time.Second, r.acceptTo("main", "码1", 1))
				}
				if got := r.queryCount(); got != checks*tt.pings {
					t.Fatalf("%d queries in %d checks, want %d for each", got, checks, tt.pings)
				}
			}
		})
	}
}

// During the open period, a template may probe once after each accepted call.
func TestTemplateFailuresCountSinceTheLastAcceptance(t *testing.T) {
	answer := apiAnswer(t, systemError, http.StatusOK, 1)
	onUsedRoutes(t, "only codes are accepted", func(t *testing.T, r *pingRig) {
		r.fail(answer, func(c provider.Call) bool { return c.Template != "SMS_5" })
		r.acceptSpaced("main", "知1", 1, circuitFailures)
		for i := 1; i <= repetitions; i++ {
			pass(2 * maxOpenPeriod)
			r.wantSent(atOnce, r.acceptTo("main", "码1", 10*i))
			r.wantTried(atOnce, r.acceptTo("main", "批1", 10*i+1), true) // Its failure begins an open period.
			r.wantTried(atOnce, r.acceptTo("main", "知1", 10*i+2), true)
			r.wantTried(atOnce, r.acceptTo("main", "知1", 10*i+3), false)
		}
	})
}

func TestFailedConnectionsCountSinceTheLastConnection(t *testing.T) {
	onUsedRoutes(t, "long and short gaps in turn", func(t *testing.T, r *pingRig) {
		const short, long = time.Second, time.Minute
		for _, gap := range []time.Duration{long, short, short, short, short, short, long, short} {
			r.cutOff(gap, true)
			r.wantSent(gap+2*reconnectEvery, r.acceptTo("main", "知1", 1))
			r.mu.Lock()
			wasProbe := r.sent[len(r.sent)-1].Probe
			r.mu.Unlock()
			if wasProbe != (gap == long) {
				t.Fatalf("after a gap of %v: the first call is a probe = %t", gap, wasProbe)
			}
		}
	})
}

func TestBatchesResumeAfterEachDenial(t *testing.T) {
	denied := apiAnswer(t, "isp.RAM_PERMISSION_DENY", http.StatusOK, 2)
	onUsedRoutes(t, "the permission stays missing", func(t *testing.T, r *pingRig) {
		r.fail(denied, func(c provider.Call) bool { return len(c.Recipients) > 1 })
		wantCalls := func(want int) {
			t.Helper()
			batch := r.acceptBatch(1, 2)
			r.wantSent(time.Second, batch...)
			if got := int(r.status(batch[0]).Tries); got != want {
				t.Fatalf("a message had %d calls, want %d", got, want)
			}
		}
		for range repetitions {
			wantCalls(2)
			pass(batchDeniedFor - time.Minute)
			wantCalls(1)
			pass(time.Minute)
		}
	})
}

func TestRateRecoversSinceTheLastHalving(t *testing.T) {
	const qps = 100
	var limit rate
	now := time.Date(2026, 11, 21, 8, 0, 0, 0, time.UTC)
	for i, step := range []struct {
		after time.Duration
		want  float64 // after a further throttled call
	}{{0, 50}, {throttleTogether / 2, 52.5}, {time.Hour, 50}, {time.Second, 30}, {throttleTogether / 2, 32.5}, {throttleTogether / 2, 17.5}} {
		now = now.Add(step.after)
		limit.halve(qps, now)
		if got := limit.now(qps, now); got != step.want {
			t.Errorf("step %d: rate = %v, want %v", i, got, step.want)
		}
	}
}

// A limit per phone suggests that an uncertain call has sent its SMS, but only if that call is recent.
func TestRefusedRepeatCountsSinceTheLastUncertainCall(t *testing.T) {
	overLimit := provider.Answer{Kind: store.OutcomeRetry, Err: "038", After: time.Minute, LimitEnding: store.EndRejected, Whole: true}
	for age, want := range map[time.Duration]store.State{
		repeatWindow - time.Second: store.StateUncertain,
		repeatWindow + time.Second: store.StateRetry,
	} {
		onUsedRoutes(t, age.String(), func(t *testing.T, r *pingRig) {
			n := r.failCalls(lostCall, "main", 1)[0]
			pass(2 * repeatWindow)
			r.findUnsent(n)
			r.wantState(age, store.StateUncertain, n)
			r.fail(overLimit, allCalls)
			r.findUnsent(n)
			r.wantState(atOnce, want, n)
		})
	}
}

func TestRouteStatusCountsSinceTheLastAcceptance(t *testing.T) {
	onUsedRoutes(t, "one refused message", func(t *testing.T, r *pingRig) {
		d := &Dispatcher{node: r.node, policy: r.current}
		d.paused.Policy = r.current
		d.leading.Store(r.leadership)
		wantRefused := func(since time.Time, want bool) {
			t.Helper()
			routes, _ := d.Routes()
			for _, got := range routes {
				if got.Name == "a1" && (!got.Calls.FirstFailure.Equal(since) || got.Refused != want) {
					t.Fatalf("first failure = %v, refused = %t; want %v and %t", got.Calls.FirstFailure, got.Refused, since, want)
				}
			}
		}
		for range repetitions {
			began := r.node.Steady()
			n := r.failCalls(noCredit, "main", 1)[0]
			pass(loneRefusalWait - time.Second)
			wantRefused(began, false)
			pass(2 * time.Second)
			wantRefused(began, true)
			r.endOutage()
			r.wantSent(maxBackoff, n)
			wantRefused(time.Time{}, false)
		}
	})
}
