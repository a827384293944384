package bridgetest

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

const numbersPolicy = `
signatures: [测试]
classes:
  notice: {phone_limits: [], cost: 0.5}
templates:
  - {code: SMS_1, class: notice, text: "家${v}"}
  - {code: SMS_2, class: international, text: "to ${v}", vars: {v: {kind: free}}}
  - {code: SMS_3, class: notice, numbers: any, text: "哪${v}", vars: {v: {kind: free}}}
  - {code: SMS_4, class: international, numbers: mainland, text: "内${v}"}
routes:
  - {name: main, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: any, password_hash: "HASH", sign_name: 测试}
  - {system_id: hongkong, password_hash: "HASH", sign_name: 测试, country_code: "852"}
`

// TestNumbersOfJoinedMessages sends a long message whose template is not allowed for the
// destination. The parts are accepted, because the template is known only after reassembly. The
// reassembled message must be rejected.
func TestNumbersOfJoinedMessages(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(numbersPolicy)
		pass(time.Second)
		e := r.bind("any", smpp.Transmitter)
		e.accepted("", raw(0, "to "), udh8(7, 2, 1))
		e.accepted("", raw(0, "home"), udh8(7, 2, 2))
		pass(2 * time.Second)
		rejected := 0
		for n := store.Number(1); int(n) <= r.stored(); n++ {
			if st := r.status(n); st.Ending == store.EndRejected && st.Err == "090" {
				rejected++
			}
		}
		if rejected == 0 || len(r.api.called()) != 0 {
			t.Errorf("rejected messages = %d, API calls = %d; want at least 1 and 0", rejected, len(r.api.called()))
		}
	})
}

// The metrics segments_total and cost_total include only the messages that the provider's API
// accepted.
func TestSegmentsAreCounted(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(numbersPolicy)
		pass(time.Second)
		r.onCall(func(c provider.Call) provider.Answer {
			if strings.Contains(c.Recipients[0].Params, "no") {
				return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "051", Whole: true}
			}
			return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^" + c.OutID}
		})
		e := r.bind("any", smpp.Transmitter)
		e.accepted("家x")
		e.accepted("哪" + strings.Repeat("x", 100))
		e.accepted("家no")
		pass(time.Second)
		count := func(code string) (segments, cost float64) {
			return r.metric("segments_total", "account=any", "template="+code), r.metric("cost_total", "account=any", "template="+code)
		}
		if segments, cost := count("SMS_1"); segments != 1 || cost != 0.5 {
			t.Errorf("SMS_1: segments = %v, cost = %v; want 1 and 0.5", segments, cost)
		}
		if segments, cost := count("SMS_3"); segments != 2 || cost != 1 {
			t.Errorf("SMS_3: segments = %v, cost = %v; want 2 and 1", segments, cost)
		}
	})
}

// TestWhyTextsAreRefused checks that the reason for a refusal appears in a metric and in the
// log. The log must not contain the SMS text.
func TestWhyTextsAreRefused(t *testing.T) {
	var out bytes.Buffer
	log := slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelDebug}))
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(numbersPolicy + "refuse_traditional: true\n")
		pass(time.Second)
		e := r.bind("any", smpp.Transmitter)
		for _, tt := range []struct{ text, reason string }{
			{"別處", "no_template"}, {"家🙂", "bad_character"}, {"家【甲】乙", "bad_character"}, {"家http://a.cn", "bad_character"},
			{"家10.0.0.1", "bad_character"}, {"家訂單", "bad_character"}, {"家" + strings.Repeat("长", 36), "variable_refused"},
			{"【别的】家甲", "unknown_signature"},
		} {
			before := r.metric("unmatched_total", "account=any", "reason="+tt.reason)
			out.Reset()
			wantValue(t, "status of "+tt.text, e.statusOf(tt.text), smpp.StatusInvDftMsgID)
			if got := r.metric("unmatched_total", "account=any", "reason="+tt.reason) - before; got != 1 {
				t.Errorf("%s: unmatched_total for reason %s did not increase by 1", tt.text, tt.reason)
			}
			if line := out.String(); !strings.Contains(line, tt.reason) || !strings.Contains(line, "system_id=any") ||
				strings.Contains(line, tt.text) || strings.Contains(line, "13800") {
				t.Errorf("%s: log = %q, want the reason and account but no text or phone number", tt.text, line)
			}
		}
	}, func(c *bridge.Config) { c.Log = log })
}
