package clienttest

import (
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// The node throttles submits beyond the account's burst limit. A restart does not reset the
// rate limiter.
func TestRateHolds(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		count := func() (ok int) {
			c := s.Bind("slow", smpp.Transceiver)
			for range 10 {
				switch st, _ := c.Submit(Phone, "private"); st {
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
		Want(t, "accepted submits", count(), 5)
		s.Restart()
		Want(t, "accepted submits after a restart", count(), 0)
	})
}

// The setting "window" limits an account's unfinished messages. At the limit, submits get
// ESME_RMSGQFUL until a message reaches a final state.
func TestOpenWindowHolds(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.Paused = true })
		c := s.Bind("narrow", smpp.Transceiver)
		var ids []string
		for range 3 {
			ids = append(ids, c.MustSubmit(Phone, "private"))
		}
		st, _ := c.Submit(Phone, "private")
		Want(t, "status of the fourth submit", st, smpp.StatusMsgQFul)
		s.Restart()
		c = s.Bind("narrow", smpp.Transceiver)
		st, _ = c.Submit(Phone, "private")
		Want(t, "submit status after a restart", st, smpp.StatusMsgQFul)
		s.Bridge.Resume()
		for _, id := range ids {
			c.Receipt(id)
		}
		c.MustSubmit(Phone, "private")
	})
}

// A restart does not reset the daily quota.
func TestDailyQuotaHolds(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := s.Bind("quota", smpp.Transceiver)
		for range 4 {
			c.MustSubmit(Phone, "private")
		}
		s.Restart()
		c = s.Bind("quota", smpp.Transceiver)
		st, _ := c.Submit(Phone, "private")
		Want(t, "status of the fifth submit", st, smpp.StatusThrottled)
	})
}

// A phone number gets at most one verification code per calendar minute, even across a restart.
// A second verification code normally waits for the next minute. Here it would expire before
// then, so it fails immediately.
func TestPhoneWindowHolds(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := s.Bind("otp", smpp.Transceiver)
		const text = "您的验证码是471153，5分钟内有效，请勿泄露。"
		Want(t, "state of the first code", c.Receipt(c.MustSubmit(Phone, text)).State, smpp.StateDelivered)
		s.Restart()
		c = s.Bind("otp", smpp.Transceiver)
		id := c.MustSubmit(Phone, text, func(m *smpp.SubmitSM) { m.ValidityPeriod = "000000000005000R" }) // 5 s
		Want(t, "state of the second code", c.Receipt(id).State, smpp.StateRejected)
		other := c.MustSubmit("13912345679", text)
		Want(t, "state of a code to another phone", c.Receipt(other).State, smpp.StateDelivered)
		Want(t, "SMS sent", s.SMSCount(Phone), 1)
	})
}
