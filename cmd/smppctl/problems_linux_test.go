package main

import (
	"regexp"
	"strings"
	"testing"
)

func TestTerminalPutsTheCauseFirstAndANoticeOnce(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	addr, _ := startFakeNode(t, "GET /v1/problems", `{"problems":[
		{"name":"SmppbridgeCapReached","severity":"serious","kind":"cluster","en":"A cap","next_en":"Raise it."},
		{"name":"SmppbridgeMessagesWait","severity":"serious","kind":"cluster","en":"They wait","next_en":"Open one."},
		{"name":"SmppbridgeRouteFails","severity":"serious","kind":"route","object":"main","en":"It fails","next_en":"Repair it."}]}`)
	problems := "problems --http " + addr
	order := func(out string) string {
		return strings.Join(regexp.MustCompile(`A cap|They wait|It fails|probable effect|Raise it|Open one|Repair it|#messages-wait`).FindAllString(out, -1), ", ")
	}
	if got, want := order(n.onTerminal(problems)), "It fails, probable effect, They wait, A cap, Repair it, Raise it, #messages-wait"; got != want {
		t.Errorf("on a terminal: %s, want %s", got, want)
	}
	if got, want := order(n.run(problems)), "A cap, They wait, It fails"; got != want {
		t.Errorf("in a pipe: %s, want %s", got, want)
	}

	addr, _ = startFakeNode(t, "GET /v1/problems", `{"problems":[
		{"name":"SmppbridgeTextsUnsent","severity":"serious","kind":"account","object":"a","en":"Lost","next_en":"Open one."},
		{"name":"SmppbridgeTextsUnsent","severity":"serious","kind":"account","object":"b","en":"They wait","next_en":"Raise it."},
		{"name":"SmppbridgeTextsUnsent","severity":"serious","kind":"account","object":"c","en":"They wait","next_en":"Raise it."},
		{"name":"SmppbridgeRouteFails","severity":"serious","kind":"route","object":"main","en":"It fails","next_en":"Repair it."},
		{"name":"SmppbridgeRouteFails","severity":"serious","kind":"route","object":"spare","en":"It fails","next_en":"Repair it too."}]}`)
	if got, want := order(n.onTerminal("problems --http "+addr)), "It fails, It fails, They wait, They wait, Repair it, Open one, Raise it"; got != want {
		t.Errorf("with waiting and lost texts: %s, want %s", got, want)
	}

	addr, _ = startFakeNode(t, "POST /v1/accounts/lab/kept/list", `{"waiting":2,"wordings":[{"state":"needs_template","numbers":[7,9],
		"same_text":true,"wording":"停课","texts":[{"phone":"13900000001","text":"停课"},{"phone":"13900000002","text":"停课"}]}]}`)
	list := "kept list lab --unmasked --http " + addr
	if out := n.onTerminal(list); strings.Count(out, "停课") != 1 || !strings.Contains(out, "13900000002") {
		t.Errorf("on a terminal: %s, want the text once, and each phone", out)
	}
	wantParts(t, n.run(list), `13900000002 "停课"`)

	t.Run("a discard refuses an entry with other texts", func(t *testing.T) {
		entry := func(numbers string) string {
			return `{"waiting":3,"wordings":[{"state":"needs_template","mixed":true,"numbers":[` + numbers + `]}]}`
		}
		addr, _ := startFakeNode(t, "POST /v1/accounts/lab/kept/list", entry("1,2,4"), entry("1,2,4,5"), entry("2,3,4"))
		id := regexp.MustCompile(`wording (\S+):`).FindStringSubmatch(n.onTerminal("kept list lab --http " + addr))[1]
		discard := "kept discard lab " + id + " --dry-run --http " + addr
		wantParts(t, n.run(discard), "wording 0000000004-3: 3")
		if out, err := n.tryOnTerminal(discard); err == nil {
			t.Errorf("the id %s takes the text 3, which its entry did not have: %s", id, out)
		}
	})
}
