package bridgetest

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/smpp"
	"smppbridge/store"
)

// bindReworded uses a template whose approved text lacks the client's ${serial}.
func bindReworded(r *rig, route string) *esme {
	r.putPolicy(`
signatures: [测试]
classes: {notice: {batch: 10, on_uncertain: resend}}
templates:
  - {code: SMS_2, class: notice, text: "no ${serial}: pay ${sum}", approved_text: "pay ${sum}", tencent: {id: 71, vars: [serial, sum]}, aliyun_intl: {id: SMS_72}}
routes:
  - {name: main, ` + route + `}
accounts:
  - {system_id: any, password_hash: "HASH", sign_name: 测试}
`)
	pass(4 * state.IdleScanInterval)
	return r.bind("any", smpp.Transmitter)
}

const chinaSite = `endpoint: "127.0.0.1:1"`

func TestOnlyTheChinaSiteLosesUnusedValues(t *testing.T) {
	const all = `{"serial":"K7","sum":"58"}`
	for route, want := range map[string]string{
		chinaSite:           `{"sum":"58"}`,
		"kind: aliyun-intl": all,
		"kind: tencent, credentials: qq, tencent: {app_id: 14}": all,
	} {
		inRig(t, func(t *testing.T, r *rig) {
			e := bindReworded(r, route)
			r.node.Decide(first[*store.Begin](refused, 1<<30))
			var last store.Number
			for _, phone := range []string{"13800138001", "13800138002", "13800138003"} {
				last = e.accepted("no K7: pay 58", func(m *smpp.SubmitSM) { m.DestinationAddr = phone })
			}
			stored, _, err := r.state.Store.Lookup(last)
			if err != nil || stored.Params != all {
				t.Errorf("%s: stored values = %s, error %v; want %s", route, stored.Params, err, all)
			}
			r.node.Decide(nil)
			pass(10 * time.Second)
			sent := 0
			for _, c := range r.api.called() {
				for _, to := range c.Recipients {
					wantValue(t, route, to.Params, want)
					sent++
				}
			}
			wantValue(t, "messages", sent, 3)
			wantValue(t, route+": a batch", len(r.api.called()) < 3, route == chinaSite)
		})
	}
}

func TestRecoveryFindsARewordedMessage(t *testing.T) {
	for content, calls := range map[string]int{"【测试】pay 58": 0, "【测试】pay 59": 1} {
		lost := &lostAPI{sent: func(int32) ([]provider.SentSMS, error) {
			found := provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", DoneAt: time.Now()}
			return []provider.SentSMS{{OutID: "sms-1-7", Template: "SMS_2", Content: content, Found: found}}, nil
		}}
		inRig(t, func(t *testing.T, r *rig) {
			e := bindReworded(r, chinaSite)
			r.node.Decide(first[*store.Begin](refused, 1<<30))
			e.accepted("no K7: pay 58")
			r.recover()
			r.node.Decide(nil)
			r.jump(40, 30*time.Second)
			wantValue(t, "calls beside "+content, len(r.api.called()), calls)
		}, func(c *bridge.Config) {
			lost.api = c.Sender.(*api)
			c.Sender = lost
		})
	}
}

// The row has no OutId and seems older than the call, so only its values tell whose it is.
func TestRewordedRowMayBeTheLostCall(t *testing.T) {
	for _, content := range []string{"【测试】pay 58", "【测试】pay 59"} {
		a := &datedAPI{api: new(api), content: content}
		a.send = func(c provider.Call) provider.Answer {
			if len(a.called()) > 1 {
				return goesWell(c)
			}
			return provider.Answer{Kind: store.OutcomeUncertain, Whole: true}
		}
		inRig(t, func(t *testing.T, r *rig) {
			e := bindReworded(r, chinaSite)
			pass(2 * time.Second)
			a.rowSent = time.Now().Add(-10 * time.Minute)
			e.accepted("no K7: pay 58")
			pass(12 * time.Minute)
			wantValue(t, "a second call beside "+content, len(a.called()) > 1, strings.HasSuffix(content, "59"))
		}, func(c *bridge.Config) { c.Sender = a })
	}
}
