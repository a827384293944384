package bridgetest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/operator"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

const secondWayPolicy = `
signatures: [测试]
classes:
  otp: {validity: 5m, cost: 0.1}
templates:
  - {code: SMS_1, class: otp, text: "码${code}"}
routes:
  - {name: first, endpoint: "127.0.0.1:1", account: a}
  - {name: same, endpoint: "127.0.0.1:2", account: b, priority: 1}
  - {name: other, kind: smpp, endpoint: "127.0.0.1:3", credentials: centre, priority: 2}
accounts:
  - {system_id: shop, password_hash: "HASH", sign_name: 测试, second_way: 20s, budget: {month: 9}, opt_out: {classes: [otp]}}
  - {system_id: quick, password_hash: "HASH", sign_name: 测试, second_way: 1s}
`

// inSecondWay runs f under secondWayPolicy. The setting second_way is a delivery timeout for
// one-time codes. After the timeout, the bridge sends a second SMS through another provider.
// The edits are (old, new) pairs of replacements in the policy text.
func inSecondWay(t *testing.T, f func(*testing.T, *rig, *esme), edits ...string) {
	t.Helper()
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(strings.NewReplacer(edits...).Replace(secondWayPolicy))
		pass(10 * time.Second)
		f(t, r, r.bind("shop", smpp.Transceiver))
	}, func(c *bridge.Config) { c.Session.EnquireLink = time.Hour })
}

func TestSecondWayDeliversAfterTheFirstSMSFailed(t *testing.T) {
	inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
		n := e.accepted("码1234")
		httpState := func() string { return r.request("shop", "GET messages/"+n.String(), "", 200, 0).Data.Phones[0].State }
		pass(19 * time.Second)
		wantRecipients(t, r.api, 1)
		if got, err := r.CancelMany(t.Context(), operator.Selection{Account: "quick", Class: "otp"}, false); err != nil || got.Messages != 0 {
			t.Errorf("CancelMany for another account returned %+v, %v; want no message", got, err)
		}
		pass(3 * time.Second)
		wantValue(t, "calls to the other provider", r.callsOn("other"), 1)
		r.reportFailure(n, "001")
		wantValue(t, "message_state after the failure", e.query(n), smpp.StateEnroute)
		wantValue(t, "HTTP state after the failure", httpState(), "sent")
		r.report(n + 1)
		receipt := e.take(smpp.StatusOK)
		wantValue(t, "receipt id", receipt.MessageID, n.String())
		wantValue(t, "receipt state", receipt.State, smpp.StateDelivered)
		wantValue(t, "message_state", e.query(n), smpp.StateDelivered)
		wantValue(t, "HTTP state", httpState(), "delivered")
		wantValue(t, "queued second SMS", r.metric("second_way_total", "result=queued"), 1)
		wantSpent(t, r, "0.20")
		if days, err := r.state.Store.Days("2000", "2001"); len(days) != 2 || days[0].Failed != 1 || days[1].Delivered != 1 {
			t.Errorf("day counts = %+v, %v; want one failure and one delivery on separate routes", days, err)
		}
	})
}

func TestSecondWayForALongMessage(t *testing.T) {
	inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
		parts := []store.Number{e.accepted("码12", sar(1, 2, 1)), e.accepted("34", sar(1, 2, 2))}
		pass(22 * time.Second)
		second := r.state.Store.LastNumber()
		m, _, _ := r.state.Store.Lookup(second)
		wantValue(t, "parameters of the second SMS", m.Params, `{"code":"1234"}`)
		wantValue(t, "class and text of the second SMS", m.Class+" "+m.Text, "otp 码1234")
		r.report(second)
		e.takesExactly(parts)
		r.report(second - 1)
		pass(time.Second)
		wantValue(t, "receipts after the late report", r.waiting(), 0)
	})
}

func TestSecondWayFollowsThePolicy(t *testing.T) {
	for name, edits := range map[string][]string{
		"off":          {"second_way: 20s", "second_way: 0s"},
		"not a code":   {"class: otp", "class: notice"},
		"expired":      {"validity: 5m", "validity: 15s"},
		"one provider": {"priority: 2", "only_named: true"},
		"quota":        {"20s", "20s, daily_quota: 1"},
		"cap":          {"accounts:", "caps: [{name: all, account: shop, per: day, limit: 1}]\naccounts:"},
	} {
		t.Run(name, func(t *testing.T) {
			inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
				n := e.accepted("码1234")
				pass(time.Minute)
				wantRecipients(t, r.api, 1)
				wantValue(t, "counted as no_route", r.metric("second_way_total", "result=no_route") == 1, name == "one provider")
				wantValue(t, "counted as over_limit", r.metric("second_way_total", "result=over_limit") == 1, name == "quota" || name == "cap")
				r.report(n)
				wantValue(t, "receipt state", e.take(smpp.StatusOK).State, smpp.StateDelivered)
			}, edits...)
		})
	}
}

func TestSecondSMSUsesUpQuotaAndCaps(t *testing.T) {
	for old, limit := range map[string]string{
		"20s":       "20s, daily_quota: 3",
		"accounts:": "caps: [{name: all, account: shop, per: day, limit: 3}]\naccounts:",
	} {
		inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
			e.accepted("码1234")
			pass(22 * time.Second)
			e.accepted("码2345", to(2))
			wantValue(t, "status of the fourth SMS with "+limit, e.statusOf("码3456"), smpp.StatusThrottled)
		}, old, limit)
	}
}

func TestSecondWayIsStopped(t *testing.T) {
	for name, stop := range map[string]func(*rig){
		"report":          func(r *rig) { r.report(1) },
		"account paused":  func(r *rig) { r.halt(policy.PauseAccount, "shop", policy.PauseHold) },
		"template paused": func(r *rig) { r.halt(policy.PauseTemplate, "SMS_1", policy.PauseHold) },
		"account removed": func(r *rig) { r.putPolicy(strings.Replace(secondWayPolicy, "shop", "renamed", 1)) },
		"sending paused":  func(r *rig) { r.Pause() },
		"opt-out":         func(r *rig) { _, _ = r.SetOptOuts(r.t.Context(), "shop", []string{"13900000001"}, true) },
		"HTTP cancel":     func(r *rig) { r.request("shop", "DELETE messages/0000000001", "", 409, smpp.StatusCancelFail) },
		"cancel_sm": func(r *rig) {
			r.bind("shop", smpp.Transmitter).refuses("cancel_sm", &smpp.CancelSM{MessageID: "0000000001"}, smpp.StatusCancelFail)
		},
		"operator's cancel": func(r *rig) {
			for i, want := range []int{1, 1, 0} { // a dry run, the cancel, and a repeat
				got, err := r.CancelMany(r.t.Context(), operator.Selection{Account: "shop", Class: "otp", Route: "other"}, i == 0)
				if err != nil || got.Messages != want {
					r.t.Errorf("CancelMany %d returned %+v, %v; want %d messages", i, got, err, want)
				}
			}
		},
		"recovery": func(r *rig) {
			_, _ = r.node.Apply(&store.Recover{Lineage: store.Lineage{9}})
			_, _ = r.node.Apply(&store.Found{Items: []store.FoundItem{{Number: 1, Revision: r.status(1).Revision, Sent: true}}})
		},
	} {
		for _, queued := range []bool{false, true} {
			t.Run(name, func(t *testing.T) {
				inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
					r.halt(policy.PauseRoute, "other", policy.PauseHold)
					n := e.accepted("码1234", to(1))
					if pass(time.Second); queued {
						pass(22 * time.Second)
					}
					stop(r)
					r.letGo(policy.PauseRoute, "other")
					pass(time.Minute)
					wantValue(t, "second SMS was created", r.status(n).Partner != 0, queued)
					wantRecipients(t, r.api, 1)
				})
			})
		}
	}
}

func TestSecondWayWaitsForTheFirstCall(t *testing.T) {
	inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
		r.onCall(func(c provider.Call) provider.Answer {
			time.Sleep(4 * time.Second)
			return provider.Answer{Kind: store.OutcomeAccepted, BizID: c.OutID}
		})
		e.accepted("码1234")
		pass(3 * time.Second)
		wantValue(t, "SecondWay commands during the call", statetest.Proposed[*store.SecondWay](r.node), 0)
		pass(3 * time.Second)
		wantValue(t, "second SMS after the call", r.callsOn("other"), 1)
	}, "20s", "1s")
}

func TestDryRunLeavesTheSecondSMSOfARealCode(t *testing.T) {
	inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
		e.accepted("码1234")
		pass(time.Second)
		r.putPolicy(replaceOne(t, secondWayPolicy, "20s", "20s, dry_run: true"))
		pass(time.Second)
		got, err := r.CancelMany(t.Context(), operator.Selection{Account: "shop"}, true)
		wantValue(t, "messages to cancel, and error", fmt.Sprint(got.Messages, err), "1 <nil>")
	})
}

func TestSecondWayCoversCodesWithAShorterResendAfter(t *testing.T) {
	for class, urgent := range map[string]string{"alarm": "true", "otp": "false"} {
		inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
			r.loseAnswers("first")
			e.accepted("码1234")
			pass(22 * time.Second)
			wantValue(t, "second SMS of the class "+class, r.callsOn("other"), 1)
		}, "class: otp", "class: "+class, "otp: {validity", class+": {on_uncertain: report, resend_after: 10s, urgent: "+urgent+", validity")
	}
}

func TestSecondWayEndsAfter15Minutes(t *testing.T) {
	for pause, want := range map[time.Duration]int{14 * time.Minute: 1, 15 * time.Minute: 0} {
		inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
			e.accepted("码1234")
			pass(time.Second)
			r.halt(policy.PauseAccount, "shop", policy.PauseHold)
			r.jump(1, pause)
			r.letGo(policy.PauseAccount, "shop")
			pass(2 * time.Second)
			wantValue(t, "second SMS after a pause of "+pause.String(), r.callsOn("other"), want)
		}, "validity: 5m", "validity: 1h")
	}
}

func TestSecondSMSExpiresWithItsCode(t *testing.T) {
	inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
		r.halt(policy.PauseRoute, "other", policy.PauseHold)
		n := e.accepted("码1234", func(m *smpp.SubmitSM) { m.ValidityPeriod = "000000000040000R" })
		pass(45 * time.Second)
		r.letGo(policy.PauseRoute, "other")
		pass(5 * time.Second)
		wantValue(t, "second SMS was created", r.status(n).Partner != 0, true)
		wantRecipients(t, r.api, 1)
	})
}

// The second SMS must be sent exactly once despite two faults. First, every API call ends with
// an unknown outcome. Second, the store command SecondWay returns an error once. The test runs
// twice: with the failed command applied, and not applied.
func TestSecondWayIsSentOnceDespiteFailures(t *testing.T) {
	for _, failure := range []fate{lost, hidden} {
		inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
			r.api.send = func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain} }
			r.node.Decide(first[*store.SecondWay](failure, 1))
			n := e.accepted("码1234")
			pass(3 * time.Minute)
			wantValue(t, "calls to the other provider", r.callsOn("other"), 1)
			wantValue(t, "final state of the second SMS", r.status(n+1).Ending, store.EndUnknown)
		}, "validity: 5m", "validity: 5m, on_uncertain: resend, resend_after: 2m")
	}
}

func TestSecondWayIsPreventedByCancelSM(t *testing.T) {
	inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
		from := func(m *smpp.SubmitSM) { m.SourceAddr = "1069" }
		n, other := e.accepted("码1234", from, to(1)), e.accepted("码5678", from, to(2))
		pass(time.Second)
		e.refuses("cancel_sm of a sent message", &smpp.CancelSM{SourceAddr: "1069", DestinationAddr: "13900000001"}, smpp.StatusCancelFail)
		pass(time.Minute)
		wantValue(t, "the cancelled message has a second SMS", r.status(n).Partner != 0, false)
		wantValue(t, "the other message has a second SMS", r.status(other).Partner != 0, true)
	})
}

func TestSecondWayDoesNotUseUpPhoneLimits(t *testing.T) {
	inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
		// By default, a phone may get one verification code per minute and five per hour. The
		// second SMS must not count toward these limits.
		for i := range 5 {
			e.accepted("码1234", to(1))
			pass(22 * time.Second)
			wantRecipients(t, r.api, 2*(i+1))
			pass(38 * time.Second)
		}
	})
}

// A one-time code is sent twice. One SMS fails, and the other is delivered later. Repeating the
// HTTP request must not create a third SMS, and neither must Resend.
func TestSecondWayGetsNoThirdCopy(t *testing.T) {
	for _, pair := range [][2]store.Number{{1, 2}, {2, 1}} {
		inSecondWay(t, func(t *testing.T, r *rig, _ *esme) {
			submit := func() string {
				return r.request("shop", "POST send", "phone=13800138000&content=码1234&ref=a", 200, 0).Data.ID
			}
			id := submit()
			pass(22 * time.Second)
			r.reportFailure(pair[0], "101")
			for range 2 {
				wantValue(t, "id of the repeated request", submit(), id)
				if got, err := r.Resender.Resend(t.Context(), pair[:], operator.AgainOptions{Copies: true}); err != nil || got.Count != 0 {
					t.Errorf("Resend = %+v, %v; want no copy", got, err)
				}
				r.report(pair[1])
			}
			pass(2 * time.Minute)
			wantRecipients(t, r.api, 2)
		}, "20s", "20s, keep_texts: true")
	}
}

// loseAnswers makes every API call on the route end with an unknown outcome.
func (r *rig) loseAnswers(route string) {
	r.onCall(func(c provider.Call) provider.Answer {
		if c.Route == route {
			return provider.Answer{Kind: store.OutcomeUncertain, Outage: true}
		}
		return provider.Answer{Kind: store.OutcomeAccepted, BizID: c.OutID}
	})
}

func TestSecondSMSDoesNotProbeAFailedRoute(t *testing.T) {
	inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
		r.loseAnswers("other")
		// Five API calls fail on the route "other", so the route's circuit breaker opens.
		for i := range 5 {
			e.accepted("码1234", to(i))
		}
		pass(23 * time.Second)
		e.accepted("码1234", to(5))
		pass(23 * time.Second)
		wantValue(t, "calls on the failed route", r.callsOn("other"), 5)
		wantValue(t, "calls on the healthy route", r.callsOn("spare"), 1)
	}, "accounts:", "  - {name: spare, kind: smpp, endpoint: \"127.0.0.1:4\", credentials: spare, priority: 3}\naccounts:")
}
