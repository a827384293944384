package console

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"smppbridge/cluster/gather"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/smppbridged/internal/missing"
	"smppbridge/configs"
)

const (
	collectFor = "168h" // outlasts an audit over a weekend
	openGroups = 8      // the further groups are folded
)

// A textsView leads from an account's refused texts to approved templates.
type textsView struct {
	missing.Report
	Account, URL string
	Fault        formFault
	Kept         string // how long the nodes keep a text, or "" if they collect none
	End          panel
	MayRead      bool
	Collected    int
	Unanswered   []gather.Unanswered
	Open, Folded []groupView
}

type groupView struct {
	*missing.Group
	Account, URL string
	Percent      float64
	Difference   string
	Gainers      string // the other accounts that get the template
	Form         *draftForm
}

// A draftForm has a draft's answers to the form in Alibaba Cloud's console.
type draftForm struct {
	Name, Example string
	Variables     []draftVariable
	Findings      []draftFinding
	Faulty        bool // a finding is an error
}

type draftVariable struct {
	Name      string
	Attribute drafts.Attribute
}

type draftFinding struct {
	Error bool
	Text  string
}

func textsURL(id string) string { return accountURL(id) + "/texts" }

func textsPage(r *request) error { return showTexts(r, formFault{}) }

func showTexts(r *request, fault formFault) error {
	id := r.PathValue("id")
	inForce, err := adminapi.GetPolicy.Call(r.Context(), r, adminapi.Empty{}, nil)
	if err != nil {
		return err
	}
	doc := policytext.Parse([]byte(inForce.Document))
	at := slices.IndexFunc(doc.Accounts, func(a configs.Account) bool { return a.SystemID == id })
	if at < 0 {
		return r.refuse(http.StatusNotFound, "account.unknown", id)
	}
	v := textsView{Account: id, URL: textsURL(id), Fault: fault, MayRead: r.caller.Role >= adminapi.ListUnmatchedTexts.Role}
	if learn := doc.Accounts[at].Learn; learn > 0 {
		v.Kept = r.words.Duration(learn.Std())
		v.End = panel{Label: r.t("texts.end") + "…", Effect: r.t("texts.end_effect"), Button: r.t("texts.end"),
			URL: v.URL + "/collect", Hidden: map[string]string{"end": "yes"}, Danger: true, Allowed: true}
	}
	if v.Kept != "" && v.MayRead {
		if err := v.readSample(r, doc); err != nil {
			return err
		}
	}
	return r.render(page{Template: "account_texts.html", Title: r.t("texts.title", id), Status: fault.Status, View: v})
}

// readSample sorts the sample into groups. Only one page does so at a time, because it can take
// seconds and much memory.
func (v *textsView) readSample(r *request, doc *configs.Policy) error {
	select {
	case r.console.drafting <- struct{}{}:
		defer func() { <-r.console.drafting }()
	case <-r.Context().Done():
		return r.Context().Err()
	}
	sample, err := adminapi.ListUnmatchedTexts.Call(r.Context(), r, adminapi.Empty{}, url.Values{"account": {v.Account}})
	if err != nil {
		return err
	}
	catalogs, err := adminapi.GetCatalog.Call(r.Context(), r, adminapi.Empty{}, nil)
	if err != nil {
		return err
	}
	v.Collected, v.Unanswered = len(sample.Texts), sample.Unanswered
	if v.Report, err = missing.Find(doc, v.Account, catalogs.Accounts, sample.Texts); err != nil {
		return err
	}
	for _, g := range v.Groups {
		v.Open = append(v.Open, v.describe(r, g))
	}
	open := min(len(v.Open), openGroups)
	v.Open, v.Folded = v.Open[:open], v.Open[open:]
	return nil
}

func (v *textsView) describe(r *request, g *missing.Group) groupView {
	view := groupView{Group: g, Account: v.Account, URL: v.URL, Percent: 100 * float64(g.Texts) / float64(v.Texts)}
	if g.Mismatch != nil {
		view.Difference = r.words.Explain(g.Mismatch)
	}
	if g.Offer != nil {
		view.Gainers = r.words.Names(g.Offer.Others)
	}
	if d := g.Draft; d != nil {
		view.Form = &draftForm{Name: d.Name(), Example: check.Example(d)}
		for _, variable := range d.UsedVariables() {
			attribute, _ := drafts.LookupAttribute(d.Class, variable.Attribute) // The drafter chooses allowed ones.
			view.Form.Variables = append(view.Form.Variables, draftVariable{variable.Name, attribute})
		}
		findings := check.Draft(d)
		view.Form.Faulty = findings.HasError()
		for _, f := range findings {
			view.Form.Findings = append(view.Form.Findings, draftFinding{f.Error, r.words.Explain(f.Cause)})
		}
	}
	return view
}

// collectTexts begins or ends the collecting.
func collectTexts(r *request) error {
	id, learn, heading := r.PathValue("id"), collectFor, "texts.begun"
	if r.PostFormValue("end") != "" {
		learn, heading = "", "texts.ended"
	}
	done, err := adminapi.ChangeAccount.Call(r.Context(), changing{r}, adminapi.AccountChange{Settings: adminapi.Settings{"learn": learn}}, nil, id)
	if err != nil {
		return showTexts(r, r.editFault(err))
	}
	return r.showDone(doneView{PolicyEdit: done, Heading: r.t(heading, id), Links: []link{r.linkTo(textsURL(id), "texts.back")}})
}

func checkApprovals(r *request) error {
	if _, err := adminapi.RefreshCatalog.Call(r.Context(), changing{r}, adminapi.Empty{}, nil); err != nil {
		return showTexts(r, r.faultOf(err))
	}
	return r.redirect(textsURL(r.PathValue("id")))
}

func addTemplateForTexts(r *request) error {
	id := r.PathValue("id")
	req := adminapi.NewTemplate{Template: r.PostFormValue("template"), Accounts: []string{id}, Signatures: r.PostForm["signature"],
		// A browser sends each line break as CR LF.
		ClientText: strings.ReplaceAll(r.PostFormValue("client_text"), "\r\n", "\n"), Kinds: map[string]string{}}
	for field := range r.PostForm {
		if name, ok := strings.CutPrefix(field, "kind."); ok {
			req.Kinds[name] = r.PostFormValue(field)
		}
	}
	done, err := adminapi.AddTemplate.Call(r.Context(), changing{r}, req, nil)
	if err != nil {
		return showTexts(r, r.editFault(err))
	}
	return r.showDone(doneView{PolicyEdit: done, Heading: r.t("texts.added", id, done.Template.Code), Lead: r.t("texts.not_resent"),
		Links: []link{r.linkTo(textsURL(id), "texts.back")}})
}
