package bridgetest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
)

const countryPolicy = `
signatures: [测试]
templates:
  - {code: SMS_1, class: otp, numbers: %[1]s, text: "码${code}", tencent: {id: 71}, aliyun_intl: {id: SMS_71}}
  - {code: SMS_2, class: notice, numbers: %[1]s, text: "hello ${name}", tencent: {id: 72}}
routes:
  - {name: qq, kind: tencent, credentials: qq, tencent: {app_id: 14}}
  - {name: globe, kind: aliyun-intl, priority: 1}
accounts:
  - {system_id: any, password_hash: "HASH", sign_name: 测试, ton_1: %[2]s, second_way: 20s, keep_texts: true}
`

// Each scene submits a message to a number that is valid in two countries. It then applies a
// policy that reads the number as a phone in the other country.
func TestPolicyChangeNeverChangesTheCountry(t *testing.T) {
	china, america := fmt.Sprintf(countryPolicy, "any", "national"), fmt.Sprintf(countryPolicy, "international", "international")
	phone := number(twoCountries)
	for _, scene := range []struct {
		name  string
		calls int
		play  func(r *rig, e *esme, changePolicy func())
	}{
		{"no change", 2, func(_ *rig, e *esme, _ func()) { e.accepted("码1234", phone) }},
		{"waiting short and long messages", 0, func(r *rig, e *esme, changePolicy func()) {
			r.Pause()
			e.accepted("码1234", phone)
			e.accepted("码56", phone, sar(1, 2, 1))
			e.accepted("78", phone, sar(1, 2, 2))
			changePolicy()
			r.Resume()
		}},
		{"waiting second SMS", 1, func(r *rig, e *esme, changePolicy func()) {
			r.halt("route", "globe", policy.PauseHold)
			e.accepted("码1234", phone)
			pass(22 * time.Second)
			changePolicy()
			r.letGo("route", "globe")
		}},
		{"resend", 1, func(r *rig, e *esme, changePolicy func()) {
			n := e.failed("hello Li", phone)
			changePolicy()
			r.wantResend(operator.AgainOptions{}, "0 map[other_number:1] map[]", n)
		}},
	} {
		for want, policies := range map[string][2]string{"86" + twoCountries: {china, america}, twoCountries: {america, china}} {
			t.Run(scene.name+" to "+want, func(t *testing.T) {
				inRig(t, func(t *testing.T, r *rig) {
					r.putPolicy(policies[0])
					pass(10 * time.Second)
					scene.play(r, r.bind("any", smpp.Transmitter), func() { r.putPolicy(policies[1]); pass(time.Second) })
					pass(25 * time.Second)
					got := r.order(func(c provider.Call) string { return "+" + c.Recipients[0].International })
					wantValue(t, "recipients of the API calls", got, strings.Repeat("+"+want, scene.calls))
				})
			})
		}
	}
}
