package admintest

import (
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestConfirmationCountsThosePastTheirValidity(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t, "shop"))
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultReportFail, Code: "SP_UNKNOWN_ERROR"})
		app := NewApplication(s, "shop")
		for i, ttl := range []int{60, 60, 3600} {
			app.AwaitFinal(app.Send(fmt.Sprintf(`{"phone":"1390000000%d","content":"private","ttl":%d}`, i, ttl)).Is(200, 0).ID())
		}
		time.Sleep(time.Minute)
		s.ImportAll()
		_, operator := s.AddStaff()
		for lang, want := range map[string]string{"en": "2 skipped: the client&#39;s own validity period is over", "zh": "跳过 2 条：已超过客户端指定的有效期"} {
			user := operator.With("Accept-Language", lang)
			user.Browse(200, "/messages?account=shop&state=failed").Shows(want)
			user.Browse(200, "/messages/resend?account=shop", "", "").Shows(want)
		}
	})
}
