package nodetest

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/accountkey"
	"smppbridge/bridge/accounts"
	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
)

func TestFileWithoutAVersionLineNamesWhatItUndoes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		warnings := func(doc string) string {
			change, _ := postPolicy(s, adminapi.PolicyRequest{Document: doc}, http.StatusOK)
			return strings.Join(change.Warnings, "\n")
		}
		withBinds := func(n string) string { return strings.Replace(string(s.Opts.Policy), "binds: 5", "binds: "+n, 1) }
		Want(t, "warnings for a file that follows a file", warnings(withBinds("6"))+warnings(withBinds("7")), "")
		rootOf(s).expect(200, `POST /v1/accounts/otp/password {"step":"begin"}`, `POST /v1/accounts/otp/password {"step":"finish"}`,
			`POST /v1/accounts/slow/settings {"settings":{"burst":"9"},"reason":"private"}`)
		reloadWith(s, withBinds("8"), false)
		Want(t, "the log advises to apply the outdated file", strings.Contains(s.Logs.String(), "to_apply"), false)
		lines := strings.Split(warnings(strings.Replace(withBinds("8"), "burst: 5", "burst: 4", 1)), "\n")
		Want(t, "number of warnings", len(lines), 2)
		Want(t, lines[0], strings.HasSuffix(lines[0], "(account set slow burst): accounts.slow.burst"), true)
		Want(t, lines[1], strings.HasSuffix(lines[1], "(account password otp): accounts.otp.password_hash"), true)
	})
}

// A node of an older release has no record of the file that it follows.
func TestFollowedFileAfterAnUpgrade(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "policy.yaml")
		s := StartSystem(t, func(o *node.Options) { o.Node.Policy.File, o.Node.Policy.Follow = file, true })
		first := string(s.Opts.Policy)
		setBinds(s, "test", 9)
		for _, c := range []struct {
			doc     string
			age     time.Duration
			version uint64
		}{{first, -time.Hour, 2}, {first + "# old\n", time.Hour, 2}, {first + "# new\n", -time.Hour, 3}} {
			s.Stop()
			write(t, file, c.doc)
			Want(t, "error of Chtimes", os.Chtimes(file, time.Time{}, time.Now().Add(-c.age)), nil)
			Want(t, "error of Remove", os.Remove(filepath.Join(s.Opts.DataDir, "followed_policy")), nil)
			s.Opts.Policy = []byte(c.doc)
			s.Start()
			Want(t, "version", s.Store.Policy().Version, c.version)
		}
	})
}

// The followed file has changed, but the cluster has had its content. So a restart undoes no later change.
func TestRestartDoesNotApplyAFollowedFileAgain(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.Node.Policy.Follow = true })
		restartWith := func(file string) int {
			s.Stop()
			s.Opts.Policy = []byte(file)
			s.Start()
			return int(s.Store.Policy().Version)
		}
		first := string(s.Opts.Policy)
		applied := first + "# applied by a command\n"
		postPolicy(s, adminapi.PolicyRequest{Document: applied}, http.StatusOK)
		setBinds(s, "test", 9)
		Want(t, "version with a file that was applied", restartWith(applied), 3)

		shown := decoded[adminapi.PolicyDocument](s, "/v1/policy").Document
		setBinds(s, "test", 10)
		Want(t, "version with a file from policy show", restartWith(shown), 4)
		Want(t, "version with a file that returns to an older policy", restartWith(first), 5)
	})
}

func TestOldPasswordIsSeenOnEveryNode(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		nodes := StartThree(t).Nodes
		used := func() bool {
			return !decoded[accounts.Report](nodes[0], "/v1/accounts/otp?brief=true").Accounts[0].OldPasswordUsed.IsZero()
		}
		rootOf(nodes[0]).expect(200, `POST /v1/accounts/otp/password {"step":"begin","password":"own 密码"}`)
		dialESME(t, nodes[1].SMPPAddr.String()).MustBind(smpp.Transmitter, "otp", "own 密码")
		Want(t, "the new password counts as the old one", used(), false)
		nodes[1].Bind("otp", smpp.Transmitter)
		nodes[0].Eventually("the other node's use is known", used)
		userAt(t, nodes[0].HTTPAddr.String()).browse(200, "/accounts/otp/password").shows("was last used at")
		rootOf(nodes[0]).expect(400, `POST /v1/accounts/otp/password {"step":"again","password":"a\u0000b"}`)
	})
}

func TestFormsUndoNothing(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		form := c.browse(200, "/accounts/otp/settings")
		c.expect(200, `POST /v1/accounts/otp/settings {"settings":{"bind.from":"10.0.0.1","rate":"5"}}`)
		form = form.submit(409, "Save", "set.bind.from", "10.0.0.2", "set.rate", "6")
		form.shows("another user has changed this to “5”")
		form.submit(200, "Save")
		settings := decoded[adminapi.AccountSettings](s, "/v1/accounts/otp/settings").Settings
		Want(t, "addresses and rate", settings["bind.from"]+" "+settings["rate"], "10.0.0.1, 10.0.0.2 6")

		c.browse(200, "/accounts/new/form", "account", "901234", "protocol", "cmpp").shows("cmpp:\n  listen: &#34;127.0.0.1:7890&#34;")
		form = c.browse(200, "/accounts/901234/password")
		form.submit(200, "Change the secret").shows(`class="secret"`)
		form.submit(409, "Change the secret").shows(`!class="secret"`)
		Want(t, "secrets", len(accountkey.CMPPSecrets(s.Store, "901234", s.Cluster.Now())), 2)

		c.expect(400, `POST /v1/accounts {"account":"pacs","settings":{"rate":"x"}}`)
		s.Eventually("the audit page has the failure", func() bool { return strings.Contains(c.browse(200, "/audit?since=1h").html, "failed: 400") })
		Want(t, "rows of the refused account", strings.Count(c.browse(200, "/audit?since=1h").html, "account=pacs"), 1)
	})
}

func TestClassesWithoutAPriceAreNamed(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		Want(t, "cause", c.expect(400, `POST /v1/prices {"prices":{"codes":"1"}}`).field("cause"), "no_class")
		Want(t, "cause", c.expect(400, `POST /v1/prices {"prices":{"otp":"4,5"}}`).field("cause"), "price")
		Want(t, "classes", c.expect(200, `POST /v1/prices {"prices":{"otp":"￥０．０４５"}}`).field("unpriced"), "[notice]")
		Want(t, "classes", c.expect(200, `POST /v1/accounts/test/settings {"settings":{"budget.day":"9"}}`).field("unpriced"), "[notice]")
		c.browse(200, "/accounts/test").shows("The budget does not count these classes, because they have no price: notice.")
		otp, notice := s.Bind("otp", smpp.Transceiver), s.Bind("test", smpp.Transceiver)
		otp.Receipt(otp.MustSubmit(Phone, "您的验证码是123456，5分钟内有效，请勿泄露。"))
		notice.Receipt(notice.MustSubmit(Phone, "hello"))
		s.importAll()
		c.browse(200, "/statistics").shows("have no price: notice.")
		c.browse(200, "/statistics/export.csv").shows("have no price: notice.")

		form := c.browse(200, "/statistics/prices")
		form.submit(400, "Save", "price.notice", "x").submit(200, "Save", "price.notice", "0.04").shows("cost: 0.04", "!no price")
		form.submit(409, "Save", "price.otp", "0.05").shows(`value="0.04"`)

		// The day's sums now mix the earlier message with one that has a price.
		notice.Receipt(notice.MustSubmit(Phone, "hello again"))
		s.importAll()
		c.browse(200, "/statistics").shows("have no price: notice.")
		c.browse(200, "/statistics?account=otp").shows("!have no price")
	})
}

func TestApprovalsOfAMomentAgoAreAdded(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		sim, addr := newSimulator(t)
		audit := func(status aliyunsim.Status) {
			account := aliyunsim.DevConfig().Accounts[0].Name
			Want(t, "error", sim.SetAudit(aliyunsim.Audit{Account: account, Template: "SMS_100000002", Status: status}), nil)
			Want(t, "error", sim.SetAudit(aliyunsim.Audit{Account: account, Sign: "速通银行", Status: status}), nil)
		}
		audit(aliyunsim.StatusInit)
		s := NewSystem(t, sim, addr, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte(", 速通银行]"), []byte("]"), 1)
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: otp,"), []byte("system_id: otp, signatures: [阿里云测试],"), 1)
		})
		s.Start()
		s.EndWithTest()
		s.Eventually("the node has the catalog", func() bool { return len(decoded[adminapi.Catalogs](s, "/v1/catalog").Accounts) > 0 })
		root := rootOf(s)
		for _, add := range []string{`POST /v1/templates {"template":"SMS_100000002"}`, `POST /v1/signatures {"signature":"【速通银行】","accounts":["otp"]}`} {
			audit(aliyunsim.StatusInit)
			root.expect(404, `POST /v1/signatures {"signature":"别家"}`)
			Want(t, "cause", root.expect(409, add).field("cause"), "template_pending")
			audit(aliyunsim.StatusPass)
			root.expect(200, add)
		}
		Want(t, "lists with the signature", strings.Count(string(s.Store.Policy().Doc), "[阿里云测试, 速通银行]"), 2)
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Action: "QuerySmsTemplateList", Code: "isp.RAM_PERMISSION_DENY"})
		Want(t, "cause", root.expect(409, `POST /v1/templates {"template":"SMS_9"}`).field("cause"), "not_asked")
	})
}

func TestAccountIsRemovedAfterItsMessages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.Bind("test", smpp.Transceiver).MustSubmit(Phone, "later", func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = "000000003000000R" })
		form := userAt(t, s.HTTPAddr.String()).browse(200, "/accounts/test/remove")
		form.shows("Open sessions that will end: 1.")
		form.submit(409, "Remove the account").submit(200, "Remove the account", "end_waiting", "yes")
		Want(t, "change", s.lastChange(), `-- {system_id: test, password_hash: "HASH", binds: 5, sign_name: 阿里云测试, templates: [SMS_100000003]}`)
		rootOf(s).expect(404, "POST /v1/accounts/test/remove {}")
	})
}

func TestChatRobotGetsATest(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		var group chatGroup
		s := StartSystem(t, group.connect(t))
		rootOf(s).expect(200, "POST /v1/notifications")
		group.mu.Lock()
		Want(t, "posts", strings.Count(fmt.Sprint(group.texts), "smppbridge · 节点 n1\n\n【测试】"), 1)
		group.mu.Unlock()
		robot, _ := os.ReadFile(s.Opts.Notify.URLFile)
		write(t, s.Opts.Notify.URLFile, string(robot)+"x")
		Want(t, "the error has the robot's code", strings.Contains(rootOf(s).expect(502, "POST /v1/notifications").field("error"), "93000"), true)
	})
}
