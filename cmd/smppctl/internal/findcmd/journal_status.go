package findcmd

import (
	"fmt"
	"io"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
)

// NewJournal returns the command "smppctl journal".
func NewJournal() *cobra.Command {
	var f cli.ShowFlags
	cmd := &cobra.Command{
		Use:   "journal",
		Short: "Show the journal's days, size and gaps, and whether the nodes agree",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			show := func(out io.Writer, s *journal.Status) error { return printJournal(out, cli.TerminalLanguage(cmd), s) }
			return cli.Show(cmd, f, adminapi.GetJournal, show, nil)
		},
	}
	cmd.AddCommand(newJournalBackup())
	f.Add(cmd).Flag("json").Usage += ", with each day"
	return cmd
}

func printJournal(out io.Writer, words *wording.Language, s *journal.Status) error {
	table := cli.NewTableIn(out, words)
	var messages, size int64
	span := ""
	for _, d := range s.Days {
		messages += d.Messages
		size += d.Bytes
		span = words.Sprintf(", from %s to %s", s.Days[0].Day, d.Day)
		if d.Error != "" {
			table.Rowf("error\t%s", d.Error)
		}
	}
	table.Rowf("days\t%d%s", len(s.Days), span)
	table.Rowf("messages\t%d", messages)
	table.Rowf("size\t%.1f MB, and %.1f MB wait for the import", float64(size)/1e6, float64(s.BacklogBytes)/1e6)
	if s.Behind > 0 {
		table.Rowf("behind\t%.1f s", s.Behind)
	}
	if len(s.Missing) == 0 {
		table.Rowf("gaps\tnone")
	}
	for _, g := range s.Missing {
		table.Rowf("gap\t%s", gapPeriod(words, g))
	}
	for _, d := range s.Damaged {
		table.Rowf("damaged\t%s", d)
	}
	for _, m := range s.Members {
		switch {
		case m.Error != "":
			table.Rowf("node %s\tnot compared: %s", m.Node, m.Error)
		case len(m.Different) > 0:
			table.Rowf("node %s\tDIFFERS on %v", m.Node, m.Different)
		default:
			table.Rowf("node %s\tagrees; days compared: %d, gaps: %d", m.Node, m.Same, len(m.Missing))
		}
	}
	return table.Flush()
}

func gapPeriod(words *wording.Language, g journal.Gap) string {
	g = g.Rounded()
	zone := time.FixedZone("UTC+8", 8*3600)
	return words.Sprintf("%s to %s (%s)", g.From.In(zone).Format(time.DateTime), g.Until.In(zone).Format(time.DateTime), zone)
}

func newJournalBackup() *cobra.Command {
	var node adminapi.Client
	cmd := &cobra.Command{
		Use:   "backup DIR",
		Short: "Copy the journal's changed days to a directory",
		Long: `Copy the days that changed since the last backup to DIR. The files contain full phone numbers,
so they get mode 0600. Keep them on encrypted storage. The command never deletes old days.

To restore, put a copy of DIR at journal/restore in a node's data directory.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return BackUpJournal(cmd, node, args[0]) },
	}
	cli.HTTPFlag(cmd, &node)
	return cmd
}

// BackUpJournal copies the days that have changed to dir, and prints the result.
func BackUpJournal(cmd *cobra.Command, node adminapi.Client, dir string) error {
	checked := adminapi.GetJournal
	checked.Spec = new(*checked.Spec)
	checked.Timeout = adminapi.NoTimeout // The node reads whole days.
	s, err := checked.Call(cmd.Context(), node, adminapi.Empty{}, url.Values{"check": {"true"}})
	if err != nil {
		return err
	}
	progress := cli.NewProgress(cmd, dir)
	b := journal.Backup{Dir: dir, Fetch: func(d journal.Day) (io.ReadCloser, error) {
		resp, err := node.Download(cmd.Context(), adminapi.GetJournalDay, nil, d.String())
		if err != nil {
			return nil, err
		}
		return progress.Of(resp.Body), nil
	}}
	err = b.Update(s.Inventory)
	words := cli.TerminalLanguage(cmd)
	for _, g := range s.Missing {
		cmd.PrintErrln(words.Sprintf("smppctl: warning: the node's journal has a gap from %s", gapPeriod(words, g)))
	}
	warnOfLag(cmd, s.Behind)
	for _, d := range b.Damaged {
		cmd.PrintErrln(words.Sprintf("smppctl: warning: the backup's file of %s was damaged, and was copied again", d))
	}
	if b.Superseded != "" {
		cmd.PrintErrln(words.Sprintf("smppctl: warning: older files may have messages that the node lacks, and were moved to %s", b.Superseded))
	}
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout(), words.Sprintf("%s: days copied: %d, unchanged: %d", dir, b.Copied, b.Unchanged))
	return err
}

// warnOfLag prints a warning if the node's journal is some seconds behind.
func warnOfLag(cmd *cobra.Command, seconds float64) {
	if seconds > 0 {
		cmd.PrintErrln(cli.Translate(cmd, "smppctl.behind", fmt.Sprintf("%.1f", max(seconds, 0.1))))
	}
}
