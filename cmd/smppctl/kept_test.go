package main

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"smppbridge/cmd/smppctl/internal/findcmd"
)

const keptList = `{"waiting":3,"lost_at":"2026-01-05T01:00:00Z","wordings":[{"state":"needs_template","reason":"no_template","numbers":[7,9,12],
	"wording":"报告${n}已出","texts":[{"phone":"13900000001","text":"报告\u001b7已出"}]}]}`

func TestKeptListShowsCauseAndTexts(t *testing.T) {
	addr, got := startFakeNode(t, "POST /v1/accounts/lab/kept/list", keptList)
	out, err := runCommand(t, "", "kept", "list", "lab", "--unmasked", "--http", addr)
	if err != nil {
		t.Fatal(err)
	}
	wantParts(t, out, "3 messages are kept", "2026-01-05 09:00", "wording 000000000c-3: 3", "no template has", "Next step", `13900000001 "报告\x1b7已出"`)
	wantParts(t, (*got)[0], `"unmasked":true`)
}

func TestKeptDiscardSparesLaterTexts(t *testing.T) {
	discards := make(chan string, 9)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := keptList
		if body, _ := io.ReadAll(r.Body); strings.HasSuffix(r.URL.Path, "/discard") {
			answer = `{"count":2}`
			discards <- string(body)
		}
		io.WriteString(w, answer)
	}))
	defer node.Close()
	discard := func(input string, args ...string) (string, error) {
		return runCommand(t, input, append([]string{"kept", "discard", "lab", "--http", node.URL}, args...)...)
	}
	for _, id := range []string{"0000000009-1", "0000000009"} {
		if _, err := discard("", id, "--yes"); err == nil {
			t.Fatalf("the id %s discards an older text that its wording did not have", id)
		}
	}
	_, declined := discard("no\n", "0000000009-2")
	_, unknown := discard("yes\n", "0000000008-2")
	_, counted := discard("", "0000000009-2", "--yes", "--dry-run")
	if !errors.Is(declined, findcmd.ErrNothingChanged) || unknown == nil || counted != nil || len(discards) > 0 {
		t.Fatalf("errors %v, %v and %v with %d discards, want none of the last two", declined, unknown, counted, len(discards))
	}
	out, err := discard("yes\n", "0000000009-2")
	if err != nil {
		t.Fatal(err)
	}
	wantParts(t, out, "报告${n}已出", "2 kept messages were discarded")
	wantParts(t, <-discards, `{"numbers":[7,9]}`)
}
