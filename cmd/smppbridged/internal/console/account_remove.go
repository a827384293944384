package console

import "smppbridge/cmd/internal/adminapi"

type removalView struct {
	Account, URL string
	Effects      []string
	Base         uint64
	Waiting      int // number of messages that the removal would end
	Fault        formFault
}

func removalPage(r *request) error { return showRemoval(r, formFault{}) }

func showRemoval(r *request, fault formFault) error {
	id := r.PathValue("id")
	settings, err := settingsOf(r, id)
	if err != nil {
		return err
	}
	report, err := accountReport(r, id)
	if err != nil {
		return err
	}
	v := removalView{Account: id, URL: accountURL(id), Effects: r.words.RemovalEffects(&report.Accounts[0]), Base: settings.Version, Fault: fault}
	// The dry runs only add their count and their warnings. The removal itself shows a refusal.
	probe := adminapi.AccountRemoval{EditOptions: adminapi.EditOptions{DryRun: true}}
	plan, err := adminapi.RemoveAccount.Call(r.Context(), r, probe, nil, id)
	v.Waiting = policyRefusalOf(err).Waiting
	if v.Waiting > 0 {
		probe.EndWaiting = true
		plan, _ = adminapi.RemoveAccount.Call(r.Context(), r, probe, nil, id)
	}
	v.Effects = append(v.Effects, plan.Warnings...)
	return r.render(page{Template: "account_remove.html", Title: r.t("remove.title", id), Status: fault.Status, View: v})
}

func removeAccount(r *request) error {
	id, req := r.PathValue("id"), adminapi.AccountRemoval{EditOptions: r.editOptions()}
	req.EndWaiting = r.PostFormValue("end_waiting") != ""
	done, err := adminapi.RemoveAccount.Call(r.Context(), changing{r}, req, nil, id)
	if err != nil {
		return showRemoval(r, r.editFault(err))
	}
	return r.showDone(doneView{PolicyEdit: done, Heading: r.t("remove.done", id), Links: []link{r.linkTo("/accounts", "nav.accounts")}})
}
