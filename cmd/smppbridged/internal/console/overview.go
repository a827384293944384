package console

import (
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/store/journal"
)

// overviewRows limits the rows in the account table and in the route table of the Overview
// page.
const overviewRows = 5

type overviewView struct {
	Answer             string
	Updated            string
	Stopped            bool // whether the user has turned automatic updates off
	StopURL, ResumeURL string
	CanOperate         bool
	Problems           problemList
	FirstSteps         firstSteps
	Traffic            traffic
	Accounts           accountsTable
	AccountsError      error
	Nodes              nodeTable
	Routes             routeTable
}

// overviewPage renders the Overview page. During an outage, the traffic, accounts or routes may
// fail to load. The page then still shows the problems and the nodes.
func overviewPage(r *request) error {
	when, err := r.period(periodHour)
	if err != nil {
		return err
	}
	v := overviewView{Updated: wording.FormatClock(r.now), Stopped: r.FormValue("updates") == "off", Problems: r.problems()}
	v.StopURL, v.ResumeURL = "/"+linkWith(when.parameters(), "updates", "off"), "/?"+when.parameters().Encode()
	accountRows := maxRankedRows
	if !r.caller.IsLimited() {
		if v.Nodes, err = r.nodeTable(v.Problems); err != nil {
			return err
		}
		v.FirstSteps, v.Routes, accountRows = r.firstSteps(), r.routeTable(v.Problems), overviewRows
		v.Routes.Rows = v.Routes.Rows[:min(len(v.Routes.Rows), overviewRows)]
	}
	v.CanOperate = r.canOperate()
	v.Traffic = r.traffic(when, journal.Filter{})
	v.Traffic.markFigures(v.Problems)
	var problems []adminapi.Problem
	for _, p := range v.Problems.Rows {
		problems = append(problems, p.Problem)
	}
	v.Accounts, v.AccountsError = newAccountsTable(r, v.Traffic.Filter, problems, "", accountRows)
	if r.caller.IsLimited() {
		v.Accounts.addConnections(r)
	}
	switch {
	case len(v.Problems.Rows) > 0:
		v.Answer = r.t("overview.problems", len(v.Problems.Rows))
	case v.Problems.Failed || v.Problems.Unanswered != "" || v.Nodes.Up < v.Nodes.Total || v.Routes.Unknown:
		v.Answer = r.t("overview.unknown")
	case r.caller.IsLimited():
		v.Answer = r.t("overview.own_well")
	case v.FirstSteps.Remaining > 0:
		v.Answer = r.t("steps.heading", v.FirstSteps.Remaining)
	default:
		v.Answer = r.t("overview.well")
	}
	p := page{Template: "overview.html", Title: r.t("nav.overview"), View: v}
	if !v.Stopped {
		p.Refresh = statusInterval
	}
	return r.render(p)
}
