package console

import (
	"fmt"
	"strconv"
	"strings"

	"smppbridge/bridge/observe/accounts"
	"smppbridge/cluster/gather"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

type passwordView struct {
	Account, URL string
	Fault        formFault
	CMPP         bool
	Unfinished   bool            // the old password still works
	Old          []accounts.Bind // the sessions that use it
	Unanswered   []gather.Unanswered
	Panels       []panel
	LastUse      string // of the old password

	Version       uint64 // of the policy
	SecretVersion int64
}

func passwordPage(r *request) error { return showPassword(r, formFault{}) }

func showPassword(r *request, fault formFault) error {
	id := r.PathValue("id")
	settings, err := settingsOf(r, id)
	if err != nil {
		return err
	}
	report, err := accountReport(r, id)
	if err != nil {
		return err
	}
	a := &report.Accounts[0]
	v := passwordView{Account: id, URL: accountURL(id), Fault: fault, CMPP: settings.Settings["protocol"] == configs.ProtocolCMPP,
		Unfinished: a.OldPassword, Old: oldSessions(a), Unanswered: report.Unanswered}
	v.Version, v.SecretVersion = settings.Version, settings.SecretVersion
	var recent bool
	v.LastUse, recent = r.words.OldPasswordUse(a, r.now)
	// With "base", a reload of the result cannot replace the password that it has shown.
	step := func(name, effect string) panel {
		return panel{Label: r.t("password."+name) + "…", Effect: effect, Button: r.t("password." + name), URL: v.URL + "/password",
			Hidden: map[string]string{"step": name, "base": fmt.Sprint(settings.Version)}, Allowed: true}
	}
	switch {
	case v.Unfinished:
		finish := step(adminapi.PasswordFinish, r.t("password.finish_effect"))
		if finish.Danger = len(v.Old) > 0; finish.Danger {
			finish.Effect += " " + r.t("edit.old_sessions", len(v.Old))
		}
		if recent {
			finish.Danger, finish.Effect = true, finish.Effect+" "+v.LastUse
		}
		v.Panels = []panel{finish, step(adminapi.PasswordAgain, r.t("password.again_effect"))}
	case !v.CMPP:
		v.Panels = []panel{step(adminapi.PasswordBegin, r.t("password.begin_effect"))}
	}
	if !v.CMPP { // A CMPP account's form has the blue button.
		v.Panels[0].Primary = !v.Panels[0].Danger
	}
	p := page{Template: "account_password.html", Title: r.t("password.title", id), Status: fault.Status, View: v}
	if fault.Text == "" {
		p.Refresh = statusInterval
	}
	return r.render(p)
}

func oldSessions(a *accounts.Account) (old []accounts.Bind) {
	for _, b := range a.Binds {
		if b.OldPassword {
			old = append(old, b)
		}
	}
	return old
}

func changePassword(r *request) error {
	id, req := r.PathValue("id"), adminapi.AccountPassword{Step: r.PostFormValue("step"), EditOptions: r.editOptions()}
	req.Password = r.PostFormValue("password")
	done, err := adminapi.ChangeAccountPassword.Call(r.Context(), changing{r}, req, nil, id)
	if err != nil {
		return showPassword(r, r.editFault(err))
	}
	v := doneView{PolicyEdit: done, Heading: r.t("password.ended", id), Links: []link{r.linkTo(accountURL(id), "done.account")}}
	v.isFinal = true
	if req.Step != adminapi.PasswordFinish {
		v.Heading, v.Lead = r.t("password.done", id), r.t("password.next")
		v.Links = []link{r.linkTo(accountURL(id)+"/password", "password.who")}
	} else if report, err := accountReport(r, id); err == nil && len(oldSessions(&report.Accounts[0])) > 0 {
		v.Lead = r.t("password.still_bound")
		v.Next = new(unbindPanel(r, id))
	}
	if done.Password != "" {
		v.Facts = []fact{{r.t("password.new"), done.Password, true}}
	}
	return r.showDone(v)
}

// changeSecret replaces the secret of a CMPP account. With "base", a reload of the result is refused.
func changeSecret(r *request) error {
	id, req := r.PathValue("id"), adminapi.CMPPSecret{Secret: strings.TrimSpace(r.PostFormValue("secret"))}
	if base, err := strconv.ParseInt(r.PostFormValue("base"), 10, 64); err == nil {
		req.Base = &base
	}
	made, err := adminapi.SetCMPPSecret.Call(r.Context(), r, req, nil, id)
	if err != nil {
		return showPassword(r, r.faultOf(err))
	}
	v := doneView{Heading: r.t("password.done", id), Lead: r.t("password.cmpp"), Links: []link{r.linkTo(accountURL(id), "done.account")}}
	if made.Key != "" {
		v.Facts = []fact{{r.t("add.password.cmpp"), made.Key, true}}
	}
	return r.showDone(v)
}
