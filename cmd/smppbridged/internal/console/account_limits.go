package console

import (
	"smppbridge/bridge/feature/billing"
	"smppbridge/bridge/journal"
	"smppbridge/bridge/observe/accounts"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/cmd/internal/adminapi/refusalcount"
	"smppbridge/cmd/internal/wording"
)

// A limitRow shows how much of an account's limit is used.
type limitRow struct {
	Name, Used, Limit string
	URL               string // optional link to the messages that count towards the limit
	Percent           int    // used share of the limit, from 0 to 100
	isQuota           bool   // waiting a moment does not help a client at this limit
}

func limitRows(r *request, a *accounts.Account) (rows []limitRow) {
	for _, l := range a.Limits {
		row := newLimitRow(r.t("limit."+l.Name, l.Cap, a.Rate), l.Used, l.Limit)
		row.isQuota = refusalcount.ClassOf(l.Name) == refusalcount.Lost
		if l.Used > 0 && l.Name == refusal.DailyQuota.Name {
			row.URL = messagesURL(journal.Filter{Account: a.SystemID, Since: journal.DayOf(r.now).Start()})
		} else if l.Used > 0 && l.Name == refusal.Window.Name {
			row.URL = messagesURL(journal.Filter{Account: a.SystemID, State: journal.StateOpen})
		}
		rows = append(rows, row)
	}
	addBudget := func(key string, u billing.Usage) {
		if u.Budget > 0 {
			row := newLimitRow(r.t(key), uint64(max(u.Spent, 0)), uint64(u.Budget))
			row.Used, row.Limit = r.currency().Total(u.Spent), r.currency().Price(u.Budget)
			row.isQuota = true
			rows = append(rows, row)
		}
	}
	if a.Budget != nil {
		addBudget("limit.day", a.Budget.Day)
		addBudget("limit.month", a.Budget.Month)
	}
	return append(rows, newLimitRow(r.t("account.sessions"), uint64(a.Bound), uint64(a.BindLimit)))
}

func newLimitRow(name string, used, limit uint64) limitRow {
	return limitRow{Name: name, Used: wording.FormatNumber(used), Limit: wording.FormatNumber(limit), Percent: int(100 * min(used, limit) / max(limit, 1))}
}
