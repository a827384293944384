package nodetest

import (
	"testing"

	"smppbridge/bridge/aliyun/aliyunsim"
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
		c.browse(200, "/templates").shows("is not registered at a carrier", "China Telecom", ">registered<", ">rejected<", "资质不符", "!<u>")
		c.with("Accept-Language", "zh").browse(200, "/templates").shows("未完成运营商实名报备", "中国电信", "报备失败")
	})
}
