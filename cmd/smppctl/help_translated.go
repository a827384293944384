package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
)

// addTranslatedHelp makes every command show its help in the terminal's language and width.
// An English pipe gets Cobra's layout.
func addTranslatedHelp(root *cobra.Command) {
	piped := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		words := cli.TerminalLanguage(cmd)
		if root.Flag("lang").Changed { // "help COMMAND --lang zh" does not set the command's own flag.
			words = cli.TerminalLanguage(root)
		}
		if words.Code == cli.English && !cli.IsTerminal(cmd.OutOrStdout()) {
			piped(cmd, args)
			return
		}
		helpPage{cmd.OutOrStdout(), words.Help}.print(cmd)
		fmt.Fprint(cmd.OutOrStdout(), "\n", manualLine(words), "\n")
	})
}

// manualLine gives the manual's address on the node of SMPPCTL_HTTP, or else on the default one.
func manualLine(words *wording.Language) string {
	local := adminapi.Client{Addr: adminapi.DefaultAddr}
	chosen := adminapi.Client{Addr: cmp.Or(os.Getenv(cli.HTTPEnv), local.Addr)}
	return words.Text("help.manual", cmp.Or(chosen.ManualRoot(), local.ManualRoot())+words.Code+"/")
}

// A helpPage prints a translated help. Cobra's template cannot, because pflag adds English words.
// Like Cobra, it ignores write errors.
type helpPage struct {
	out       io.Writer
	translate func(string) string
}

func (p helpPage) print(cmd *cobra.Command) {
	text := cli.NewTable(p.out)
	for paragraph := range strings.SplitSeq(cmp.Or(cmd.Long, cmd.Short), "\n\n") {
		text.Paragraph(p.translate(paragraph))
		text.Rowf("")
	}
	_ = text.Flush()
	usage := strings.Replace(cmd.UseLine(), "[flags]", p.translate("[flags]"), 1)
	if cmd.HasAvailableSubCommands() {
		usage = cmd.CommandPath() + " " + p.translate("[command]")
	}
	fmt.Fprintf(p.out, "%s\n  %s\n", p.translate("Usage:"), usage)
	p.printExamples(cmd)
	p.printSubcommands(cmd)
	p.printFlags("Flags:", cmd.LocalFlags())
	p.printFlags("Global Flags:", cmd.InheritedFlags())
}

func (p helpPage) printExamples(cmd *cobra.Command) {
	if !cmd.HasExample() {
		return
	}
	fmt.Fprintf(p.out, "\n%s\n", p.translate("Examples:"))
	for line := range strings.SplitSeq(cmd.Example, "\n") {
		if command, comment, found := strings.Cut(line, " # "); found {
			comment = p.translate(comment)
			line = command + " # " + comment
			if !cli.NewTable(p.out).Fits(line) {
				line = "  # " + comment + "\n" + strings.TrimRight(command, " ")
			}
		}
		fmt.Fprintln(p.out, line)
	}
}

func (p helpPage) printSubcommands(cmd *cobra.Command) {
	ungrouped := "Available Commands:"
	for _, group := range cmd.Groups() {
		p.printGroup(cmd, group.ID, group.Title)
		ungrouped = "Additional Commands:"
	}
	p.printGroup(cmd, "", ungrouped)
}

func (p helpPage) printGroup(cmd *cobra.Command, id, heading string) {
	table := cli.NewTable(p.out)
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() && sub.GroupID == id {
			table.Rowf("  %s\t%s", sub.Name(), p.translate(sub.Short))
		}
	}
	p.printTable(heading, table)
}

func (p helpPage) printFlags(heading string, flags *pflag.FlagSet) {
	table := cli.NewTable(p.out)
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		short := ""
		if f.Shorthand != "" {
			short = "-" + f.Shorthand + ","
		}
		value, usage := pflag.UnquoteUsage(f)
		if f.NoOptDefVal != "" { // The flag needs no value.
			value = ""
		}
		if f.Name == "help" { // Cobra's sentence differs for each command.
			usage = "show this help"
		}
		usage = p.translate(usage)
		if !slices.Contains([]string{"", "false", "0", "0s", "[]"}, f.DefValue) {
			note := fmt.Sprintf(p.translate("(default %s)"), f.DefValue)
			if strings.HasPrefix(note, "(") { // A Chinese parenthesis includes its space.
				usage += " "
			}
			usage += note
		}
		table.Rowf("  %3s --%s %s\t%s", short, f.Name, value, usage)
	})
	p.printTable(heading, table)
}

func (p helpPage) printTable(heading string, table *cli.Table) {
	if len(table.Rows) > 0 {
		fmt.Fprintf(p.out, "\n%s\n", p.translate(heading))
		_ = table.Flush()
	}
}
