package nodetest

import (
	"net/http"
	"testing"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
)

// startFailing starts a node and makes the given number of calls to the provider fail. It
// enables the account setting keep_texts, because a resend needs the stored text.
func startFailing(t *testing.T, failures int) (*System, application) {
	s := StartSystem(t, devAccounts(t, "shop, keep_texts: true"))
	s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL", Count: failures})
	return s, newApplication(s, "shop")
}

// resendFailed resends all failed messages, including earlier resends that have failed. It
// returns the number of resent messages.
func resendFailed(s *System) int {
	var result adminapi.Again
	s.importAll()
	s.mustRequest(http.MethodPost, "/v1/messages/resend", `{"state":"failed","copies":true}`, http.StatusOK, &result)
	return result.Count
}

func TestHTTPResendKeepsRefAndSignature(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, app := startFailing(t, 2)
		body := plainSMSWith(`"ref":"private-1","sign":"速通银行","ttl":600`)
		app.send(body).is(200, 0)
		// The provider rejects the original message and the first resend.
		for range 2 {
			wantSMS(s, 0)
			Want(t, "resent messages", resendFailed(s), 1)
		}
		wantSMS(s, 1)
		Want(t, "signature", s.Sim.Ledger()[0].Sign, "速通银行")
		app.send(body).is(200, 0)
		wantSMS(s, 1)
	})
}
