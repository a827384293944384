package access

import (
	"cmp"
	"crypto/rand"
	"net/http"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs/textfile"
)

const maxName = 64 // maximum length of a local user's name, in characters

// nameShape leaves the length to validName, because a count would copy the Unicode tables for each
// repetition. Input methods write the dot in a name such as 阿依古丽·买买提 in three ways.
var nameShape = regexp.MustCompile(`^[\pL\pN][\pL\pN._@·•・-]*$`)

func validName(name string) bool {
	return utf8.RuneCountInString(name) <= maxName && nameShape.MatchString(name)
}

var sameDot = strings.NewReplacer("•", "·", "・", "·")

// lookAlike returns the user whose name differs only in case, width or the kind of dot, or "". People
// would take the two for one user, in the audit log too.
func (t *table) lookAlike(name string) string {
	plain := func(name string) string { return sameDot.Replace(textfile.Fold(name)) }
	for other := range t.Users {
		if strings.EqualFold(plain(other), plain(name)) {
			return other
		}
	}
	return ""
}

// AdmitSecrets must accept each request about logins or users before its body is read. Such a
// request or its response can hold a password or token.
func (g *Guard) AdmitSecrets(r Request) error {
	r.W.Header().Set("Cache-Control", "no-store")
	return g.available(r.Request)
}

// available returns an error if the connection is not secure enough for passwords. It also
// fails during startup, until the node has called Attach.
func (g *Guard) available(r *http.Request) error {
	switch {
	case g.Exposed(r):
		return errPlain
	case g.state.Load() == nil:
		return g.starting()
	}
	return nil
}

// ListUsers serves [adminapi.ListUsers].
func (g *Guard) ListUsers(r Request, _ adminapi.Empty) (adminapi.Users, error) {
	return listOf(g.latest(r.Request))
}

func listOf(t *table, err error) (out adminapi.Users, _ error) {
	if err != nil {
		return out, err
	}
	return t.list(), nil
}

// AddUser serves [adminapi.AddUser].
func (g *Guard) AddUser(r Request, req adminapi.UserRequest) (out adminapi.User, err error) {
	if !validName(req.Name) {
		return out, wording.Refuse(http.StatusBadRequest, "user_name")
	}
	if _, err := adminapi.ParseRole(req.Role); err != nil {
		return out, adminapi.WithCause(http.StatusBadRequest, "bad_role", err)
	}
	change := adminapi.UserChange{Role: req.Role, Password: !req.Token, Token: req.Token, Expires: req.Expires, Accounts: req.Accounts}
	return g.putUser(r, req.Name, change, true)
}

// ChangeUser serves [adminapi.ChangeUser].
func (g *Guard) ChangeUser(r Request, req adminapi.UserChange) (adminapi.User, error) {
	return g.putUser(r, r.PathValue("name"), req, false)
}

func (g *Guard) putUser(r Request, name string, req adminapi.UserChange, isNew bool) (out adminapi.User, err error) {
	change, err := newUpdate(req)
	if err != nil {
		return out, err
	}
	var hadLimitedUsers bool
	t, err := g.changeAsAdmin(r.Request, func(t *table) error {
		hadLimitedUsers = g.HasLimitedUsers()
		switch _, exists := t.Users[name]; {
		case exists && isNew:
			return wording.Refuse(http.StatusConflict, "user_exists")
		case isNew && t.lookAlike(name) != "":
			return wording.Refuse(http.StatusConflict, "similar_user", t.lookAlike(name))
		case !exists && !isNew:
			return errNoUser
		case req.WasRole != "" && req.WasRole != t.Users[name].Role.String():
			return wording.Refuse(http.StatusConflict, "role_changed")
		}
		if err := t.checkBase(name, req.Base); err != nil {
			return err
		}
		if err := g.checkAccounts(change.accounts, t.Users[name].Accounts); err != nil {
			return err
		}
		return t.update(name, change, g.state.Load().now())
	})
	if err != nil {
		return out, err
	}
	doc := t.describe(name)
	doc.Secret = change.secret
	doc.IsFirstLimited = doc.Accounts != nil && !hadLimitedUsers
	return doc, nil
}

// newUpdate validates a request to change a user, and generates the requested password or API
// token.
func newUpdate(req adminapi.UserChange) (u update, err error) {
	if req.Role != "" {
		if u.role, err = adminapi.ParseRole(req.Role); err != nil {
			return u, adminapi.WithCause(http.StatusBadRequest, "bad_role", err)
		}
	}
	if u.accounts, err = readAccounts(req); err != nil {
		return u, err
	}
	u.allAccounts = req.AllAccounts
	switch {
	case req.Token && req.Password:
		return u, wording.Refuse(http.StatusBadRequest, "password_or_token")
	case req.Token:
		u.secret = newToken()
		if u.validity, err = time.ParseDuration(cmp.Or(req.Expires, tokenValidity.String())); err != nil || u.validity < time.Second {
			return u, wording.Refuse(http.StatusBadRequest, "bad_expiry")
		}
	case req.Expires != "":
		return u, wording.Refuse(http.StatusBadRequest, "expiry_without_token")
	case req.Password:
		u.secret = rand.Text()[:16]
		u.password, err = policytext.HashPassword(u.secret)
	}
	return u, err
}

// RemoveUser serves [adminapi.RemoveUser].
func (g *Guard) RemoveUser(r Request, _ adminapi.Empty) (adminapi.Users, error) {
	name := r.PathValue("name")
	return listOf(g.changeAsAdmin(r.Request, func(t *table) error {
		if err := t.checkBase(name, r.Query("base")); err != nil {
			return err
		}
		return t.remove(name)
	}))
}

// RemoveAllUsers serves [adminapi.RemoveAllUsers].
func (g *Guard) RemoveAllUsers(r Request, _ adminapi.Empty) (out adminapi.Users, err error) {
	if r.Query("all") != "true" {
		return out, wording.Refuse(http.StatusBadRequest, "user_missing")
	}
	return listOf(g.changeAsAdmin(r.Request, func(t *table) error {
		t.Users, t.Tokens = map[string]user{}, nil
		return nil
	}))
}

// changeAsAdmin edits the user table after checking that the caller is still an admin. An admin
// can be removed while their request is in progress. Without the check, that request could
// still add a new admin.
func (g *Guard) changeAsAdmin(r *http.Request, edit func(*table) error) (*table, error) {
	s := g.state.Load()
	changed, err := s.change(r.Context(), func(t *table) error {
		_, role := t.find(tokenOf(r), s.now())
		isOpen := g.NoLogin && len(t.Users) == 0
		if role != adminapi.Admin && !isOpen && !isRoot(r) {
			return errNoLogin
		}
		return edit(t)
	})
	lacksData := !g.caughtUp.Load() && s.joining()
	if lacksData && adminapi.ReasonOf(err).Cause == causeNoMajority {
		return nil, g.starting() // This says what the node waits for, such as a restore.
	}
	return changed, err
}
