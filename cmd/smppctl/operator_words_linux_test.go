package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOperatorCommandsOnATerminal(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	n.usePricedPolicy()

	n.run("pause account shop")
	n.run("resume account shop")
	n.rejectNumbers("0001", "isv.AMOUNT_NOT_ENOUGH")
	n.run("send --wait 0s --account shop --phone 13800130001 --text hello --addr " + n.addrs["SMPP"])
	n.eventually("problems", "the balance is too low")
	wantParts(t, fmt.Sprint(runCommand(t, "", "status", "--text", "--http", n.addrs["HTTP"])), "the balance is too low", "smppctl problems")
	const section = "configs/RUNBOOK.md#route-stopped"
	link := "http://" + n.addrs["HTTP"] + "/manual/" + section
	wantParts(t, n.onTerminal("problems"), "What to do:", link)
	wantParts(t, n.onTerminal("problems --lang zh"), "处理方法", link, "控制台充值")
	wantParts(t, n.onTerminal("problems --http "+n.dataDir+"/admin.sock"), " /usr/share/smppbridge/"+section)
	wantParts(t, n.onTerminal("problems --lang zh --http "+n.dataDir+"/admin.sock"), "/smppbridge/manual/zh/runbook.md#route-stopped")

	wantParts(t, n.onTerminal("audit"), "Pause account=shop -", "Resume account=shop -", "Change the policy")
	wantParts(t, n.run("audit"), "POST brakes kind=account name=shop mode=hold")
	wantParts(t, n.onTerminal("routes"), "CLOUD ACCOUNT")
	n.eventually("template list", "SMS_100000001 otp passed")
	wantParts(t, n.onTerminal("template list"), "SMS_100000001 otp approved", "速通银行 approved")

	dir := t.TempDir()
	policy, texts := filepath.Join(dir, "policy.yaml"), filepath.Join(dir, "texts.txt")
	n.check(os.WriteFile(policy, []byte(n.run("policy show")), 0o600))
	n.check(os.WriteFile(texts, []byte(strings.Repeat("hello\n", 2)), 0o600))
	wantParts(t, n.onTerminal("template coverage --account shop --policy "+policy+" "+texts), "2 texts: 2 matched (100.0%), 0 unmatched")

	addr, _ := startFakeNode(t, "POST /v1/cluster/remove", `{"node":"n3"}`)
	wantParts(t, n.onTerminal("cluster remove n3 --http "+addr), "n3 was removed from the cluster")

	wantParts(t, n.onTerminal("cluster snapshot --lang zh "+dir+"/state"), "备份完成")
	wantParts(t, n.run("status"), `"backed_up": true`, `"last": "20`)
	wantParts(t, n.onTerminal("journal backup --lang zh "+dir+"/journal"), "已复制")
	const counted = `{"count":1200,"segments":3,"cost":0.135,"skipped":{"no_text":1}}`
	addr, _ = startFakeNode(t, "POST /v1/messages/resend", counted)
	resend := "resend --account shop --lang zh --http " + addr
	wantParts(t, n.onTerminal(resend, "yes"), "可重发 1200 条短信，拆分条数：3，费用：0.135", "1 条已跳过：内容已清除", "是否重发", "已重发 1200 条")
	wantParts(t, n.run(resend+" --yes"), "已重发 1200 条短信，拆分条数：3")
	wantParts(t, n.run(resend+" --yes --lang en"), "1200 messages resent: 3 segments")
}
