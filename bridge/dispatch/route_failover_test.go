package dispatch

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

var (
	badSignature = provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "032", RequestID: "1", Whole: true}
	queueFull    = provider.Answer{Kind: store.OutcomeRetry, Throttled: true, Err: "096", RequestID: "1", Whole: true}
	badNumber    = provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033"}
	unknownCode  = provider.Answer{Kind: store.OutcomeUncertain, Said: "isp.UNHEARD", RequestID: "1", Whole: true}
)

// sparePolicy adds two kinds of promotions.
var sparePolicy = strings.Replace(pingPolicy, "templates:\n", `templates:
  - {code: SMS_8, class: promotion, numbers: international, text: "促${content}", phone_limit: false}
  - {code: SMS_9, class: single, text: "销${content}，拒收请回复R", phone_limit: false}
`, 1)

// whileA1Answers runs f while route a1 gives each call that answer.
func whileA1Answers(t *testing.T, name string, a provider.Answer, f func(*testing.T, *pingRig)) {
	t.Helper()
	underNewLeader(t, name, sparePolicy, func(t *testing.T, r *pingRig) {
		pass(2 * time.Hour) // 10:00 in China
		r.fail(a, onRoute("a1"))
		f(t, r)
	})
}

func (r *pingRig) wantState(after time.Duration, want store.State, numbers ...store.Number) {
	r.t.Helper()
	pass(after)
	for _, n := range numbers {
		if got := r.status(n).State; got != want {
			r.t.Fatalf("after %v: state of message %s = %v, want %v", after, n, got, want)
		}
	}
}

// acceptOptOut accepts a text with an opt-out notice that its template lacks.
func (r *pingRig) acceptOptOut(text string) store.Number {
	s := r.submission("any", text, 9)
	s.Message.Text = text + "，退订回T"
	return r.commit([]store.Submission{s})[0]
}

func TestWhichRejectionsMove(t *testing.T) {
	for name, last := range map[string]func(*pingRig) store.Number{
		"the same phone again": func(r *pingRig) store.Number { return r.acceptTo("any", "码1", 1) },
		"no other route":       func(r *pingRig) store.Number { return r.acceptTo("main", "码1", 9) },
		"an advertisement":     func(r *pingRig) store.Number { return r.acceptTo("any", "销1，拒收请回复R", 9) },
		"the class promotion": func(r *pingRig) store.Number {
			abroad := r.submission("any", "知1", 9)
			abroad.Message.TemplateCode, abroad.Message.Class, abroad.Message.Phone = "SMS_8", "promotion", "85261234567"
			return r.commit([]store.Submission{abroad})[0]
		},
		"an advertisement in a template for any text": func(r *pingRig) store.Number { return r.acceptOptOut("知1") },
		"one route is paused, and one is open": func(r *pingRig) store.Number {
			r.pause(policy.PauseRoute, "a2")
			r.trip("b1")
			return r.acceptTo("any", "码1", 9)
		},
		"an acceptance between": func(r *pingRig) store.Number {
			r.fail(badSignature, func(c provider.Call) bool { return c.Route == "a1" && toBadPhone(c) })
			r.wantSent(atOnce, r.acceptTo("any", "码1", 9))
			return r.acceptTo("any", "码1", badPhone)
		},
	} {
		whileA1Answers(t, name, badSignature, func(t *testing.T, r *pingRig) {
			r.wantState(0, store.StateFinal, r.acceptSpaced("any", "码1", 1, circuitFailures-1)...)
			n := last(r)
			r.wantState(atOnce, store.StateFinal, n)
			if st := r.status(n); st.Err != badSignature.Err || st.Tries != 1 {
				t.Errorf("err %s after %d calls, want the first call's", st.Err, st.Tries)
			}
		})
	}
	whileA1Answers(t, "a code is no advertisement", badSignature, func(t *testing.T, r *pingRig) {
		r.acceptSpaced("any", "码1", 1, circuitFailures-1)
		r.wantSent(atOnce, r.acceptOptOut("码1"))
	})
	retry := provider.Answer{Kind: store.OutcomeRetry, Err: badSignature.Err, Whole: true}
	whileA1Answers(t, "a retry with the same err was no move", retry, func(t *testing.T, r *pingRig) {
		n := r.acceptTo("any", "码1", 1)
		r.wantState(atOnce, store.StateRetry, n)
		r.fail(badSignature, onRoute("a1"))
		r.wantState(giveUpAfter, store.StateFinal, n)
	})
}

func TestMovedMessagesWaitForABusySpare(t *testing.T) {
	for name, answer := range map[string]provider.Answer{"rejected": badSignature, "throttled": queueFull} {
		whileA1Answers(t, name, answer, func(t *testing.T, r *pingRig) {
			r.acceptSpaced("any", "码1", 1000, circuitFailures)
			pass(2 * giveUpAfter)
			r.setRunning("a2", 4)
			codes := r.accept("any", "码1", 200)
			pass(giveUpAfter - time.Second)
			r.setRunning("a2", 0)
			r.wantSent(2*time.Second, codes...)
			r.wantOpen("a1", false)
			if tries := r.status(codes[0]).Tries; tries != 2 || len(r.routes.moves) > 0 {
				t.Errorf("%d calls and %d remembered moves, want 2 and 0", tries, len(r.routes.moves))
			}
		})
	}
}

func TestMoveMakesNoRetriedMessageWorseOff(t *testing.T) {
	for name, then := range map[string]func(*pingRig) (within time.Duration){
		"the main route recovers unseen": func(r *pingRig) time.Duration {
			r.endOutage()
			return giveUpAfter + 2*time.Second
		},
		"the main route accepts another message": func(r *pingRig) time.Duration {
			r.endOutage()
			r.acceptTo("any", "码1", 2)
			return atOnce
		},
		"the spare becomes free": func(r *pingRig) time.Duration {
			r.setRunning("a2", 0)
			return 2 * time.Second
		},
	} {
		whileA1Answers(t, name, queueFull, func(t *testing.T, r *pingRig) {
			r.pause(policy.PauseRoute, "b1")
			r.setRunning("a2", 4)
			n := r.acceptTo("any", "码1", 1)
			r.wantState(2*giveUpAfter+3*time.Second, store.StateRetry, n)
			r.wantFailedAtMost(8)
			r.wantSent(then(r), n)
		})
	}
}

func TestRejectionsOfAThrottledMessage(t *testing.T) {
	for _, tt := range []struct {
		by, err string
		want    store.State
	}{
		{"a2 b1", "032", store.StateSent},
		{"a2 b1", errcode.TestMode, store.StateSent},
		{"a2 b1", badNumber.Err, store.StateFinal},
		{"a1", "032", store.StateFinal},
		{"a1", errcode.TestMode, store.StateFinal},
	} {
		whileA1Answers(t, tt.by+" "+tt.err, queueFull, func(t *testing.T, r *pingRig) {
			r.setRunning("a2", 4)
			n := r.acceptTo("any", "码1", 1)
			r.wantState(giveUpAfter+time.Second, store.StateRetry, n)
			rejection := badSignature
			rejection.Err = tt.err
			r.fail(rejection, func(c provider.Call) bool { return strings.Contains(tt.by, c.Route) })
			if tt.by != "a1" {
				r.setRunning("a2", 0)
			}
			r.wantState(2*maxBackoff, tt.want, n)
		})
	}
	testMode := badSignature
	testMode.Err = errcode.TestMode
	for stays, want := range map[bool]store.State{false: store.StateRetry, true: store.StateFinal} {
		whileA1Answers(t, fmt.Sprint("a1 is paused, stays: ", stays), queueFull, func(t *testing.T, r *pingRig) {
			r.setRunning("a2", 4)
			n := r.acceptTo("any", "码1", 1)
			pass(giveUpAfter + time.Second)
			r.pause(policy.PauseRoute, "a1")
			rejection := testMode
			rejection.Stays = stays
			r.fail(rejection, allCalls)
			r.setRunning("a2", 0)
			r.wantState(maxBackoff, want, n)
			r.wantFailedAtMost(12)
		})
	}
	whileA1Answers(t, "test mode alone moves nothing", testMode, func(t *testing.T, r *pingRig) {
		r.wantState(0, store.StateFinal, r.acceptSpaced("any", "码1", 1, circuitFailures)...)
	})
}

func TestThrottledBatches(t *testing.T) {
	whileA1Answers(t, "return as batches", queueFull, func(t *testing.T, r *pingRig) {
		r.setRunning("a2", 4)
		batch := r.accept("any", "批1", 5)
		pass(giveUpAfter + time.Second)
		r.endOutage()
		r.wantSent(2*giveUpAfter, batch...)
		if r.status(batch[0]).Attempt != r.status(batch[4]).Attempt {
			t.Error("the messages went one by one")
		}
	})
	whileA1Answers(t, "leave an advertisement behind", queueFull, func(t *testing.T, r *pingRig) {
		advertisement := r.submission("any", "批1", 2)
		advertisement.Message.Text, advertisement.Message.Params = "", `{"content":"五折，退订回T"}`
		batch := r.commit([]store.Submission{r.submission("any", "批1", 1), advertisement})
		r.wantState(time.Minute, store.StateRetry, batch[1])
		r.wantSent(0, batch[0])
		advertisement.Message.Phone = r.submission("any", "批1", 4).Message.Phone
		r.wantSent(atOnce, r.commit([]store.Submission{r.submission("any", "批1", 3), advertisement})[0])
	})
}

func TestPhoneThatHangsHoldsUpNoOther(t *testing.T) {
	for account, want := range map[string]int{"main": 20, "any": circuitFailures - 1} {
		underNewLeader(t, account, strings.ReplaceAll(pingPolicy, "workers: 4", "workers: 64"), func(t *testing.T, r *pingRig) {
			r.fail(lostCall, toBadPhone)
			r.wantState(atOnce, store.StateUncertain, r.acceptTo(account, "码1", badPhone))
			r.callsTake(10 * time.Second)
			var codes []store.Number
			for range 20 {
				codes = append(codes, r.acceptTo(account, "码1", badPhone))
			}
			r.wantRisked(time.Second, codes, want)
			r.wantTried(atOnce, r.acceptTo(account, "码1", 1), account == "main")
		})
	}
}

func TestOnlyRouteStopsAfterMixedFailures(t *testing.T) {
	unsent := provider.Answer{Kind: store.OutcomeRetry, Outage: true, Err: "062", Whole: true, After: time.Hour}
	whileA1Answers(t, "of two phones", unsent, func(t *testing.T, r *pingRig) {
		for range circuitFailures - 1 {
			r.acceptSpaced("main", "久1", 1, 1)
		}
		r.fail(lostCall, allCalls)
		r.wantState(atOnce, store.StateUncertain, r.acceptTo("main", "码1", 2))
		r.wantTried(atOnce, r.acceptTo("main", "码1", 3), false)
	})
}

func TestMemberOfAPartlySentBatchStays(t *testing.T) {
	for partly, want := range map[bool]store.State{true: store.StateFinal, false: store.StateSent} {
		whileA1Answers(t, fmt.Sprint("partly sent: ", partly), badSignature, func(t *testing.T, r *pingRig) {
			r.acceptSpaced("any", "码1", 10, circuitFailures)
			ofOneMember := badSignature
			ofOneMember.Whole = false
			r.fail(ofOneMember, onRoute("a1"))
			batch := r.accept("any", "批1", 2)
			r.wantState(atOnce, store.StateUncertain, batch...)
			others := []store.Submission{r.submission("any", "批1", 2), r.submission("any", "批1", 3)}
			r.wantSent(atOnce, r.commit(others)...) // They go one by one.
			id := r.status(batch[0]).Attempt
			if partly {
				r.apply(&store.Report{Reports: []store.DeliveryReport{{Number: batch[0], Attempt: id, BizID: "1", Phone: "13900000000", Ending: store.EndDelivered}}})
			}
			r.apply(&store.Found{Items: []store.FoundItem{{Number: batch[1], Revision: r.status(batch[1]).Revision, Retry: true}}})
			r.wantState(3*time.Second, want, batch[1])
		})
	}
}

func TestRetriesMoveAfterTenSeconds(t *testing.T) {
	whileA1Answers(t, "and later messages at once, at the full rate", queueFull, func(t *testing.T, r *pingRig) {
		first := r.acceptTo("any", "码1", 1)
		r.wantState(giveUpAfter-time.Millisecond, store.StateRetry, first)
		r.wantSent(atOnce, first)
		r.wantSent(0, r.acceptSpaced("any", "码1", 2, 20)...)
		r.acceptSpaced("main", "码1", 100, 1) // It has no other way.
		if rate := r.stateOf("a1").rate.now(1000, r.node.Steady()); rate != 1000 {
			t.Errorf("rate = %v, want 1000", rate)
		}
	})
	whileA1Answers(t, "not while others are accepted", queueFull, func(t *testing.T, r *pingRig) {
		r.fail(queueFull, func(c provider.Call) bool { return c.Route == "a1" && toBadPhone(c) })
		throttled := r.acceptTo("any", "码1", badPhone)
		for i := range 10 {
			r.wantSent(giveUpAfter/2, r.acceptTo("any", "码1", i))
		}
		r.wantState(0, store.StateRetry, throttled)
	})
	whileA1Answers(t, "with a backoff if all routes throttle", queueFull, func(t *testing.T, r *pingRig) {
		r.fail(queueFull, allCalls)
		r.wantState(2*time.Minute, store.StateRetry, r.acceptTo("any", "码1", 1))
		r.wantFailedAtMost(30)
	})
	for _, code := range []string{"isv.BLACK_KEY_CONTROL_LIMIT", "isv.BUSINESS_LIMIT_CONTROL.hour"} {
		answer := apiAnswerWith(t, map[string]aliyun.Outcome{code: {Class: "retry"}}, code, http.StatusOK, 1)
		whileA1Answers(t, "not after "+code, answer, func(t *testing.T, r *pingRig) {
			r.wantState(time.Minute, store.StateRetry, r.acceptTo("any", "码1", 1))
		})
	}
}

func TestUncertainCallsBesideASpare(t *testing.T) {
	for name, answer := range map[string]provider.Answer{"no answer": lostCall, "an unknown code": unknownCode} {
		whileA1Answers(t, name, answer, func(t *testing.T, r *pingRig) {
			r.fail(answer, func(c provider.Call) bool { return c.Route == "a1" && toBadPhone(c) })
			for range circuitFailures {
				r.wantState(atOnce, store.StateUncertain, r.acceptTo("any", "码1", badPhone))
			}
			r.wantSent(atOnce, r.acceptTo("any", "码1", badPhone))
			r.wantSent(atOnce, r.acceptTo("main", "码1", 1)) // It has no other way.
		})
	}
	whileA1Answers(t, "refused batches are no failures", badNumber, func(t *testing.T, r *pingRig) {
		r.wantState(time.Second, store.StateUncertain, r.accept("any", "批1", 100)...)
		r.wantOpen("a1", false)
	})
}

func TestCodesStayAwayAfterALostProbe(t *testing.T) {
	for name, tt := range map[string]struct {
		then   func(*pingRig)
		text   string
		probes bool
	}{
		"19 messages":        {func(r *pingRig) { r.acceptSpaced("any", "码1", 100, messagesPerProbe-1) }, "码1", false},
		"20 messages":        {func(r *pingRig) { r.acceptSpaced("any", "码1", 100, messagesPerProbe) }, "码1", true},
		"it can be resent":   {func(*pingRig) {}, "知1", true},
		"the spares are off": {func(r *pingRig) { r.pause(policy.PauseRoute, "a2"); r.pause(policy.PauseRoute, "b1") }, "码1", true},
		"the spare fails": {func(r *pingRig) {
			r.fail(lostCall, allCalls)
			r.acceptSpaced("any", "码1", 100, 1)
		}, "码1", true},
		"the spare rejects a signature": {func(r *pingRig) {
			r.fail(badSignature, allCalls)
			r.acceptSpaced("any", "码1", 100, 1)
		}, "码1", true},
		"the spare rejects a number": {func(r *pingRig) {
			r.fail(badNumber, allCalls)
			r.acceptSpaced("any", "码1", 100, 1)
		}, "码1", true},
		"a later probe is accepted": {func(r *pingRig) {
			r.endOutage()
			pass(maxOpenPeriod)
			r.acceptSpaced("any", "知1", 100, 1)
		}, "码1", true},
	} {
		whileA1Answers(t, name, lostCall, func(t *testing.T, r *pingRig) {
			r.acceptSpaced("any", "码1", 1, circuitFailures)
			pass(time.Minute)
			r.wantState(atOnce, store.StateUncertain, r.acceptTo("any", "码1", 9))
			tt.then(r)
			r.fail(lostCall, onRoute("a1"))
			pass(10 * time.Minute)
			want := store.StateSent
			if tt.probes {
				want = store.StateUncertain
			}
			r.wantState(atOnce, want, r.acceptTo("any", tt.text, 10))
		})
	}
}

func TestSpareReportsAfterALostProbe(t *testing.T) {
	const none, failed = store.Ending(0), store.EndRejected
	for name, tt := range map[string]struct {
		reports []store.Ending // of the spare's messages, oldest first
		probes  bool
	}{
		"a failure":                         {[]store.Ending{failed}, true},
		"a failure after a delivery":        {[]store.Ending{store.EndDelivered, store.EndUndeliverable}, true},
		"newer messages have no report yet": {[]store.Ending{failed, none, none}, true},
		"a delivery after a failure":        {[]store.Ending{failed, store.EndDelivered}, false},
		"an unknown result":                 {[]store.Ending{store.EndUnknown}, false},
		"no report":                         {[]store.Ending{none}, false},
	} {
		whileA1Answers(t, name, lostCall, func(t *testing.T, r *pingRig) {
			wantProbe := func(probes bool) {
				t.Helper()
				pass(2 * maxOpenPeriod)
				want := store.StateSent
				if probes {
					want = store.StateUncertain
				}
				r.wantState(atOnce, want, r.acceptTo("any", "码1", 9))
			}
			r.acceptSpaced("any", "码1", 1, circuitFailures)
			r.acceptSpaced("any", "码1", 10, messagesPerProbe+1)
			wantProbe(true)
			for i, n := range r.acceptSpaced("any", "码1", 100, len(tt.reports)) {
				if tt.reports[i] != none {
					r.apply(&store.Report{Reports: []store.DeliveryReport{{Number: n, Attempt: r.status(n).Attempt, Ending: tt.reports[i]}}})
				}
			}
			wantProbe(tt.probes)
			wantProbe(false) // One failure frees only one probe.
		})
	}
}

func TestLostProbeOfAResentMessageKeepsNoCodeAway(t *testing.T) {
	whileA1Answers(t, "one phone always fails", lostCall, func(t *testing.T, r *pingRig) {
		r.fail(lostCall, toBadPhone)
		notice := r.acceptTo("any", "知1", badPhone)
		for range circuitFailures {
			r.wantState(2*maxOpenPeriod, store.StateUncertain, notice)
			r.apply(&store.Found{Items: []store.FoundItem{{Number: notice, Revision: r.status(notice).Revision, Retry: true, DueAt: r.node.Now().UnixMilli()}}})
		}
		r.wantState(2*maxOpenPeriod, store.StateUncertain, notice)
		r.wantOpen("a1", true)
		r.wantSent(0, r.acceptSpaced("any", "码1", 1, circuitSuccesses)...)
		r.wantOpen("a1", false)
	})
}
