package nodetest

import (
	"bytes"
	"net/url"
	"strings"
	"testing"

	"smppbridge/bridge/accountkey"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
)

func TestConsoleRoles(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		guest := userAt(t, s.HTTPAddr.String())
		guest.expect(200, `POST /v1/optouts {"account":"otp","add":["`+Phone+`"]}`)
		viewer, operator := s.addStaff()
		for path := range strings.FieldsSeq(`/ /statistics /statistics/export.csv /messages /messages/export.csv /accounts /accounts/test
		/accounts/test/refused /templates /templates/SMS_100000003 /routes /nodes /policy`) {
			guest.browse(303, path).leadsTo("/login?next=" + url.QueryEscape(path))
			viewer.browse(200, path).shows(`!class="act"`, "!/settings", "!/new/form", `!/add"`, "!/resend", "!/policy/edit")
		}
		const needsOperate = "needs the role “operate”"
		for path := range strings.FieldsSeq(`/accounts/new/form /accounts/test/settings /accounts/test/password /test
		/accounts/test/remove /templates/SMS_100000003/remove /signatures/add /signatures/replace /statistics/prices
		/templates/SMS_100000002/add /templates/SMS_100000003/resend /policy/edit /audit`) {
			viewer.browse(403, path).shows(needsOperate)
			viewer.browse(403, path, "", "").shows(needsOperate)
		}
		for path := range strings.FieldsSeq(`/pause /resume /accounts/test/cancel /accounts/test/record
		/messages/unblock /messages/resend /messages/redeliver /messages/0000000001`) {
			viewer.browse(403, path, "", "").shows(needsOperate)
		}
		operator.browse(403, "/accounts/test/secret", "", "").shows("needs the role “admin”")
		operator.browse(403, "/accounts/test/key", "", "").shows("needs the role “admin”")
		operator.browse(200, "/audit?since=1h").shows("needs=operate", "needs=admin")
		viewer.browse(200, "/templates", "account", "otp", "text", "您的验证码是1234，5分钟内有效，请勿泄露。").shows("The text matches SMS_100000001")
		viewer.browse(200, "/templates", "account", "otp", "text", "您的验证码是</textarea><u>").shows("No template matches", "First difference", "!<u>", "!no_template")
		viewer.browse(200, "/templates", "account", "otp", "text", "您的验证码是12a4，5分钟内有效，请勿泄露。").
			shows("wrong length or kind (template SMS_100000001, variable code)", "!variable_refused")
		viewer.browse(200, "/templates", "text", "private").shows("no usable signature")
		viewer.browse(404, "/templates", "account", "other", "text", "private").shows("no account", "private</textarea>")
		viewer.browse(200, "/messages", "q", Phone).shows("has opted out of otp", "!/messages/unblock")
		operator.browse(200, "/messages", "q", Phone).submit(200, "End the opt-out").submit(200, "Back to the phone").shows("has not opted out")
	})
}

func TestConsoleFormsDoNoHarm(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = bytes.ReplaceAll(o.Policy, []byte("{validity:"), []byte("{cost: 0.04, validity:"))
		})
		c := userAt(t, s.HTTPAddr.String())

		form := c.browse(200, "/accounts/new/form").submit(400, "Add the account",
			"account", " crm ", "set.rate", "x", "set.bind.from", "127.0.0.1", "set.templates", "SMS_100000003")
		Want(t, "faulty field", form.submatch(`name="([^"]*)"[^>]* aria-invalid`), "set.rate")
		done := form.submit(200, "Add the account", "set.rate", "50")
		done.shows(s.SMPPAddr.String(), "Shown only now", "Policy version 2 is active", "Undo version 2", "!$argon2", "!Node n1:")
		dialESME(t, s.SMPPAddr.String()).MustBind(smpp.Transmitter, "crm", done.submatch(`class="secret">(.*?)<`))
		settings := func() string {
			return decoded[adminapi.AccountSettings](s, "/v1/accounts/crm/settings").Settings.String()
		}
		Want(t, "settings", settings(), "bind.from:127.0.0.1;rate:50;sign_name:阿里云测试;templates:SMS_100000003;ton_1:national")

		// The form was opened before another user changed the account.
		form = c.browse(200, "/accounts/crm/settings")
		c.expect(200, `POST /v1/accounts/crm/settings {"settings":{"binds":"7","templates":"SMS_100000003,SMS_100000001"}}`)
		c.browse(200, "/accounts/crm/settings").submit(200, "Save").shows("Nothing to change", "!are saved", "!Undo")
		form = form.submit(400, "Save", "set.rate", "80", "set.bind.from", "", "set.daily_quota", "x", "set.default_alphabet", "gbk", "reason", "a <i>reason",
			"set.burst", "6", "set.budget.day", "3", "set.budget.month", "40", "set.ton_1", "international", "set.sign_name", "速通银行",
			"set.bind.types", "transmitter", "set.bind.types", "http", "set.webhook", "http://127.0.0.1:1/url-token")
		done = form.submit(200, "Save", "set.daily_quota", "9")
		Want(t, "settings", settings(), "bind.types:transmitter, http;binds:7;budget.day:3;budget.month:40;burst:6;"+
			"daily_quota:9;default_alphabet:gbk;rate:80;sign_name:速通银行;templates:SMS_100000003, SMS_100000001;ton_1:international;webhook")
		c.browse(200, "/policy").shows("a &lt;i&gt;reason", "webhook", "!url-token")

		// A reload shows no second secret, and replaces none.
		done.submit(200, "Create a key").shows("whsec_")
		done.submit(409, "Create a key")
		c.browse(200, "/accounts/crm/password").submit(200, "Make a new password").shows(`class="secret"`)
		form = c.browse(200, "/accounts/crm/password")
		form.shows("1 session still uses the old password", "cannot bind again")
		c.browse(200, "/accounts/crm").shows("1 session still uses", "Cost today", ">/ 3.00<", "Cost this month", ">/ 40.00<", "crm/settings", "No message of crm is waiting")
		form.submit(200, "Replace the new password").shows(`class="secret"`)
		form = form.submit(409, "Replace the new password")
		form.shows("has applied version 6", `!class="secret"`)
		form.submit(200, "End the old password").shows("The old password of crm is ended", `!class="secret"`)

		s.Eventually("the node has the catalog", func() bool { return len(decoded[adminapi.Catalogs](s, "/v1/catalog").Accounts) > 0 })
		c.browse(200, "/templates/SMS_100000002/add").submit(200, "Add the template", "account", "otp", "account", "slow").shows("may use it: otp, slow.", "version 8 is active")
		c.browse(200, "/templates").shows("SMS_100000004/add", "!SMS_100000002/add")

		c = c.with("Accept-Language", "zh")
		c.browse(400, "/accounts/new/form", "account", "<i>1234", "protocol", "cmpp", "secret", "old-secret").shows("最多 6 位", "!<i>", "!old-secret")
		page := c.browse(200, "/accounts/new/form", "account", "901234", "protocol", "cmpp")
		page.shows("SP_Id", "重放")
		Want(t, "warnings about the CMPP port", strings.Count(page.html, "尚未开启 CMPP 端口"), 1)
		shown := page.submatch(`class="secret">(\w+)`)
		c.browse(200, "/accounts/901234/password").submit(200, "更换密钥", "secret", " next-secret ").shows("!next-secret")
		c.browse(200, "/accounts/new/form", "account", "901235", "protocol", "cmpp", "secret", "own-secret", "set.cmpp_version", "3").shows("!own-secret", "cmpp_version: 3")
		c.browse(200, "/accounts/901235/settings").shows(`value="3" selected>固定为 3.0`)
		c.browse(200, "/accounts/crm/settings").shows("!cmpp_version")
		c.browse(200, "/accounts/new/form", "account", "app", "protocol", "http", "secret", "x", "mainland", "no", "set.cmpp_version", "2").shows("types: [http]", "!national")
		Want(t, "typed secret", string(accountkey.CMPPSecrets(s.Store, "901235", s.Cluster.Now())[0]), "own-secret")
		secrets := accountkey.CMPPSecrets(s.Store, "901234", s.Cluster.Now())
		Want(t, "secrets", string(secrets[0])+" "+string(secrets[1]), "next-secret "+shown)
	})
}

func TestConsoleSendsATestOnce(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		c.browse(200, "/test").shows(`<option value="slow">`)
		c.expect(200, `POST /v1/accounts/slow/settings {"settings":{"dry_run":"true","templates":""}}`)
		c.browse(200, "/accounts/slow").shows(">dry run<")
		c.browse(200, "/test?account=slow").shows("has dry_run", "template=SMS_100000001", "template=SMS_100000003")
		values := c.browse(200, "/test?account=test") // The account has one template.
		for _, id := range []string{"0000000001", "0000000002"} {
			preview := values.submit(200, "Show the text", "phone", Phone, "var.content", "<i>"+id, "sign", "速通银行")
			preview.shows("【速通银行】&lt;i&gt;"+id, "Billed as 1 segment")
			preview.submit(303, "Send to").leadsTo("/messages/" + id)
			preview.submit(303, "Send to").leadsTo("/messages/" + id)
		}
		wantSMS(s, 2)
		c = c.with("Accept-Language", "zh")
		c.browse(200, "/messages/0000000001").shows("速通银行")
		c.expect(200, `POST /v1/brakes {"kind":"account","name":"test","mode":"refuse"}`)
		form := []string{"account", "test", "template", "SMS_100000003", "var.content", "<i>", "phone"}
		c.browse(400, "/test", append(form, "12")...).shows("这不是有效的手机号")
		c.browse(409, "/test", append(form, Phone, "ref", "1")...).shows("未发送：账号已暂停。<", "!<i>")
	})
}
