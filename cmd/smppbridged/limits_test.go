package main

import (
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
)

// The node throttles submits beyond the account's burst limit. A restart does not reset the
// rate limiter.
func TestRateHolds(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t)
		count := func() (ok int) {
			c := s.bind("slow", smpp.Transceiver)
			for range 10 {
				switch st, _ := c.submit(phone, "private"); st {
				case smpp.StatusOK:
					ok++
				case smpp.StatusThrottled:
				default:
					t.Errorf("submit status = %v, want ESME_ROK or ESME_RTHROTTLED", st)
				}
			}
			c.Close()
			return ok
		}
		want(t, "accepted submits", count(), 5)
		s.restart()
		want(t, "accepted submits after a restart", count(), 0)
	})
}

// The setting "window" limits an account's unfinished messages. At the limit, submits get
// ESME_RMSGQFUL until a message reaches a final state.
func TestOpenWindowHolds(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t, func(o *node.Options) { o.Paused = true })
		c := s.bind("narrow", smpp.Transceiver)
		var ids []string
		for range 3 {
			ids = append(ids, c.mustSubmit(phone, "private"))
		}
		st, _ := c.submit(phone, "private")
		want(t, "status of the fourth submit", st, smpp.StatusMsgQFul)
		s.restart()
		c = s.bind("narrow", smpp.Transceiver)
		st, _ = c.submit(phone, "private")
		want(t, "submit status after a restart", st, smpp.StatusMsgQFul)
		s.Bridge.Resume()
		for _, id := range ids {
			c.receipt(id)
		}
		c.mustSubmit(phone, "private")
	})
}

// A restart does not reset the daily quota.
func TestDailyQuotaHolds(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t)
		c := s.bind("quota", smpp.Transceiver)
		for range 4 {
			c.mustSubmit(phone, "private")
		}
		s.restart()
		c = s.bind("quota", smpp.Transceiver)
		st, _ := c.submit(phone, "private")
		want(t, "status of the fifth submit", st, smpp.StatusThrottled)
	})
}

// A phone number gets at most one verification code per calendar minute, even across a restart.
// A second verification code normally waits for the next minute. Here it would expire before
// then, so it fails immediately.
func TestPhoneWindowHolds(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t)
		c := s.bind("otp", smpp.Transceiver)
		const text = "您的验证码是471153，5分钟内有效，请勿泄露。"
		want(t, "state of the first code", c.receipt(c.mustSubmit(phone, text)).State, smpp.StateDelivered)
		s.restart()
		c = s.bind("otp", smpp.Transceiver)
		id := c.mustSubmit(phone, text, func(m *smpp.SubmitSM) { m.ValidityPeriod = "000000000005000R" }) // 5 s
		want(t, "state of the second code", c.receipt(id).State, smpp.StateRejected)
		other := c.mustSubmit("13912345679", text)
		want(t, "state of a code to another phone", c.receipt(other).State, smpp.StateDelivered)
		want(t, "SMS sent", s.smsCount(phone), 1)
	})
}
