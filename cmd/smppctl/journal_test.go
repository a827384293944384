package main

import (
	"strings"
	"testing"

	"smppbridge/cmd/smppctl/internal/cli"
)

// wantParts checks that the output contains each given string exactly once. It treats
// consecutive spaces in the output as one space.
func wantParts(t *testing.T, out string, parts ...string) {
	t.Helper()
	squeezed := strings.Join(strings.FieldsFunc(out, func(r rune) bool { return r == ' ' }), " ")
	for _, part := range parts {
		if n := strings.Count(squeezed, part); n != 1 {
			t.Errorf("the output contains %q %d times, want once:\n%s", part, n, out)
		}
	}
}

const (
	gapJSON   = `"missing":[{"from":"2026-01-05T01:00:00Z","until":"2026-01-05T02:00:00Z"}]`
	firstPage = `{"messages":[{"message_id":"0000001e10","account":"=cmd\u001b","sign":"银行","cost":0.045}],
		"next":"7","since":"2026-01-01T00:00:00Z",` + gapJSON + `}`
	lastPage = `{"messages":[{"message_id":"000000002a","err":"000","reason":"cancelled"}],` + gapJSON + `}`
)

func TestExportReadsAllPages(t *testing.T) {
	for format, want := range map[string][]string{
		"csv":   {"\ufeffaccepted", "\"0000001e10\t\",'=cmd\\u001b,", ",银行,", ",0.045,,,\n", ",cost,ref,resent_as,copy_of\n"},
		"jsonl": {`"0000001e10"`, `"=cmd\u001b"`, `"cost":0.045`},
		"table": {"MESSAGE_ID", "000 cancelled", `0000001e10 =cmd\u001b`},
	} {
		addr, requests := startFakeNode(t, "POST /v1/messages/find", firstPage, lastPage)
		var stdout, stderr strings.Builder
		root := newRoot()
		root.SetOut(&stdout)
		root.SetErr(&stderr)
		if err := cli.Execute(root, []string{"find", "--http", addr, "--format", format}, nil); err != nil {
			t.Fatal(err)
		}
		wantParts(t, stdout.String(), append(want, "000000002a")...)
		wantParts(t, stderr.String(), "from 2026-01-05 09:00:00 until 2026-01-05 10:00:00")
		wantParts(t, strings.Join(*requests, "\n"), `"since":"2026-01-01T00:00:00Z","after":"7"`)
	}
}

func TestBrokenExportFails(t *testing.T) {
	addr, _ := startFakeNode(t, "POST /v1/messages/find", firstPage, `{"messages":[`)
	out, err := runCommand(t, "", "find", "--http", addr, "--format", "csv")
	if err == nil {
		t.Error("the export succeeded although its second page was cut off")
	}
	wantParts(t, out, "0000001e10", "the output is incomplete")
}

func TestBadFiltersAreRefused(t *testing.T) {
	addr, _ := startFakeNode(t, "POST /v1/messages/find", lastPage)
	for args, want := range map[string]string{
		"--phone=": "is empty", "--phone -": "one phone number", "--since soon": "--since", "--format xls": "want table",
		"--since today --before yesterday": "not earlier", "--limit -1": "--limit",
		"--state Refused": "find --refused", "--same-phone 2a": "find --id 2a", "1 --ref 2": "not both", "1 --phone 2": "not both",
		"--follow --state open": "final state", "--follow --before today": "cannot be used", "--reason rate": "needs --refused",
		"--refused --ref 1": "only to accepted", "--refused --state failed": "only to accepted",
	} {
		_, err := runCommand(t, "", append([]string{"find", "--http", addr}, strings.Fields(args)...)...)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("find %s: error = %v; want it to contain %q", args, err, want)
		}
	}
}

// The node's first answer suits all searches. The parts come from the output and from the requests.
func TestSearchesPassFlagsAndShowFields(t *testing.T) {
	const answer = `{"next":"7","behind_seconds":2.5,` + gapJSON + `,"messages":[{"accepted_at":"2026-01-05T01:00:00Z",
		"ended_at":"2026-01-05T01:00:07Z","message_id":"x","account":"a","phone":"p","template":"t","state":"s","code":"k","reason":"expired",
		"sign":"g","class":"c","route":"r","parts":["x","y"],"segments":2,"cost":0.09,"text":"=1","ref":"-2+3","steps":[{"step":"call"}]}],
		"refused":[{"node":"n","account":"a","phone":"p","status":"s","reason":"r","detail":"=1","sentence":"m"}],
		"by":["account"],"total":{"accepted":9,"ended":3,"cancelled":3},"groups":[{"key":{"account":"idle"},"accepted":1},
		{"key":{"account":"shop"},"accepted":20000,"ended":10010,"delivered":10000,"failed":1,"unknown":2,"cancelled":7,"seconds":25000,
		"segments":30,"cost":1.5,"free_segments":4,"free_cost":0.2}]}`
	const period, times = " --since 2026-01-05 --before 2026-01-06", `"since":"2026-01-05T00:00:00+08:00","before":"2026-01-06T00:00:00+08:00"`
	for args, want := range map[string][]string{
		"find": {`{"limit":100}`, `{"after":"7","limit":99}`, "2.5 s behind", "x a p t s - k\n"},
		"find --format csv --unmasked --steps": {`{"after":"7","limit":1000,"unmasked":true,"steps":true}`,
			"09:00:00,x,a,p,t,s,,k,", ",2026-01-05 09:00:07,g,c,r,x y,2,0.09,'=1, call: ", ",'-2+3,,\n"},
		"find --account a --template t --route r --class c --sign g --state Sent --limit 1": {"only the newest 1;",
			`{"account":"a","template":"t","route":"r","class":"c","sign":"g","state":"sent","limit":1}`},
		"count --err e --code k --id i --ref f --slower 1s --receipt w --by day,error" + period: {
			`{"err":"e","code":"k","id":"i","ref":"f","slower":"1s","receipt":"w",` + times + `,"by":["day","err"]}`},
		"find --refused --account a --reason r --unmasked --format csv" + period: {",n,a,p,s,r,'=1,m\n",
			`{"account":"a","reason":"r",` + times + `,"limit":1000,"unmasked":true}`, `"after":"7"`},
		"find --refused --limit 1": {"only the newest 1;", `"limit":1}`},
		"find 12345678":            {"as with --id; --phone finds", `{"id":"12345678","limit":100}`},
		"count": {"idle 1 0 0 - 0 0 - 0\n", "shop 20000 10010 10000 99.9% 1 2 2.5 7\n", "(total) 9 3 0 - 0 0 - 3\n",
			"may be incomplete", "2.5 s behind"},
		"count --format csv":    {"shop,20000,10010,10000,99.9%,1,2,2.5,30,1.50,7,4,0.20\n"},
		"count --state unknown": {`"by":["reason","err"]`, "shop 2 7\n"},
	} {
		addr, requests := startFakeNode(t, "POST /v1/messages/", answer, lastPage)
		out, err := runCommand(t, "", append(strings.Fields(args), "--http", addr)...)
		if wantParts(t, out+strings.Join(*requests, "\n"), want...); err != nil {
			t.Errorf("%s: %v", args, err)
		}
	}
}

func TestCancelReadsHumanTimes(t *testing.T) {
	addr, requests := startFakeNode(t, "POST /v1/cancel", `{}`)
	if _, err := runCommand(t, "", "cancel", "--http", addr, "--account", "shop", "--before", "2026-01-05 10:00"); err != nil {
		t.Fatal(err)
	}
	wantParts(t, (*requests)[0], "2026-01-05T10:00:00+08:00")
}

func TestStatusOfANodeInTrouble(t *testing.T) {
	addr, _ := startFakeNode(t, "GET /v1/status", `{"node":"a","ready":"no leader","warning":"clock\ncertificate"}`)
	out, err := runCommand(t, "", "status", "--http", addr, "--text")
	if lines := strings.Count(out, "\n"); err != nil || lines != 10 {
		t.Errorf("lines = %d, error = %v; want 10 lines", lines, err)
	}
	wantParts(t, out, "a is NOT READY: no leader; warning: clock certificate", "leader MISSING", "routes unknown:", "today unknown:")
}
