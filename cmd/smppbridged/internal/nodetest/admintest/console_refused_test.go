package admintest

import (
	"strings"
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestOverviewCountsTheRefusalsOfAllNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		for i, account := range []string{"test", "otp", "otp"} {
			f.Nodes[i].Bind(account, smpp.Transmitter).Submit("139", "您的验证码是1234，5分钟内有效，请勿泄露。")
		}
		s := f.Nodes[0]
		viewer := UserAt(t, s.HTTPAddr.String())
		await := func(figure string) (page BrowsedPage) {
			t.Helper()
			s.Eventually(figure+" refusals on the overview", func() bool {
				page = viewer.Browse(200, "/")
				return strings.Contains(page.HTML, `<a href="#reasons">`+figure+"<")
			})
			return page
		}
		list := await("3").Submatch(`href="(/messages/refused[^"]*reason=bad_number[^"]*)"`)
		viewer.Browse(200, strings.ReplaceAll(list, "&amp;", "&")).Shows(`href="/accounts/test"`, `href="/accounts/otp"`)
		viewer.Browse(200, "/messages/refused?before=1h").Shows("No refused submit")
		viewer.Browse(400, "/messages/refused?before=x")
		viewer.Browse(200, "/templates/SMS_100000003").Shows(`data-figure="accepted"`, `!data-figure="refused"`)

		f.Nodes[2].Stop()
		await("at least 2").Shows("not counted: n3")
		f.Nodes[2].Start()
		await("3")
	})
}
