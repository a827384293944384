package clienttest

import (
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestHTTPResendKeepsRefAndSignature(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, app := StartFailing(t, 2)
		body := PlainSMSWith(`"ref":"private-1","sign":"速通银行","ttl":600`)
		app.Send(body).Is(200, 0)
		// The provider rejects the original message and the first resend.
		for range 2 {
			WantSMS(s, 0)
			Want(t, "resent messages", ResendFailed(s), 1)
		}
		WantSMS(s, 1)
		Want(t, "signature", s.Sim.Ledger()[0].Sign, "速通银行")
		app.Send(body).Is(200, 0)
		WantSMS(s, 1)
	})
}
