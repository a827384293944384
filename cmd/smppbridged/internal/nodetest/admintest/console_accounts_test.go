package admintest

import (
	"bytes"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestConsoleAccountActions(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c, esme := UserAt(t, s.HTTPAddr.String()), s.Bind("test", smpp.Transceiver)
		c.Browse(200, "/accounts/test").Submit(303, "Pause test", "reason", "<u>spam").LeadsTo("/accounts/test")
		esme.MustSubmit(Phone, "private")
		p := c.Browse(200, "/accounts/test")
		p.Shows("Account test is paused", "&lt;u&gt;spam", "Resume test", "Cancel 1 message<", "transceiver", "accepted and wait")
		Want(t, "first account", c.Browse(200, "/accounts").Submatch(`"row"><a href="/accounts/(\w+)`), "test")

		counted := s.Cluster.Now().UnixMilli()
		s.Eventually("the clock advances by a millisecond", func() bool { return s.Cluster.Now().UnixMilli() > counted })
		later := esme.MustSubmit(Phone, "private")
		p.Submit(400, "Cancel 1", "confirm", "2")
		p.Submit(400, "Cancel 1", "confirm", "1", "before", "0001-01-01T00:00:00Z")
		c.Browse(200, "/accounts/test").Shows("Cancel 2 messages")
		p.Submit(303, "Cancel 1", "confirm", "1").LeadsTo("/accounts/test?cancelled=1")
		c.Browse(200, "/accounts/test?cancelled=1").Shows("1 message was cancelled.")

		p.Submit(303, "Capture for 1 minute")
		c.Browse(200, "/accounts/otp").Shows("!Capturing until")
		c.Browse(409, "/accounts/otp/record", "submit", "").Shows("already capturing")
		// Two console users may resume the same account, so the second request must succeed too.
		for range 2 {
			p.Submit(303, "Resume test")
		}
		esme.Receipt(later)
		Want(t, "sent messages", s.SMSCount(Phone), 1)
		c.Expect(200, "DELETE /v1/trace")
		p = c.Browse(200, "/accounts/test")
		p.Shows("Pause test", "!spam")
		c.Browse(200, p.Submatch(`href="(/v1/trace/file.*?)"`)).Shows("!" + Phone)
		c.Browse(200, "/audit?since=1h").Shows("seconds=60 system_id=test<")
		c.Expect(202, `POST /v1/trace {"system_id":"test","unmasked":true}`)
		c.Browse(200, "/accounts/test").Shows("!Capturing until", "!/v1/trace/file")
		p.Submit(303, "Pause test", "mode", "refuse")
		status, _ := esme.Submit(Phone, "private")
		Want(t, "status of a paused account's submit", status, smpp.StatusThrottled)
		c.Browse(200, "/accounts/quota").Shows("Messages today")
		c.Browse(200, "/accounts/slow").Shows("0.01 messages per second")
		c.Browse(404, "/accounts/%3Cu%3E").Shows("&lt;u&gt;", "!<u>")
	})
}

func TestConsoleAccountListWithoutJournal(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		const odd = "<u>/a?b#%"
		s := StartSystem(t, func(o *node.Options) {
			o.Journal.Enabled = false
			hash := HashOf(t, Password)
			for i := range 100 {
				o.Policy = fmt.Appendf(o.Policy, "  - {system_id: %q, password_hash: %q}\n", fmt.Sprint(odd, i), hash)
			}
		})
		c, path := UserAt(t, s.HTTPAddr.String()), "/accounts/"+url.PathEscape(odd+"0")
		p := c.Browse(200, "/accounts")
		p.Shows("100 of 105", "cannot be counted", path, "!<u>")
		Want(t, "rows", strings.Count(p.HTML, `scope="row"`), 100)
		c.Browse(200, "/accounts?name=QUO").Shows("/accounts/quota", "!"+path)
		c.Browse(303, "/pause", "kind", "account", "name", odd+"0").LeadsTo(path)
		paused := c.Browse(200, path)
		paused.Shows("Resume…", "!<u>")
		paused.Submit(303, "Resume ")
		c.Browse(200, path).Shows("Pause…")
		c.Browse(200, "/templates/SMS_100000001").Shows("cannot be counted", "and 81 more")
		c.Browse(200, "/").Shows("The counts are not available", "<b>Nodes</b>", "!All is well", "!No message was accepted", "!No failure")
	})
}

func TestConsoleTemplates(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		const path = "/templates/SMS_100000003"
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: test,"), []byte("system_id: test, keep_texts: true,"), 1)
		})
		c, esme := UserAt(t, s.HTTPAddr.String()), s.Bind("test", smpp.Transceiver)
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL", Count: 1})
		for _, text := range []string{"private", "private too"} { // An equal text would count as sent again.
			esme.Receipt(esme.MustSubmit(Phone, text))
		}
		s.ImportAll()
		c.Browse(200, path).Shows("50.0% delivered", "<var>${content}</var>", "/accounts/test", "!/accounts/otp", "err=033")
		c.With("Accept-Language", "zh").Browse(200, path).Shows("送达率 50.0%")
		Want(t, "first template", c.Browse(200, "/templates").Submatch(`"under"><a href="(.*?)"`), path)
		c.Browse(404, "/templates/SMS_1")

		p := c.Browse(200, path+"/resend")
		c.Browse(200, path+"/resend?err=101").Shows("0 failed messages can")
		c.Browse(200, "/templates/SMS_100000001/resend").Shows("0 failed messages can")
		p.Submit(400, "Send 1 message")
		p.Submit(400, "Send 1 message", "confirm", "1", "ended_by", "")
		p.Submit(200, "Send 1 message", "confirm", "1", "ended_by", "2020-01-01T00:00:00Z").Shows("0 messages are queued again")
		p.Submit(200, "Send 1 message", "confirm", "1").Shows("1 message is queued again")
		p.Submit(200, "Send 1 message", "confirm", "1").Shows("0 messages are queued again", "already sent again")

		c.Browse(200, path).Submit(303, "Pause SMS_100000003").LeadsTo(path)
		c.Browse(200, "/templates").Shows(">paused<")
		c.Browse(200, path).Shows(`"verdict warn"`, "paused", "Resume SMS_100000003")
	})
}
