package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
)

func newNotify() *cobra.Command {
	var f editFlags
	test := &cobra.Command{
		Use:   "test",
		Short: "Post a test to the chat group",
		Long: `Let the node post a test to the robot in its notify.url_file.
Any node can become the leader and post problems, so test each node of a cluster.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if _, err := adminapi.TestNotification.Call(cmd.Context(), f.node, adminapi.Empty{}, nil); err != nil {
				return f.explain(cmd, err, true)
			}
			_, err := fmt.Fprintln(cmd.OutOrStdout(), cli.Translate(cmd, "notify.tested"))
			return err
		},
	}
	f.addNodeFlags(test)
	cmd := &cobra.Command{Use: "notify", Short: "Test the posts to the chat group"}
	cmd.AddCommand(test)
	return cmd
}
