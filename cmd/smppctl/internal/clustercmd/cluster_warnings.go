package clustercmd

import (
	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/cmd/smppctl/internal/cli"
)

// warnOfOddMembers names each member that cannot send, whose settings differ, or that lacks a link.
func warnOfOddMembers(cmd *cobra.Command, node adminapi.Client) {
	words := cli.TerminalLanguage(cmd)
	for _, p := range cli.KnownProblems(cmd.Context(), node) {
		if alerts.Of(p.Name).Effect == alerts.MemberOdd {
			sentence, _ := p.In(words.Code)
			cmd.PrintErrln(words.Text("cluster.warning", sentence))
		}
	}
}
