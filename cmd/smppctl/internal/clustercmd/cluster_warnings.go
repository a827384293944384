package clustercmd

import (
	"slices"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
)

// warnOfOddMembers names each member that cannot send, whose settings differ, or that lacks a link.
func warnOfOddMembers(cmd *cobra.Command, node adminapi.Client) {
	words := cli.TerminalLanguage(cmd)
	for _, p := range cli.KnownProblems(cmd.Context(), node) {
		if slices.Contains([]string{"SmppbridgeMemberUnfit", "SmppbridgeMemberDiffers", "SmppbridgeLinkMissing"}, p.Name) {
			sentence, _ := p.In(words.Code)
			cmd.PrintErrln(words.Text("cluster.warning", sentence))
		}
	}
}
