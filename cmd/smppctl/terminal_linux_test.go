package main

import (
	"bufio"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/wording/terminal"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/policycmd"
)

func TestDailyUse(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	n.usePricedPolicy()
	n.rejectNumbers("0001", "isv.MOBILE_NUMBER_ILLEGAL")
	n.send("13800138000", "first", "DELIVRD")
	n.send("13800130001", "hello", "REJECTD")
	n.send("13800138000", "second", "DELIVRD")
	_ = n.command("send --account shop --phone 138001300033 --text hello --addr " + n.addrs["SMPP"]).Run() // It is refused.
	n.eventually("count", "shop 3 3 2 66.6% 1 0 ")

	// A bare value.
	bizID := regexp.MustCompile(`"biz_id": "([^"]+)"`).FindStringSubmatch(n.run("where 0000000001"))[1]
	for value, flag := range map[string]string{"13800138000": "phone", "+8613800138000": "phone", "0001": "phone", "0000000002": "id", bizID: "id"} {
		if got, want := n.run("find "+value), n.run("find --"+flag+" "+value); got != want || !strings.Contains(got, " shop ") {
			t.Errorf("find %s:\n%s\nwant the result of --%s:\n%s", value, got, flag, want)
		}
	}
	n.eventually("find --refused 138001300033", "has 12 digits")
	wantParts(t, n.run("where 13800138000"), `"message_id": "0000000003"`)

	// The policy in force.
	texts := t.TempDir() + "/texts"
	n.check(os.WriteFile(texts, []byte("hello\n"), 0o600))
	wantParts(t, n.run("template coverage --account shop "+texts), "SMS_100000003")
	wantParts(t, n.run("template lint --audit-rules=false"), policycmd.InForceName+": 1 template,")
	n.eventually("template list", "SMS_100000001")
	wantParts(t, n.run("template pull"), "code: SMS_100000001")

	// Answers that would mislead without a hint.
	n.showsErrors = true
	for args, want := range map[string]string{
		"template explain hello":        "Add --account",
		"template coverage " + texts:    "Add --account",
		"resume account shop --lang zh": "未暂停",
	} {
		out, _ := n.tryOnTerminal(args) // Two of them fail.
		wantParts(t, out, want)
	}
	n.showsErrors = false

	// A narrow terminal.
	for _, n.columns = range []uint16{100, 80, 50} {
		out := n.onTerminal("find")
		wantParts(t, out, "0000000002", "138****0001", "failed:")
		wantParts(t, cli.OneLine(out), "the provider rejected the phone number")
		for _, args := range []string{"find --refused", "routes", "audit", "top --frames 1"} {
			out += n.onTerminal(args)
		}
		for line := range strings.Lines(out) {
			if terminal.Width(nil, strings.TrimRight(line, "\r\n")) > int(n.columns) {
				t.Errorf("a line is longer than %d columns: %s", n.columns, line)
			}
		}
	}
	// Stacked records would push the status and the busiest rows off the screen in each frame.
	wantParts(t, n.onTerminal("top --frames 1"), "ACCOUNT ACCEPTED/S")
	n.columns = 0
	wantParts(t, n.onTerminal("routes"), "SINCE (UTC+8)")

	// The help, and the language.
	if short, all := n.onTerminal("help"), n.onTerminal("help all"); strings.Count(short, "\n") > 20 || !strings.Contains(all, "Maintain nodes:") {
		t.Errorf("help on a terminal:\n%s\nhelp all:\n%s\nwant a short list, and all groups", short, all)
	}
	n.locale = []string{"LANG=zh_CN.UTF-8"}
	english := regexp.MustCompile(`\b[A-Za-z]{2,} [a-z]{2,}\b`)
	for _, args := range []string{"status", "accounts", "accounts shop"} {
		out := n.onTerminal(args)
		if phrase := english.FindString(strings.ReplaceAll(out, "smppctl find", "")); phrase != "" || !strings.Contains(out, "绑定") {
			t.Errorf("%s has the English %q, or no Chinese:\n%s", args, phrase, out)
		}
	}
	wantParts(t, n.onTerminal("help"), "常用命令")
	wantParts(t, n.onTerminal("where 13800130001"), "下一步")
	wantParts(t, n.onTerminal("status --lang en"), "dev is ready")
	for args, variable := range map[string]string{"accounts": "SMPPCTL_LANG=zh", "find": "LANG=zh_CN.UTF-8"} {
		cmd := n.command(args)
		cmd.Env = append(cmd.Env, variable)
		if out, err := cmd.Output(); err != nil || string(out) != n.run(args) {
			t.Errorf("%s changes the output of %s in a pipe: %s, %v", variable, args, out, err)
		}
	}

	// Following: a message that is open at the start ends after a newer one.
	n.run("pause account shop")
	old := n.command("send --account shop --phone 13800130004 --text old --addr " + n.addrs["SMPP"])
	n.check(old.Start())
	n.eventually("find --state open", "138****0004")
	follow := n.command("find --follow --state delivered --limit 2")
	follow.Stderr = nil
	notes, err := follow.StderrPipe()
	n.check(err)
	rows, err := follow.StdoutPipe()
	n.check(err)
	n.check(follow.Start())
	_, err = bufio.NewReader(notes).ReadString('\n')
	n.check(err)
	n.run("resume account shop")
	_ = old.Wait() // It may have stopped waiting for its receipt.
	n.send("13800130001", "again", "REJECTD")
	n.send("13800130005", "new", "DELIVRD")
	out, err := io.ReadAll(rows)
	n.check(err)
	n.check(follow.Wait())
	wantParts(t, string(out), "MESSAGE_ID", "138****0004", "138****0005")
}
