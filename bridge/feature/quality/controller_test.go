package quality

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
)

const testPolicy = `
signatures: [测试]
classes: {single: {}}
templates: [{code: SMS_1, class: single, text: "知${content}"}]
routes: [{name: a, endpoint: "127.0.0.1:1"}, {name: b, endpoint: "127.0.0.1:1"}]
accounts: [{system_id: bank, password_hash: "$argon2id$v=19$m=65536,t=1,p=2$c29tZXNhbHRzb21lc2FsdA$RdescudvJCsgt3ub+b27dEdhdTFzDjBqC4e1AYuGmm0", sign_name: 测试, quality: prefer}]
`

// newTestController returns a Controller without any delivery statistics. Route "a" starts with
// 2% of the traffic. Both routes have the same weight in the policy, so each update moves that
// share towards 50%.
func newTestController(t *testing.T) *Controller {
	node := statetest.NewNode(t)
	if _, err := node.Commit(t.Context(), &store.PutPolicy{Doc: []byte(testPolicy)}); err != nil {
		t.Fatal(err)
	}
	hooks := policy.Hooks{Missing: func(*configs.Policy) map[string]*policy.Missing { return nil }, After: func(*policy.Policy) {}}
	c := NewController(node, policy.NewCurrent(node, hooks, nil), Options{})
	first := Decision{Scope: testScope, Shares: []Share{{Route: "a", Percent: 2}, {Route: "b", Percent: 98}}}
	if err := c.commit(t.Context(), replace(Decision{Scope: testScope}, first)); err != nil {
		t.Fatal(err)
	}
	if err := c.policy.Reload(); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestStepsAreTenMinutesApartAcrossLeaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, start := newTestController(t), time.Now()
		lead := func(d time.Duration) {
			ctx, cancel := context.WithTimeout(t.Context(), d)
			defer cancel()
			NewController(c.node, c.policy, Options{}).Lead(ctx)
		}
		for _, minutes := range []time.Duration{11, 1, 1, 65} {
			lead(minutes * time.Minute)
		}
		for minute, want := range map[time.Duration]float64{-1: 0, 0: 2, 9: 2, 11: 12, 22: 12, 24: 22, 32: 22, 34: 32, 54: 50, 64: 0} {
			d, err := decisionAt(c.node.Store, testScope, start.Add(minute*time.Minute))
			var got float64 // 0 without a stored decision
			if s := d.share("a"); s != nil {
				got = s.Percent
			}
			if err != nil || got != want {
				t.Errorf("minute %d: route a has %v percent of the traffic (error = %v), want %v", minute, got, err, want)
			}
		}
		lead(keepReplaced)
		if n := c.node.Store.RecordCount(spaceReplaced); n != 0 {
			t.Errorf("got %d archived decisions after 30 days, want 0", n)
		}
	})
}

// The decision has a third route, which the account can no longer use.
func TestPoorRouteDoesNotInheritTraffic(t *testing.T) {
	c := newTestController(t)
	old := Decision{Scope: testScope, Shares: []Share{{Route: "a", Percent: 2}, {Route: "b", Percent: 48}, {Route: "c", Percent: 50}}}
	if err := c.commit(t.Context(), replace(Decision{Scope: testScope}, old)); err != nil {
		t.Fatal(err)
	}
	m := &store.Message{Account: "bank", TemplateCode: "SMS_1", Params: "{}", Phone: "13800138000"}
	template, routes, err := c.policy.Load().TemplateAndRoutes(m)
	if err != nil {
		t.Fatal(err)
	}
	chooser, counts := &Chooser{Store: c.node.Store}, map[string]int{}
	for n := range store.Number(10_000) {
		if r := chooser.Prefer(routes, template, n, m.Phone); r != nil {
			counts[r.Name]++
		}
	}
	if counts["a"] < 300 || counts["b"] < 9500 {
		t.Errorf("messages by preferred route = %v, want about 400 for a and 9600 for b", counts)
	}
	next := decide(old, routes.Account.AllowedRoutes, map[string]*series{"a": {{failed: 100}}, "b": {{delivered: 100}}})
	if got := next.share("a").Percent; got != 2 {
		t.Errorf("share of the poor route after the update = %v, want 2", got)
	}
}

func TestExplainNamesASecondSMS(t *testing.T) {
	st := newTestController(t).node.Store
	d := current(st, testScope)
	m := journal.Timeline{Carrier: d.Carrier, Record: journal.Record{Number: 1, Account: d.Account, Template: d.Template}}
	notPreferred := map[string]string{"a": "b", "b": "a"}[d.routeOf(m.Number)]
	call := journal.Event{Step: store.StepCall.String(), Route: notPreferred, At: d.Since}
	for want, steps := range map[string][]journal.Event{
		Substitute: {call, {Why: store.ReasonSecondWay.String()}},
		SecondSMS:  {{Why: store.ReasonSecondOf.String()}, call},
	} {
		m.Steps = steps
		if got, err := Explain(st, m); err != nil || len(got) != 1 || got[0].Why != want {
			t.Errorf("Explain() = %+v, %v; want one choice with the reason %q", got, err, want)
		}
	}
}
