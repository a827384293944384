package watchcmd

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
)

// NewProblems returns the command "smppctl problems".
func NewProblems() *cobra.Command {
	var f cli.ShowFlags
	var lang string
	cmd := &cobra.Command{
		Use:   "problems",
		Short: "List the current problems of the cluster",
		Long: `List the current problems of the cluster, serious ones first. You can send the command to any node.
It needs neither Prometheus nor a leader.

The runbook explains each ALERT. A problem is "pending" until it has lasted long enough for
Prometheus to raise the alert. Some alerts, such as those for latency, are evaluated only by
Prometheus.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if _, err := wording.For(lang); err != nil {
				return err
			}
			err := cli.Show(cmd, f, adminapi.ListProblems, func(_ io.Writer, a *adminapi.Problems) error {
				if err := printClusterProblems(cmd, a); err != nil {
					return err
				}
				return printRunbookLinks(cmd, f.Node, a.Problems)
			}, nil)
			if err == nil {
				cli.WarnOfTwoVoters(cmd, len(cli.MemberIDs(cmd.Context(), f.Node)))
			}
			return err
		},
	}
	cli.LangFlag(cmd, &lang)
	return f.Add(cmd)
}

func printClusterProblems(cmd *cobra.Command, a *adminapi.Problems) error {
	out := cmd.OutOrStdout()
	if len(a.Unanswered) > 0 {
		fmt.Fprintln(out, cli.Translate(cmd, "smppctl.no_metrics", strings.Join(a.Unanswered, ", ")))
	}
	if len(a.Problems) == 0 {
		_, err := fmt.Fprintln(out, cli.Translate(cmd, "smppctl.no_problems"))
		return err
	}
	words := wording.Languages()[cli.English] // Scripts read the columns, also with --lang.
	if cli.IsTerminal(out) {
		words = cli.TerminalLanguage(cmd)
	}
	table := cli.NewTableIn(out, words)
	table.Rowf("SEVERITY\tFOR\tALERT\tPROBLEM")
	for _, p := range a.Problems {
		lasted := a.At.Sub(p.Since).Round(time.Second).String()
		if p.Pending {
			lasted += words.Sprintf(" (pending)")
		}
		sentence, _ := p.In(cli.LanguageOf(cmd))
		table.Rowf("%s\t%s\t%s\t%s", words.Label("problems.", p.Severity), lasted, p.Name, sentence)
	}
	return table.Flush()
}

// printRunbookLinks prints the next step and one link for each alert, if the output is a terminal.
func printRunbookLinks(cmd *cobra.Command, node adminapi.Client, problems []adminapi.Problem) error {
	if len(problems) == 0 || !cli.IsTerminal(cmd.OutOrStdout()) {
		return nil
	}
	table, listed := cli.NewTable(cmd.OutOrStdout()), map[string]bool{}
	table.Rowf("\n%s", cli.Translate(cmd, "problems.runbook"))
	for _, p := range problems {
		if !listed[p.Name] {
			listed[p.Name] = true
			table.Rowf("  %s\t%s", p.Name, runbookLink(node, alerts.Of(p.Name), cli.LanguageOf(cmd)))
			if _, next := p.In(cli.LanguageOf(cmd)); next != "" { // An older node has none.
				table.Rowf("  \t%s", next)
			}
		}
	}
	return table.Flush()
}

// runbookLink returns the address of an alert's section, at the node or else among the installed files.
func runbookLink(node adminapi.Client, alert *alerts.Alert, language string) string {
	if root := node.ManualRoot(); root != "" {
		return root + alert.Runbook()
	}
	if language == cli.English {
		return installedFiles() + "/" + alert.Runbook()
	}
	return installedFiles() + "/manual/" + language + "/runbook.md#" + alert.Anchor()
}

// installedFiles returns the folder with the manual. A tarball can be unpacked anywhere.
func installedFiles() string {
	if program, err := os.Executable(); err == nil {
		dir := filepath.Join(program, "../../share/smppbridge")
		if _, err := os.Stat(dir); err == nil {
			return dir
		}
	}
	return "/usr/share/smppbridge"
}
