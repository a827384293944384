package main

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"smppbridge/cmd/smppctl/internal/findcmd"
)

func TestActionsCountAndAsk(t *testing.T) {
	const answer = `{"count":2,"segments":3,"cost":0.135,"skipped":{"opted_out":1},"ended_by":"2026-01-05T01:00:00Z","messages":4}`
	for _, tt := range []struct{ args, prints, sends string }{
		{"resend --account shop --copies --bad-numbers", "2 messages can be resent: 3 segments, cost 0.135\n 1 skipped: The phone number has opted out",
			`{"account":"shop","ended_by":"2026-01-05T01:00:00Z","copies":true,"bad_numbers":true}`},
		{"redeliver --id 2a", "2 receipts can be", `{"id":"2a","ended_by":"2026-01-05T01:00:00Z"}`},
		{"forget 13800138000 --now", "4 messages", `{"phone":"13800138000","now":true}`},
	} {
		for _, mode := range []struct {
			flags, input string
			requests     int
			err          error
		}{{"", "yes\n", 2, nil}, {"", "", 1, findcmd.ErrNothingChanged}, {"--yes", "", 2, nil}, {"--yes --dry-run", "", 1, nil}} {
			args := strings.Fields(tt.args + " " + mode.flags)
			addr, got := startFakeNode(t, "POST /v1/messages/"+args[0], answer)
			out, err := runCommand(t, mode.input, append(args, "--http", addr)...)
			if !errors.Is(err, mode.err) || len(*got) != mode.requests {
				t.Fatalf("smppctl %v with input %q: unexpected error or number of requests: error = %v, requests = %q", args, mode.input, err, *got)
			}
			wantParts(t, out, tt.prints)
			wantParts(t, (*got)[0], `"dry_run":true`)
			if mode.requests == 2 {
				wantParts(t, (*got)[1], tt.sends)
			}
		}
	}
}

func TestResendCountsThosePastTheirValidityBeforeItAsks(t *testing.T) {
	addr, _ := startFakeNode(t, "POST /v1/messages/resend", `{"count":2,"skipped":{"too_late":3}}`)
	for lang, want := range map[string]string{"en": "3 skipped: the client's own validity period is over", "zh": "3 条已跳过：已超过客户端指定的有效期"} {
		out, err := runCommand(t, "", "resend", "--account", "shop", "--lang", lang, "--http", addr)
		if !errors.Is(err, findcmd.ErrNothingChanged) {
			t.Errorf("error = %v, want an unanswered question", err)
		}
		wantParts(t, out, want)
	}
}

func TestResendFailsIfMessagesAreLeft(t *testing.T) {
	addr, _ := startFakeNode(t, "POST /v1/messages/resend", `{"count":2}`, `{"count":1,"left":{"daily_quota":1}}`)
	out, err := runCommand(t, "", "resend", "--account", "shop", "--yes", "--http", addr)
	if !errors.Is(err, findcmd.ErrMessagesLeft) {
		t.Errorf("error = %v, want %v", err, findcmd.ErrMessagesLeft)
	}
	wantParts(t, out, "1 message resent", "1 left: The daily quota is used up")
	for flag, want := range map[string]string{"--yes": `"left":{"daily_quota":1}`, "--dry-run": `"count":1`, "--copies": "needs --yes"} {
		out, err := runCommand(t, "", "resend", "--account", "shop", "--json", flag, "--http", addr)
		wantParts(t, fmt.Sprint(out, err), want)
	}
}

func TestResendTakesLists(t *testing.T) {
	for _, tt := range []struct{ flags, input, want string }{
		{"--phone 1 --phone 2,3", "", `{"phones":["1","2","3"],`},
		{"--phone -", "\ufeff1\r\n\r\n 2 \r\n", `{"phones":["1","2"],`},
		{"--phone -", "1\n", `{"phone":"1",`},
		{"--id a，b --phone 1", "", `{"phone":"1","ids":["a","b"],`},
		{"--account shop --phone -", "\n", "standard input must have 1 to"},
		{"--account shop --id ,", "", "the value is empty"},
	} {
		addr, requests := startFakeNode(t, "POST /v1/messages/resend", `{"count":2}`)
		_, err := runCommand(t, tt.input, strings.Fields("resend --dry-run --http "+addr+" "+tt.flags)...)
		wantParts(t, fmt.Sprint(*requests, err), tt.want)
	}
}

func TestResendListsTheHeldBackMessagesOnce(t *testing.T) {
	const answer = `{"count":1,"skipped":{"old_password":5},"held_back_count":5,"held_back":[
		{"id":"000000002a.43","accepted_at":"2026-01-05T01:00:00Z","account":"shop","phone":"138****8000","template":"SMS_1"},
		{"id":"0000000030.48","accepted_at":"2026-01-05T00:00:00Z","account":"shop","phone":"139****9000","template":"SMS_1","copy":true}]}`
	addr, _ := startFakeNode(t, "POST /v1/messages/resend", answer)
	for lang, more := range map[string]string{"en": "omits 3 more", "zh": "另有 3 条"} {
		out, err := runCommand(t, "", "resend", "--account", "shop", "--copies", "--bad-numbers", "--yes", "--lang", lang, "--http", addr)
		if err != nil || strings.Count(out, "138****8000") != 1 {
			t.Errorf("output = %q, error = %v, want the list once", out, err)
		}
		wantParts(t, out, more, "2026-01-05 09:00:00 138****8000 shop SMS_1 smppctl resend --id 000000002a.43 --bad-numbers",
			"smppctl resend --id 0000000030.48 --copies --bad-numbers")
	}
}
