package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/bridge/accounts"
	"smppbridge/bridge/refusal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

const accountsHelp = `List all accounts, or explain one: why it is throttled, and what its client does wrong.
The figures cover the whole cluster. You can send the command to any node.

  STATE    "paused", "dry_run", or the reasons that refuse submits at the moment. Otherwise it is
           "ok", even if messages fail; "smppctl problems" reports failures.
  RATE     the allowed messages per second
  QUOTA    today's accepted messages, and the daily quota
  WINDOW   the messages without a final state, and their limit
  OUTBOX   the receipts and incoming messages that wait for the client
  REFUSED  the refused submits of the last 24 hours, since each node's start
  PROBLEM  the most frequent reason of refused submits, refused binds, failed deliver_sm and failed webhooks`

func newAccounts() *cobra.Command {
	var f showFlags
	return terminalLangFlag(f.add(&cobra.Command{
		Use:   "accounts [SYSTEM_ID]",
		Short: "Show the limits, binds and problems of accounts",
		Long:  accountsHelp,
		Args:  cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.node.Language = terminalLanguage(cmd).Code
			op := adminapi.ListAccounts
			if len(args) == 1 {
				op = adminapi.GetAccount
			}
			return show(cmd, f, op, func(_ io.Writer, r *accounts.Report) error { return printAccounts(cmd, r, len(args) == 1) }, nil, args...)
		},
	}))
}

func printAccounts(cmd *cobra.Command, report *accounts.Report, detailed bool) error {
	table, add := newTableIn(cmd.OutOrStdout(), terminalLanguage(cmd)), addAccountDetails
	if !detailed {
		table.rowf("ACCOUNT\tSTATE\tBINDS\tRATE\tQUOTA\tWINDOW\tOUTBOX\tREFUSED\tPROBLEM")
		add = addAccountRow
	}
	for i := range report.Accounts {
		add(table, &report.Accounts[i])
	}
	err := table.Flush()
	warnOfUnanswered(cmd, table.words, report.Unanswered)
	for _, w := range report.Warnings {
		cmd.PrintErrln(table.words.Text("smppctl.warning", table.words.ReportWarning(w)))
	}
	return err
}

// accountState returns "" for an account that sends without hindrance.
func accountState(table *textTable, a *accounts.Account) string {
	switch words := table.words; {
	case len(a.Blocked) > 0 && !isTerminal(table.out):
		return words.Sprintf("blocked by %s", strings.Join(a.Blocked, ", "))
	case slices.Contains(a.Blocked, refusal.AccountPaused.Name):
		return words.Sprintf("paused, refuses submits")
	case len(a.Blocked) > 0:
		var names []string
		for _, name := range a.Blocked {
			names = append(names, words.Word("limit.short."+name, name))
		}
		return words.Sprintf("at a limit (%s)", strings.Join(names, ", "))
	case a.Pause != nil:
		return words.Text("smppctl.account.paused")
	case a.DryRun:
		return words.Text("smppctl.account.dry_run")
	}
	return ""
}

func addAccountRow(table *textTable, a *accounts.Account) {
	rate, used := "-", map[string]string{}
	if a.Rate > 0 {
		rate = terminalOrPipe(table.out, rateCell(table.out, a.Rate), fmt.Sprintf("%g", a.Rate)) + "/s"
	}
	for _, l := range a.Limits {
		used[l.Name] = table.words.Sprintf("%d of %d", l.Used, l.Limit)
	}
	state := cmp.Or(accountState(table, a), table.words.Text("smppctl.account.ok"))
	table.rowf("%s\t%s\t%d of %d\t%s\t%s\t%s\t%d\t%d\t%s", a.SystemID, state, a.Bound, a.BindLimit, rate,
		cmp.Or(used[refusal.DailyQuota.Name], "-"), cmp.Or(used[refusal.Window.Name], "-"), a.Outbox, a.Refused, cmp.Or(problemCell(table.words, a), "-"))
}

// problemCell names the account's most frequent problem. English has its operation and reason.
func problemCell(words *wording.Language, a *accounts.Account) string {
	operation, reason, _ := strings.Cut(a.Problem, " ")
	switch {
	case words.Code == english, a.Problem == "":
		return a.Problem
	case operation == refusal.OpSubmit:
		return words.Word("refusal."+reason, reason)
	}
	return words.Word("fault."+operation, operation) + " (" + reason + ")"
}

func addAccountDetails(table *textTable, a *accounts.Account) {
	unhindered := terminalOrPipe(table.out, table.words.Sprintf("no limit or pause blocks it"), table.words.Text("smppctl.account.ok"))
	table.rowf("Account %s: %s", a.SystemID, cmp.Or(accountState(table, a), unhindered))
	for _, finding := range table.words.Findings(*a, time.Now()) {
		table.rowf("- %s", finding)
	}
	if lastUse, _ := table.words.OldPasswordUse(a, time.Now()); lastUse != "" {
		table.rowf("- %s", lastUse)
	}
	if len(a.Unpriced) > 0 {
		table.rowf("- %s", table.words.Text("limit.unpriced", table.words.ClassNames(a.Unpriced)))
	}
	table.rowf("")
	addLimitRows(table, a)
	if len(a.Binds) > 0 {
		table.rowf("")
		addBindRows(table, a.Binds)
	}
	table.rowf("")
	if a.Budget != nil {
		table.rowf("Spent: %v today, %v this month", a.Budget.Day, a.Budget.Month)
	}
	table.rowf("Waiting receipts and incoming messages: %d", a.Outbox)
	if m := a.Messages; m != nil {
		table.rowf("Last 24 hours: %d refused, %d accepted, %d delivered, %d failed, %d unknown", a.Refused, m.Accepted, m.Delivered, m.Failed, m.Unknown)
		table.rowf("A restart resets a node's count of refusals. The command \"smppctl find --refused\" keeps them.")
		if m.Incomplete {
			table.rowf("These counts may be too low, because the journal has a gap.")
		}
		for i, f := range m.Failures {
			if i == 0 {
				table.rowf("FAILED\tERR\tREASON\tMEANING")
			}
			meaning := wording.Meaning(f.Err, f.Reason)
			if table.words.Code != english {
				meaning = table.words.Reason(f.Err, f.Reason)
			}
			table.rowf("%d\t%s\t%s\t%s", f.Count, f.Err, f.Reason, meaning)
		}
	}
}

func addLimitRows(table *textTable, a *accounts.Account) {
	table.rowf("LIMIT\tSIZE\tUSED\tREMAINING\tRESETS (UTC+8)")
	table.rowf("binds\t%d\t%d\t%d\t-", a.BindLimit, a.Bound, max(a.BindLimit-a.Bound, 0))
	for _, l := range a.Limits {
		name, resets := strings.TrimSpace(table.words.Word("limit.short."+l.Name, l.Name)+" "+l.Cap), cmp.Or(timeCell(l.Resets), "-")
		if l.Name == refusal.Rate.Name {
			name, resets = table.words.Sprintf("rate (burst)"), table.words.Sprintf("refills at %g/s", a.Rate)
		}
		table.rowf("%s\t%d\t%d\t%d\t%s", name, l.Limit, l.Used, l.Remaining, resets)
	}
}
