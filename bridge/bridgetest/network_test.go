package bridgetest

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

const networkPolicy = `
signatures: [测试]
classes:
  otp: {phone_limits: [], OPTIONS}
templates:
  - {code: SMS_1, class: otp, text: "码${code}"}
  - {code: SMS_2, class: otp, text: "号${code}"}
routes:
  - {name: first, endpoint: "127.0.0.1:1"}
  - {name: spare, endpoint: "127.0.0.1:2", priority: 1}
accounts:
  - {system_id: shop, password_hash: "HASH", sign_name: 测试, route: first}
  - {system_id: both, password_hash: "HASH", sign_name: 测试}
`

var (
	answerTaken   = provider.Answer{Kind: store.OutcomeAccepted, Whole: true}
	answerLost    = provider.Answer{Kind: store.OutcomeUncertain, Code: "timeout", Err: "099", Outage: true, Whole: true}
	answerBlocked = provider.Answer{Kind: store.OutcomeRetry, Code: "blocked", Err: "094", Outage: true, Whole: true}
	answerLater   = provider.Answer{Kind: store.OutcomeRetry, Err: "098", After: 30 * time.Second, Whole: true}
	answerMinute  = provider.Answer{Kind: store.OutcomeRetry, Err: "038", After: 30 * time.Second, LimitEnding: store.EndRejected, Whole: true}
	foundArrived  = provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000"}
)

// onNetwork runs f with the given options for one-time codes. The API gives the answers in turn,
// and then takes every call.
func onNetwork(t *testing.T, options string, answers []provider.Answer, f func(*testing.T, *rig, *esme)) {
	t.Helper()
	inRig(t, func(t *testing.T, r *rig) {
		var calls atomic.Int64
		r.api.send = func(provider.Call) provider.Answer {
			if i := int(calls.Add(1)) - 1; i < len(answers) {
				return answers[i]
			}
			return answerTaken
		}
		r.putPolicy(strings.Replace(networkPolicy, "OPTIONS", options, 1))
		pass(10 * time.Second)
		f(t, r, r.bind("shop", smpp.Transceiver))
	}, func(c *bridge.Config) { c.Session.EnquireLink = time.Hour })
}

func TestBlockPageMovesToAnotherRoute(t *testing.T) {
	onNetwork(t, "", []provider.Answer{answerBlocked}, func(t *testing.T, r *rig, _ *esme) {
		n := r.bind("both", smpp.Transmitter).accepted("码1234")
		pass(time.Second)
		wantValue(t, "state", r.status(n).State, store.StateSent)
		wantValue(t, "calls on the spare route", r.callsOn("spare"), 1)
	})
}

func TestSecondBlockPageIsUncertain(t *testing.T) {
	onNetwork(t, "", []provider.Answer{answerBlocked, answerLater, answerBlocked}, func(t *testing.T, r *rig, e *esme) {
		n := e.accepted("码1234")
		pass(time.Minute)
		wantValue(t, "state", r.status(n).State, store.StateUncertain)
		wantValue(t, "calls", len(r.api.called()), 3)
	})
}

func TestFirstBlockPageStaysCertainInABatch(t *testing.T) {
	onNetwork(t, "batch: 10", []provider.Answer{answerBlocked, answerBlocked}, func(t *testing.T, r *rig, e *esme) {
		e.accepted("码1234")
		pass(time.Second)
		r.Pause()
		n := e.accepted("码5678", func(m *smpp.SubmitSM) { m.DestinationAddr = "13900139001" })
		pass(10 * time.Second)
		r.Resume()
		pass(20 * time.Second)
		wantValue(t, "state of the second message", r.status(n).State, store.StateSent)
	})
}

const resendCodes = "on_uncertain: resend, resend_after: 20s"

func TestResendNeedsTwoAnsweredQueries(t *testing.T) {
	onNetwork(t, resendCodes, []provider.Answer{answerLost}, func(t *testing.T, r *rig, e *esme) {
		r.expectPushes("first")
		var answered atomic.Int64
		back := time.Now().Add(22 * time.Second)
		r.api.find = func(string) (provider.Found, error) {
			if time.Now().Before(back) {
				return provider.Found{}, errors.New("no answer")
			}
			answered.Add(1)
			return provider.Found{}, nil
		}
		n := e.accepted("码1234")
		pass(40 * time.Second)
		wantValue(t, "state", r.status(n).State, store.StateSent)
		wantValue(t, "answered queries", answered.Load(), 2)
	})
}

func TestRefusedRepeatLeavesTheFirstCallUncertain(t *testing.T) {
	for _, listed := range []bool{false, true} {
		onNetwork(t, resendCodes, []provider.Answer{answerLost, answerMinute}, func(t *testing.T, r *rig, e *esme) {
			r.api.find = func(outID string) (provider.Found, error) {
				if calls := r.api.called(); listed && len(calls) == 2 && outID == calls[0].OutID {
					return foundArrived, nil
				}
				return provider.Found{}, nil
			}
			e.accepted("码1234")
			pass(115 * time.Second)
			wantValue(t, "calls", len(r.api.called()), 2)
			if !listed {
				wantValue(t, "receipt", e.take(smpp.StatusOK).State, smpp.StateUnknown)
				return
			}
			wantValue(t, "ending", r.status(1).Ending, store.EndDelivered)
		})
	}
}

// Every call times out, but the API lists it. Without the confirmations, the circuit stays open.
func TestConfirmedCallsKeepTheRouteOpen(t *testing.T) {
	onNetwork(t, "", nil, func(t *testing.T, r *rig, e *esme) {
		r.api.send = func(provider.Call) provider.Answer { time.Sleep(5 * time.Second); return answerLost }
		r.api.find = func(string) (provider.Found, error) { return provider.Found{Known: true}, nil }
		for i := range 40 {
			e.accepted("码1234", to(1+i))
			pass(time.Second)
		}
		pass(15 * time.Second)
		wantValue(t, "calls", len(r.api.called()), 40)
	})
}

func TestNewestOnlyEndsAWaitingCode(t *testing.T) {
	onNetwork(t, "newest_only: true", []provider.Answer{answerLater}, func(t *testing.T, r *rig, e *esme) {
		old := e.accepted("码1111")
		pass(time.Second)
		e.accepted("号2222")
		e.accepted("码3333", to(7))
		r.bind("both", smpp.Transmitter).accepted("码4444")
		pass(5 * time.Second)
		wantValue(t, "state after another template, phone and account", r.status(old).State, store.StateRetry)
		// The older code's receipt can come before the answer to this submit, so they need two binds.
		r.bind("shop", smpp.Transmitter).accepted("码5555")
		pass(time.Second)
		wantValue(t, "err", r.status(old).Err, "093")
		wantValue(t, "receipt", e.take(smpp.StatusOK).State, smpp.StateDeleted)
	})
}

// The older code waits while the newer one is uncertain. A new leader, without any memory, ends it.
func TestNewestOnlyOverALeaderChange(t *testing.T) {
	onNetwork(t, "newest_only: true", []provider.Answer{answerLater, answerLost}, func(t *testing.T, r *rig, e *esme) {
		old := e.accepted("码1111")
		pass(time.Second)
		newer := e.accepted("码2222")
		pass(time.Second)
		r.stopRun()
		stop := r.runSuccessor()
		defer stop()
		pass(time.Minute)
		wantValue(t, "state beside the uncertain code", r.status(old).State, store.StateRetry)
		r.report(newer)
		pass(5 * time.Second)
		wantValue(t, "err", r.status(old).Err, "093")
		wantValue(t, "calls", len(r.api.called()), 2)
	})
}

func TestSecondWayAsksFirst(t *testing.T) {
	for _, tt := range []struct {
		found  provider.Found
		second int
	}{{foundArrived, 0}, {provider.Found{Known: true}, 1}} {
		inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
			r.expectPushes("first")
			r.api.find = func(string) (provider.Found, error) { return tt.found, nil }
			e.accepted("码1234")
			pass(15 * time.Second) // Another account's second_way is shorter.
			wantValue(t, "queries before the second SMS is due", r.api.asked(), 0)
			pass(10 * time.Second)
			wantValue(t, "queries", r.api.asked(), 1)
			wantValue(t, "second SMS", r.callsOn("other"), tt.second)
		})
	}
}
