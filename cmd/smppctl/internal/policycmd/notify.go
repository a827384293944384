package policycmd

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
)

// NewNotify returns the command "smppctl notify", with further subcommands from other packages.
func NewNotify(others ...*cobra.Command) *cobra.Command {
	var f EditFlags
	test := &cobra.Command{
		Use:   "test",
		Short: "Send a test notification to the chat group",
		Long: `Make the node send a test notification to the bot in its notify.url_file.
Any node can become the leader and report problems, so test each node of a cluster.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f.Node.Language = cli.TerminalLanguage(cmd).Code
			_, err := adminapi.TestNotification.Call(cmd.Context(), f.Node, adminapi.Empty{}, nil)
			if adminapi.HasStatus(err, http.StatusConflict) { // The advice names the command that connects a robot.
				advice := f.Explain(cmd, err, true).Error()
				return errors.New(cli.SetupOf(cmd.Context(), f.Node).AdaptCommands(advice))
			}
			if err != nil {
				return f.Explain(cmd, err, true)
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), cli.Translate(cmd, "notify.tested"))
			return err
		},
	}
	f.addNodeFlags(test)
	cli.LangFlag(test, &f.lang)
	cmd := &cobra.Command{Use: "notify", Short: "Connect a chat group, and test its notifications"}
	cmd.AddCommand(test)
	cmd.AddCommand(others...)
	return cmd
}
