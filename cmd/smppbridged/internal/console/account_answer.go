package console

import (
	"encoding/json"
	"slices"

	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/smppbridged/internal/missing"
	"smppbridge/configs"
)

const openGroups = 8 // the further groups are folded

// An answerView says which of an account's texts would be sent, and what the others need.
type answerView struct {
	missing.Report
	SignName           string
	DryRun             bool
	Complete           bool // each text would be sent with a template of its own
	Figures            []outcomeFigure
	Rows, Open, Folded []groupView
	Unfolded           bool // the admin works on a folded draft
	AddAll             addAllForm
}

type outcomeFigure struct {
	Outcome missing.Outcome
	Texts   int
	Percent float64
}

type addAllForm struct {
	Request string  // missing.Batch.Request, in JSON
	Percent float64 // of the texts that would then be sent
	Gainers string  // the other accounts that get templates
	LeftOut int     // number of offers that have only their own button
}

type groupView struct {
	*missing.Group
	Account    string
	Number     int
	Percent    float64
	Estimated  bool
	Difference string
	// Each pair has the preselected choice and the other one. Both can be nil.
	Add, OtherAdd   *offerForm
	Form, OtherForm *draftForm
	Editor          *editorForm // nil unless the draft can be edited
}

type offerForm struct {
	*missing.Offer
	Template *missing.Template
	URL      string
	Gainers  string // the other accounts that get the template
	AtRisk   string // Offer.Diverted, in words
}

// A draftForm has a draft's answers to the form in Alibaba Cloud's console.
type draftForm struct {
	Draft         *drafts.Draft
	Signature     missing.Signature
	Name, Example string
	Open          []string // the variables of Example that the admin must fill in
	Dropped       []string
	Variables     []draftVariable
	Findings      []draftFinding
	Faulty        bool   // a finding is an error
	Futile        string // the cure, if the bridge would refuse every value
	IsOther       bool   // it is not the preselected choice
}

type draftVariable struct {
	Name      string
	Attribute drafts.Attribute
}

type draftFinding struct {
	Error bool
	Text  string
}

func newAnswerView(r *request, account *configs.Account, report missing.Report) answerView {
	v := answerView{Report: report, SignName: account.SignName, DryRun: account.DryRun, Complete: report.Counts[missing.Sent] == report.Texts}
	for _, o := range []missing.Outcome{missing.Sent, missing.Fallback, missing.Unsure, missing.Waiting, missing.Blocked, missing.Impossible, missing.Rare} {
		always := o == missing.Sent || o == missing.Waiting || o == missing.Impossible
		if n := report.Counts[o]; n > 0 || always {
			v.Figures = append(v.Figures, outcomeFigure{o, n, v.percent(n)})
		}
	}
	for i, g := range report.Groups {
		row := newGroupView(r, account.SystemID, g)
		row.Number, row.Percent, row.Estimated = i+1, v.percent(g.Texts), v.Estimated
		v.Rows = append(v.Rows, row)
		switch {
		case g.Offer == nil:
		case !slices.Contains(report.Batch.Groups, g):
			v.AddAll.LeftOut++
		case row.Add.Gainers != "": // They are the same for each new template.
			v.AddAll.Gainers = row.Add.Gainers
		}
	}
	open := min(len(v.Rows), openGroups)
	v.Open, v.Folded = v.Rows[:open], v.Rows[open:]
	request, _ := json.Marshal(report.Batch.Request) // Encoding strings cannot fail.
	v.AddAll.Request, v.AddAll.Percent = string(request), v.percent(report.Batch.Sent)
	return v
}

// percent is never rounded up to 100% or down to 0%. A sample cannot prove 100%.
func (v *answerView) percent(texts int) float64 {
	switch {
	case texts == 0:
		return 0
	case texts == v.Texts && !v.Estimated:
		return 100
	}
	return min(max(100*float64(texts)/float64(v.Texts), 0.1), 99.9)
}

func newGroupView(r *request, account string, g *missing.Group) groupView {
	offer := func(o *missing.Offer) *offerForm {
		if o == nil {
			return nil
		}
		return &offerForm{o, g.Template, textsURL(account) + "/add" + sourceQuery(r), r.words.Names(o.Others), r.words.Names(o.Diverted)}
	}
	v := groupView{Group: g, Account: account, Add: offer(g.Offer), OtherAdd: offer(g.OtherOffer),
		Form: newDraftForm(r, g.Draft, g.Signature), OtherForm: newDraftForm(r, g.Whole, g.Signature)}
	if g.Mismatch != nil {
		v.Difference = r.words.Explain(g.Mismatch)
	}
	if g.Draft != nil && g.Draft.PrefersWhole() && v.OtherForm.Futile == "" {
		v.Form, v.OtherForm = v.OtherForm, v.Form
	}
	if v.OtherForm != nil {
		v.OtherForm.IsOther = true
	}
	return v
}

func newDraftForm(r *request, d *drafts.Draft, sign missing.Signature) *draftForm {
	if d == nil {
		return nil
	}
	form := &draftForm{Draft: d, Signature: sign, Name: d.Name(), Dropped: missing.Dropped(d.ClientText, d.Text)}
	if err := check.Unsendable(d); err != nil {
		form.Futile = r.words.Explain(err)
	}
	for _, variable := range d.UsedVariables() {
		attribute, _ := drafts.LookupAttribute(d.Class, variable.Attribute) // The drafter chooses allowed ones.
		form.Variables = append(form.Variables, draftVariable{variable.Name, attribute})
	}
	if len(form.Variables) > 0 && !d.IsVerbatim() {
		form.Example, form.Open = check.ForAuditor(d)
	}
	findings := check.Draft(d)
	form.Faulty = findings.HasError()
	for _, f := range findings {
		form.Findings = append(form.Findings, draftFinding{f.Error, r.words.Explain(f.Cause)})
	}
	return form
}
