package console

import (
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"smppbridge/cluster/gather"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/smppbridged/internal/onboard/coverage"
	"smppbridge/configs"
)

const collectFor = "168h" // outlasts an audit over a weekend

// A textsView is the page "Migration". It leads from an account's uploaded or refused texts to
// approved templates.
type textsView struct {
	answerView
	progress
	Account, URL string
	Query        string // keeps the choice of the sample in links
	Fault        formFault
	Upload       uploadView
	Sources      []choice // the upload and the sample, if the account has both
	KeptFor      string   // how long the nodes keep a text of the sample, or "" if they collect none
	End          panel
	Keep         keepStep
	Client       clientView
	AddAccount   link
	MayRead      bool
	ShowsSample  bool
	Unanswered   []gather.Unanswered
	Version      uint64 // of the policy that was judged
}

func textsURL(id string) string { return accountURL(id) + "/texts" }

// refusedTextsURL shows the texts that the client has sent, also if the account has an upload.
func refusedTextsURL(id string) string { return textsURL(id) + fromSample }

func textsPage(r *request) error { return showTexts(r, formFault{}) }

func showTexts(r *request, fault formFault) error {
	v, err := readTexts(r, "")
	if err != nil {
		return err
	}
	v.Fault, v.Client = fault, newClientView(r, v.Account)
	v.AddAccount = r.linkTo("/accounts/new/form", "add.title")
	v.Upload.Fault = fault
	v.addEditors(r)
	v.reopenOffer()
	v.progress = newProgress(r, v, v.readCircumstances(r))
	v.Upload.IsNext = v.Next.Name == "upload"
	return r.render(page{Template: "account_texts.html", Title: r.t("texts.title", v.Account), Status: fault.Status, View: v})
}

// reopenOffer opens the row whose form has failed to add a template, with the user's choices.
func (v *textsView) reopenOffer() {
	for i := range v.Rows {
		row := &v.Rows[i]
		for _, offer := range []*offerForm{row.Add, row.OtherAdd} {
			if offer != nil && offer.Template.Code == v.Fault.Typed("template") {
				offer.Fault, row.IsOpen = v.Fault, true
			}
		}
	}
}

// readTexts judges the texts that the page is about. Reading them is audited, with the name of the
// download if there is one.
func readTexts(r *request, download string) (*textsView, error) {
	id := r.PathValue("id")
	inForce, err := adminapi.GetPolicy.Call(r.Context(), r, adminapi.Empty{}, nil)
	if err != nil {
		return nil, err
	}
	doc := policytext.Parse([]byte(inForce.Document))
	account := accountIn(doc, id)
	if account == nil {
		return nil, r.refuse(http.StatusNotFound, "account.unknown", id)
	}
	v := &textsView{Account: id, URL: textsURL(id), Query: sourceQuery(r), Version: inForce.Version,
		Keep: newKeepStep(r, account), MayRead: r.caller.Role >= adminapi.ListUnmatchedTexts.Role}
	if account.Learn > 0 {
		v.KeptFor = r.words.Duration(account.Learn.Std())
		v.End = panel{Label: r.t("texts.end") + "…", Effect: r.t("texts.end_effect"), Button: r.t("texts.end"),
			URL: v.URL + "/collect", Hidden: map[string]string{"end": "yes"}, Danger: true, Allowed: true}
	}
	if v.Upload, err = readUpload(r, id, download); err != nil {
		return nil, err
	}
	if v.Upload.Kept > 0 && (v.KeptFor != "" || v.Query != "") {
		v.Sources = []choice{
			{Label: r.t("upload.source"), URL: v.URL, Current: v.Upload.Shown},
			{Label: r.t("upload.source_sample"), URL: refusedTextsURL(id), Current: !v.Upload.Shown},
		}
	}
	if v.ShowsSample = v.KeptFor != "" && v.MayRead && !v.Upload.Shown; v.ShowsSample || v.Upload.Shown {
		err = v.judge(r, doc, account, download)
	}
	return v, err
}

// accountIn returns an account of a policy, or nil.
func accountIn(doc *configs.Policy, id string) *configs.Account {
	if at := slices.IndexFunc(doc.Accounts, func(a configs.Account) bool { return a.SystemID == id }); at >= 0 {
		return &doc.Accounts[at]
	}
	return nil
}

// judge sorts the texts into groups. Only one page does so at a time, because it can take
// seconds and much memory.
func (v *textsView) judge(r *request, doc *configs.Policy, account *configs.Account, download string) error {
	select {
	case r.console.drafting <- struct{}{}:
		defer func() { <-r.console.drafting }()
	case <-r.Context().Done():
		return r.Context().Err()
	}
	report, err := v.find(r, doc, download)
	if err != nil {
		return err
	}
	v.answerView = newAnswerView(r, account, report)
	return nil
}

func (v *textsView) find(r *request, doc *configs.Policy, download string) (none coverage.Report, _ error) {
	catalogs, err := adminapi.GetCatalog.Call(r.Context(), r, adminapi.Empty{}, nil)
	if err != nil {
		return none, err
	}
	if !v.ShowsSample {
		return coverage.Find(doc, v.Account, catalogs.Accounts, v.Upload.Texts, v.Upload.Counts, v.Upload.Edits...)
	}
	sample, err := adminapi.ListUnmatchedTexts.Call(r.Context(), r, adminapi.Empty{}, url.Values{"account": {v.Account}, "download": {download}})
	if err != nil {
		return none, err
	}
	v.Unanswered = sample.Unanswered
	return coverage.FindCollected(doc, v.Account, catalogs.Accounts, sample)
}

// collectTexts begins or ends the collecting.
func collectTexts(r *request) error {
	id, learn, heading := r.PathValue("id"), collectFor, "texts.begun"
	back := refusedTextsURL(id)
	if r.PostFormValue("end") != "" {
		learn, heading, back = "", "texts.ended", textsURL(id)
	}
	done, err := adminapi.ChangeAccount.Call(r.Context(), changing{r}, adminapi.AccountChange{Settings: adminapi.Settings{"learn": learn}}, nil, id)
	if err != nil {
		return showTexts(r, r.editFault(err))
	}
	return r.showDone(doneView{PolicyEdit: done, Heading: r.t(heading, id), Links: []link{r.linkTo(back, "texts.back")}})
}

func checkApprovals(r *request) error {
	if _, err := adminapi.RefreshCatalog.Call(r.Context(), changing{r}, adminapi.Empty{}, nil); err != nil {
		return showTexts(r, r.faultOf(err))
	}
	return r.redirect(textsURL(r.PathValue("id")) + sourceQuery(r))
}

func addTemplateForTexts(r *request) error {
	id := r.PathValue("id")
	req := adminapi.NewTemplate{Accounts: []string{id}, Signatures: r.PostForm["signature"]}
	req.TemplateChoice = adminapi.TemplateChoice{
		Template:   r.PostFormValue("template"),
		ClientText: strings.ReplaceAll(r.PostFormValue("client_text"), "\r\n", "\n"), // A browser sends each line break as CR LF.
		KeepOTP:    r.PostFormValue("class") == configs.ClassOTP,
		Kinds:      map[string]string{},
	}
	for field := range r.PostForm {
		if name, ok := strings.CutPrefix(field, "kind."); ok {
			req.Kinds[name] = r.PostFormValue(field)
		}
	}
	done, err := adminapi.AddTemplate.Call(r.Context(), changing{r}, req, nil)
	if err != nil {
		return showTexts(r, r.editFault(err))
	}
	return showAdded(r, done, r.t("texts.added", id, done.Template.Code))
}

// addAllForTexts adds the templates that the page has listed. It fails if the policy has changed
// since, because they may no longer be harmless.
func addAllForTexts(r *request) error {
	id := r.PathValue("id")
	var req adminapi.NewTemplates
	if err := json.Unmarshal([]byte(r.PostFormValue("request")), &req); err != nil {
		return r.refuse(http.StatusBadRequest, "texts.bad_form")
	}
	req.EditOptions = r.editOptions()
	done, err := adminapi.AddAccountTemplates.Call(r.Context(), changing{r}, req, nil, id)
	if err != nil {
		return showTexts(r, r.editFault(err))
	}
	return showAdded(r, done, r.t("texts.added_all", len(req.Templates), id))
}

func showAdded(r *request, done adminapi.PolicyEdit, heading string) error {
	back := r.linkTo(textsURL(r.PathValue("id"))+sourceQuery(r), "texts.back")
	return showTemplatesAdded(r, doneView{PolicyEdit: done, Heading: heading, Links: []link{back}}, r.PathValue("id"))
}
