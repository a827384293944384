package pausecmd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
)

func isAll(args []string) bool { return len(args) == 1 && args[0] == "all" }

func allOrKindAndName(cmd *cobra.Command, args []string) error {
	if isAll(args) {
		return nil
	}
	return cobra.ExactArgs(2)(cmd, args)
}

// pauseAll asks one node, which passes the pause on to the other members over the cluster's port.
func pauseAll(cmd *cobra.Command, node adminapi.Client) error {
	words := cli.TerminalLanguage(cmd)
	if refuse, _ := cmd.Flags().GetBool("refuse"); refuse {
		return errors.New(words.Sprintf(`nothing was paused: "pause all" cannot refuse submits; run it without --refuse`))
	}
	_, err := adminapi.Pause.Call(cmd.Context(), node, adminapi.Empty{}, nil)
	silent := adminapi.NotReachedIn(err)
	if err != nil && len(silent) == 0 {
		return err
	}
	if cmd.Flags().Changed("reason") || cmd.Flags().Changed("by") { // In an emergency, these flags must not prevent the pause.
		cmd.PrintErrln(words.Sprintf("This pause keeps neither --reason nor --by."))
	}
	if len(silent) > 0 {
		return errors.New(words.Sprintf("no answer from %s; the other nodes are paused. A node that missed the pause sends while it is the leader: "+
			"stop it, or repeat this command when it answers", strings.Join(silent, ", ")))
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout(), words.Sprintf(`All sending is paused, until "smppctl resume all". New messages are accepted and wait. Calls in progress finish.`))
	cmd.PrintErrln(words.Sprintf("A node that restarts keeps this pause only if it reaches a paused node, so a restart of the only node ends it. " +
		`"smppctl pause route NAME" survives restarts.`))
	return err
}

func resumeAll(cmd *cobra.Command, node adminapi.Client) error {
	words := cli.TerminalLanguage(cmd)
	if cmd.Flags().Changed("expect") {
		return errors.New(words.Sprintf("nothing was resumed: --expect needs a prefix"))
	}
	_, err := adminapi.Resume.Call(cmd.Context(), node, adminapi.Empty{}, nil)
	if silent := adminapi.NotReachedIn(err); len(silent) > 0 {
		return errors.New(words.Sprintf("no answer from %s; the other nodes have resumed. A node that is still paused sends nothing while it is the leader, "+
			"and pauses the nodes that restart: repeat this command when it answers", strings.Join(silent, ", ")))
	}
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout(), words.Sprintf(`The pause of all sending has ended. Other pauses stay: see "smppctl pauses".`))
	return err
}
