package main

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/mistake"
)

// dailyCommands lists the commands of the short help, each as an example. The word "help.NAME"
// says what a command does.
var dailyCommands = []string{
	"status",
	"problems",
	"find 13800138000",
	"where 13800138000",
	"accounts shop",
	"account add crm",
	"template add SMS_480010003",
	"pause account shop",
	"resume account shop",
	"bill --month last",
	"init --key-file AccessKey.csv",
	"doctor",
}

// addShortHelp makes "smppctl help" show only the daily commands on a terminal. "help all" and a
// pipe get all commands.
func addShortHelp(root *cobra.Command) {
	for _, example := range dailyCommands {
		if cmd, _, err := root.Find(strings.Fields(example)); err == nil {
			cmd.Example = cmp.Or(cmd.Example, "  smppctl "+example)
		}
	}
	full := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		if cmd != root || !cli.IsTerminal(cmd.OutOrStdout()) {
			full(cmd, args)
			return
		}
		printShortHelp(cmd)
	})
	root.InitDefaultHelpCmd()
	help, _, err := root.Find([]string{"help"})
	cli.Must(err)
	topic := help.Run
	help.Run = func(cmd *cobra.Command, args []string) {
		if len(args) == 1 && args[0] == "all" {
			root.InitDefaultHelpFlag()
			root.InitDefaultVersionFlag()
			full(root, nil)
			return
		}
		_, _, err := root.Find(args)
		if err != nil && cli.IsTerminal(cmd.ErrOrStderr()) {
			mistake.Explain(cmd.ErrOrStderr(), root, args, err)
			return
		}
		topic(cmd, args)
	}
}

func printShortHelp(cmd *cobra.Command) {
	out, words := cmd.OutOrStdout(), cli.TerminalLanguage(cmd)
	fmt.Fprintln(out, words.Text("help.head"))
	table := cli.NewTable(out)
	for _, example := range dailyCommands {
		table.Rowf("  smppctl %s\t%s", example, words.Text("help."+strings.Fields(example)[0]))
	}
	table.Paragraph(words.Text("help.foot"))
	table.Paragraph(manualLine(words))
	_ = table.Flush() // Cobra's help cannot fail.
}
