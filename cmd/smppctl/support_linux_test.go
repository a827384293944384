package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/cmd/smppctl/internal/sendcmd"
)

func TestWhereNamesPauseReasonsAndCanceller(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	n.usePricedPolicy()
	for _, object := range []string{"account shop", "template SMS_100000003", "route simulator", "prefix shop:+86138", "prefix shop:+86137"} {
		n.run("pause " + object + " --reason check-" + strings.Fields(object)[1])
	}
	n.run("send --wait 0s --account shop --phone 13800130001 --text hello --addr " + n.addrs["SMPP"])
	for lang, label := range map[string]string{"en": "pause: check-", "zh": "暂停原因：check-"} {
		wantParts(t, n.run("where 0000000001 --text --lang "+lang), label+"SMS_100000003", label+"simulator", label+"shop:+86138")
	}
	wantParts(t, n.run("where 0000000001 --text"), "account_paused", "prefix_paused", "Next step:")
	n.run("cancel --account shop --yes")
	wantParts(t, n.run("where 0000000001 --text"), "Cancelled by an operator")
	wantParts(t, n.run("where 0000000001 --text --lang zh"), "已被操作员撤销")
	n.eventually("find --code cancelled", "0000000001")
}

func TestCommandsExplainLimitsDryRunsAndRefusals(t *testing.T) {
	n := startDevNode(t)
	hash, err := runCommand(t, "secret", "hash-password")
	n.check(err)
	policy := strings.NewReplacer("phone_limit: false, ", "", "system_id: shop", "system_id: shop, dry_run: true",
		`"${content}"`, `"Hi,${content}", approved_text: "${content}"`,
		"cost: 0.045", "validity: 48h, phone_limits: [{per: minute, limit: 5}, {per: day, limit: 1}]").Replace(pricedPolicy)
	file := filepath.Join(t.TempDir(), "policy.yaml")
	n.check(os.WriteFile(file, fmt.Appendf(nil, policy, n.addrs["simulator"], strings.TrimSpace(hash)), 0o600))
	n.run("policy apply --yes " + file)
	send := "send --wait 0s --account shop --phone 13800130001 --addr " + n.addrs["SMPP"] + " --http " + n.addrs["HTTP"] + " --text "

	n.send("13800130001", "Hi,first", "DELIVRD")
	wantParts(t, n.eventually("find", "delivered"), "ERR CODE\n")
	wantParts(t, n.onTerminal("find"), "EXPLANATION", "dry run, not sent")
	wantParts(t, n.run("accounts shop"), "Account shop: dry_run", "sends no SMS")
	n.run(send + "Hi,second")
	wantParts(t, n.eventually("where 0000000002 --text", "phone_limit"), "1 per day")
	wantParts(t, n.run("where 0000000002 --text --lang zh"), "每日 1 条")

	t.Setenv(sendcmd.PasswordEnv, "secret")
	out, err := runCommand(t, "", strings.Fields(send+"other")...)
	if !strings.Contains(out, "no match") || err == nil || strings.Contains(err.Error(), "--refused") {
		t.Errorf("output = %q, error = %v; want an explanation, and an error that does not suggest --refused", out, err)
	}
	wantParts(t, n.onTerminal("find --refused"), "EXPLANATION")
	wantParts(t, fmt.Sprint(runCommand(t, "", "find", "--id", "order-17", "--http", n.addrs["HTTP"])), "ref of an HTTP request")

	for _, c := range []struct{ command, route, answer, terminal, pipe string }{
		{"count --state failed", "POST /v1/messages/count", `{"by":["reason","err"]}`, "CODE ERR FAILED EXPLANATION", "REASON ERR FAILED MEANING"},
		{"uncertain", "GET /v1/uncertain", `{"messages":[{}]}`, "NEXT_QUERY IF_NOT_FOUND BATCH_SIZE", "ASKED THEN CALL"},
		{"accounts", "GET /v1/accounts", `{"accounts":[{"blocked":["window"]}]}`, "at a limit (window)", "blocked by window"},
		{"accounts", "GET /v1/accounts", `{"accounts":[{"blocked":["account_paused"]}]}`, "paused, refuses submits", "blocked by account_paused"},
	} {
		addr, _ := startFakeNode(t, c.route, c.answer)
		wantParts(t, n.onTerminal(c.command+" --http "+addr), c.terminal)
		wantParts(t, n.run(c.command+" --http "+addr), c.pipe)
	}
}

func TestNextStepChangesWhenTheCauseIsFixed(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	n.usePricedPolicy()
	n.rejectNumbers("0001", "isv.SMS_SIGNATURE_SCENE_ILLEGAL")
	n.send("13800130001", "hello", "REJECTD")
	n.send("13800130002", "hello", "DELIVRD")
	n.eventually("find --phone 13800130002", "delivered")
	wantParts(t, n.run("where 1 --text"), "An operator must")
	n.rejectNumbers("9999", "isv.SMS_SIGNATURE_SCENE_ILLEGAL")
	n.send("13800130001", "goodbye", "DELIVRD")
	n.eventually("where 1 --text", "The cause seems to be over")
	n.send("13800130001", "hello", "DELIVRD")
	n.eventually("where 1 --text", "Sent again")
}

func TestFindShowsALaterSubmitToAMistypedNumber(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	n.usePricedPolicy()
	n.send("13800130010", "hello", "DELIVRD")
	n.eventually("find --phone 13800130010", "delivered")
	wantParts(t, n.runWithNotes("find --phone 13800130010 --lang zh"), "smppctl where 0000000001")
	if err := n.command("send --account shop --phone 1380013010 --text hello --addr " + n.addrs["SMPP"]).Run(); err == nil {
		t.Fatal("a number with 10 digits was accepted")
	}
	n.eventually("find --refused --phone 13800130010", "number_not_allowed")
	wantParts(t, n.runWithNotes("where 1 --text"), "refused a message to a similar number")
	out := n.runWithNotes("find --phone 13800130010 --unmasked --lang zh")
	if wantParts(t, out, "号码可能有误", "发往 1380013010 的短信"); strings.Contains(out, "smppctl where") {
		t.Errorf("output = %q; want no hint about the older message", out)
	}
}

func TestOperatorNameRequiresAccessToTheAuditLog(t *testing.T) {
	n, run := loginShell(t)
	n.usePricedPolicy()
	n.run("pause account shop --reason complaint-13900130002")
	n.run("send --wait 0s --account shop --phone 13800130001 --text hello --addr " + n.addrs["SMPP"])
	wantParts(t, n.run("where 0000000001 --text"), "account_paused", "complaint-139****0002")
	for _, role := range []string{"admin", "view"} {
		token := run("", "user add "+role+"1 --token --http admin.sock --role "+role, "Bearer")
		n.check(os.WriteFile(role, []byte(token), 0o600))
	}
	run("", "cancel --account shop --yes --token-file admin", "1 cancelled")
	run("", "where 0000000001 --text --token-file admin", "by the operator admin1")
	run("", "where 0000000001 --text --token-file view", "by an operator")
}
