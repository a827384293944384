package bridgetest

import (
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// classPolicy is a format string for a policy with two template classes, "promotion" and "own".
// The format argument is the YAML settings of both classes.
const classPolicy = `
signatures: [测试]
classes: {promotion: {%[1]s}, own: {%[1]s}}
templates:
  - {code: SMS_1, class: own, text: "知${content}"}
  - {code: SMS_2, class: promotion, text: "推${content}"}
routes: [{name: main, endpoint: "127.0.0.1:1"}]
accounts: [{system_id: any, password_hash: "HASH", sign_name: 测试}]
`

// inClass runs f twice under classPolicy. The argument "keys" holds the class settings, and
// "at" is the starting time of day in UTC+8. In the first run, submit sends each text in one
// submit_sm. In the second run, submit sends two parts and returns the store.Number of the
// joined message.
func inClass(t *testing.T, name, keys string, at time.Duration, f func(t *testing.T, r *rig, submit submitText)) {
	for _, parts := range []bool{false, true} {
		t.Run(fmt.Sprintf("%s/parts=%v", name, parts), func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.putPolicy(fmt.Sprintf(classPolicy, keys))
				r.jump(1, r.node.Now().Truncate(24*time.Hour).Add(40*time.Hour+at).Sub(r.node.Now()))
				e := r.bind("any", smpp.Transmitter)
				var ref uint16
				f(t, r, func(text string, change ...func(*smpp.SubmitSM)) (n store.Number) {
					defer pass(time.Second)
					if !parts {
						return e.accepted(text+"hello", change...)
					}
					ref++
					for i, part := range []string{text, "你好"} {
						n = e.accepted(part, append(change, func(m *smpp.SubmitSM) {
							m.ESMClass = smpp.ESMClassUDHI
							m.ShortMessage = string(smpp.Concat{Ref: ref, Total: 2, Seq: uint8(i + 1)}.AppendUDH(nil)) + m.ShortMessage
						})...)
					}
					pass(time.Second)
					return r.status(n).Whole
				})
			}, func(c *bridge.Config) { c.Session.EnquireLink = 10000 * time.Hour })
		})
	}
}

type submitText func(text string, change ...func(*smpp.SubmitSM)) store.Number

// wantAfter advances the clock by "wait". Message n must stay queued until shortly before the
// end, and then have the state "want".
func (r *rig) wantAfter(n store.Number, wait time.Duration, want string) {
	r.t.Helper()
	stands := func() string {
		switch st := r.status(n); {
		case st.Action.Sends():
			return "waits"
		case st.Ending == store.EndRejected:
			return "rejected " + st.Err
		case st.Ending == store.EndExpired:
			return "expired " + st.Err
		default:
			return st.State.String()
		}
	}
	if wait > 0 {
		r.jump(1, wait-30*time.Second)
		if got := stands(); got != "waits" {
			r.t.Fatalf("shortly before %v: message state = %q, want \"waits\"", wait, got)
		}
		r.jump(2, 15*time.Second)
	}
	if got := stands(); got != want {
		r.t.Errorf("after %v: message state = %q, want %q", wait, got, want)
	}
}

func TestPhoneLimitEndsMessageThatCannotWait(t *testing.T) {
	limits := func(minute, hour, day int) string {
		return fmt.Sprintf("phone_limits: [{per: minute, limit: %d}, {per: hour, limit: %d}, {per: day, limit: %d}], ", minute, hour, day)
	}
	for _, tt := range []struct {
		name, keys string
		wait       time.Duration
		want       string
	}{
		{"minute", limits(1, 5, 9) + "validity: 20s", 0, "rejected 038"},
		{"hour", limits(1, 1, 9) + "validity: 5m", 0, "rejected 039"},
		{"day", limits(1, 1, 1) + "validity: 5m, urgent: true", 0, "rejected 040"},
		{"alarm", limits(9, 9, 1) + "validity: 24h, batch: 100", 0, "rejected 040"},
		{"limit ends outside the sending hours", limits(1, 1, 9) + `validity: 2h, hours: "08:00-13:00", off_hours: count`, 0, "rejected 039"},
		{"next minute", limits(1, 5, 9) + "validity: 5m", time.Minute, "sent"},
		{"next day", limits(1, 1, 1) + "validity: 25h", 24 * time.Hour, "sent"},
		{"on_limit", limits(1, 1, 9) + "validity: 59m50s, on_limit: wait", time.Hour, "expired 117"},
		{"expiry long before the limit ends", limits(1, 1, 1) + "validity: 59m50s, on_limit: wait", time.Hour, "expired 117"},
	} {
		inClass(t, tt.name, tt.keys, 12*time.Hour, func(t *testing.T, r *rig, submit submitText) {
			r.wantAfter(submit("知"), 0, "sent")
			pass(3 * time.Second)
			n := submit("知")
			r.wantAfter(submit("知", to(7)), 0, "sent")
			r.wantAfter(n, tt.wait, tt.want)
		})
	}
}

func TestRefusedMessageWaitsOnlyIfItCanBeSent(t *testing.T) {
	const h = time.Hour
	limit := provider.Answer{Kind: store.OutcomeRetry, Err: "039", After: h, LimitEnding: store.EndRejected}
	unknown := provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Code: "other", Err: "199"}
	number := provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Code: "isv.MOBILE_NUMBER_ILLEGAL", Err: "033"}
	for _, tt := range []struct {
		name, keys, text string
		answer           provider.Answer
		at, wait         time.Duration
		want             string
	}{
		{"message expires before the limit ends", "validity: 5m", "知", limit, 12 * h, 0, "rejected 039"},
		{"limit ends before the message expires", "", "知", limit, 12 * h, h, "sent"},
		{"on_limit", "validity: 1h, on_limit: wait", "知", limit, 12 * h, h, "expired 039"},
		{"promotion in the evening", "", "推", unknown, 20 * h, 12 * h, "sent"},
		{"promotion with a short validity", "validity: 1h", "推", unknown, 3 * h, 5 * h, "sent"},
		{"promotion with late hours", `hours: "10:00-22:00"`, "推", unknown, 21 * h, 13 * h, "sent"},
		{"the API's clock is behind", "", "推", unknown, 8 * h, 2 * time.Minute, "sent"},
		{"promotion by day", "", "推", unknown, 12 * h, 0, "rejected 199"},
		{"promotion to a bad number", "", "推", number, 22 * h, 0, "rejected 033"},
		{"notice at night", "", "知", unknown, 22 * h, 0, "rejected 199"},
		{"off_hours", "off_hours: count", "推", unknown, 22 * h, 0, "rejected 199"},
	} {
		inClass(t, tt.name, tt.keys, tt.at, func(t *testing.T, r *rig, submit submitText) {
			r.onCall(func(c provider.Call) provider.Answer {
				if len(r.api.called()) == 1 {
					return tt.answer
				}
				return goesWell(c)
			})
			r.wantAfter(submit(tt.text), tt.wait, tt.want)
		})
	}
}

func TestValidityReachesTheNextHours(t *testing.T) {
	const hours, evening, night = `hours: "10:00-19:00", `, 19*time.Hour + 30*time.Minute, 14*time.Hour + 30*time.Minute
	for _, tt := range []struct {
		name, keys, period, schedule string
		wait                         time.Duration
		want                         string
	}{
		{name: "default", wait: night, want: "sent"},
		{name: "scheduled for the next evening", schedule: "000001000000000R", wait: 24*time.Hour + night, want: "sent"},
		{name: "validity_period", period: "000000020000000R", want: "rejected 095"},
		{name: "urgent", keys: "urgent: true", want: "rejected 095"},
		{name: "both keys", keys: "off_hours: count, on_limit: wait", wait: 12 * time.Hour, want: "expired 117"},
	} {
		inClass(t, tt.name, hours+tt.keys, evening, func(t *testing.T, r *rig, submit submitText) {
			n := submit("推", func(m *smpp.SubmitSM) { m.ValidityPeriod, m.ScheduleDeliveryTime = tt.period, tt.schedule })
			r.wantAfter(n, tt.wait, tt.want)
		})
	}
	inClass(t, "still queued when the sending hours end", hours, 18*time.Hour, func(t *testing.T, r *rig, submit submitText) {
		r.Pause()
		n := submit("推")
		r.jump(1, time.Hour)
		r.Resume()
		r.wantAfter(n, 15*time.Hour, "sent")
	})
}

// The test exceeds the daily limit of a phone number. Excess messages wait for the next day, up
// to that day's limit. The bridge rejects further messages immediately.
func TestWaitingMessagesUseUpTheNextDay(t *testing.T) {
	inClass(t, "storm", "phone_limits: [{per: day, limit: 2}]", 12*time.Hour, func(t *testing.T, r *rig, submit submitText) {
		r.wantAfter(submit("知"), 0, "sent")
		r.jump(1, 3*time.Hour)
		r.wantAfter(submit("知"), 0, "sent")
		first := submit("知")
		// The message "first" has reserved the next allowed send. This message would expire
		// before the limit allows another send.
		r.wantAfter(submit("知"), 0, "rejected 040")
		r.jump(1, time.Hour)
		second := submit("知")
		r.wantAfter(submit("知"), 0, "rejected 040")
		r.jump(1, 21*time.Hour)
		r.wantAfter(first, 0, "sent")
		r.wantAfter(second, 0, "waits")
		r.jump(1, 2*time.Hour+time.Minute)
		r.wantAfter(second, 0, "sent")
	})
}

func TestBatchRefusedAtNightIsSentInTheMorning(t *testing.T) {
	inClass(t, "batch", "", 22*time.Hour, func(t *testing.T, r *rig, submit submitText) {
		morning := r.node.Now().Add(10*time.Hour - time.Minute)
		r.onCall(func(c provider.Call) provider.Answer {
			if r.node.Now().After(morning) {
				return goesWell(c)
			}
			return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Code: "other", Err: "199", Whole: len(c.Recipients) == 1}
		})
		r.Pause()
		numbers := []store.Number{submit("推", to(1)), submit("推", to(2)), submit("推", to(3))}
		r.Resume()
		pass(2 * time.Second)
		r.wantAfter(numbers[0], 0, store.StateUncertain.String())
		r.jump(7, time.Minute)
		r.wantAfter(numbers[0], 0, "waits")
		r.jump(1, 10*time.Hour)
		for _, n := range numbers {
			r.wantAfter(n, 0, "sent")
		}
	})
}
