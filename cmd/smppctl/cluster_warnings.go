package main

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
)

// memberIDs returns the ids of the cluster's members, or nil if the node does not list them. The
// result is used only for warnings, so a failure changes no exit code.
func memberIDs(ctx context.Context, node adminapi.Client) (ids []string) {
	ctx, cancel := context.WithTimeout(ctx, statusDetailsTimeout)
	defer cancel()
	c, _ := adminapi.GetCluster.Call(ctx, node, adminapi.Empty{}, nil)
	for _, m := range c.Members {
		ids = append(ids, m.ID)
	}
	return ids
}

// countOthers returns the number of members besides one. After a change of the members, a follower
// can still list the old ones.
func countOthers(ids []string, besides string) int {
	return len(slices.DeleteFunc(ids, func(id string) bool { return id == besides }))
}

// warnOfTwoVoters warns if a cluster with this number of members stops when any of them stops.
func warnOfTwoVoters(cmd *cobra.Command, members int) {
	if members == 2 {
		cmd.PrintErrln(terminalLanguage(cmd).Text("cluster.two_voters"))
	}
}

// warnOfOddMembers names each member that cannot send, whose settings differ, or that lacks a link.
func warnOfOddMembers(cmd *cobra.Command, node adminapi.Client) {
	words := terminalLanguage(cmd)
	for _, p := range knownProblems(cmd.Context(), node) {
		if slices.Contains([]string{"SmppbridgeMemberUnfit", "SmppbridgeMemberDiffers", "SmppbridgeLinkMissing"}, p.Name) {
			sentence, _ := p.In(words.Code)
			cmd.PrintErrln(words.Text("cluster.warning", sentence))
		}
	}
}
