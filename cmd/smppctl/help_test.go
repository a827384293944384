package main

import (
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v3"

	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
)

func TestHelpGroupsAllCommands(t *testing.T) {
	for _, cmd := range newRoot().Commands() {
		if cmd.GroupID == "" && !cmd.Hidden && cmd.Name() != "version" && cmd.Name() != "completion" && cmd.Name() != "help" {
			t.Errorf("command %s has no group; add it to groupCommands", cmd.Name())
		}
	}
}

func TestEachHelpTextHasItsChinese(t *testing.T) {
	const file = "cmd/internal/wording/help.yaml"
	flagName := regexp.MustCompile(`--[a-z][a-z\d-]*`)
	used := map[string]bool{}
	shellCommand := regexp.MustCompile(`^\s+(smppctl|source|echo|tshark) .*\n?$`)
	root := newRoot()
	root.InitDefaultVersionFlag()
	commands := []*cobra.Command{root}
	walkCommands(root, func(cmd *cobra.Command) { commands = append(commands, cmd) })
	for _, cmd := range commands {
		check := func(english string) string {
			if shellCommand.MatchString(english) {
				used[cli.OneLine(english)] = true // Its translation is optional.
				return english
			}
			key, chinese := cli.OneLine(english), wording.Languages()["zh"].Help(english)
			if chinese == english && !used[key] {
				t.Errorf("%s: translate this line, and add it to %s:\n%q: 中文", cmd.CommandPath(), file, key)
			}
			for _, name := range flagName.FindAllString(english, -1) {
				if !strings.Contains(chinese, name) {
					t.Errorf("%s: %q lacks %s", cmd.CommandPath(), chinese, name)
				}
			}
			used[key] = true
			return chinese
		}
		cmd.InitDefaultHelpFlag()
		helpPage{io.Discard, check}.print(cmd)
	}

	text, err := os.ReadFile("../../" + file)
	if err != nil {
		t.Fatal(err)
	}
	var translations map[string]string
	if err := yaml.Unmarshal(text, &translations); err != nil {
		t.Fatal(err)
	}
	for key := range translations {
		if !used[key] {
			t.Errorf("no help has this text; remove it from %s: %s", file, key)
		}
	}
}

func TestPipedHelpFollowsOnlyTheFlag(t *testing.T) {
	t.Setenv("SMPPCTL_LANG", "zh")
	english, _ := runCommand(t, "", "pause", "--help")
	wantParts(t, english, "Pause sending for an ESME account")
	chinese, _ := runCommand(t, "", "pause", "--help", "--lang", "zh")
	wantParts(t, chinese, "暂停某个账号、模板或通道的发送")
}
