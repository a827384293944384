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
	"smppbridge/cmd/smppbridged/internal/missing"
	"smppbridge/configs"
)

const collectFor = "168h" // outlasts an audit over a weekend

// A textsView leads from an account's uploaded or refused texts to approved templates.
type textsView struct {
	answerView
	Account, URL string
	Fault        formFault
	Upload       uploadView
	Kept         string // how long the nodes keep a text, or "" if they collect none
	End          panel
	Keep         keepStep
	MayRead      bool
	ShowsSample  bool
	Unanswered   []gather.Unanswered
	Version      uint64 // of the policy that was judged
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
	v.Keep = newKeepStep(r, &doc.Accounts[at])
	if learn := doc.Accounts[at].Learn; learn > 0 {
		v.Kept = r.words.Duration(learn.Std())
		v.End = panel{Label: r.t("texts.end") + "…", Effect: r.t("texts.end_effect"), Button: r.t("texts.end"),
			URL: v.URL + "/collect", Hidden: map[string]string{"end": "yes"}, Danger: true, Allowed: true}
	}
	if v.Upload, err = readUpload(r, id, v.Kept != ""); err != nil {
		return err
	}
	v.Version, v.ShowsSample = inForce.Version, v.Kept != "" && v.MayRead && !v.Upload.Shown
	if v.ShowsSample || v.Upload.Shown {
		if err := v.judge(r, doc, &doc.Accounts[at]); err != nil {
			return err
		}
	}
	return r.render(page{Template: "account_texts.html", Title: r.t("texts.title", id), Status: fault.Status, View: v})
}

// judge sorts the texts into groups. Only one page does so at a time, because it can take
// seconds and much memory.
func (v *textsView) judge(r *request, doc *configs.Policy, account *configs.Account) error {
	select {
	case r.console.drafting <- struct{}{}:
		defer func() { <-r.console.drafting }()
	case <-r.Context().Done():
		return r.Context().Err()
	}
	texts := v.Upload.Texts
	if v.ShowsSample {
		sample, err := adminapi.ListUnmatchedTexts.Call(r.Context(), r, adminapi.Empty{}, url.Values{"account": {v.Account}})
		if err != nil {
			return err
		}
		texts, v.Unanswered = sample.Texts, sample.Unanswered
	}
	catalogs, err := adminapi.GetCatalog.Call(r.Context(), r, adminapi.Empty{}, nil)
	if err != nil {
		return err
	}
	report, err := missing.Find(doc, v.Account, catalogs.Accounts, texts, v.Upload.Counts, v.Upload.Edits...)
	if err != nil {
		return err
	}
	v.answerView = newAnswerView(r, account, report)
	v.addEditors(r)
	return nil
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
