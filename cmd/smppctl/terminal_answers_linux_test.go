package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/doctor"
	"smppbridge/cmd/smppctl/internal/setupcmd"
)

// onScreenAndInPipe runs a command line twice, and returns its output with its error.
func onScreenAndInPipe(t *testing.T, args ...string) (screen, pipe string) {
	run := func(out io.Writer) {
		root := newRoot()
		root.SetOut(out)
		root.SetErr(out)
		fmt.Fprintln(out, cli.Execute(root, args, nil))
	}
	var piped strings.Builder
	run(&piped)
	return screenOf(t, 0, run), piped.String()
}

func TestConfigCheckGivesCausesInChinese(t *testing.T) {
	sentence := regexp.MustCompile(`[a-z]+ [a-z]+ [a-z]+`)
	for _, tt := range []struct {
		old, new, open string // a replacement in the node's files, and a file that others can read
		chinese        string
	}{
		{open: "access_key", chinese: "其他用户可以读取"},
		{open: "secret", chinese: "其他用户可以读取"},
		{open: "key", chinese: "权限为 0644"},
		{old: "access_key}", new: "none}", chinese: "文件或目录不存在"},
		{old: "sim-secret", new: "", chinese: "缺少 "},
		{old: "key_file: key", new: "key_file: ca", chinese: "相互配对"},
		{old: "ca_file: ca", new: "ca_file: .", chinese: "这是目录"},
		{old: "credentials:", new: "notify: {url_file: secret}\ncredentials:", chinese: "第一行不是有效的地址"},
		{old: "cert_file: cert", new: "cert_file: $CREDENTIALS_DIRECTORY/none", chinese: "未检查"},
		{old: "credentials:", new: "policy: {file: none}\ncredentials:", chinese: "首次启动时需要"},
		{old: "credentials:", new: "policy: {file: none, follow: true}\ncredentials:", chinese: "节点启动时需要"},
		{old: `callback: {listen: "127.0.0.1`, new: `callback: {listen: "0.0.0.0`, chinese: "警告：callback.listen"},
	} {
		replacements := []string{"$CREDENTIALS_DIRECTORY/", ""}
		if tt.old != "" {
			replacements = append(replacements, tt.old, tt.new)
		}
		file := writeNodeFiles(t, "127.0.0.1:1", replacements...)
		if tt.open != "" {
			cli.Must(os.Chmod(filepath.Join(filepath.Dir(file), tt.open), 0o644))
		}
		screen, pipe := onScreenAndInPipe(t, "config", "check", file, "--lang", "zh")
		cause, _, _ := strings.Cut(screen, "技术详情")
		if !strings.Contains(cause, tt.chinese) || sentence.MatchString(cause) {
			t.Errorf("%+v: a terminal gets %s", tt, screen)
		}
		if !strings.Contains(pipe, tt.chinese) {
			t.Errorf("%+v: a pipe gets %s", tt, pipe)
		}
	}
}

func TestBillSaysThatEarlierMessagesStayUnpriced(t *testing.T) {
	t.Parallel()
	for counts, piped := range map[string]string{
		`{"by":["month"],"total":{"accepted":1,"segments":1}}`:                                                             "had no price",
		`{"by":["month"],"groups":[{"key":{"class":"notice"},"segments":1}],"total":{"accepted":2,"segments":2,"cost":1}}`: "have no price: notice.",
	} {
		addr, _ := startFakeNode(t, "POST /v1/messages/count", counts)
		screen, pipe := onScreenAndInPipe(t, "bill", "--http", addr, "--lang", "en")
		if !strings.Contains(screen, "earlier ones stay unpriced") {
			t.Errorf("a terminal gets:\n%s", screen)
		}
		if !strings.Contains(pipe, piped) || strings.Contains(pipe, "stay unpriced") {
			t.Errorf("a pipe gets:\n%s", pipe)
		}
	}
}

func TestDoctorLabelsNotesOnlyOnATerminal(t *testing.T) {
	t.Setenv("SMPPCTL_LANG", "en")
	findings := []doctor.Finding{{Check: "backup", Result: doctor.OK, Text: "none", IsNote: true}, {Check: "disk", Result: doctor.OK, Text: "free"}}
	print := func(out io.Writer, asJSON bool) {
		cmd := &cobra.Command{}
		cmd.SetOut(out)
		cli.Must(setupcmd.PrintChecks(cmd, findings, asJSON))
	}
	var piped strings.Builder
	print(&piped, false)
	for got, want := range map[string]string{
		piped.String(): "ok  backup  none\nok  disk    free\n",
		screenOf(t, 80, func(out io.Writer) { print(out, false) }): "info  backup  none\nok    disk    free\n",
		screenOf(t, 80, func(out io.Writer) { print(out, true) }):  `[{"check":"backup","result":"ok","text":"none"},{"check":"disk","result":"ok","text":"free"}]` + "\n",
	} {
		if got != want {
			t.Errorf("got:\n%swant:\n%s", got, want)
		}
	}
}

func TestNotifyTestAsksForTheCommandsLanguage(t *testing.T) {
	t.Parallel()
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusBadGateway)
		fmt.Fprintf(w, `{"error":"failed","cause":"robot_failed","args":["in %s"]}`, r.Header.Get(adminapi.LanguageHeader))
	}))
	defer node.Close()
	screen, pipe := onScreenAndInPipe(t, "notify", "test", "--http", node.URL, "--lang", "zh")
	wantParts(t, screen, "测试消息发送失败：in zh")
	wantParts(t, pipe, "测试消息发送失败：in zh")
}
