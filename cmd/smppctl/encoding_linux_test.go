package main

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/text/encoding/simplifiedchinese"

	"smppbridge/cmd/internal/wording/terminal"
)

func TestGBKTerminal(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	n.usePricedPolicy()
	n.locale = []string{"LANG=zh_CN.GBK"}
	gbk := func(text string) string {
		s, err := simplifiedchinese.GBK.NewEncoder().String(text)
		n.check(err)
		return s
	}
	wantParts(t, n.onTerminal("help"), gbk("常用命令"))
	wantParts(t, n.onTerminal("find --help"), gbk("用法："), gbk("# 手机号后四位"), gbk("（默认：table）"))
	wantParts(t, n.onTerminal("account"), gbk("更换账号密码"))
	wantParts(t, n.onTerminal("help all"), gbk("维护节点："), gbk("排空节点"), gbk("其他命令："))
	for _, english := range []string{"find --help --lang en", "help find --lang en", "help all --lang en"} {
		wantParts(t, n.onTerminal(english), "Usage:")
	}

	const explain = "template explain --account shop "
	for _, text := range []string{"你好", gbk("你好")} {
		wantParts(t, n.onTerminal(explain+text), gbk(`{"content":"你好"}`))
		piped := n.command(explain + text)
		piped.Env = append(piped.Env, n.locale...)
		out, err := piped.Output()
		n.check(err)
		wantParts(t, string(out), `{"content":"你好"}`)
	}

	if out := n.onTerminal(explain + gbk("25°C")); strings.Contains(out, "UTF-8") {
		t.Errorf("correct input got a note: %s", out)
	}

	file := t.TempDir() + gbk("/策略.yaml")
	n.check(os.WriteFile(file, []byte(n.run("policy show")), 0o600))
	wantParts(t, n.onTerminal("policy check "+file), file)
	texts, drafts := file+".txt", file+".drafts"
	n.check(os.WriteFile(texts, []byte("您的取件码是1234\n"), 0o600))
	wantParts(t, n.onTerminal("template draft "+texts+" -o "+drafts), "review "+drafts)

	wantParts(t, n.onTerminal("hash-password", "secret"), "$argon2id$")
	n.run("account add crm --mainland --sign 速通银行")
	wantParts(t, n.onTerminal("account remove crm", gbk("是")), gbk("已删除"))

	n.locale = []string{"LANG=zh_TW.Big5"}
	wantParts(t, n.onTerminal("status"), "dev is ready")
}

// A path that is converted to UTF-8 names another file.
func TestFlagsForPathsKeepTheirBytes(t *testing.T) {
	aboutPath := regexp.MustCompile(`(?i)\b(file|folder|directory|path|socket)\b`)
	aboutContent := []string{"from", "sheet"}
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			isPath := f.NoOptDefVal == "" && aboutPath.MatchString(f.Usage) && !slices.Contains(aboutContent, f.Name)
			if isPath && !terminal.KeepsBytes(f) {
				t.Errorf("%s --%s is converted like a text, but its help says: %s", cmd.CommandPath(), f.Name, f.Usage)
			}
		})
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(newRoot())
}
