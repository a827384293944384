package console

import (
	"slices"

	"smppbridge/cmd/internal/adminapi"
)

type signatureForm struct {
	Signature string
	Approved  []string // the approved signatures that the policy lacks
	Accounts  []option
	Fault     formFault
}

func newSignaturePage(r *request) error { return showNewSignature(r, formFault{}) }

func showNewSignature(r *request, fault formFault) error {
	names, err := adminapi.ListNames.Call(r.Context(), r, adminapi.Empty{}, nil)
	if err != nil {
		return err
	}
	f := signatureForm{Signature: r.FormValue("signature"), Fault: fault}
	catalogs, _ := adminapi.GetCatalog.Call(r.Context(), r, adminapi.Empty{}, nil) // The form is usable without proposals.
	for _, c := range catalogs.Accounts {
		for _, s := range c.Signatures {
			listed := slices.Contains(names["signature"], s.Name) || slices.Contains(f.Approved, s.Name)
			if c.Kind == "" && s.State.Passed() && !listed {
				f.Approved = append(f.Approved, s.Name)
			}
		}
	}
	for _, id := range slices.Sorted(slices.Values(names["account"])) {
		f.Accounts = append(f.Accounts, option{Value: id, Selected: slices.Contains(r.Form["account"], id)})
	}
	return r.render(page{Template: "signature_add.html", Title: r.t("signature.title"), Status: fault.Status, View: f})
}

func addSignature(r *request) error {
	req := adminapi.NewSignature{Signature: r.PostFormValue("signature"), Accounts: r.PostForm["account"]}
	done, err := adminapi.AddSignature.Call(r.Context(), changing{r}, req, nil)
	if err != nil {
		return showNewSignature(r, r.editFault(err))
	}
	return r.showDone(doneView{PolicyEdit: done, Heading: r.t("signature.done", done.Name), Lead: r.words.SignatureUsers(done),
		Links: []link{r.linkTo("/templates", "nav.templates")}})
}
