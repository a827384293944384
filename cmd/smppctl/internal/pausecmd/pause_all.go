package pausecmd

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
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
func pauseAll(cmd *cobra.Command, node adminapi.Client, by, reason string) error {
	words := cli.TerminalLanguage(cmd)
	if refuse, _ := cmd.Flags().GetBool("refuse"); refuse {
		return errors.New(words.Sprintf(`nothing was paused: "pause all" cannot refuse submits; run it without --refuse`))
	}
	done, err := adminapi.Pause.Call(cmd.Context(), node, adminapi.Empty{}, url.Values{"by": {by}, "reason": {reason}})
	if err != nil {
		done = adminapi.PausedIn(err)
	}
	silent := done.NotReached
	switch {
	case err != nil && len(silent) == 0:
		return err
	case !done.Stored:
		defer cmd.PrintErrln(notStored(words)) // after the result
	case len(silent) > 0:
		return errors.New(words.Sprintf("no answer from %s. All sending is paused nevertheless: the pause is stored, and holds for every node", strings.Join(silent, ", ")))
	}
	if len(silent) > 0 {
		return errors.New(words.Sprintf("no answer from %s; the other nodes are paused. A node that missed the pause sends while it is the leader: "+
			"stop it, or repeat this command when it answers", strings.Join(silent, ", ")))
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout(), words.Sprintf(`All sending is paused, until "smppctl resume all". New messages are accepted and wait. Calls in progress finish.`))
	return err
}

func notStored(words *wording.Language) string {
	return words.Sprintf(`This pause is not stored, so a restart can end it. To store it, run "smppctl pause all" when the cluster has a leader.`)
}

func resumeAll(cmd *cobra.Command, node adminapi.Client) error {
	words := cli.TerminalLanguage(cmd)
	if cmd.Flags().Changed("expect") {
		return errors.New(words.Sprintf("nothing was resumed: --expect needs a prefix"))
	}
	result := words.Sprintf(`The pause of all sending has ended. Other pauses stay: see "smppctl pauses".`)
	if cli.IsTerminal(cmd.OutOrStdout()) && isKnownUnpaused(cmd.Context(), node) {
		result = words.Sprintf("This node had no pause of all sending. For other pauses, see:\n  smppctl pauses")
	}
	// Resume in any case, because another member may have a pause that is not stored.
	_, err := adminapi.Resume.Call(cmd.Context(), node, adminapi.Empty{}, nil)
	failed := adminapi.PausedIn(err)
	if failed.StoreError != "" {
		return errors.New(words.Sprintf("sending may still be paused: a majority of the nodes must confirm the end of a stored pause. Repeat this command when the cluster has a leader"))
	}
	if silent := failed.NotReached; len(silent) > 0 {
		return errors.New(words.Sprintf("no answer from %s; the other nodes have resumed. A node that is still paused sends nothing while it is the leader, "+
			"and pauses the nodes that restart: repeat this command when it answers", strings.Join(silent, ", ")))
	}
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout(), result)
	return err
}

// isKnownUnpaused reports whether the node confirms that it has no pause of all sending.
func isKnownUnpaused(ctx context.Context, node adminapi.Client) bool {
	ctx, cancel := context.WithTimeout(ctx, cli.DetailsTimeout)
	defer cancel()
	pauses, err := adminapi.ListPauses.Call(ctx, node, adminapi.Empty{}, nil)
	return err == nil && !pauses.Paused && !slices.ContainsFunc(pauses.Pauses, adminapi.IsPauseOfAll)
}
