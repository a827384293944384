package dispatch

import (
	"cmp"
	"context"
	"slices"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

func callsOn(routes ...string) func(provider.Call) bool {
	return func(c provider.Call) bool { return slices.Contains(routes, c.Route) }
}

func TestStuckMessages(t *testing.T) {
	const doc = "\n" + `  - {system_id: both, password_hash: "HASH", sign_name: 测试, routes: [a1, a2]}
  - {system_id: apart, password_hash: "HASH", sign_name: 测试, routes: [a1, b1]}`
	refusedOnA1 := func(a provider.Answer, account string) func(*refusingRig) {
		return func(r *refusingRig) {
			r.fail(a, callsOn("a1"))
			r.accept(account, "知hello", 1)
		}
	}
	for _, tt := range []struct {
		name  string
		play  func(*refusingRig)
		route string // the default is a1
		want  bool
	}{
		{name: "refused", play: refusedOnA1(noCredit, "main"), want: true},
		{name: "no answer", play: refusedOnA1(serverError, "main"), want: true},
		{name: "another cloud account sends", play: refusedOnA1(noCredit, "apart")},
		{name: "another endpoint answers", play: refusedOnA1(noConnection, "both")},
		{name: "the other route has the same cloud account", play: refusedOnA1(noCredit, "both"), want: true},
		{name: "a failure that moves no message", play: refusedOnA1(oldToken, "main"), want: true},
		{name: "one that moves it later", play: refusedOnA1(oldToken, "apart")},
		{name: "throttled", play: refusedOnA1(provider.Answer{Kind: store.OutcomeRetry, Throttled: true}, "main")},
		{name: "a phone's limit", play: refusedOnA1(provider.Answer{Kind: store.OutcomeRetry, LimitEnding: store.EndRejected}, "main")},
		{name: "rejected", play: refusedOnA1(provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected}, "main")},
		{name: "the other route fails too", want: true, play: func(r *refusingRig) {
			r.fail(noCredit, allCalls)
			r.accept("apart", "知hello", 1)
		}},
		{name: "the other route is paused", want: true, play: func(r *refusingRig) {
			r.pause(policy.PauseRoute, "b1")
			refusedOnA1(noCredit, "apart")(r)
		}},
		{name: "the other route lacks the template", route: "part", want: true, play: func(r *refusingRig) {
			r.fail(noCredit, allCalls)
			r.accept("mixed", "知hello", 1)
		}},
		{name: "messages wait behind the circuit", want: true, play: func(r *refusingRig) {
			r.fail(noConnection, callsOn("a1"))
			r.accept("apart", "知hello", 10)
			pass(atOnce) // The test ends before the first probe.
			r.wantOpen("a1", true)
			r.accept("main", "知hello", 1)
		}},
		{name: "accepted again", play: func(r *refusingRig) {
			refusedOnA1(noCredit, "main")(r)
			pass(atOnce)
			r.fail(noCredit, noCalls)
		}},
		{name: "only batches", play: func(r *refusingRig) {
			r.fail(provider.Answer{Kind: store.OutcomeRetry, Account: true, BatchDenied: true, Whole: true, After: time.Minute}, allCalls)
			r.accept("main", "批hello", 5)
		}},
		{name: "only one phone", play: func(r *refusingRig) {
			r.fail(noCredit, callsTo("137"))
			r.acceptWithPrefix("137", "知hello", 1)
			pass(atOnce)
			r.wantSent(atOnce, r.accept("main", "知hello", 1)...)
		}},
		{name: "only abroad", play: func(r *refusingRig) {
			r.fail(noCredit, callsTo("852"))
			r.wantSent(atOnce, r.accept("main", "知hello", 1)...)
			r.acceptWithPrefix("852", "知hello", 1)
		}},
		{name: "abroad, as the last accepted call", want: true, play: func(r *refusingRig) {
			r.wantSent(atOnce, r.acceptWithPrefix("852", "知hello", 1)...)
			r.fail(noCredit, allCalls)
			r.acceptWithPrefix("853", "知hello", 1)
		}},
		{name: "the route is paused", play: func(r *refusingRig) {
			refusedOnA1(noCredit, "main")(r)
			pass(atOnce)
			r.pause(policy.PauseRoute, "a1")
		}},
		{name: "the failure was under an older policy", play: func(r *refusingRig) {
			refusedOnA1(serverError, "main")(r)
			pass(atOnce)
			r.renewPolicy()
		}},
	} {
		inRefusingRig(t, tt.name, refusalPolicy+doc, func(t *testing.T, r *refusingRig) {
			tt.play(r)
			pass(4 * time.Second)
			route := r.route(cmp.Or(tt.route, "a1"))
			r.routes.mu.Lock()
			defer r.routes.mu.Unlock()
			if got := r.routes.recentCalls(route, r.current.Load(), false); got.Stuck != tt.want {
				t.Errorf("calls = %+v, want Stuck = %t", got, tt.want)
			}
			if r.routes.recentCalls(route, r.current.Load(), true).Stuck {
				t.Error("messages count as stuck while all sending is paused")
			}
		})
	}
}

func TestHoldWaitsForOutcomesAndStartsNoCall(t *testing.T) {
	inRefusingRig(t, "hold", refusalPolicy, func(t *testing.T, r *refusingRig) {
		answer := make(chan struct{})
		r.fail(noCredit, func(provider.Call) bool { <-answer; return false })
		first := r.accept("main", "知hello", 1)[0]
		pass(atOnce)
		time.AfterFunc(time.Second, func() { close(answer) })

		var second store.Number
		d := &Dispatcher{node: r.node, turn: r.turn}
		err := d.Hold(t.Context(), func() error {
			r.wantSent(0, first)
			second = r.accept("main", "知hello", 1)[0]
			pass(5 * time.Second)
			if len(r.sent) != 1 {
				t.Errorf("calls = %d, want none after the first", len(r.sent))
			}
			return context.Canceled
		})
		if err != context.Canceled {
			t.Errorf("Hold = %v, want the error of its function", err)
		}
		r.wantSent(atOnce, second)
	})
}
