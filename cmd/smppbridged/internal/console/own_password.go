package console

import (
	"net/http"

	"smppbridge/cmd/internal/adminapi"
)

func ownPasswordPage(r *request) error { return showOwnPassword(r, formFault{}) }

type ownPasswordView struct {
	Name  string
	Fault formFault
}

func showOwnPassword(r *request, fault formFault) error {
	if !r.caller.HasLocalLogin() {
		return r.refuse(http.StatusBadRequest, "own_password.none")
	}
	view := ownPasswordView{Name: r.caller.Name, Fault: fault}
	return r.render(page{Template: "own_password.html", Title: r.t("own_password.title"), Status: fault.Status, View: view})
}

func changeOwnPassword(r *request) error {
	refuse := func(status int, field, text string) error {
		return showOwnPassword(r, formFault{EditRefusal: adminapi.EditRefusal{Field: field}, Text: text, Status: status})
	}
	req := adminapi.PasswordRequest{Old: r.PostFormValue("old"), New: r.PostFormValue("new")}
	if req.New != r.PostFormValue("again") {
		return refuse(http.StatusBadRequest, "again", r.t("own_password.differs"))
	}
	_, err := adminapi.ChangePassword.Call(r.Context(), r, req, nil)
	switch status := statusOf(err); {
	case err == nil:
		return r.showDone(doneView{Heading: r.t("own_password.done"), Lead: r.t("own_password.others"), Links: []link{{r.t("nav.overview"), "/", true}}})
	case status == http.StatusUnauthorized:
		return refuse(http.StatusForbidden, "old", r.t("own_password.wrong"))
	case status == http.StatusBadRequest:
		return refuse(status, "new", err.Error())
	case status >= http.StatusInternalServerError:
		return refuse(status, "", r.t("own_password.uncertain")+"\n"+err.Error())
	default:
		return refuse(status, "", err.Error())
	}
}
