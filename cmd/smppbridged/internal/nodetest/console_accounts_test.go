package nodetest

import (
	"bytes"
	"fmt"
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
)

// submatch matches a regular expression against the page. It returns the first capture group,
// with HTML entities decoded.
func (p browsedPage) submatch(pattern string) string {
	p.t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(p.html)
	if match == nil {
		p.t.Fatalf("%s does not match %s:\n%s", p.Request.URL, pattern, p.html)
	}
	return html.UnescapeString(match[1])
}

func TestConsoleAccountActions(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c, esme := userAt(t, s.HTTPAddr.String()), s.Bind("test", smpp.Transceiver)
		c.browse(200, "/accounts/test").submit(303, "Pause test", "reason", "<u>spam").leadsTo("/accounts/test")
		esme.MustSubmit(Phone, "private")
		p := c.browse(200, "/accounts/test")
		p.shows("Account test is paused", "&lt;u&gt;spam", "Resume test", "Cancel 1 message<", "transceiver", "accepted and wait")
		Want(t, "first account", c.browse(200, "/accounts").submatch(`"row"><a href="/accounts/(\w+)`), "test")

		counted := s.Cluster.Now().UnixMilli()
		s.Eventually("the clock advances by a millisecond", func() bool { return s.Cluster.Now().UnixMilli() > counted })
		later := esme.MustSubmit(Phone, "private")
		p.submit(400, "Cancel 1", "confirm", "2")
		p.submit(400, "Cancel 1", "confirm", "1", "before", "0001-01-01T00:00:00Z")
		c.browse(200, "/accounts/test").shows("Cancel 2 messages")
		p.submit(303, "Cancel 1", "confirm", "1").leadsTo("/accounts/test?cancelled=1")
		c.browse(200, "/accounts/test?cancelled=1").shows("1 message was cancelled.")

		p.submit(303, "Record 1 minute")
		c.browse(200, "/accounts/otp").shows("!Recording until")
		c.browse(409, "/accounts/otp/record", "submit", "").shows("already recording")
		// Two console users may resume the same account, so the second request must succeed too.
		for range 2 {
			p.submit(303, "Resume test")
		}
		esme.Receipt(later)
		Want(t, "sent messages", s.SMSCount(Phone), 1)
		c.expect(200, "DELETE /v1/trace")
		p = c.browse(200, "/accounts/test")
		p.shows("Pause test", "!spam")
		c.browse(200, p.submatch(`href="(/v1/trace/file.*?)"`)).shows("!" + Phone)
		c.browse(200, "/audit?since=1h").shows("seconds=60 system_id=test<")
		c.expect(202, `POST /v1/trace {"system_id":"test","unmasked":true}`)
		c.browse(200, "/accounts/test").shows("!Recording until", "!/v1/trace/file")
		p.submit(303, "Pause test", "mode", "refuse")
		status, _ := esme.submit(Phone, "private")
		Want(t, "status of a paused account's submit", status, smpp.StatusThrottled)
		c.browse(200, "/accounts/quota").shows("Messages today")
		c.browse(200, "/accounts/slow").shows("0.01 messages a second")
		c.browse(404, "/accounts/%3Cu%3E").shows("&lt;u&gt;", "!<u>")
	})
}

func TestConsoleAccountListWithoutJournal(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		const odd = "<u>/a?b#%"
		s := StartSystem(t, func(o *node.Options) {
			o.Journal.Enabled = false
			hash := hashOf(t, password)
			for i := range 100 {
				o.Policy = fmt.Appendf(o.Policy, "  - {system_id: %q, password_hash: %q}\n", fmt.Sprint(odd, i), hash)
			}
		})
		c, path := userAt(t, s.HTTPAddr.String()), "/accounts/"+url.PathEscape(odd+"0")
		p := c.browse(200, "/accounts")
		p.shows("100 of 105", "cannot be counted", path, "!<u>")
		Want(t, "rows", strings.Count(p.html, `scope="row"`), 100)
		c.browse(200, "/accounts?name=QUO").shows("/accounts/quota", "!"+path)
		c.browse(303, "/pause", "kind", "account", "name", odd+"0").leadsTo(path)
		c.browse(200, path).shows("Resume…", "!<u>")
		c.browse(303, "/resume", "kind", "account", "name", odd+"0")
		c.browse(200, path).shows("Pause…")
		c.browse(200, "/templates/SMS_100000001").shows("cannot be counted", "and 81 more")
		c.browse(200, "/").shows("The counts are not available", "<b>Nodes</b>", "!All is well", "!No message was accepted", "!No failure")
	})
}

func TestConsoleTemplates(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		const path = "/templates/SMS_100000003"
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: test,"), []byte("system_id: test, keep_texts: true,"), 1)
		})
		c, esme := userAt(t, s.HTTPAddr.String()), s.Bind("test", smpp.Transceiver)
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL", Count: 1})
		for _, text := range []string{"private", "private too"} { // An equal text would count as sent again.
			esme.Receipt(esme.MustSubmit(Phone, text))
		}
		s.importAll()
		c.browse(200, path).shows("50.0% delivered", "<var>${content}</var>", "/accounts/test", "!/accounts/otp", "err=033")
		c.with("Accept-Language", "zh").browse(200, path).shows("送达率 50.0%")
		Want(t, "first template", c.browse(200, "/templates").submatch(`"under"><a href="(.*?)"`), path)
		c.browse(404, "/templates/SMS_1")

		p := c.browse(200, path+"/resend")
		c.browse(200, path+"/resend?err=101").shows("0 failed messages can")
		c.browse(200, "/templates/SMS_100000001/resend").shows("0 failed messages can")
		p.submit(400, "Send 1 message")
		p.submit(400, "Send 1 message", "confirm", "1", "ended_by", "")
		p.submit(200, "Send 1 message", "confirm", "1", "ended_by", "2020-01-01T00:00:00Z").shows("0 messages are queued again")
		p.submit(200, "Send 1 message", "confirm", "1").shows("1 message is queued again")
		p.submit(200, "Send 1 message", "confirm", "1").shows("0 messages are queued again", "already sent again")

		c.browse(200, path).submit(303, "Pause SMS_100000003").leadsTo(path)
		c.browse(200, "/templates").shows(">paused<")
		c.browse(200, path).shows(`"verdict warn"`, "paused", "Resume SMS_100000003")
	})
}
