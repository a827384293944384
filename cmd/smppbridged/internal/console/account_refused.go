package console

import (
	"net/http"
	"net/url"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/journal/refusallog"
	"smppbridge/cmd/internal/adminapi"
)

type refusedView struct {
	refusallog.Page
	Account, Title, Older string
	NextStep              string // for a list of one reason
	Before                time.Time
	IsLater               bool // the page is not the first one
}

// refusedURL returns a link to the refused submits of an account, or with "" of all accounts. The
// reason may be empty, and before may be zero.
func refusedURL(systemID, reason string, since, before time.Time) string {
	path := "/messages"
	if systemID != "" {
		path = accountURL(systemID)
	}
	values := url.Values{"since": {filterTime(since)}}
	if reason != "" {
		values.Set("reason", reason)
	}
	if !before.IsZero() {
		values.Set("before", filterTime(before))
	}
	return path + "/refused?" + values.Encode()
}

// refusedPage lists the refused submits of one account or of all. A refused submit creates no stored
// message, so it does not appear on the Messages page.
func refusedPage(r *request) (err error) {
	q := refusallog.Query{Account: r.PathValue("id"), Reason: r.FormValue("reason"), After: r.FormValue("after"), Limit: maxRankedRows}
	q.Since, q.Before, err = readTimes(r)
	if err != nil {
		return err
	}
	found, err := adminapi.FindRefused.Call(r.Context(), r, q, nil)
	if err != nil {
		return err
	}
	if len(found.Refused) == 0 { // A removed account can still have refusals.
		if unknown := r.unknownName(journal.Filter{Account: q.Account}); unknown != "" {
			return &statusError{Status: http.StatusNotFound, Text: unknown}
		}
	}
	view := refusedView{Page: found, Account: q.Account, Title: r.t("traffic.refused"), Before: q.Before, IsLater: q.After != ""}
	if q.Account != "" {
		view.Title = r.t("refused.title", q.Account)
	}
	if q.Reason != "" && len(found.Refused) > 0 {
		view.NextStep = r.words.RefusalNextStep(found.Refused[0])
	}
	if view.Next != "" {
		view.Older = refusedURL(q.Account, q.Reason, view.Since, q.Before) + "&after=" + url.QueryEscape(view.Next)
	}
	return r.render(page{Template: "account_refused.html", Title: view.Title, View: view})
}
