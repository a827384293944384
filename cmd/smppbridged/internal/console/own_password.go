package console

import (
	"net/http"
	"strings"
	"unicode/utf8"

	"smppbridge/cmd/internal/adminapi"
)

const (
	weakRun      = 6 // so many equal or consecutive characters in a row make a password weak
	shortestName = 5 // a shorter user name may occur in a good password by chance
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
	if key := passwordWeakness(r.caller.Name, req); key != "" {
		return refuse(http.StatusBadRequest, "new", r.t(key))
	}
	_, err := adminapi.ChangePassword.Call(r.Context(), r, req, nil)
	switch status := statusOf(err); {
	case err == nil: // A reload must not post the old password again.
		return r.redirect("/password/changed")
	case status == http.StatusUnauthorized:
		return refuse(http.StatusForbidden, "old", r.t("own_password.wrong"))
	case status == http.StatusBadRequest:
		return refuse(status, "new", err.Error())
	case r.faultOf(err).isUncertain():
		return refuse(status, "", r.t("own_password.uncertain")+"\n"+err.Error())
	default:
		return refuse(status, "", err.Error())
	}
}

func ownPasswordChangedPage(r *request) error {
	return r.showDone(doneView{Heading: r.t("own_password.done"), Lead: r.t("own_password.others"), Links: []link{{r.t("nav.overview"), "/", true}}})
}

// passwordWeakness returns the key of the text that says why a new password is easy to guess, or "".
// Only the form applies these rules, because scripts set simple passwords through the admin API.
func passwordWeakness(name string, req adminapi.PasswordRequest) string {
	password := strings.ToLower(req.New)
	hasName := utf8.RuneCountInString(name) >= shortestName && strings.Contains(password, strings.ToLower(name))
	switch {
	case password == "": // The admin API states the minimum length.
		return ""
	case hasRun(password, 0), hasRun(password, 1), hasRun(password, -1):
		return "own_password.weak_run"
	case isRepetition(password):
		return "own_password.weak_repetition"
	case strings.Contains(password, "password"):
		return "own_password.weak_word"
	case hasName:
		return "own_password.weak_name"
	case req.New == req.Old:
		return "own_password.unchanged"
	}
	return ""
}

// hasRun reports whether s has weakRun characters in a row, each of which is its predecessor plus step.
func hasRun(s string, step rune) bool {
	var previous rune
	length := 0
	for _, c := range s {
		if c != previous+step {
			length = 0
		}
		length++
		if length == weakRun {
			return true
		}
		previous = c
	}
	return false
}

// isRepetition reports whether s is one shorter piece repeated. Only such a string occurs inside
// two copies of itself, away from both ends. It must not be empty.
func isRepetition(s string) bool {
	twice := s + s
	return strings.Contains(twice[1:len(twice)-1], s)
}
