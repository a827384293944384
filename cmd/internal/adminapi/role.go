package adminapi

import (
	"slices"

	"smppbridge/configs/i18n"
)

// CookieName is the name of the cookie that holds a browser's login token.
const CookieName = "smppbridge_token"

// A Role is a set of permissions. Each role includes the lower roles.
type Role int

// These are the roles, lowest first. An HTTP endpoint with the role None needs no login. The
// numeric values are stored, so they must not change.
const (
	None Role = iota
	View
	Operate
	Admin
)

var roleNames = []string{"none", "view", "operate", "admin"}

func (r Role) String() string { return roleNames[r] }

// ParseRole parses the name of a user's role. It rejects "none".
func ParseRole(name string) (Role, error) {
	if i := slices.Index(roleNames, name); i > 0 {
		return Role(i), nil
	}
	return None, i18n.Errorf("the role must be view, operate or admin")
}
