package bridgetest

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A cap limits the number of messages per minute, hour or day. capsPolicy has one global cap.
// Its other caps apply to a phone prefix, a template or an ESME account. The account "limited"
// also has a daily quota.
var capsPolicy = strings.NewReplacer("notice: {", "notice: {numbers: any, ", "accounts:\n", `caps:
  - {name: ample, per: day, limit: 1000}
  - {name: abroad, prefix: "+44", per: day, limit: 3}
  - {name: codes, template: SMS_1, per: hour, limit: 2}
  - {name: mobile, prefix: "86139", account: keep, per: minute, limit: 2}
accounts:
  - {system_id: limited, password_hash: "HASH", sign_name: 测试, templates: [SMS_2], daily_quota: 1, window: 100}
`).Replace(promisePolicy)

func inCaps(t *testing.T, f func(*testing.T, *rig), change ...func(*bridge.Config)) {
	t.Helper()
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(capsPolicy)
		pass(time.Second)
		now := r.node.Now()
		// Move the clock to 10:00 in UTC+8, because daily caps reset at midnight in that zone.
		r.node.Ahead.Add(int64(now.Truncate(24 * time.Hour).Add(26 * time.Hour).Sub(now)))
		f(t, r)
	}, append(change, func(c *bridge.Config) { c.Paused, c.Session.EnquireLink = true, 10000*time.Hour })...)
}

// number returns an option that sets an international destination.
func number(addr string) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.DestAddrTON, m.DestinationAddr = 1, addr }
}

// statusOf submits a text and returns the command_status of the response.
func (e *esme) statusOf(text string, change ...func(*smpp.SubmitSM)) smpp.Status {
	e.r.t.Helper()
	e.submit(text, change...)
	h, _ := e.Expect(smpp.SubmitSMRespID)
	return h.Status
}

// TestCaps checks that a cap refuses messages once its limit is reached. Messages that do not
// match the cap are still accepted. A cap resets at the start of each minute, hour or day in
// UTC+8.
func TestCaps(t *testing.T) {
	const code = "您的验证码是4711。"
	reg := prometheus.NewRegistry()
	inCaps(t, func(t *testing.T, r *rig) {
		one, other, codes := r.bind("keep", smpp.Transmitter), r.bind("any", smpp.Transmitter), r.bind("otp", smpp.Transmitter)
		check := func(e *esme, text, to string, want smpp.Status) {
			t.Helper()
			wantValue(t, "response status", e.statusOf(text, number(to)), want)
		}
		check(one, "hello", "447700900001", smpp.StatusOK)
		check(other, "hello", "447700900002", smpp.StatusOK)
		check(one, "hello", "+447700900003", smpp.StatusOK)
		check(other, "hello", "447700900004", smpp.StatusThrottled)
		check(one, "hello", "00447700900001", smpp.StatusThrottled)
		check(other, "hello", "4572000001", smpp.StatusOK) // no cap limits this country

		check(codes, code, "13800000001", smpp.StatusOK)
		check(codes, code, "13800000002", smpp.StatusOK)
		check(codes, code, "13800000003", smpp.StatusThrottled)
		check(other, "hello", "13800000003", smpp.StatusOK) // the cap "codes" does not apply to this template

		check(one, "hello", "13900000001", smpp.StatusOK)
		check(one, "hello", "8613900000002", smpp.StatusOK)
		check(one, "hello", "13900000003", smpp.StatusThrottled)
		check(one, "hello", "13800000003", smpp.StatusOK)   // the cap "mobile" does not apply to this prefix
		check(other, "hello", "13900000003", smpp.StatusOK) // the cap "mobile" does not apply to this account

		r.jump(1, time.Minute)
		check(one, "hello", "13900000003", smpp.StatusOK)
		check(codes, code, "13800000003", smpp.StatusThrottled)
		r.jump(1, time.Hour)
		check(codes, code, "13800000003", smpp.StatusOK)
		check(one, "hello", "447700900001", smpp.StatusThrottled)
		r.jump(14, time.Hour) // past midnight in UTC+8
		check(one, "hello", "447700900001", smpp.StatusOK)

		page := metricsPage(t, reg)
		for _, want := range []string{`{cap="ample"} 0`, `{cap="abroad"} 3`, `{cap="codes"} 2`, `{cap="mobile"} 1`} {
			if !strings.Contains(page, "smppbridge_bridge_caps_refused_total"+want+"\n") {
				t.Errorf("missing metric line: %s", want)
			}
		}
	}, func(c *bridge.Config) { c.Registerer = reg })
}

// TestCapBesideLimits submits messages that exceed the account's daily quota. These refused
// messages must not count against a cap.
func TestCapBesideLimits(t *testing.T) {
	reg := prometheus.NewRegistry()
	inCaps(t, func(t *testing.T, r *rig) {
		e, other := r.bind("limited", smpp.Transmitter), r.bind("any", smpp.Transmitter)
		var got []smpp.Status
		for range 3 { // the account's quota is 1
			got = append(got, e.statusOf("hello", number("447700900001")))
		}
		for range 3 { // the cap "abroad" has room for 2 more messages
			got = append(got, other.statusOf("hello", number("447700900001")))
		}
		want := []smpp.Status{smpp.StatusOK, smpp.StatusThrottled, smpp.StatusThrottled, smpp.StatusOK, smpp.StatusOK, smpp.StatusThrottled}
		for i := range want {
			if got[i] != want[i] {
				t.Errorf("submit %d: status = %v, want %v", i, got[i], want[i])
			}
		}
		if page := metricsPage(t, reg); !strings.Contains(page, `caps_refused_total{cap="abroad"} 1`+"\n") {
			t.Error("caps_refused_total for the cap \"abroad\" is not 1")
		}
	}, func(c *bridge.Config) { c.Registerer = reg })
}

// TestCapOfMulti checks that a cap refuses only the excess destinations of a submit_multi.
func TestCapOfMulti(t *testing.T) {
	inCaps(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transmitter)
		st, resp := e.multi(submitMulti("hello", "447700900001", "13900000001", "447700900002", "447700900003", "447700900004", "13900000002"))
		if st != smpp.StatusOK || len(resp.Failed) != 1 || resp.Failed[0].Addr != "447700900004" || resp.Failed[0].Status != smpp.StatusThrottled {
			t.Errorf("status = %v, refused destinations = %+v; want ESME_ROK and one throttled destination", st, resp.Failed)
		}
	})
}

// TestCapOverNodes submits to three nodes while leaders change and Raft proposals are lost. In
// total, the nodes must accept exactly as many messages as the cap allows. The messages in a
// retried proposal must count only once.
func TestCapOverNodes(t *testing.T) {
	inStorm(t, func(t *testing.T, s *storm) {
		const limit = 40
		s.putPolicy(strings.Replace(promisePolicy, "accounts:\n", "caps: [{name: all, per: day, limit: 40}]\naccounts:\n", 1))
		pass(time.Second)
		s.bindAll("any")
		var accepted []store.Number
		for range 24 {
			numbers, others := s.submitAll("hello", s.trouble)
			accepted = append(accepted, numbers...)
			for _, st := range others {
				if st != smpp.StatusThrottled || len(accepted) < limit-3 {
					t.Fatalf("unexpected status %v after %d accepted messages", st, len(accepted))
				}
			}
			pass(200 * time.Millisecond)
		}
		if len(accepted) != limit {
			t.Errorf("%d messages accepted, want %d", len(accepted), limit)
		}
	})
}
