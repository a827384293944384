package console

import (
	"strings"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/cluster/gather"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store/journal"
)

type accountsView struct {
	accountsTable
	Problems problemList
	Add      link
}

func accountsPage(r *request) error {
	problems := r.problems().under("/accounts")
	table, err := newAccountsTable(r, r.lastHour(journal.Filter{}), problems.plain(), strings.TrimSpace(r.FormValue("name")), maxRankedRows)
	if err != nil {
		return err
	}
	table.addConnections(r)
	v := accountsView{table, problems, r.linkTo("/accounts/new/form", "add.label")}
	return r.render(page{Template: "accounts.html", Title: r.t("nav.accounts"), Refresh: everyMinute, View: v})
}

// An accountsTable is the data for the HTML template "accounts-table".
type accountsTable struct {
	ranking
	Unanswered   []gather.Unanswered
	RefusedSince time.Time
	Connections  map[string]*connections // by account; nil omits the column
}

// accountSummaries is the subset of accounts.Report that the table needs. With thousands of
// accounts, decoding only these fields is faster.
type accountSummaries struct {
	Accounts []struct {
		SystemID string        `json:"system_id"`
		Blocked  []string      `json:"blocked"`
		Pause    *policy.Pause `json:"pause"`
		Outbox   int           `json:"outbox"`
		Refused  int           `json:"refused"`
		HTTP     bool          `json:"http"`
	} `json:"accounts"`
	Unanswered   []gather.Unanswered `json:"unanswered"`
	RefusedSince time.Time           `json:"refused_since"`
}

// newAccountsTable lists the accounts whose names contain the search text. Accounts with
// problems come first. Messages are counted from period.Since to period.Before. The other
// fields of period must be empty.
func newAccountsTable(r *request, period journal.Filter, problems []adminapi.Problem, search string, limit int) (accountsTable, error) {
	list := adminapi.Operation[adminapi.Empty, accountSummaries](adminapi.ListAccounts)
	report, err := list.Call(r.Context(), shared{r, everyMinute}, adminapi.Empty{}, nil)
	if err != nil {
		return accountsTable{}, err
	}
	table := accountsTable{ranking: ranking{Search: search}, Unanswered: report.Unanswered, RefusedSince: report.RefusedSince}
	for _, a := range report.Accounts {
		table.Rows = append(table.Rows, &rankedRow{Name: a.SystemID, Status: accountStatus(a.Pause, a.Blocked), Refused: a.Refused, Outbox: a.Outbox, HTTP: a.HTTP})
	}
	table.rank(r, adminapi.KindAccount, period, problems, limit)
	return table, nil
}

// accountStatus returns a translation key that says why the account cannot send, or "" if it
// can send.
func accountStatus(pause *policy.Pause, blocked []string) string {
	switch {
	case pause != nil:
		return "pause.state"
	case len(blocked) > 0:
		return "account.blocked"
	}
	return ""
}
