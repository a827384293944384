package main

import (
	"cmp"
	"io"
	"log/slog"
	"os"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/host/runas"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/internal/wording/terminal"
)

const recoverHelp = `Create a single-node cluster in a new epoch, from this node's data or from a backup. Use it when
the only server or quorum (a majority of the nodes) is permanently lost. Use it with --restored when
all data were restored from an old copy.

With a folder of "smppctl backup", it takes the newest snapshot, and the node then restores the journal
(message history). With a single snapshot file, it restores only the state.

Without --yes, the command only prints its plan and changes nothing.

With --test, it restores the backup's state into a temporary folder under $TMPDIR or /var/tmp, verifies
the other files, and deletes that folder. It needs no configuration, and is safe beside a running node.

If several nodes are left, run the command without --yes on each. Choose the node with the highest
"term", and among those the highest "index". A longer log of an earlier term may lack accepted messages.
Recover only that node. Two recovered nodes form two clusters, which refuse each other.

Never start the other nodes with their old data. Empty their data_dir and join them to this node.

The node looks up messages that the lost nodes may have sent, before it sends them again. Accepted
messages that are missing from the recovered data are lost.

A damaged or truncated backup is refused. A backup without checksums is accepted with a warning.

Exit codes:
  0   The node can be started, or the backup has passed the test.
  65  The data cannot be used.
  78  Nothing was changed: --yes is missing, there is nothing to recover, or the usage is wrong.`

func newRecover() *cobra.Command {
	r := &recoverer{}
	cmd := &cobra.Command{
		Use:     "recover --config FILE [--backup DIR|FILE]",
		Short:   "Rebuild a cluster from one node's data or from a backup, or test a backup",
		Example: "  sudo smppbridged recover --backup /backup --test",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r.out = cmd.OutOrStdout()
			r.words = languageOf(r.out)
			r.log = slog.New(slog.NewTextHandler(cmd.ErrOrStderr(), &slog.HandlerOptions{Level: slog.LevelWarn}))
			if r.test {
				return r.translate(r.runTest(cmd))
			}
			return r.translate(r.run())
		},
	}
	cmd.Flags().StringVar(&r.configFile, "config", runas.ServiceConfig, "")
	cmd.Flags().StringVar(&r.backup, "backup", "", "")
	cmd.Flags().BoolVar(&r.replace, "replace", false, "")
	cmd.Flags().BoolVar(&r.restored, "restored", false, "")
	cmd.Flags().BoolVar(&r.test, "test", false, "")
	cmd.Flags().BoolVar(&r.yes, "yes", false, "")
	describeRecover(cmd, &wording.Language{Code: wording.English})
	showHelp := cmd.HelpFunc()
	cmd.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		describeRecover(cmd, languageOf(cmd.OutOrStdout()))
		showHelp(cmd, args)
	})
	return cmd
}

func describeRecover(cmd *cobra.Command, words *wording.Language) {
	cmd.Long = words.Sprintf(recoverHelp)
	cmd.Flag("config").Usage = words.Sprintf("the node's configuration file")
	cmd.Flag("backup").Usage = words.Sprintf("recover from this backup folder or snapshot file instead of the node's data")
	cmd.Flag("replace").Usage = words.Sprintf("with --backup, move the existing data to a subfolder of the data directory")
	cmd.Flag("restored").Usage = words.Sprintf("declare that the data directory is an old copy, such as a restored volume; this also works for a single-node cluster")
	cmd.Flag("test").Usage = words.Sprintf("with --backup and no other flag, only test the backup")
	cmd.Flag("yes").Usage = words.Sprintf("carry out the recovery instead of only printing the plan")
}

// languageOf chooses the language as smppctl does. A pipe gets English, because scripts read it.
func languageOf(out io.Writer) *wording.Language {
	english := wording.Languages()[wording.English]
	if terminal.File(out) == nil {
		return english
	}
	code := cmp.Or(terminal.LanguageOf(os.Getenv("SMPPCTL_LANG")), terminal.LocaleLanguage())
	return cmp.Or(wording.Languages()[code], english)
}

// A translatedError keeps its cause, which decides the exit code.
type translatedError struct {
	text  string
	cause error
}

func (e translatedError) Error() string { return e.text }
func (e translatedError) Unwrap() error { return e.cause }

func (r *recoverer) translate(err error) error {
	if err == nil {
		return nil
	}
	return translatedError{r.words.Explain(err), err}
}
