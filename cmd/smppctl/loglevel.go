package main

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
)

func newLogLevel() *cobra.Command {
	var node adminapi.Client
	var duration time.Duration
	cmd := &cobra.Command{
		Use:   "loglevel [debug|info|warn|error|reset]",
		Short: "Show one node's log level, or change it for a limited time",
		Long: `Show or change the log level of the node at --http. The node returns to its configured level
when the time is over, after "reset", and after a restart.`,
		Args:      cobra.MaximumNArgs(1),
		ValidArgs: []string{"debug", "info", "warn", "error", "reset"},
		RunE: func(cmd *cobra.Command, args []string) error {
			method, body := http.MethodGet, any(nil)
			switch {
			case len(args) == 1 && args[0] != "reset":
				method, body = http.MethodPost, adminapi.LogLevelRequest{Level: args[0], Seconds: int(duration / time.Second)}
			case cmd.Flags().Changed("for"):
				return errors.New("--for needs a level, such as debug")
			case len(args) == 1:
				method = http.MethodDelete
			}
			var a adminapi.LogLevel
			if err := node.Ask(cmd.Context(), method, "/v1/loglevel", body, &a); err != nil {
				return err
			}
			line := or(a.Node, "the node") + " logs at level " + a.Level
			if !a.Until.IsZero() {
				line += fmt.Sprintf(" until %s (UTC+8), then at level %s", timeCell(a.Until), a.Configured)
			}
			_, err := fmt.Fprintln(cmd.OutOrStdout(), line)
			return err
		},
	}
	httpFlag(cmd, &node)
	cmd.Flags().DurationVar(&duration, "for", 10*time.Minute, "duration of the change, at most 24h")
	return cmd
}
