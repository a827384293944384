package main

import (
	"strings"
	"testing"
)

func TestErrorsAreRewordedOnlyOnATerminal(t *testing.T) {
	t.Parallel()
	n := &chineseReader{devNode: startDevNode(t)}
	n.showsErrors = true
	n.run("account set test rate=9")
	for _, c := range []struct{ args, onTerminal, inPipe string }{
		{"optout add 13800138000 12 --account test", "第 2 个号码", "number 2 of the list"},
		{"optout list --account tset", "smppctl accounts", "no such account"},
		{"forget 12", "完整的手机号", "phone must be"},
		{"resume account test", "account test 未暂停", "is not paused"},
		{"policy diff", "一个或两个", "cannot compare: give one or two"},
		{"policy diff 1 2", "两份策略不同", "the policies differ"},
		{"count x", "count [选项]", "accepts only flags"},
		{"template file --yes", "每次都需确认", "always asks"},
	} {
		args := "--lang zh " + c.args
		out, err := n.tryOnTerminal(args)
		if err == nil || !strings.Contains(out, c.onTerminal) || strings.Contains(out, "技术详情") {
			t.Errorf("%s = %q, %v; want an error with %q and no English details", args, out, err, c.onTerminal)
		}
		out, _ = n.output(args)
		wantParts(t, out, c.inPipe)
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
