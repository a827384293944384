package main

import (
	"os/exec"
	"strings"
	"testing"
)

func TestAccountVerdictOnATerminalHasItsProblems(t *testing.T) {
	t.Parallel()
	_, addr := newClusterNode(t, map[string][]string{
		"/v1/accounts": {`200 {"accounts":[{"system_id":"shop"},{"system_id":"crm"},{"system_id":"lab","dry_run":true},
			{"system_id":"old","pause":{}},{"system_id":"main"}]}`},
		"/v1/accounts/shop": {`200 {"accounts":[{"system_id":"shop"}]}`},
		"/v1/problems": {`200 {"problems":[
			{"severity":"serious","kind":"route","object":"main"},
			{"severity":"serious","kind":"account","object":"shop","en":"It cannot log in","zh":"无法登录"},
			{"severity":"serious","kind":"account","object":"lab"},
			{"severity":"warning","kind":"account","object":"shop","en":"Receipts wait"},
			{"severity":"warning","kind":"account","object":"old"},
			{"severity":"warning","kind":"account","object":"crm"}]}`},
	})
	n := &devNode{t: t, command: func(args string) *exec.Cmd { return exec.Command("smppctl", strings.Fields(args)...) }}
	wantParts(t, n.onTerminal("accounts --lang en --http "+addr),
		"shop serious problem 0", "crm warning 0", "lab serious problem, dry_run 0", "old paused 0", "main ok 0")
	wantParts(t, n.onTerminal("accounts shop --lang en --http "+addr), "Account shop: serious problem", "] It cannot log in", "] Receipts wait")
	wantParts(t, n.onTerminal("accounts shop --lang zh --http "+addr), "有严重问题", "[严重] 无法登录")

	for args, want := range map[string]string{"accounts": "shop ok 0", "accounts shop": "Account shop: no limit or pause blocks it\n\n"} {
		out, err := runCommand(t, "", append(strings.Fields(args), "--http", addr)...)
		n.check(err)
		wantParts(t, out, want)
	}
}

func TestAccountsOnATerminalCountTheLostSubmits(t *testing.T) {
	t.Parallel()
	const report = `200 {"accounts":[{"system_id":"shop","refused":7,"messages":{}}]}`
	const groups = `"groups":[{"account":"shop","class":"lost","count":2},{"account":"shop","class":"retried","count":41}]`
	n := &devNode{t: t, command: func(args string) *exec.Cmd { return exec.Command("smppctl", strings.Fields(args)...) }}
	for _, tc := range []struct{ answer, count, note string }{
		{`200 {` + groups + `}`, "2", "41 for the client to retry"},
		{`200 {` + groups + `,"dropped":[{}]}`, "2", "may be too low"},
		{`200 {"unanswered":[{"node":"a"}]}`, "7", "A restart resets"},
		{`404 {}`, "7", "A restart resets"},
	} {
		_, addr := newClusterNode(t, map[string][]string{
			"/v1/accounts": {report}, "/v1/accounts/shop": {report}, "/v1/problems": {`200 {}`}, "/v1/messages/refused/count": {tc.answer},
		})
		wantParts(t, n.onTerminal("accounts --lang en --http "+addr), "0 "+tc.count+" -")
		wantParts(t, n.onTerminal("accounts shop --lang en --http "+addr), tc.count+" refused", tc.note)
		out, err := runCommand(t, "", "accounts", "shop", "--http", addr)
		n.check(err)
		wantParts(t, out, "7 refused")
	}
}
