package nodetest

import (
	"testing"
	"time"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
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
		s.restart()
		awaitProblem(s, "SignatureUnregistered", "")
		c := userAt(t, s.HTTPAddr.String())
		c.browse(200, "/templates").shows("is not registered at a carrier", "China Telecom", ">registered<", ">rejected<", "资质不符", "!<u>", "!err=111")
		c.with("Accept-Language", "zh").browse(200, "/templates").shows("未完成运营商实名报备", "中国电信", "报备失败")
	})
}

// The catalog lists the signature as registered, so only the delivery report reveals the fault.
func TestUnregisteredPortIsAWarningForADay(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		isListed := func() bool {
			time.Sleep(time.Minute) // The node samples its metrics, and stores its problems.
			return listsProblem(decoded[adminapi.Problems](s, "/v1/problems"), "SignatureUnregistered", "")
		}
		s.playEvent(sitetest.Login, "")
		s.playEvent(sitetest.CarrierCode, "13900000001")
		s.HangUp()
		Want(t, "listed after another err", isListed(), false)

		s.playEvent(sitetest.Login, "")
		s.playEvent(sitetest.CarrierBlocks, "13900000002")
		s.playEvent(sitetest.Delivered, "13900000003")
		s.HangUp()
		Want(t, "listed after err 111", isListed(), true)
		user := userAt(t, s.HTTPAddr.String())
		for _, path := range []string{"/", "/templates"} {
			page := user.browse(200, path)
			page.shows("In the last 24 hours, messages failed with err 111")
			list := page.submatch(`href="([^"]*err=111[^"]*)">See the failed messages`)
			user.browse(200, list).shows("*0002", "!*0001", "!*0003")
		}

		s.stopFor(23 * time.Hour)
		Want(t, "listed after 23 hours", isListed(), true)
		s.stopFor(time.Hour)
		Want(t, "listed after a day", isListed(), false)
	})
}
