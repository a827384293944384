package console

import (
	"net/http"
	"net/url"
	"slices"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/templatecheck"
	"smppbridge/cmd/internal/policytext"
)

// variablesURL returns the page of a template's variables. The account, which may be empty, is the
// one whose values were refused.
func variablesURL(code, account string) string {
	path := templateURL(code) + "/variables"
	if account == "" {
		return path
	}
	return path + "?" + url.Values{"account": {account}}.Encode()
}

type variablesForm struct {
	adminapi.Template
	URL, DraftsURL string
	Base           uint64
	Variables      []variableRow
	HasFreeText    bool
	Fault          formFault
}

type variableRow struct {
	templatecheck.Variable
	Obstacle string // NotFreeText in the user's language
	Ticked   bool
}

func variablesPage(r *request) error { return showVariables(r, formFault{}) }

func showVariables(r *request, fault formFault) error {
	code := r.PathValue("code")
	active, err := adminapi.GetPolicy.Call(r.Context(), r, adminapi.Empty{}, nil)
	if err != nil {
		return err
	}
	doc := policytext.Parse([]byte(active.Document))
	variables, found := templatecheck.Variables(doc, code)
	if !found {
		return r.refuse(http.StatusNotFound, "template.unknown", code)
	}
	f := variablesForm{URL: templateURL(code), DraftsURL: "/move", Base: fault.baseOr(active.Version), Fault: fault}
	f.Template, _ = adminapi.TemplateOf(doc, code)
	if account := r.FormValue("account"); account != "" {
		f.DraftsURL = refusedTextsURL(account)
	}
	for _, v := range variables {
		row := variableRow{Variable: v, Ticked: v.Shorten}
		ticked, wasTicked := slices.Contains(r.PostForm["shorten"], v.Name), fault.Typed("was."+v.Name) == "true"
		if ticked != wasTicked { // The form returns with the user's own changes.
			row.Ticked = ticked
		}
		if v.NotFreeText != nil {
			row.Obstacle = r.words.Explain(v.NotFreeText)
		} else {
			f.HasFreeText = true
		}
		f.Variables = append(f.Variables, row)
	}
	return r.render(page{Template: "template_variables.html", Title: r.t("variables.title", code), Status: fault.Status, View: f})
}

func setShorten(r *request) error {
	code := r.PathValue("code")
	req := adminapi.ShortenChange{Variables: map[string]bool{}, EditOptions: r.editOptions()}
	for _, name := range r.PostForm["variable"] {
		req.Variables[name] = slices.Contains(r.PostForm["shorten"], name)
	}
	done, err := adminapi.SetShorten.Call(r.Context(), changing{r}, req, nil, code)
	if err != nil {
		return showVariables(r, r.editFault(err))
	}
	v := doneView{PolicyEdit: done, Heading: r.t("variables.done", code), Links: []link{r.linkTo(templateURL(code)+"#explain", "variables.try")}}
	if len(r.PostForm["shorten"]) == 0 {
		return r.showDone(v)
	}
	t, _ := adminapi.GetTemplate.Call(r.Context(), r, adminapi.Empty{}, nil, code) // After an error, no kept messages are offered.
	return showTemplatesAdded(r, v, t.Accounts...)
}
