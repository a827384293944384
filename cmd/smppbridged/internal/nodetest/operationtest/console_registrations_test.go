package operationtest

import (
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/cmd/smppbridged/internal/problems/sitetest"
)

func TestConsoleShowsRefusedRegistration(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		if err := s.Sim.SetRegistration(aliyunsim.Registration{Account: aliyunsim.DevConfig().Accounts[0].Name,
			Sign: "阿里云测试", Carrier: "telecom", Status: aliyunsim.RegisterRefused, Reason: "资质不符<u>"}); err != nil {
			t.Fatal(err)
		}
		// At startup, the node asks the provider whether the carriers have registered each SMS
		// signature (sender name).
		s.Restart()
		AwaitProblem(s, "SignatureUnregistered", "")
		c := UserAt(t, s.HTTPAddr.String())
		c.Browse(200, "/templates").Shows("is not registered at a carrier", "China Telecom", ">registered<", ">rejected<", "资质不符", "!<u>", "!err=111")
		c.With("Accept-Language", "zh").Browse(200, "/templates").Shows("未完成运营商实名报备", "中国电信", "报备失败")
	})
}

// The catalog lists the signature as registered, so only the delivery report reveals the fault.
func TestUnregisteredPortIsAWarningForADay(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		isListed := func() bool {
			time.Sleep(time.Minute) // The node samples its metrics, and stores its problems.
			return ListsProblem(Decoded[adminapi.Problems](s, "/v1/problems"), "SignatureUnregistered", "")
		}
		playEvent(s, sitetest.Login, "")
		playEvent(s, sitetest.CarrierCode, "13900000001")
		s.HangUp()
		Want(t, "listed after another err", isListed(), false)

		playEvent(s, sitetest.Login, "")
		playEvent(s, sitetest.CarrierBlocks, "13900000002")
		playEvent(s, sitetest.Delivered, "13900000003")
		s.HangUp()
		Want(t, "listed after err 111", isListed(), true)
		user := UserAt(t, s.HTTPAddr.String())
		for _, path := range []string{"/", "/templates"} {
			page := user.Browse(200, path)
			page.Shows("In the last 24 hours, messages failed with err 111")
			list := page.Submatch(`href="([^"]*err=111[^"]*)">See the failed messages`)
			user.Browse(200, list).Shows("*0002", "!*0001", "!*0003")
		}

		s.StopFor(23 * time.Hour)
		Want(t, "listed after 23 hours", isListed(), true)
		s.StopFor(time.Hour)
		Want(t, "listed after a day", isListed(), false)
	})
}
