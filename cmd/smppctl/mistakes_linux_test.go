package main

import (
	"strings"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
)

func TestErrorsFollowTheLanguage(t *testing.T) {
	t.Parallel()
	n := &chineseReader{devNode: startDevNode(t)}
	n.showsErrors = true
	n.run("account set test rate=9")
	for _, c := range []struct{ args, chinese, english string }{
		{"optout add 13800138000 12 --account test", "第 2 个号码", "number 2 of the list"},
		{"blocklist add 13800138000 1390013900", "第 2 个号码不是完整的手机号", "number 2 of the list"},
		{"optout list --account tset", "smppctl accounts", "no such account"},
		{"forget 12", "完整的手机号", "phone must be"},
		{"resume account test", "账号 test 未暂停", "is not paused"},
		{"resume accounts test", "类型须为 account", "the kind must be account"},
		{"pause accounts test", "类型须为 account", "invalid pause"},
		{"resume prefix +852", "连同账号", "like shop:+852"},
		{"resume prefix test:852", "连同账号", "like shop:+852"},
		{"resume prefix test:+852", "号段 test:+852 未暂停", "is not paused"},
		{"pause prefix +852", "连同账号", "invalid pause"},
		{"drain", "--force 强制排空", "no other node"},
		{"policy check missing.yaml", "missing.yaml：文件或目录不存在", "no such file"},
		{"find --since 3天", "--since 须为时间", "is neither a time"},
		{"audit --since 3天", "--since 须为时间", "is neither a time"},
		{"audit --before 3天", "--before 须为时间", "is neither a time"},
		{"find --state faild", "cancelled 或 open", "state must be"},
		{"optout import 10:30.txt --account test", "10:30.txt：文件或目录不存在", "no such file"},
		{"policy diff", "一个或两个", "cannot compare: give one or two"},
		{"policy diff 1 2", "两份策略不同", "the policies differ"},
		{"count x", "count [选项]", "accepts only flags"},
		{"template file --yes", "每次都需确认", "always asks"},
	} {
		args := "--lang zh " + c.args
		out, err := n.tryOnTerminal(args)
		if err == nil || !strings.Contains(out, c.chinese) || strings.Contains(out, "技术详情") {
			t.Errorf("%s = %q, %v; want an error with %q and no English details", args, out, err, c.chinese)
		}
		if out, _ = n.output(args); !strings.Contains(out, c.chinese) {
			t.Errorf("%s = %q in a pipe; want %q", args, out, c.chinese)
		}
		out, _ = n.output("--lang en " + c.args)
		wantParts(t, out, c.english)
	}
	if out, _ := n.tryOnTerminal("--lang en drain"); !strings.Contains(out, "smppctl: no other node") {
		t.Errorf("drain = %q; want the reason without the HTTP status", out)
	}
}

func TestResumeAllSaysIfNothingWasPaused(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	const resume = "resume all --lang en"
	n.run("pause all")
	wantParts(t, n.onTerminal(resume), "has ended")
	n.run("pause account test")
	wantParts(t, n.onTerminal(resume), "no pause of all sending", "smppctl pauses")
	wantParts(t, n.run(resume), "has ended") // as released
}

func TestNodeCommandsFollowTheLanguage(t *testing.T) {
	t.Parallel()
	// A drain closes the ports, and another connection could take an ephemeral one before the undrain.
	n := startDevNode(t, "--smpp", daemontest.FreeAddr(t), "--api", daemontest.FreeAddr(t))
	for _, c := range []struct{ args, chinese, english string }{
		{"loglevel warn", "日志级别为 warn，将于", "logs at level warn until"},
		{"journal", "等待导入", "wait for the import"},
		{"incoming", "无", "none"},
		{"drain --force --grace 0", "已排空", "is empty"},
		{"undrain", "接受连接", "accepts connections"},
	} {
		wantParts(t, n.onTerminal("--lang zh "+c.args), c.chinese)
		wantParts(t, n.run("--lang zh "+c.args), c.chinese)
		wantParts(t, n.run("--lang en "+c.args), c.english)
	}
}
