package investigatecmd

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/sheet/spreadsheet"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/internal/wording/humantime"
	"smppbridge/cmd/smppctl/internal/cli"
)

// NewAuditLog returns the command "smppctl audit".
func NewAuditLog() *cobra.Command {
	var node adminapi.Client
	var since, before, by string
	var style cli.Format
	cmd := &cobra.Command{
		Use:   "audit",
		Short: "List changes, logins and views of unmasked phone numbers",
		Long: `List the audit log of the cluster, oldest first. Times are UTC+8. A name in brackets was not logged in.
A failed action has a second entry, with its HTTP status. A terminal shows only that one.`,
		Example: "  smppctl audit --since yesterday --user duty1",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			write := map[cli.Format]func(io.Writer, []adminapi.AuditEntry) error{
				cli.FormatTable: auditTable{cli.TerminalLanguage(cmd)}.write, cli.FormatCSV: writeAuditCSV, cli.FormatJSONL: writeAuditJSON,
			}[style]
			end, err := humantime.Parse(before, time.Now())
			if err != nil {
				return fmt.Errorf("--before %w", err)
			}
			entries, err := fetchAuditLog(cmd, node, url.Values{"since": {since}, "by": {by}})
			if err != nil {
				return err
			}
			if before != "" {
				entries = slices.DeleteFunc(entries, func(e adminapi.AuditEntry) bool { return !e.At.Before(end) })
			}
			return write(cmd.OutOrStdout(), entries)
		},
	}
	cli.HTTPFlag(cmd, &node)
	cmd.Flags().Var((*cli.NonEmpty)(&since), "since", "only entries from this time on, such as yesterday or 2026-01-05")
	cmd.Flags().Var((*cli.NonEmpty)(&before), "before", "only entries before this time")
	cmd.Flags().Var((*cli.NonEmpty)(&by), "user", "only entries of this user")
	cli.FormatFlag(cmd, &style)
	return cmd
}

// fetchAuditLog fetches all audit log entries that match the query, page by page.
func fetchAuditLog(cmd *cobra.Command, node adminapi.Client, query url.Values) (entries []adminapi.AuditEntry, _ error) {
	for {
		page, err := adminapi.ListAudit.Call(cmd.Context(), node, adminapi.Empty{}, query)
		if err != nil {
			return nil, err
		}
		entries = append(entries, page.Entries...)
		if page.Next == 0 {
			if page.Warning != "" {
				cmd.PrintErrln("warning:", page.Warning)
			}
			return entries, nil
		}
		query.Set("after", fmt.Sprint(page.Next))
	}
}

// An auditTable prints the entries in a language.
type auditTable struct{ words *wording.Language }

func (t auditTable) write(out io.Writer, entries []adminapi.AuditEntry) error {
	table := cli.NewTableIn(out, t.words)
	terminal := cli.IsTerminal(out)
	table.Rowf("AT (UTC+8)\tBY\tADDRESS\tNODE\tACTION\tTARGET\tFAILED\tREASON")
	if terminal {
		var actions []adminapi.AuditEntry
		for _, e := range entries {
			actions = append(adminapi.WithoutAttempt(actions, e), e)
		}
		entries = actions
	}
	for _, e := range entries {
		if terminal {
			e.Reason = t.words.AuditReason(e)
			e.Target = e.ReadableTarget()
			e.Action = t.words.AuditAction(e)
		}
		if t.words.Code != cli.English {
			e = t.translate(e)
		}
		table.Rowf("%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s", cli.InChina(e.At).Format(time.DateTime),
			e.By, cmp.Or(e.Address, "-"), e.Node, e.Action, cmp.Or(e.Target, "-"), cmp.Or(e.Failed, "-"), cmp.Or(e.Reason, "-"))
	}
	return table.Flush()
}

// translate translates the words that the node has written, but not those of a user.
func (t auditTable) translate(e adminapi.AuditEntry) adminapi.AuditEntry {
	e.By = t.words.Author(e.By)
	if e.Failed != "" {
		e.Failed = t.words.AuditFailure(e.Failed)
	}
	return e
}

func writeAuditCSV(out io.Writer, entries []adminapi.AuditEntry) error {
	w := bufio.NewWriter(out)
	w.WriteString(spreadsheet.BOM + spreadsheet.Line([]string{"at", "by", "address", "node", "action", "target", "failed", "reason"}))
	for _, e := range entries {
		cells := []string{cli.InChina(e.At).Format(time.DateTime)}
		for _, cell := range []string{e.By, e.Address, e.Node, e.Action, e.Target, e.Failed, e.Reason} {
			cells = append(cells, spreadsheet.Text(cell))
		}
		w.WriteString(spreadsheet.Line(cells))
	}
	return w.Flush()
}

func writeAuditJSON(out io.Writer, entries []adminapi.AuditEntry) error {
	for _, e := range entries {
		e.At = cli.InChina(e.At)
		if err := json.NewEncoder(out).Encode(e); err != nil {
			return err
		}
	}
	return nil
}
