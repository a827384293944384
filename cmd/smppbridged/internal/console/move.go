package console

import (
	"slices"
	"strings"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
)

const maxMoveChoices = 200

// A moveView asks for the account to which a system moves.
type moveView struct {
	Accounts []string
	Matches  int
	Search   string
	Long     bool
	Add      link
}

// movePage is the navigation's way to an account's page "Migration". It asks only if there is
// a choice, or if the user has come for the list.
func movePage(r *request) error {
	inForce, err := adminapi.GetPolicy.Call(r.Context(), r, adminapi.Empty{}, nil)
	if err != nil {
		return err
	}
	accounts := policytext.Parse([]byte(inForce.Document)).Accounts
	if len(accounts) == 1 && !r.Form.Has("name") {
		return r.redirect(textsURL(accounts[0].SystemID))
	}
	v := moveView{Search: strings.TrimSpace(r.FormValue("name")), Long: len(accounts) > shortList, Add: r.linkTo("/accounts/new/form", "add.title")}
	for _, a := range accounts {
		if strings.Contains(strings.ToLower(a.SystemID), strings.ToLower(v.Search)) {
			v.Accounts = append(v.Accounts, a.SystemID)
		}
	}
	slices.Sort(v.Accounts)
	v.Matches = len(v.Accounts)
	v.Accounts, _ = firstOf(v.Accounts, maxMoveChoices)
	return r.render(page{Template: "move.html", Title: r.t("texts.label"), View: v})
}
