package policytest

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"

	"smppbridge/bridge/feature/accountkey"
	"smppbridge/bridge/feature/ref"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

func TestAccountIsAddedAndChanged(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		root := RootOf(s)
		root.Add("a", "admin", true)
		operator := UserAt(t, s.HTTPAddr.String()).As(root.Add("o", "operate", true))
		binds := func(password string) bool {
			return DialESME(t, s.SMPPAddr.String()).Bind(smpp.Transmitter, "crm", password) == smpp.StatusOK
		}

		first := operator.Expect(200, `POST /v1/accounts {"account":"crm","settings":{"rate":"０５０","bind.from":"127.0.0.1， ::1"}}`).Field("password")
		Want(t, "change", s.LastChange(), "+- system_id: crm\n+password_hash: \"HASH\"\n+bind: {from: [\"127.0.0.1\", \"::1\"]}\n+rate: 50\n+signatures: [阿里云测试]\n+ton_1: national")
		Want(t, "the new password binds", len(first) == 8 && binds(first), true)
		Want(t, "length of an HTTP password", len(operator.Expect(200, `POST /v1/accounts {"account":"0123","protocol":"http"}`).Field("password")), 24)

		const change = `POST /v1/accounts/crm/password {"step":%q}`
		lost := operator.Expect(200, fmt.Sprintf(change, "begin")).Field("password")
		Want(t, "cause", operator.Expect(409, fmt.Sprintf(change, "begin")).Field("cause"), "unfinished")
		second := operator.Expect(200, fmt.Sprintf(change, "again")).Field("password")
		Want(t, "both passwords bind", binds(second) && binds(first), true)
		Want(t, "old sessions are named", strings.Contains(operator.Expect(200, "GET /v1/accounts/crm").Body, "2 sessions still use the old password: 127.0.0.1:"), true)
		operator.Expect(200, fmt.Sprintf(change, "finish"))
		Want(t, "change", s.LastChange(), `-old_password_hash: "HASH"`)
		Want(t, "only the new password binds", binds(second) && !binds(first) && !binds(lost), true)
		Want(t, "reason", newestReason(s), "account password crm --finish")
		operator.Expect(409, fmt.Sprintf(change, "again"), `POST /v1/accounts/crm/settings {"settings":{"rate":"1"},"base":1}`)
		operator.Expect(400, fmt.Sprintf(change, "end"))
		operator.Expect(404, "GET /v1/accounts/x/settings", `POST /v1/accounts/x/settings {"settings":{"rate":"1"}}`)
		dry := root.Expect(200, `POST /v1/accounts {"account":"901234","protocol":"cmpp","dry_run":true}`, `POST /v1/accounts {"account":"x","dry_run":true}`)
		Want(t, "password of a dry run", dry.Field("password"), "<nil>")

		operator.Expect(200, `POST /v1/accounts/slow/settings {"settings":{"rate":"","daily_quota":"1,000","default_alphabet":"gbk","dry_run":"True"}}`)
		Want(t, "change", strings.Contains(s.LastChange(), "templates: [SMS_100000003], daily_quota: 1000, default_alphabet: gbk, dry_run: true}"), true)
		const webhook = `POST /v1/accounts/crm/settings {"settings":{"webhook":"http://127.0.0.1:1/url-token","bind.types":"http"}}`
		operator.Expect(403, webhook, `POST /v1/accounts {"account":"901234","protocol":"cmpp"}`, `POST /v1/accounts/otp/settings {"settings":{"protocol":"cmpp"}}`)
		root.Expect(200, webhook, `POST /v1/accounts {"account":"901234","protocol":"cmpp","secret":"old-secret"}`)
		Want(t, "CMPP secrets", string(accountkey.CMPPSecrets(s.Store, "901234", s.Cluster.Now())[0]), "old-secret")

		version := s.Store.Policy().Version
		for body, cause := range map[string]string{
			`{"account":"crm"}`:                                "account_exists",
			`{"account":"a: b\n- c"}`:                          "invalid",
			`{"account":"x","protocol":"sgip"}`:                "choice",
			`{"account":"x","settings":{"dry_run":"yes"}}`:     "choice",
			`{"account":"x","settings":{"rate":"1,5"}}`:        "number",
			`{"account":"x","settings":{"binds":"1.5"}}`:       "whole_number",
			`{"account":"x","settings":{"bind.from":","}}`:     "empty_list",
			`{"account":"x","settings":{"bind.from":"a]"}}`:    "invalid",
			`{"account":"x","settings":{"password":"typed1"}}`: "no_setting",
			`{"account":"x","secret":"typed1"}`:                "secret",
		} {
			Want(t, "cause for "+body, operator.Try("POST /v1/accounts "+body).Field("cause"), cause)
		}
		Want(t, "version after refusals", s.Store.Policy().Version, version)
		records := root.Expect(200, "GET /v1/audit").Body + root.Expect(200, "GET /v1/policy/history").Body + s.Logs.String()
		for text, wanted := range map[string]bool{first: false, second: false, "url-token": false, "old-secret": false, "typed1": false, "daily_quota:1,000": true, "account add crm": true} {
			Want(t, "the audit log, the history or the log has "+text, strings.Contains(records, text), wanted)
		}
	})
}

func TestEditedDocumentIsCheckedLikeAWholeOne(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		root := RootOf(s)
		root.Add("a", "admin", true)
		operator := UserAt(t, s.HTTPAddr.String()).As(root.Add("o", "operate", true))
		edit := func(old, next string) string {
			document := strings.Replace(string(s.Opts.Policy), old, next, 1)
			return fmt.Sprintf(`POST /v1/policy/edit {"document":%q,"reason":"why","base":1}`, document)
		}
		operator.Expect(403, edit("plain: true", "plain: false"))
		fault := operator.Expect(400, edit("daily_quota: 4", "daily_quota: [")).Field("error")
		Want(t, "the line is named in "+fault, strings.HasPrefix(fault, "document:"), true)
		operator.Expect(200, edit("daily_quota: 4", "daily_quota: 5"))
		Want(t, "reason without a summary", newestReason(s), "edit: why")
	})
}

func TestEditsOnAllNodesAtOnceAreAllApplied(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		var editing sync.WaitGroup
		for i, s := range f.Nodes {
			editing.Go(func() {
				RootOf(s).Expect(200, fmt.Sprintf(`POST /v1/accounts/%s/settings {"settings":{"binds":"77"}}`, []string{"test", "otp", "slow"}[i]))
			})
		}
		editing.Wait()
		Want(t, "edits in force", strings.Count(RootOf(f.Nodes[0]).Expect(200, "GET /v1/policy").Body, "binds: 77"), 3)
	})
}

func TestEditsLeaveATrialAndAnOldDocumentAlone(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		const edit = `POST /v1/accounts {"account":"crm"}`
		if _, err := s.Policies.Apply(t.Context(), TrialRequest(s)); err != nil {
			t.Fatal(err)
		}
		Want(t, "cause", RootOf(s).Expect(409, edit).Field("cause"), "trial")
		const clientEdit = `POST /v1/policy/edit {"document":"routes: [{name: main}]","summary":"edit"%s}`
		Want(t, "cause", RootOf(s).Expect(409, fmt.Sprintf(clientEdit, `,"base":2`)).Field("cause"), "trial")
		RootOf(s).Expect(400, fmt.Sprintf(clientEdit, ""))
		octal := bytes.Replace(s.Opts.Policy, []byte("daily_quota: 4"), []byte("daily_quota: 0200"), 1)
		if err := s.PolicyFile.Commit(t.Context(), &store.PutPolicy{Base: 2, Doc: octal}); err != nil {
			t.Fatal(err)
		}
		Want(t, "cause", RootOf(s).Expect(409, edit).Field("cause"), "old_document")
	})
}

func TestApprovedTemplateIsAdded(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("plain: true"), []byte("plain: true, templates: [SMS_100000001, SMS_100000003]"), 1)
			o.Policy = bytes.ReplaceAll(o.Policy, []byte("\n"), []byte(" # c\r\n"))
			o.Node.Policy.Follow, o.Node.Policy.File = true, "/etc/policy.yaml"
		})
		s.Eventually("the node has the catalog", func() bool { return len(Decoded[adminapi.Catalogs](s, "/v1/catalog").Accounts) > 0 })
		root := RootOf(s)
		Want(t, "cause", root.Expect(404, `POST /v1/templates {"template":"SMS_9"}`).Field("cause"), "no_template")
		Want(t, "cause", root.Expect(400, `POST /v1/templates {"accounts":[`+strings.Repeat(`"a",`, 50)+`"a"]}`).Field("cause"), "many_accounts")
		patch := root.Expect(200, `POST /v1/templates {"template":"SMS_100000002","accounts":[`+strings.Repeat(`"otp",`, 49)+`"otp"]}`).Field("patch")
		Want(t, "lines for the followed file", fmt.Sprint(strings.Count(patch, "\n+ "), strings.Count(patch, "\n- "), strings.Contains(patch, "$argon2")), "5 2 true")
		c := s.Bind("otp", smpp.Transceiver)
		c.Receipt(c.MustSubmit(Phone, "尊敬的张三，您的订单A1已发货，请注意查收。"))
		Want(t, "SMS", s.SMSCount(Phone), 1)
	})
}

func TestTestMessageIsSentOnceWithoutAReceipt(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, NewHookReceiver(t).Option)
		root := RootOf(s)
		test := func(account, ref string) string {
			return fmt.Sprintf(`POST /v1/accounts/%s/test {"phone":%q,"template":"SMS_100000003","params":{"content":"private"},"ref":%q}`, account, Phone, ref)
		}
		id := root.Expect(200, test("test", "1")).Field("id")
		Want(t, "id of the repeated test", root.Expect(200, test("test", "1")).Field("id"), id)
		s.Eventually("the test is delivered", func() bool { return root.Try("GET /v1/messages/"+id).Field("progress") == "delivered" })
		s.Eventually("the journal shows the ref of a test", func() bool { return ref.IsTest(root.Try("GET /v1/messages/" + id).Field("ref")) })
		root.Expect(400, test("test", "139 1234 5678"), test("test", "a\nb"))
		Want(t, "SMS", s.SMSCount(Phone), 1)
		Want(t, "events for the webhook", store.OutboxSize(s.Store, "test"), 0)

		root.Expect(200, test("quota", "1"), test("quota", "2"), test("quota", "3"), test("quota", "4"))
		Want(t, "refusal", strings.Contains(root.Expect(409, test("quota", "5")).Field("error"), "daily_quota"), true)
		audit := root.Expect(200, "GET /v1/audit").Body
		Want(t, "the audit log has the test, masked", strings.Contains(audit, "id=test template=SMS_100000003 ref=1 phone=139****5678") && !strings.Contains(audit, Phone), true)
	})
}

func TestBlocksOfAPhoneAreListedAndEnded(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: test,"), []byte("system_id: test, dead_numbers: refuse,"), 1)
		})
		s.Sim.SetReportURL("")
		s.FailThirdTime(s.Bind("test", smpp.Transceiver), Phone)
		s.ImportAll()
		root := RootOf(s)
		root.Expect(200, fmt.Sprintf(`POST /v1/optouts {"account":"otp","add":[%q]}`, Phone))
		blocks := func(line string) string {
			body, _, _ := strings.Cut(root.Try(line).Body, `"opted_in"`)
			body = regexp.MustCompile(`"effect":[^}]*`).ReplaceAllString(body, "") // otp is also a class.
			return strings.Join(regexp.MustCompile(`test|otp|opt_out|dead_number|error`).FindAllString(body, -1), " ")
		}
		s.Eventually("both blocks are listed", func() bool {
			return blocks(`POST /v1/phones/blocks {"same_phone":"0000000001"}`) == "test dead_number otp opt_out"
		})
		Want(t, "blocks", blocks(`POST /v1/phones/unblock {"same_phone":"0000000001","account":"test","kind":"dead_number"}`), "otp opt_out")
		Want(t, "blocks", blocks(`POST /v1/phones/unblock {"phone":"+86 139 1234 5678","account":"otp","kind":"opt_out"}`), "")
	})
}
