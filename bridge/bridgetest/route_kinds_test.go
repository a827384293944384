package bridgetest

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/smpp"
	"smppbridge/store"
)

const providersPolicy = `
signatures: [测试]
classes: {notice: {numbers: any}}
templates:
  - {code: SMS_1, class: notice, text: "pay ${sum} to ${name}", tencent: {id: 71, vars: [name, sum], signature: 腾讯}}
  - {code: SMS_2, class: notice, text: "hello ${name}", aliyun_intl: {id: SMS_72}}
  - {code: SMS_3, class: notice, text: "bye ${name}"}
routes:
  - {name: qq, kind: tencent, credentials: qq, tencent: {app_id: 14}, countries: ["+86"]}
  - {name: globe, kind: aliyun-intl, priority: 1, countries: ["+86", "+852"]}
  - {name: main, endpoint: "127.0.0.1:1", priority: 2, countries: ["+86", "+65"]}
accounts:
  - {system_id: any, password_hash: "HASH", sign_name: 测试}
`

func bindWithProviders(r *rig) *esme {
	r.putPolicy(providersPolicy)
	pass(4 * state.IdleScanInterval)
	return r.bind("any", smpp.Transmitter)
}

func TestEachKindGetsItsFormOfAMessage(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := bindWithProviders(r)
		for _, tt := range []struct{ text, phone, want string }{
			{"pay 5 to Li", "13800138000", "qq 71 腾讯 8613800138000 [Li 5]"},
			{"hello Li", "13800138000", "globe SMS_72 测试 8613800138000 [Li]"},
			{"bye Li", "13800138000", "main SMS_3 测试  []"},
			{"pay 5 to Li", "+85291234567", "globe pay 5 to Li"},
			{"bye Li", "+6591234567", "main SMS_3 测试  []"},
			{"bye Li", "+447700900123", "err 031"},
		} {
			before := len(r.api.called())
			n := e.accepted(tt.text, func(m *smpp.SubmitSM) { m.DestinationAddr = tt.phone })
			pass(time.Second)
			got := "err " + r.status(n).Err
			for _, c := range r.api.called()[before:] {
				to := c.Recipients[0]
				got = fmt.Sprintf("%s %s %s %s %v", c.Route, c.Template, to.SignName, to.International, to.Values)
				if to.Original != nil {
					got = c.Route + " " + to.Original.Text
				}
			}
			if got != tt.want {
				t.Errorf("%q to %s: result = %q, want %q", tt.text, tt.phone, got, tt.want)
			}
		}
	})
}

func TestCounterpartsAreNotBatched(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := bindWithProviders(r)
		for i := range 6 {
			e.accepted([]string{"pay 5 to Li", "hello Li"}[i%2], func(m *smpp.SubmitSM) {
				m.DestinationAddr, m.ScheduleDeliveryTime = fmt.Sprint(13800138000+i), "000000000010000R"
			})
		}
		pass(15 * time.Second)
		if got := len(r.api.called()); got != 6 {
			t.Errorf("got %d API calls, want 6", got)
		}
	})
}

// bizIDQuerier is a fake provider that answers status queries. To get the result "delivered", a
// query needs a BizID and a phone number with country code. A BizID is the id that the provider
// gave to the send request.
type bizIDQuerier struct{}

func (bizIDQuerier) Query(_ context.Context, q provider.Query) (provider.Found, error) {
	if q.BizID == "" || !strings.HasPrefix(q.International, "86") {
		return provider.Found{}, nil
	}
	return provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", DoneAt: q.Begun}, nil
}

func TestQuerierPollsByBizIDAndNeverCausesAResend(t *testing.T) {
	for lost, want := range map[bool]store.Ending{false: store.EndDelivered, true: store.EndUnknown} {
		inRig(t, func(t *testing.T, r *rig) {
			if lost {
				r.onCall(func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain} })
			}
			e := bindWithProviders(r)
			numbers := []store.Number{e.accepted("pay 5 to Li"), e.accepted("pay 6 to Li")}
			pass(time.Second)
			r.jump(20, 30*time.Second)
			for _, n := range numbers {
				if got, calls := r.status(n).Ending, len(r.api.called()); got != want || calls != 2 {
					t.Errorf("with lost=%v: Ending = %v, API calls = %d; want %v and 2", lost, got, calls, want)
				}
			}
		}, func(c *bridge.Config) { c.QuerierOf = func(string) provider.Querier { return bizIDQuerier{} } })
	}
}

// oneTemplateCatalogs fakes the providers' lists of approved templates. It maps each route name
// to the id of the route's only approved template.
type oneTemplateCatalogs map[string]string

func (c oneTemplateCatalogs) Catalog(_ context.Context, route string) (provider.Catalog, error) {
	return provider.Catalog{
		Templates:  []provider.CatalogTemplate{{Code: c[route], State: provider.AuditPassed}},
		Signatures: []provider.CatalogSignature{{Name: map[string]string{"qq": "腾讯", "main": "测试"}[route], State: provider.AuditPassed}},
	}, nil
}

func TestCatalogBlocksOnlyItsOwnProvider(t *testing.T) {
	for want, catalogs := range map[string]oneTemplateCatalogs{"qq": {"qq": "71", "main": "SMS_9"}, "main": {"qq": "79", "main": "SMS_1"}} {
		inRig(t, func(t *testing.T, r *rig) {
			bindWithProviders(r).accepted("pay 5 to Li")
			pass(time.Second)
			if calls := r.api.called(); len(calls) != 1 || calls[0].Route != want {
				t.Errorf("catalogs %v: calls = %v, want one call on route %s", catalogs, calls, want)
			}
		}, func(c *bridge.Config) { c.Catalog = catalogs })
	}
}

func TestRejectionByOneProviderFailsOver(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.onCall(func(c provider.Call) provider.Answer {
			if c.Route != "qq" {
				return goesWell(c)
			}
			return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "031", ProviderOnly: true}
		})
		e := bindWithProviders(r)
		numbers := e.submits("pay 5 to Li", 8)
		pass(500 * time.Millisecond)
		for _, n := range numbers {
			wantValue(t, "state after the rejection", r.status(n).State, store.StateSent)
		}
		wantValue(t, "circuit of the rejecting route", r.circuitOf("qq"), "closed")

		r.halt("route", "main", policy.PauseHold)
		n := e.accepted("pay 6 to Li")
		pass(5 * time.Second)
		r.letGo("route", "main")
		pass(10 * time.Second)
		wantValue(t, "state after the other route was resumed", r.status(n).State, store.StateSent)

		r.putPolicy(strings.Replace(providersPolicy, "system_id: any,", "system_id: any, route: qq,", 1))
		pass(time.Second)
		n = e.accepted("pay 7 to Li")
		pass(time.Second)
		wantValue(t, "final state without another provider", r.status(n).Ending, store.EndRejected)
	})
}
