package console

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"smppbridge/bridge/accounts"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/refusal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/smpp/smpptrace"
	"smppbridge/store/journal"
)

type accountView struct {
	Account        *accounts.Account
	Report         accounts.Report
	Moving         bool // the account has uploaded texts
	Verdict        verdict
	Blocked        []string    // why submits are being refused, unless the verdict says so
	Done           string      // confirmation of the user's last action, such as cancelling messages
	Problems       problemList // those that the verdict does not name
	Traffic        traffic
	Refusals       []refusalRow
	Faults         []accounts.Problem // refused binds and failed deliveries
	Limits         []limitRow
	Pause          pausePanel
	Prefixes       []pausedPrefix
	PauseError     error
	Cancel, Record panel
	Recording      *smpptrace.Status

	MayChangePassword bool
	Test              link
	Forms             []link
	Client            clientView
	CountedSince      string // the period of Refusals and Faults
	OldSessions       int    // the number of sessions that use an old password
	OldUse            string // says when that password was last used
	Unpriced          string // the classes that the budget does not count
}

type refusalRow struct {
	accounts.Problem
	URL string
}

func accountPage(r *request) error {
	id := r.PathValue("id")
	when, err := r.period(periodHour)
	if err != nil {
		return err
	}
	report, err := adminapi.GetAccount.Call(r.Context(), shared{r, statusInterval}, adminapi.Empty{}, url.Values{"brief": {"true"}}, id)
	v := accountView{Report: report}
	if statusOf(err) == http.StatusNotFound {
		return r.refuse(http.StatusNotFound, "account.unknown", id)
	} else if err != nil {
		return err
	}
	a := &v.Report.Accounts[0]
	problems := r.problems()
	v.Account = a
	v.Limits = limitRows(r, a)
	v.Moving = slices.Contains(r.movingAccounts(), id)
	v.Traffic = r.traffic(when, journal.Filter{Account: id})
	v.Traffic.markFigures(problems.about(adminapi.KindAccount, id))
	v.Client = newClientView(r, id)
	v.CountedSince = r.t("account.day")
	if !report.RefusedSince.IsZero() {
		v.CountedSince = r.t("account.since_start", wording.MinuteOnDay(report.RefusedSince, r.now))
	}
	for _, p := range a.Problems {
		if p.Operation == refusal.OpSubmit {
			v.Refusals = append(v.Refusals, refusalRow{p, refusedURL(id, p.Reason, r.now.Add(-24*time.Hour), time.Time{})})
		} else {
			v.Faults = append(v.Faults, p)
		}
	}
	v.Pause = newPausePanel(r, policy.PauseAccount, id, a.Pause)
	v.Cancel = cancelPanel(r, a)
	v.Prefixes, v.PauseError = pausedPrefixes(r, id)
	if v.Cancel.Count > 0 {
		v.Pause.Effect += " " + r.t("account.waiting", v.Cancel.Count)
	}
	v.Test = r.linkTo(testURL(id, ""), "test.label")
	v.Forms = []link{
		r.linkTo(accountURL(id)+"/settings", "settings.label"),
		r.linkTo(accountURL(id)+"/password", "password.label"),
		r.linkTo(textsURL(id), "texts.label"),
	}
	v.OldSessions = len(oldSessions(a))
	v.Unpriced = r.words.ClassNames(a.Unpriced)
	v.OldUse, _ = r.words.OldPasswordUse(a, r.now)
	v.Record = recordPanel(r, id)
	v.Recording = latestRecording(r, id)
	v.MayChangePassword = r.mayOpen(accountURL(id) + "/password")
	if n, err := strconv.Atoi(r.FormValue("cancelled")); err == nil {
		v.Done = r.t("cancel.done", n)
	}
	v.judge(r, problems)
	for _, reason := range a.Blocked {
		why := r.words.Word("refusal."+reason, reason)
		isSaidElsewhere := reason == refusal.AccountPaused.Name || why == v.Verdict.Sentence
		if !isSaidElsewhere {
			v.Blocked = append(v.Blocked, why)
		}
	}
	return r.render(page{Template: "account.html", Title: r.t("account.title", id), Refresh: statusInterval, View: v})
}
