package main

import (
	"io"
	"net/url"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
)

func newReconcile() *cobra.Command {
	var node adminapi.Client
	cmd := &cobra.Command{
		Use:   "reconcile [DAY]",
		Short: "Compare a day's messages with what the Alibaba Cloud accounts count",
		Long: `Compare a day's messages with what the Alibaba Cloud accounts count (QuerySendStatistics), by kind of template. DAY is of UTC+8,
such as 2026-11-21; without it, yesterday. OURS are the messages that the API accepted as far as this system knows, SEGMENTS the SMS
they are made of; UNCERTAIN ones, of which it never became known, may be among the account's as well. What others send by the
same account is, too. Kinds are shown where the class of every template says its kind: otp, notice, promotion, international.`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			path := "/v1/reconcile"
			if len(args) > 0 {
				path += "?day=" + url.QueryEscape(args[0])
			}
			var a adminapi.Reconciled
			if err := node.Post(cmd.Context(), path, nil, &a); err != nil {
				return err
			}
			return printReconciled(cmd.OutOrStdout(), &a)
		},
	}
	httpFlag(cmd, &node)
	return cmd
}

// printReconciled writes the counts for people.
func printReconciled(out io.Writer, a *adminapi.Reconciled) error {
	table := newTable(out)
	table.rowf("ACCOUNT\tDAY\tKIND\tOURS\tSEGMENTS\tUNCERTAIN\tTHEIRS\tDIFFERENCE\tDELIVERED\tFAILED\tOPEN")
	for _, account := range a.Accounts {
		for i := range account.Kinds {
			k := &account.Kinds[i]
			table.rowf("%s\t%s\t%s\t%d\t%d\t%d\t%d\t%+d\t%d/%d\t%d/%d\t%d/%d", account.Account, account.Day, k.Kind,
				k.Ours.Sent, k.Ours.Segments, k.Ours.Uncertain, k.Theirs.Sent, k.Theirs.Sent-k.Ours.Sent, k.Ours.Delivered, k.Theirs.Delivered,
				k.Ours.Failed, k.Theirs.Failed, k.Ours.Open, k.Theirs.Open)
		}
	}
	return table.Flush()
}
