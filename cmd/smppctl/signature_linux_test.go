package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestCommandsFollowAReplacedSignature(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	n.usePricedPolicy()
	dir := t.TempDir()
	run := func(stdin, line string) string {
		line = strings.ReplaceAll(line, "DIR", dir) + " --http " + n.addrs["HTTP"]
		return fmt.Sprint(runCommand(t, stdin, strings.Fields(line)...))
	}
	const replace = "signature replace 【速通银行】 阿里云测试"
	wantParts(t, run("", replace), "+former_signatures:", "start afresh", "Nothing was changed")
	wantParts(t, run("y\n", replace), "【速通银行】 is replaced with 【阿里云测试】")
	run("", "policy rollback --yes")
	wantParts(t, run("", "template explain --account shop 【速通银行】您好"), "signature 速通银行")
	run("", replace+" --yes")
	wantParts(t, run("", replace), "Nothing to change")
	wantParts(t, run("", "template explain --account shop 【速通银行】您好"), "signature 阿里云测试")

	texts := strings.Repeat("【速通银行】您预订的图书已到店，请来领取。\n", 30)
	n.check(os.WriteFile(dir+"/texts.txt", []byte(texts), 0o600))
	wantParts(t, run("", "template coverage DIR/texts.txt"), "30 matched")
	wantParts(t, run("", "template draft DIR/texts.txt -o DIR/new.yaml"), "阿里云测试 30")

	// Only the policy's former signatures tell that this name is no code.
	wantParts(t, run("", "signature replace ST365 阿里云测试 --yes"), "no longer see 【ST365】", "with （ST365） in")
	wantParts(t, run(strings.ReplaceAll(texts, "速通银行", "ST365"), "template draft - -o DIR/former.yaml"), "阿里云测试 30")

	const earlierDrafts = `drafts: [{text: "图书已到店。", class: notice, signature: 速通银行, state: approved, code: SMS_2},
  {text: "图书已寄出。", class: notice, signature: 速通银行}]`
	n.check(os.WriteFile(dir+"/earlier.yaml", []byte(earlierDrafts), 0o600))
	wantParts(t, run("", "template adopt DIR/earlier.yaml"), "New templates: 1.")

	// Only the draft that is still to be submitted gets the new signature.
	wantParts(t, run("", "template draft DIR/texts.txt -o DIR/earlier.yaml"), "Draft 2 now has the signature 阿里云测试", "1 unchanged")
	wantParts(t, run("", "template draft DIR/texts.txt -o DIR/earlier.yaml"), "3 unchanged")
}
