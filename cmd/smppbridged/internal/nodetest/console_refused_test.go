package nodetest

import (
	"strings"
	"testing"

	"smppbridge/smpp"
)

func TestOverviewCountsTheRefusalsOfAllNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		for i, account := range []string{"test", "otp", "otp"} {
			f.Nodes[i].Bind(account, smpp.Transmitter).submit("139", "您的验证码是1234，5分钟内有效，请勿泄露。")
		}
		s := f.Nodes[0]
		viewer := userAt(t, s.HTTPAddr.String())
		await := func(figure string) (page browsedPage) {
			t.Helper()
			s.Eventually(figure+" refusals on the overview", func() bool {
				page = viewer.browse(200, "/")
				return strings.Contains(page.html, `<a href="#reasons">`+figure+"<")
			})
			return page
		}
		list := await("3").submatch(`href="(/messages/refused[^"]*reason=bad_number[^"]*)"`)
		viewer.browse(200, strings.ReplaceAll(list, "&amp;", "&")).shows(`href="/accounts/test"`, `href="/accounts/otp"`)
		viewer.browse(200, "/messages/refused?before=1h").shows("No refused submit")
		viewer.browse(400, "/messages/refused?before=x")
		viewer.browse(200, "/templates/SMS_100000003").shows(`data-figure="accepted"`, `!data-figure="refused"`)

		f.Nodes[2].Stop()
		await("at least 2").shows("not counted: n3")
		f.Nodes[2].Start()
		await("3")
	})
}
