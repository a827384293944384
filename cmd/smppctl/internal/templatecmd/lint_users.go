package templatecmd

import (
	"fmt"
	"slices"
	"strings"

	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
)

// maxNamedAccounts is the maximum number of accounts that one warning or note lists.
const maxNamedAccounts = 10

// templateUsers records which accounts may use each template. An account is restricted if the
// policy gives it a list of allowed templates. Each []int holds sorted indexes into the
// accounts slice.
type templateUsers struct {
	accounts     []configs.Account
	unrestricted []int            // accounts that may use all templates
	byCode       map[string][]int // restricted accounts that may use each template
}

func newTemplateUsers(accounts []configs.Account) *templateUsers {
	u := &templateUsers{accounts: accounts, byCode: map[string][]int{}}
	for i := range accounts {
		codes := accounts[i].Templates
		if len(codes) == 0 {
			u.unrestricted = append(u.unrestricted, i)
			continue
		}
		for _, code := range codes {
			u.byCode[code] = append(u.byCode[code], i)
		}
	}
	return u
}

// allShared reports whether the method "share" is true for every pair of templates. That is the
// case if some account may use all templates. It is also assumed for a policy without accounts.
func (u *templateUsers) allShared() bool { return len(u.accounts) == 0 || len(u.unrestricted) > 0 }

// share reports whether any account may use both templates.
func (u *templateUsers) share(a, b string) bool {
	return u.allShared() || len(u.restrictedUsers(a, b)) > 0
}

// restrictedUsers returns the indexes of the restricted accounts that may use both templates.
func (u *templateUsers) restrictedUsers(a, b string) (both []int) {
	few, many := u.byCode[a], u.byCode[b]
	if len(few) > len(many) {
		few, many = many, few
	}
	for _, i := range few {
		if _, ok := slices.BinarySearch(many, i); ok {
			both = append(both, i)
		}
	}
	return both
}

// names formats the system_ids of the accounts that may use both templates. A long list is
// shortened with "and N more".
func (u *templateUsers) names(words *wording.Language, a, b string) string {
	both := u.restrictedUsers(a, b)
	total := len(both) + len(u.unrestricted)
	both = append(both, u.unrestricted[:min(len(u.unrestricted), maxNamedAccounts)]...)
	slices.Sort(both)
	var names []string
	for _, i := range both[:min(total, maxNamedAccounts)] {
		names = append(names, u.accounts[i].SystemID)
	}
	if total > len(names) {
		return words.Text("lint.more_accounts", strings.Join(names, ", "), fmt.Sprint(total-len(names)))
	}
	return strings.Join(names, ", ")
}
