package main

import (
	"cmp"
	"io"
	"net/url"

	"github.com/spf13/cobra"

	"smppbridge/bridge/accounts"
	"smppbridge/cluster/gather"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

func newBinds() *cobra.Command {
	var f showFlags
	return f.add(&cobra.Command{
		Use:   "binds [SYSTEM_ID]",
		Short: "List the bound sessions of all nodes",
		Long: `List the bound sessions of all nodes, or only those of one account. You can send the command to any node.
PENDING is the number of the client's requests without a response, and the session's window.`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return show(cmd, f, adminapi.ListBinds, func(out io.Writer, a *accounts.Binds) error {
				defer warnOfUnanswered(cmd, terminalLanguage(cmd), a.Unanswered)
				table := newTableIn(out, terminalLanguage(cmd))
				addBindRows(table, a.Binds)
				return table.Flush()
			}, url.Values{"account": args})
		},
	})
}

func addBindRows(table *textTable, binds []accounts.Bind) {
	table.rowf("ACCOUNT\tNODE\tADDRESS\tTYPE\tSINCE (UTC+8)\tSMPP\tSYSTEM_TYPE\tPENDING")
	for _, b := range binds {
		if b.Address == "" { // The details are unknown, because the session's node did not respond.
			since := "?" // The first release stores no time with a bind.
			if b.Since.Unix() > 0 {
				since = timeCell(b.Since)
			}
			table.rowf("%s\t%s\t?\t?\t%s\t?\t?\t?", b.Account, b.Node, since)
			continue
		}
		if b.Protocol != "" {
			b.Version = "CMPP " + b.Version
		}
		if b.TLS {
			b.Version += " TLS"
		}
		table.rowf("%s\t%s\t%s\t%s\t%s\t%s\t%s\t%d of %d",
			b.Account, b.Node, b.Address, b.Type, timeCell(b.Since), b.Version, cmp.Or(b.SystemType, "-"), b.Pending, b.Window)
	}
}

// warnOfUnanswered prints a warning to standard error for each node that did not respond.
func warnOfUnanswered(cmd *cobra.Command, words *wording.Language, nodes []gather.Unanswered) {
	for _, u := range nodes {
		cmd.PrintErrln(unansweredWarning(words, u))
	}
}

func unansweredWarning(words *wording.Language, u gather.Unanswered) string {
	return words.Text("smppctl.unanswered", u.Node, u.Error)
}
