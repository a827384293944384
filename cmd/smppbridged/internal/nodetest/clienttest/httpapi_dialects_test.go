package clienttest

import (
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestDialects(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t, "old, dedupe: 1h, dialects: [kannel, digit, his, key]"), AddDialects)
		const kannel, accepted, wrongLogin = "/cgi-bin/sendsms?text=private&to=+8613800138000", "202 0: Accepted for delivery", "403 Authorization failed for sendsms"
		const his = "account=old&password=PW&mobile=13800138002;12;13800138003&serial=7&content="
		for _, tt := range [][3]string{
			{"GET " + kannel + "&user=old&pass=PW&dlr-url=x", "", accepted},
			{"GET " + kannel + "&user=old&pass=PW", "", accepted}, // a duplicate
			{"HEAD " + kannel + "1&user=old&pass=PW", "", "405 "},
			{"GET " + kannel + "&user=old&pass=private", "", wrongLogin},
			{"GET " + kannel + "&user=test&pass=PW", "", wrongLogin},
			{"GET " + kannel, "", wrongLogin},
			{"GET " + kannel + "&user=old&pass=PW&charset=x", "", "400 charset: is unknown"},
			{"GET /sms.asp?u=old&p=PW&m=13800138001&c=%C4%E3%BA%C3", "", "200 0"},
			{"GET /sms.asp?u=old&p=PW&m=12&c=private", "", "200 1"},
			{"POST /sms.aspx", his + "private&sendTime=", `200 {"ok":2}`},
			{"POST /sms.aspx", strings.Replace(his, ";12", "", 1) + "other", `409 {"code":19}`},
			{"POST /sms.aspx", `{"account":"old","password":"PW","mobile":13800138005,"content":"private",}`, `400 {"code":192}`},
			{"POST /sms.aspx", his + "private&sendTime=1", `400 {"code":196}`},
			{"POST /api/v2/send", `{"apikey":"PW","phone":13800138004,"content":"private"}`, "200 OK"},
			{"POST /api/v2/send", `{"apikey":"PW`, "400 body: is not a valid JSON object"},
		} {
			Want(t, tt[0]+" "+tt[1], s.CallDialect(tt[0], tt[1]), tt[2])
		}
		Want(t, "answer to a web page", s.CallDialect("GET "+kannel+"1&user=old&pass=PW", "", "Sec-Fetch-Site", "cross-site")[:3], "403")
		s.Eventually("five SMS", func() bool { return len(s.Sim.Ledger()) >= 5 })
		WantSMS(s, 5)
		Want(t, "the GBK text arrives", strings.Contains(fmt.Sprint(s.Sim.Ledger()), "你好"), true)

		for range 2 {
			Want(t, "deferred", s.CallDialect("GET "+kannel+"&user=old&pass=PW&deferred=5", ""), accepted)
			s.Sync()
		}
		Want(t, "id after a repeated deferred request", NewApplication(s, "old").Send(PlainSMSTo(`"13800138009"`)).ID(), "0000000007")

		s.Shows("/v1/accounts/old", "field sendTime: is not supported", "field body: is not a valid JSON object")
		for account, finding := range map[string]string{"old": "does not call", "test": "does not list kannel"} {
			_, text := s.Admin(http.MethodGet, "/v1/accounts/"+account)
			Want(t, account+" has the finding: "+finding, strings.Contains(text, finding), true)
		}
		_, written := s.Admin(http.MethodGet, "/metrics")
		written += s.Logs.String()
		Want(t, "walk error", filepath.WalkDir(s.Opts.DataDir, func(path string, d fs.DirEntry, _ error) error {
			if d != nil && d.Type().IsRegular() {
				content, _ := os.ReadFile(path) // The node may have deleted the file.
				written += string(content)
			}
			return nil
		}), nil)
		Want(t, "the node has written the password", strings.Contains(written, Password), false)
	})
}

func TestDisplacedAlertIsAFinding(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t, "ops, dialects: [alerts]"), func(o *node.Options) {
			o.Policy = append(o.Policy, "dialects: [{name: alerts, like: alertmanager}]\n"...)
		})
		for _, truncated := range []int{0, 1} {
			body := fmt.Sprintf(`{"status":"resolved","truncatedAlerts":%d,"alerts":[{"status":"resolved"}]}`, truncated)
			Want(t, "status", s.CallDialect("POST /alertmanager?account=ops&password=PW&phone=13800138000", body)[:3], "200")
			_, text := s.Admin(http.MethodGet, "/v1/accounts/ops")
			Want(t, "finding after "+body, strings.Contains(text, "send_resolved"), truncated > 0)
		}
	})
}
