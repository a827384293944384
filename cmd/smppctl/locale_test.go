package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestLanguageAndTimeZone(t *testing.T) {
	for _, c := range []struct{ command, route, answer, want string }{
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"failed","waited_for":["hours"]}`, "sending hours"},
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"delivered","receipt_waits":true}`, "has not collected"},
		{"where 1 --text", "GET /v1/messages/1", `{"message_state":8,"err":"033"}`, "failed: the provider rejected the phone number as invalid (err 033)"},
		{"where 1 --text", "GET /v1/messages/1", `{"message_state":8,"err":"101"}`, "failed: the phone is switched off, suspended or out of reach (err 101)"},
		{"where 1 --text", "GET /v1/messages/1", `{"message_state":8,"err":"777"}`, "another message centre defines this err"},
		{"where 1 --text", "GET /v1/messages/1", `{"message_state":8,"err":"000"}`, "failed: no reason was given"},
		{"where 1 --text --lang zh", "GET /v1/messages/1", `{"progress":"waiting","err":"045"}`, "余额不足"},
		{"find --lang zh", "POST /v1/messages/find", `{"messages":[{"state":"failed","err":"101"}]}`, "关机"},
		{"find --refused --lang zh", "POST /v1/messages/refused", `{"refused":[{"reason":"no_template"}]}`, "没有匹配的模板"},
		{"find --refused --lang zh", "POST /v1/messages/refused", `{"refused":[{"detail":"nearest permitted template SMS_1"}]}`, "可用模板为 SMS_1"},
		{"where 1 --text --lang zh", "GET /v1/messages/1", `{"progress":"failed","err":"045","code":"isv.X"}`, "(err 045, isv.X)"},
		{"where 1 --text --lang zh", "GET /v1/messages/1", `{"progress":"failed","message_state":3,"err":"045"}`, "过期"},
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"delivered","message_state":2,"accepted_at":"2026-01-05T09:00:00Z","done_at":"2026-01-05T09:00:07Z"}`, "Delivered after 7 s"},
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"failed","pause_reasons":["leak"]}`, "Reason for the pause: leak"},
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"failed","message_state":4,"cancelled_by":"client"}`, "by the client."},
		{"where 1 --text --lang zh", "GET /v1/messages/1", `{"progress":"failed","message_state":4,"cancelled_by":"operator","operator":"li"}`, "已被操作员 li 撤销"},
		{"find --phone 13800130001 --lang zh", "POST /v1/messages/find", `{"messages":[{"message_id":"2a","accepted_at":"2026-01-05T09:00:00Z"}]}`, "smppctl where 2a"},
		{"find --phone 138****0001", "POST /v1/messages/find", `{}`, "different customers"},
		{"find --lang zh", "POST /v1/messages/find", `{"messages":[{"state":"sent"}]}`, "可能已发出"},
		{"find --lang zh_CN.UTF-8", "POST /v1/messages/find", `{}`, "没有符合条件"},
		{"find --lang zh", "POST /v1/messages/find", `{}`, "没有符合条件"},
		{"find --refused --lang zh", "POST /v1/messages/refused", `{}`, "没有符合条件"},
		{"count --lang zh", "POST /v1/messages/count", `{"by":["err"],"groups":[{"key":{"err":"101"}}]}`, "关机"},
		{"problems --lang zh", "GET /v1/problems", `{"problems":[{"zh":"无响应"}]}`, "无响应"},
		{"pauses", "GET /v1/brakes", `{"brakes":[{"at":"2026-11-21T12:16:00Z"}]}`, "12:16:00"},
	} {
		addr, _ := startFakeNode(t, c.route, c.answer)
		out, err := runCommand(t, "", append(strings.Fields(c.command), "--http", addr)...)
		if err != nil || !strings.Contains(out, c.want) {
			t.Errorf("%s: output = %q, error = %v; want the output to contain %q", c.command, out, err, c.want)
		}
	}
}

func TestChineseSummaryStatesEachFactOnce(t *testing.T) {
	for _, c := range []struct {
		answer, phrase string
		want           int
	}{
		{`{"progress":"waiting","err":"045"}`, "err 045", 0},
		{`{"progress":"sent","err":"045"}`, "err 045", 0},
		{`{"progress":"failed","message_state":3,"err":"117"}`, "短信在送达前已过期", 1},
		{`{"progress":"failed","message_state":3,"err":"045"}`, "短信在送达前已过期", 1},
		{`{"progress":"failed","message_state":3,"err":"045"}`, "余额不足", 1},
	} {
		addr, _ := startFakeNode(t, "GET /v1/messages/1", c.answer)
		out, err := runCommand(t, "", "where", "1", "--text", "--lang", "zh", "--http", addr)
		if err != nil || strings.Count(out, c.phrase) != c.want {
			t.Errorf("%s: output = %q, error = %v; want %q %d times", c.answer, out, err, c.phrase, c.want)
		}
	}
}

func TestTranslationKeysExist(t *testing.T) {
	names, _ := filepath.Glob("*.go") // The pattern is valid.
	calls := regexp.MustCompile(`(?:translate\(cmd, |wording\.Text\()"([^"]+)"[,)]`)
	for _, name := range names {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, call := range calls.FindAllStringSubmatch(string(source), -1) {
			if key := call[1]; translate(newFind(), key) == key {
				t.Errorf("%s uses the undefined key %s", name, key)
			}
		}
	}
}
