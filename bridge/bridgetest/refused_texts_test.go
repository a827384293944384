package bridgetest

import (
	"strings"
	"testing"
	"time"

	"smppbridge/smpp"
)

const refusedTextsPolicy = `
signatures: [测试]
templates:
  - {code: SMS_1, class: otp, text: "您的验证码是${code}，请勿泄露。", vars: {code: {kind: digits, min: 4, max: 6}}}
  - {code: SMS_2, class: notice, text: "订单${order}已经发货，注意查收。"}
  - {code: SMS_3, class: notice, text: "本期账单${amount}元，按时还款。"}
  - {code: SMS_4, class: notice, text: "通知：${content}", vars: {content: {max: 5}}}
routes: [{name: a1, endpoint: "127.0.0.1:1"}]
accounts:
  - {system_id: fallback, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_4}
  - {system_id: one, password_hash: "HASH", sign_name: 测试}
  - {system_id: two, password_hash: "HASH", sign_name: 测试}
`

func (r *rig) wantLogged(times int, line string) {
	r.t.Helper()
	if got := strings.Count(r.logs.String(), line); got != times {
		r.t.Errorf("matching log lines = %d, want %d; searched for: %s", got, times, line)
	}
}

func (e *esme) textRefused(text string) {
	e.r.t.Helper()
	e.submit(text)
	if h, _ := e.Expect(smpp.SubmitSMRespID); h.Status == smpp.StatusOK {
		e.r.t.Fatalf("text %q was accepted, want a refusal", text)
	}
}

// A refusal is logged once a minute for each combination of account, reason and template. The
// SMS text itself must not be logged. The texts contain the number 4711, and the test fixture
// fails if the log contains that number.
func TestRefusedTextIsLoggedOnceAMinute(t *testing.T) {
	inCatalog(t, refusedTextsPolicy, func(t *testing.T, r *rig, _ *fakeCatalogs) {
		for round, times := range []int{1, 1, 2} {
			for _, account := range []string{"one", "two"} {
				e := r.bind(account, smpp.Transmitter)
				for text, want := range map[string]string{
					"您的验证码是4711x，请勿泄露。": "variable_refused template_code=SMS_1 variable=code",
					"订单4711已经出库，注意查收。":  "no_template template_code=SMS_2",
					"本期账单4711元，尽快还款。":   "no_template template_code=SMS_3",
					"hello":             `no_template template_code=""`,
					"":                  "no_text",
				} {
					e.textRefused(text)
					r.wantLogged(times, `level=WARN msg="text refused" system_id=`+account+" reason="+want)
				}
				e.Close()
			}
			if got := r.metric("unmatched_total", "account=one", "reason=no_template"); int(got) != 3*(round+1) {
				t.Errorf("round %d: unmatched_total = %v, want 3 per round", round, got)
			}
			pass(31 * time.Second)
		}
	})
}

func TestRefusedLongTextIsLoggedAndCounted(t *testing.T) {
	for reason, parts := range map[string]uint8{"no_template": 2, "too_long": 100} {
		inCatalog(t, refusedTextsPolicy, func(t *testing.T, r *rig, _ *fakeCatalogs) {
			e := r.bind("one", smpp.Transmitter)
			for i := range parts {
				e.accepted("订单4711已经出库，注意查收。", sar(7, parts, i+1))
			}
			pass(5 * time.Second)
			r.wantLogged(1, `msg="text refused" system_id=one reason=`+reason+" template_code=SMS_2")
			if got := r.metric("unmatched_total", "account=one", "reason="+reason); got != 1 {
				t.Errorf("%s: unmatched_total = %v, want 1", reason, got)
			}
		})
	}
}

func TestRefusedTextNamesNearestBesideFallback(t *testing.T) {
	inCatalog(t, refusedTextsPolicy, func(_ *testing.T, r *rig, _ *fakeCatalogs) {
		r.bind("fallback", smpp.Transmitter).textRefused("订单4711已经出库，注意查收。")
		r.wantLogged(1, "reason=variable_refused template_code=SMS_4 variable=content nearest=SMS_2")
	})
}

func TestFloodOfRefusedTextsIsSampled(t *testing.T) {
	inCatalog(t, refusedTextsPolicy, func(t *testing.T, r *rig, _ *fakeCatalogs) {
		const text, line = "订单4711已经出库，注意查收。", " reason=no_template template_code=SMS_2"
		one, two := r.bind("one", smpp.Transmitter), r.bind("two", smpp.Transmitter)
		for range 300 {
			one.textRefused("hello")
		}
		one.textRefused(text)
		two.textRefused(text)
		r.wantLogged(0, "system_id=one"+line)
		r.wantLogged(1, "system_id=two"+line)
		pass(time.Second)
		one.textRefused(text)
		r.wantLogged(1, "system_id=one"+line)
		wantValue(t, "unmatched_total", r.metric("unmatched_total", "account=one", "reason=no_template"), 302)
	})
}
