package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/findcmd"
)

func TestLanguageAndTimeZone(t *testing.T) {
	for _, c := range []struct{ command, route, answer, want string }{
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"failed","waited_for":["hours"]}`, "sending hours"},
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"delivered","receipt_waits":true}`, "has not collected"},
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"failed","message_state":8,"err":"033"}`, "as invalid (err 033)"},
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"failed","message_state":8,"err":"101"}`, "out of reach (err 101)"},
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"failed","message_state":8,"err":"777"}`, "(err 777)"},
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"failed","message_state":8,"err":"000"}`, "Not delivered"},
		{"where 1 --text --lang zh", "GET /v1/messages/1", `{"progress":"waiting","err":"045"}`, "余额不足"},
		{"find --lang zh", "POST /v1/messages/find", `{"messages":[{"state":"failed","err":"101"}]}`, "关机"},
		{"find --refused --lang zh", "POST /v1/messages/refused", `{"refused":[{"reason":"no_template"}]}`, "没有匹配的模板"},
		{"find --refused --lang zh", "POST /v1/messages/refused", `{"refused":[{"detail":"nearest permitted template SMS_1"}]}`, "可用模板为 SMS_1"},
		{"where 1 --text --lang zh", "GET /v1/messages/1", `{"progress":"failed","err":"045","code":"isv.X"}`, "(err 045, isv.X)"},
		{"where 1 --text --lang zh", "GET /v1/messages/1", `{"progress":"failed","message_state":3,"err":"045"}`, "过期"},
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"delivered","message_state":2,"accepted_at":"2026-01-05T09:00:00Z","done_at":"2026-01-05T09:00:07Z"}`, "Delivered after 7 s"},
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"failed","pause_reasons":["leak"]}`, "Reason for the pause: leak"},
		{"where 1 --text", "GET /v1/messages/1", `{"progress":"failed","message_state":4,"cancelled_by":"client"}`, "by the client"},
		{"where 1 --text --lang zh", "GET /v1/messages/1", `{"progress":"failed","message_state":4,"cancelled_by":"operator","operator":"li"}`, "已被操作员 li 撤销"},
		{"find --phone 13800130001 --lang zh", "POST /v1/messages/find", `{"messages":[{"message_id":"2a","accepted_at":"2026-01-05T09:00:00Z"}]}`, "smppctl where 2a"},
		{"find --phone 138****0001", "POST /v1/messages/find", `{}`, "different customers"},
		{"find --lang zh", "POST /v1/messages/find", `{"messages":[{"state":"sent"}]}`, "可能已发出"},
		{"find --lang zh_CN.UTF-8", "POST /v1/messages/find", `{}`, "没有符合条件"},
		{"find --lang zh", "POST /v1/messages/find", `{}`, "没有符合条件"},
		{"find --refused --lang zh", "POST /v1/messages/refused", `{}`, "没有符合条件"},
		{"count --lang zh", "POST /v1/messages/count", `{"by":["err"],"groups":[{"key":{"err":"101"},"ended":1,"foreign_errs":1}]}`, "上游短信中心"},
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
	names, _ := filepath.Glob("*.go") // The patterns are valid.
	inPackages, _ := filepath.Glob("internal/*/*.go")
	calls := regexp.MustCompile(`(?:Translate\([\w.]+, |\.Text\()"([^"]+)"[,)]`)
	for _, name := range append(names, inPackages...) {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, call := range calls.FindAllStringSubmatch(string(source), -1) {
			if key := call[1]; cli.Translate(findcmd.NewFind(), key) == key {
				t.Errorf("%s uses the undefined key %s", name, key)
			}
		}
	}
}

func TestEveryCommandAcceptsLang(t *testing.T) {
	t.Parallel()
	walkCommands(newRoot(), func(cmd *cobra.Command) {
		if err := cmd.ParseFlags([]string{"--lang", "zh_CN"}); err != nil || cli.LanguageOf(cmd) != "zh" || cli.TerminalLanguage(cmd).Code != "zh" {
			t.Errorf("%s --lang zh_CN: language = %s, error = %v", cmd.CommandPath(), cli.LanguageOf(cmd), err)
		}
	})
	for _, line := range []string{"version --lang fr", "--lang fr version", "template --lang fr lint --policy none.yaml"} {
		if _, err := runCommand(t, "", strings.Fields(line)...); err == nil || !strings.Contains(err.Error(), `unknown language "fr"`) {
			t.Errorf("%s: error = %v, want an unknown language", line, err)
		}
	}
}

func TestOnlySomeCommandsFollowTheEnvironmentInAPipe(t *testing.T) {
	t.Setenv("SMPPCTL_LANG", "zh")
	following := strings.Fields("account accounts bill count doctor find init notify price problems signature status where")
	root := newRoot()
	root.SetOut(io.Discard)
	walkCommands(root, func(cmd *cobra.Command) {
		path := strings.Fields(cmd.CommandPath())[1:]
		mayFollow := slices.Contains(following, path[0]) || slices.Contains([]string{"template add", "template adopt", "template remove", "cluster add"}, strings.Join(path, " "))
		if cli.LanguageOf(cmd) != cli.English && !mayFollow {
			t.Errorf("%s follows SMPPCTL_LANG in a pipe", cmd.CommandPath())
		}
	})
	if find, _, _ := root.Find([]string{"find"}); cli.LanguageOf(find) != "zh" {
		t.Error("find ignores SMPPCTL_LANG in a pipe")
	}
}

func TestPipeStaysEnglishWithoutLang(t *testing.T) {
	t.Setenv("SMPPCTL_LANG", "zh")
	for _, c := range []struct{ command, answer, english, chinese string }{
		{"routes", `{"routes":[{"circuit":"open"}]}`, "ROUTE  ACCOUNT  PRIORITY", "已熔断"},
		{"routes", `{"routes":[{"stopped":true}]}`, " stopped ", "已暂停"},
		{"routes", `{"routes":[{"fault":"dns","advice":"Ask"}]}`, ": dns: Ask\n", "无法解析"},
		{"uncertain", `{}`, "none\n", "没有待核实的短信"},
		{"uncertain", `{"total":1235,"messages":[{"then":"resend"}]}`, "ASKED", "重发"},
		{"uncertain", `{"total":1235,"messages":[{}]}`, "and 1234 more\n", "另有 1234 条"},
		{"outcomes", `{"outcomes":[{"class":"uncertain"}]}`, "built in", "待核实"},
		{"user list", `{"users":[{"name":"view","role":"admin"}]}`, "view  admin  password", "管理员"},
		{"user remove password", `{}`, "password was removed\n", "已删除用户 password"},
		{"template list", `{"accounts":[{"templates":[{"state":"passed"}]}]}`, " passed ", "审核通过"},
		{"template explain 1", `{}`, "no match: ", "不匹配："},
		{"pauses", `{"brakes":[{"kind":"route","name":"hold","mode":"hold"}]}`, "route  hold  hold", "通道  hold  受理但不发送"},
		{"pause account route", `{}`, "account route is paused", "已暂停账号 route"},
		{"resume account route", `{}`, "account route is resumed", "已恢复账号 route"},
		{"cancel --account a --yes", `{"messages":2,"cancelled":2}`, "2 messages wait\n2 cancelled\n", "2 条短信等待发送\n已撤销 2 条\n"},
		{"cancel --account a --yes --outbox", `{"entries":2}`, "wait\n2 dropped\n", "等待推送\n已丢弃 2 条\n"},
		{"policy history", `{}`, "VERSION", "操作人"},
		{"cluster status", `{"node":"a","ready":"ready","members":[{"id":"a","voter":true}]}`, " voter ", "投票节点"},
	} {
		addr, _ := startFakeNode(t, "/", c.answer)
		args := append(strings.Fields(c.command), "--http", addr)
		out, err := runCommand(t, "", args...)
		if !strings.Contains(out, c.english) || regexp.MustCompile(`\p{Han}`).MatchString(fmt.Sprint(out, err)) {
			t.Errorf("%s: output = %q, error = %v; want English with %q", c.command, out, err, c.english)
		}
		if out, _ := runCommand(t, "", append(args, "--lang", "zh")...); !strings.Contains(out, c.chinese) {
			t.Errorf("%s --lang zh: output = %q, want it to contain %q", c.command, out, c.chinese)
		}
	}
}

func TestChineseErrorKeepsTheCommandsAdvice(t *testing.T) {
	t.Parallel()
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"error":"no leader","translation":"没有主节点"}`, http.StatusServiceUnavailable)
	}))
	defer srv.Close()
	_, err := runCommand(t, "", "template", "add", "SMS_1", "--lang", "zh", "--http", srv.URL)
	if want := "没有主节点\n" + wording.Languages()["zh"].Text("edit.uncertain"); err == nil || err.Error() != want {
		t.Errorf("error = %v, want %s", err, want)
	}
}

func TestChineseAdviceSuitsACommand(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status       int
		answer, want string
	}{
		{http.StatusConflict, `{"error":"there is no other voter"}`, "请先核对最新状态"},
		{http.StatusServiceUnavailable, `{"error":"this needs a majority"}`, "smppctl cluster status"},
		{http.StatusNotFound, "404 page not found", "节点版本过旧"},
	} {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, c.answer, c.status) }))
		_, err := runCommand(t, "", "undrain", "--lang", "zh", "--http", srv.URL)
		if srv.Close(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error = %v, want it to contain %q", c.answer, err, c.want)
		}
	}
}

func TestTemplateErrorsOfAFileAreTranslated(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "policy.yaml")
	daemontest.WriteFile(t, path, `templates: [{code: SMS_1, class: notice, text: "订单${a}${b}${c}"}]`)
	for lang, want := range map[string]string{"en": "\n" + path + ": nothing tells where ${b} ends", "zh": "${b} 和 ${c} 紧挨在一起"} {
		if _, err := runCommand(t, "", "policy", "check", path, "--lang", lang); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error = %v, want it to contain %q", lang, err, want)
		}
	}
}
