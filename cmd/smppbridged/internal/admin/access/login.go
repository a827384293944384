package access

import (
	"cmp"
	"errors"
	"net/http"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/internal/wording"
)

const (
	minPassword     = 12  // minimum length of a password, in characters
	maxExternalName = 128 // maximum length of a name from an identity provider, in bytes
)

// noPassword is a dummy hash that matches no password. A login with an unknown name is checked
// against this hash. The response time then does not reveal which names exist.
const noPassword = "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"

// LogIn serves [adminapi.LogIn].
func (g *Guard) LogIn(r Request, req adminapi.LoginRequest) (out adminapi.Login, err error) {
	hash, err := g.verify(r.Request, req.Name, req.Password)
	if errors.Is(err, errPassword) || errors.Is(err, errLocked) {
		g.auditFailure(r.Request, req.Name)
	}
	if err != nil {
		return out, err
	}
	return g.issue(r.W, r.Request, token{Name: req.Name}, func(t *table) error {
		// The user may have been removed, or the password changed, since g.verify ran.
		if t.Users[req.Name].Password != hash {
			return errPassword
		}
		return nil
	})
}

// AuditRefusal records that c's role is too low for op, or else that op is closed to limited users.
func (g *Guard) AuditRefusal(r *http.Request, c Caller, op *adminapi.Spec) {
	if g.Audit == nil {
		return
	}
	needs := op.Role.String()
	if c.Role >= op.Role {
		needs = adminapi.NeedsAllAccounts
	}
	g.Audit.RefusedUnread(r.WithContext(WithCaller(r.Context(), c)), op, needs)
}

func (g *Guard) auditFailure(r *http.Request, name string) {
	if g.Audit == nil {
		return
	}
	if t, err := g.state.Load().local(); err != nil || t.Users[name].Role == adminapi.None {
		name = ""
	}
	g.Audit.LoginFailed(name, CallerOf(r.Context()).Address)
}

// verify checks a user's password. It returns the stored hash that the password matched.
func (g *Guard) verify(r *http.Request, name, password string) (string, error) {
	if !validName(name) {
		return "", errPassword
	}
	t, err := g.latest(r)
	if err != nil {
		return "", err
	}
	if len(t.Users) == 0 && !g.caughtUp.Load() { // The password may be right, and its user in a backup.
		return "", g.starting()
	}
	hash := cmp.Or(t.Users[name].Password, noPassword)
	switch err = g.logins.Verify(r.Context(), name, g.proxies.ClientOf(r).Addr.Addr(), hash, password); {
	case errors.Is(err, policy.RefusedPassword):
		return "", errPassword
	case errors.Is(err, policy.RefusedPairLocked):
		return "", errLocked
	}
	return hash, err
}

// logInExternal logs in a user that an identity provider has authenticated. It issues a login
// token and stores the token in a cookie. Unless accounts is nil, the login is limited to them.
func (g *Guard) logInExternal(w http.ResponseWriter, r *http.Request, name string, role adminapi.Role, accounts []string) (adminapi.Login, error) {
	if err := g.available(r); err != nil {
		return adminapi.Login{}, err
	}
	if role == adminapi.None || !validExternalName(name) {
		return adminapi.Login{}, wording.Refuse(http.StatusForbidden, "oidc_no_name")
	}
	return g.issue(w, r, token{Name: name, External: role, Accounts: accounts}, func(t *table) error {
		if len(t.Users) == 0 {
			return wording.Refuse(http.StatusConflict, "oidc_no_admin")
		}
		return nil
	})
}

// externalLoginFailed records a failed login through an identity provider. Pass the user's name
// only if the provider has confirmed it. Otherwise pass "".
func (g *Guard) externalLoginFailed(r *http.Request, name string) {
	if !validExternalName(name) {
		name = ""
	}
	if g.Audit != nil {
		g.Audit.LoginFailed(name, CallerOf(r.Context()).Address)
	}
}

// validExternalName reports whether a name from an identity provider is acceptable. The name
// must be printable, and must not have the form of a local user's name.
func validExternalName(name string) bool {
	unprintable := strings.ContainsFunc(name, func(c rune) bool { return !unicode.IsPrint(c) })
	return name != "" && name[0] != '[' && len(name) <= maxExternalName && !unprintable && !validName(name)
}

// issue stores a new login token and sends it in a cookie. If the function "check" returns an
// error, no token is issued.
func (g *Guard) issue(w http.ResponseWriter, r *http.Request, k token, check func(*table) error) (adminapi.Login, error) {
	s, secret := g.state.Load(), newToken()
	k.Hash, k.Expires = hashToken(secret), s.now().Add(loginValidity).Unix()
	t, err := s.change(r.Context(), func(t *table) error {
		t.addToken(k)
		return check(t)
	})
	if err == nil && g.Audit != nil {
		err = g.Audit.Login(r.Context(), k.Name, CallerOf(r.Context()).Address)
	}
	if err != nil {
		return adminapi.Login{}, err
	}
	setCookie(w, r, secret, int(loginValidity.Seconds()))
	role := cmp.Or(k.External, t.Users[k.Name].Role)
	return adminapi.Login{Name: k.Name, Role: role.String(), Token: secret, Expires: time.Unix(k.Expires, 0).UTC(), Accounts: t.accountsOf(k)}, nil
}

func setCookie(w http.ResponseWriter, r *http.Request, secret string, maxAge int) {
	http.SetCookie(w, &http.Cookie{Name: adminapi.CookieName, Value: secret, Path: "/", MaxAge: maxAge,
		HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: CallerOf(r.Context()).Encrypted})
}

// LogOut revokes the token of an interactive login. It never revokes the API token of a script.
func (g *Guard) LogOut(r Request, _ adminapi.Empty) (out adminapi.Empty, err error) {
	setCookie(r.W, r.Request, "", -1)
	if tokenOf(r.Request) == "" {
		return out, nil
	}
	hash := hashToken(tokenOf(r.Request))
	_, err = g.state.Load().change(r.Context(), func(t *table) error {
		t.revoke(func(k token) bool {
			return k.Hash == hash && (k.External != adminapi.None || t.Users[k.Name].Expires == 0)
		})
		return nil
	})
	return out, err
}

// ChangePassword sets the password of the logged-in user, and ends that user's other logins.
func (g *Guard) ChangePassword(r Request, req adminapi.PasswordRequest) (out adminapi.Empty, err error) {
	c := r.Caller()
	if !c.LoggedIn {
		return out, wording.Refuse(http.StatusBadRequest, "not_logged_in")
	}
	if utf8.RuneCountInString(req.New) < minPassword {
		return out, wording.Refuse(http.StatusBadRequest, "short_password")
	}
	// JSON has replaced each invalid byte with U+FFFD, so other passwords would match this one too.
	if strings.ContainsRune(req.New, utf8.RuneError) {
		return out, wording.Refuse(http.StatusBadRequest, "password_encoding")
	}
	old, err := g.verify(r.Request, c.Name, req.Old)
	if err != nil {
		return out, err
	}
	hash, err := policytext.HashPassword(req.New)
	if err != nil {
		return out, err
	}
	own := hashToken(tokenOf(r.Request))
	_, err = g.state.Load().change(r.Context(), func(t *table) error {
		u := t.Users[c.Name]
		if u.Password != old {
			return errPassword
		}
		u.Password = hash
		t.Users[c.Name] = u
		t.revoke(func(k token) bool { return k.Name == c.Name && k.Hash != own })
		return nil
	})
	return out, err
}
