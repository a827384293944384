package main

import (
	"io"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/wording/terminal"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/mistake"
)

// screenOf returns what print writes to a terminal of the given width.
func screenOf(t *testing.T, columns uint16, print func(io.Writer)) string {
	screen, out := (&devNode{t: t, columns: columns}).openTerminal()
	defer screen.Close()
	go func() {
		defer out.Close()
		print(out)
	}()
	shown, _ := io.ReadAll(screen) // Linux returns EIO after the other end is closed.
	return strings.ReplaceAll(string(shown), "\r", "")
}

func TestEveryHelpFitsTheTerminal(t *testing.T) {
	t.Parallel()
	topics := []string{"", "all"}
	walkCommands(newRoot(), func(cmd *cobra.Command) {
		topics = append(topics, strings.TrimPrefix(cmd.CommandPath(), "smppctl "))
	})
	commandOrLink := regexp.MustCompile(`^ *((sudo|smppctl|echo)( [^ #]+)+|\S+://\S+)$`)
	for _, lang := range []string{"en", "zh"} {
		root := newRoot()
		for _, topic := range topics {
			help := screenOf(t, 80, func(out io.Writer) {
				root.SetOut(out)
				walkCommands(root, func(cmd *cobra.Command) { cmd.SetOut(nil) })
				root.SetArgs(strings.Fields("help --lang " + lang + " " + topic))
				if err := root.Execute(); err != nil {
					t.Error(err)
				}
			})
			for line := range strings.SplitSeq(help, "\n") {
				if terminal.Width(nil, line) > 80 && !commandOrLink.MatchString(line) {
					t.Errorf("help %s (%s) overflows: %s", topic, lang, line)
				}
			}
			if !strings.HasSuffix(help, "/manual/"+lang+"/\n") {
				t.Errorf("help %s (%s) does not end with the manual's address", topic, lang)
			}
		}
	}
}

func TestTableFitsTheTerminal(t *testing.T) {
	t.Parallel()
	for row, want := range map[string]string{
		"name\tone two three four five six seven":      "name  one two three four five\n      six seven",
		"名称\t一二三四五六七八九十一二，三":                           "名称  一二三四五六七八九十一\n      二，三",
		"2026-01-05 10:00:00\tshop\taccount added\tok": "2026-01-05 10:00:00  shop\n    account added  ok",
		"2026-01-05 10:00:00\tpharmacy\t-":             "2026-01-05 10:00:00  pharmacy",
		"name\tRun: smppctl top. Then wait a bit.":     "name  Run:\n      smppctl top\n      Then wait a bit.",
		"请稍后运行 smppctl top，然后等待。":                      "请稍后运行\nsmppctl top\n然后等待。",
		"Run smppctl cluster certs --dir .":            "Run\nsmppctl cluster certs --dir .",
		"name\thttp://127.0.0.1:9775/manual/zh/":       "name\n    http://127.0.0.1:9775/manual/zh/",
		"Run smppctl key new a with the old name":      "Run\nsmppctl key new a\nwith the old name",
		"  1. one two three four five six":             "  1. one two three four five\n     six",
	} {
		got := screenOf(t, 30, func(out io.Writer) {
			table := cli.NewTable(out)
			table.Rows = [][]string{strings.Split(row, "\t")}
			_ = table.Flush()
		})
		if got != want+"\n" {
			t.Errorf("got:\n%swant:\n%s", got, want)
		}
	}
}

func TestCommandsAndLinksStayWhole(t *testing.T) {
	t.Parallel()
	for _, whole := range []string{
		"smppctl template remove OLD --use NEW",
		`"template remove OLD --use NEW"`,
		"sudo smppctl signature replace 青禾诊所 青禾医院",
		"smppctl signature replace '青禾（东区）' 青禾",
		"smppctl pause account a --reason 'leak, again' --refuse",
		"smppctl cluster certs --dir . n1=... n2=10.0.0.2:7000",
		"journalctl -u smppbridged",
		"`ls -l /backup`",
		"http://127.0.0.1:9775/manual/zh/search?q=模板",
	} {
		for _, format := range []string{"x\tUse %s, and wait.", "请使用 %s，然后等待。"} {
			got := screenOf(t, 10, func(out io.Writer) {
				table := cli.NewTable(out)
				table.Rowf(format, whole)
				_ = table.Flush()
			})
			if !strings.Contains(got, whole) {
				t.Errorf("%s is broken:\n%s", whole, got)
			}
		}
	}
}

func TestMistakesGetAPointer(t *testing.T) {
	t.Parallel()
	const password = "hunter2"
	english := regexp.MustCompile(`unknown|require|invalid|Usage|See|mistake\.`)
	for line, want := range map[string]string{
		"stauts":                           "  smppctl status\n",
		"export":                           "  smppctl find\n",
		"explain":                          "  smppctl template explain\n",
		"create account a":                 "  smppctl account add\n",
		"accounts add a":                   "  smppctl account add\n",
		"account disable a":                "  smppctl pause account\n",
		"account delete a --yes":           "  smppctl account remove\n",
		"account passwd a hunter2":         "  smppctl account password\n",
		"account hunter2":                  "add, list, password, remove, set",
		"optout export":                    "  smppctl optout list\n",
		"blacklist add 13800138000":        "  smppctl blocklist",
		"block 13800138000":                "  smppctl blocklist",
		"find --acount=hunter2":            "  --account\n",
		"find -account a":                  "  --account\n",
		"find --status failed":             "  --state\n",
		"login -phunter2":                  "--token-file",
		"login --hunter2":                  "--token-file",
		"login ---hunter2":                 "smppctl login [NAME]",
		"login admin hunter2":              "smppctl login [NAME]",
		"account add a --password=hunter2": "  --password  ",
		"account add a --password hunter2": "  --password  ",
		"status --yes":                     "--yes",
		"find --limit hunter2":             "10\n",
		"find --format hunter2":            "csv",
		"find --account":                   "  --account  ",
		"send --wait 5":                    "30s",
		"optout list":                      "  --account  ",
		"trace":                            "  --phone  ",
		"status --text --json":             "  --text  ",
		"template file --company hunter2":  "  --organization-code  ",
	} {
		for _, lang := range []string{"en", "zh"} {
			root := newRoot()
			args := strings.Fields("--lang " + lang + " " + line)
			var out strings.Builder
			mistake.Explain(&out, root, args, cli.Execute(root, args, nil))
			got := out.String()
			misleads := strings.Contains(got, "smppctl import") || strings.Contains(got, "optout import")
			isUntranslated := lang == "zh" && english.MatchString(strings.Split(got, "\n")[0])
			if !strings.Contains(got, want) || strings.Contains(got, password) || misleads || isUntranslated {
				t.Errorf("%s (%s): want %q, got:\n%s", line, lang, want, got)
			}
		}
	}
}

// Each guess gets exactly the listed commands, so that no wrong one distracts from them.
func TestGuessesGetTheirCommands(t *testing.T) {
	t.Parallel()
	const restart = "sudo smppctl config check /etc/smppbridge/smppbridged.yaml &&; sudo systemctl restart smppbridged"
	for line, want := range map[string]string{
		"sync":               "smppctl template pull",
		"passwd hunter2":     "smppctl account password; smppctl user password",
		"retry":              "smppctl resend",
		"remove-user":        "smppctl user remove",
		"User_Delete":        "smppctl user remove",
		"list-users":         "smppctl user list",
		"add-node":           "smppctl cluster add",
		"test-robot":         "smppctl notify test",
		"add-robot":          "smppctl notify set",
		"change-password":    "smppctl account password; smppctl user password",
		"export-bill":        "smppctl find; smppctl bill",
		"account-disable":    "smppctl pause account",
		"disable account":    "smppctl pause account",
		"user add-admin":     "smppctl user add",
		"dead-number":        "smppctl dead-numbers",
		"log-level":          "smppctl loglevel",
		"dry-run":            "smppctl account set ACCOUNT dry_run=true",
		"enable-https":       "smppctl config open; smppctl resume",
		"restore policy":     "smppctl policy rollback",
		"policy restore":     "smppctl policy rollback",
		"restore-backup":     "smppbridged recover",
		"restart":            restart,
		"service restart":    restart,
		"cluster restart":    restart,
		"close-port":         restart,
		"change-ip":          "smppctl account set; " + restart,
		"set address":        "smppctl account set; " + restart,
		"test dingtalk":      "smppctl notify test",
		"test webhook":       "smppctl notify test",
		"stop all":           "smppctl pause all",
		"start cluster":      "sudo systemctl start smppbridged",
		"stop sms":           "smppctl pause all",
		"stop robot":         restart,
		"close accounts":     "smppctl accounts",
		"log show":           "smppctl audit; smppctl find; sudo journalctl -u smppbridged",
		"stop-sending":       "smppctl pause all",
		"clear queue":        "smppctl cancel",
		"close api":          restart,
		"close account":      "the list",
		"restore account":    "smppctl policy rollback",
		"rename company":     "smppctl signature replace",
		"run doctor":         "smppctl doctor",
		"update password":    "smppctl account password; smppctl user password",
		"restart node":       restart,
		"logs follow":        "smppctl audit; smppctl find; sudo journalctl -u smppbridged",
		"restart now":        restart,
		"rotate-key":         "smppctl accesskey replace; smppctl key new",
		"notify off":         restart,
		"stop":               "smppctl pause; sudo systemctl stop smppbridged",
		"logs":               "smppctl audit; smppctl find; sudo journalctl -u smppbridged",
		"update templates":   "smppctl template pull",
		"close quota":        "smppctl account set",
		"stop-campaign":      "smppctl pause",
		"stop service":       "smppctl pause; sudo systemctl stop smppbridged",
		"service stop":       "sudo systemctl stop smppbridged",
		"close-session":      "the list",
		"move users":         "the list",
		"restore messages":   "smppbridged recover",
		"recover state.db":   "smppbridged recover",
		"restart n1":         restart,
		"stop cmpp":          restart,
		"disable-console":    restart,
		"delete-robot":       restart,
		"disable-alerts":     restart,
		"notify close":       restart,
		"cluster start":      "sudo systemctl start smppbridged",
		"forgot-password":    "smppctl account password; smppctl user password",
		"list-signatures":    "smppctl template list",
		"account quota":      "smppctl account set",
		"account dry-run":    "smppctl account set ACCOUNT dry_run=true",
		"delete-api-key":     "smppctl key off",
		"stop cmpp account":  "smppctl pause account",
		"stop n1":            "smppctl pause; sudo systemctl stop smppbridged",
		"stop 13800138000":   "smppctl pause",
		"stop list.csv":      "smppctl pause",
		"recover quorum":     "smppbridged recover",
		"rolling-upgrade":    "",
		"restart account":    "the list",
		"delete key account": "smppctl key off",
		"stop all accounts":  "smppctl pause all",
		"stop shop1":         "smppctl pause",
		"session close":      "the list",
		"account-restart":    "smppctl account",
		"recover password":   "smppctl account password; smppctl user password",
		"change api key":     "smppctl accesskey replace; smppctl key new",
		"delete api token":   "smppctl config open",
		"remove-port":        restart,
		"start node-1":       "smppctl resume; sudo systemctl start smppbridged",
		"mns":                "smppctl policy apply FILE",
		"upgrade":            "",
		"hunter2-hunter2 -":  "the list",
		"user restart":       "the list",
		"_":                  "the list",
	} {
		for _, lang := range []string{"en", "zh"} {
			root := newRoot()
			args := strings.Fields("--lang " + lang + " " + line)
			var out strings.Builder
			mistake.Explain(&out, root, args, cli.Execute(root, args, nil))
			var commands []string
			for row := range strings.Lines(out.String()) {
				switch isCommand := strings.HasPrefix(row, "  ") && !strings.Contains(row, "help"); {
				case strings.HasPrefix(row, "  ") && strings.Count(row, ",") > 2:
					commands = append(commands, "the list")
				case isCommand:
					commands = append(commands, strings.TrimSpace(row))
				}
			}
			hasRawText := strings.Contains(out.String(), "hunter2") || strings.Contains(out.String(), "mistake.")
			if strings.Join(commands, "; ") != want || hasRawText {
				t.Errorf("%s (%s): want %q, got:\n%s", line, lang, want, &out)
			}
		}
	}
}

func TestWrongArgumentCountIsNamed(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"resume account":             "an argument is missing\nUsage",
		"optout add --account a":     "an argument is missing\nUsage",
		"login admin hunter2":        "too many arguments\nUsage",
		"template coverage a b":      "too many arguments\nUsage",
		"send --text two words":      "only flags\nPut a text",
		"status --text now":          "only flags\nUsage",
		"init --password hunter2":    "--password read",
		"template explain two words": "too many arguments\nPut a text",
	} {
		root := newRoot()
		args := strings.Fields(line)
		var out strings.Builder
		mistake.Explain(&out, root, args, cli.Execute(root, args, nil))
		wantParts(t, out.String(), want)
	}
}

func TestExplainedMistakesKeepTheirExitCodes(t *testing.T) {
	t.Parallel()
	n := &devNode{t: t, showsErrors: true, locale: []string{"LANG=zh_CN.UTF-8"}}
	var last *exec.Cmd
	n.command = func(args string) *exec.Cmd {
		last = exec.CommandContext(t.Context(), "smppctl", strings.Fields(args)...)
		last.Env = last.Environ()
		return last
	}
	for args, want := range map[string]int{"help stauts": 0, "stauts": 1, "policy diff --htp x": 2} {
		out, _ := n.tryOnTerminal(args)
		if got := last.ProcessState.ExitCode(); got != want || !strings.Contains(out, "您要用的可能是") {
			t.Errorf("%s: exit code = %d, want %d and a suggestion:\n%s", args, got, want, out)
		}
	}
}
