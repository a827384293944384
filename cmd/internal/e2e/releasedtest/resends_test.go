package releasedtest

import "time"

// resendAccounts lose all their messages at the carrier.
var resendAccounts = []account{
	{name: "shop", protocol: smpp34, keys: "templates: []", cases: failing},
}

// This validity_period is over before the resend.
const (
	shortValidity     = "000000000015000R"
	shortValidityTime = 15 * time.Second
)

// These texts have their own templates in the class notice.
const (
	passwordText   = "您的初始密码为Qh482913，请在登录页面输入。"
	shortLivedText = "您的交易码为Qh482913，3分钟内有效，请勿告知他人。"
)

func failing(g *traffic) {
	for _, text := range []string{orderText, codeText, "您的取件码是4829，请及时领取", passwordText, shortLivedText, "授权码771212，请勿告知他人"} {
		for _, validity := range []string{"", shortValidity, "000000020000000R"} {
			for _, form := range []string{whole, udh8} {
				c := g.add(text)
				c.form = form
				c.failure = "MOBILE_NOT_ON_SERVICE"
				c.fields.ValidityPeriod = validity
			}
		}
	}
}

func failAndResend(r *run) {
	r.round(func(to client, c *testCase) { to.submit(c, "submit") })
	time.Sleep(shortValidityTime)
	must(r.t, r.sim.SetFaults(nil))
	r.smppctl("resend", "--account", "shop", "--state", "failed", "--yes")
	r.settle()
	r.got.addLedger(r.sim.Ledger())
}
