package console

import (
	"cmp"
	"net/http"

	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/internal/templatecheck"
	"smppbridge/store/journal"
)

// recentDays is long enough to show a template that is used once a month.
const recentDays = 35

func removalURL(code string) string { return templateURL(code) + "/remove" }

type templateRemovalView struct {
	adminapi.Template
	URL      string
	Days     int
	Use      ranking // the accounts that may use the template
	Plan     adminapi.PolicyEdit
	Changes  policyDiff
	Hidden   []adminapi.HiddenTemplate
	Possible bool
	Fault    formFault
}

func templateRemovalPage(r *request) error { return showTemplateRemoval(r, formFault{}) }

func showTemplateRemoval(r *request, fault formFault) error {
	code := r.PathValue("code")
	v := templateRemovalView{URL: templateURL(code), Days: recentDays, Fault: fault}
	var err error
	probe := adminapi.TemplateRemoval{EditOptions: adminapi.EditOptions{DryRun: true}}
	v.Plan, err = adminapi.RemoveTemplate.Call(r.Context(), r, probe, nil, code)
	if v.Possible = err == nil; !v.Possible {
		v.Fault.Text = cmp.Or(fault.Text, r.faultOf(err).Text)
	}
	v.Template, err = adminapi.GetTemplate.Call(r.Context(), r, adminapi.Empty{}, nil, code)
	if statusOf(err) == http.StatusNotFound {
		return r.refuse(http.StatusNotFound, "template.unknown", code)
	} else if err != nil {
		return err
	}
	v.Changes = parsePolicyDiff(v.Plan.Diff)
	v.Hidden = r.hiddenTemplates(code)
	for _, id := range v.Accounts {
		v.Use.Rows = append(v.Use.Rows, &rankedRow{Name: id})
	}
	recent := r.lastHour(journal.Filter{Template: code})
	recent.Since = journal.DayOf(r.now).Start().AddDate(0, 0, 1-recentDays)
	v.Use.rank(r, adminapi.KindAccount, recent, nil, len(v.Use.Rows))
	return r.render(page{Template: "template_remove.html", Title: r.t("template.remove.title", code), Status: fault.Status, View: v})
}

// hiddenTemplates returns the pairs in which a template hides another or is hidden, for a user who
// may remove one of them.
func (r *request) hiddenTemplates(code string) []adminapi.HiddenTemplate {
	if !r.mayOpen(removalURL(code)) {
		return nil
	}
	active, err := adminapi.GetPolicy.Call(r.Context(), r, adminapi.Empty{}, nil)
	if err != nil {
		return nil // The rest of the page is still of use.
	}
	return templatecheck.Hidden(policytext.Parse([]byte(active.Document)), code)
}

func removeTemplate(r *request) error {
	code, req := r.PathValue("code"), adminapi.TemplateRemoval{EditOptions: r.editOptions()}
	done, err := adminapi.RemoveTemplate.Call(r.Context(), changing{r}, req, nil, code)
	if err != nil {
		return showTemplateRemoval(r, r.editFault(err))
	}
	v := doneView{PolicyEdit: done, Heading: r.t("template.remove.done", code), Links: []link{r.linkTo("/templates", "nav.templates")}}
	if pauses, err := pausesOf(r, policy.PauseTemplate); err == nil && pauses[code] != nil {
		v.Notes = []string{r.t("template.remove.paused", code)}
	}
	return r.showDone(v)
}
