package access

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// oidcPath is the URL path that starts a login. It is also the path of the redirect URI. The
// optional parameter "next" names the console page to show after the login. Without that
// parameter, the last page shows a session token for the command-line tool smppctl.
const oidcPath = "/login/oidc"

const (
	loginSeconds    = 600 // time limit for logging in at the provider
	providerTimeout = 10 * time.Second
	maxRequests     = 32   // maximum number of concurrent requests
	maxNext         = 3000 // limits the escaped parameter "next" to fit into a cookie
)

const tokenPage = `You are logged in as %s with the role %s, until %s.

To use smppctl, run "smppctl login --token" and paste this token:

%s
`

// An OIDCLogin logs users in through an OpenID Connect provider. It uses the authorization code
// flow with state, nonce and PKCE. The browser keeps these three values in a cookie, so the
// provider's callback can reach any node. The provider is not contacted before the first login.
type OIDCLogin struct {
	Config configs.HTTP
	Log    *slog.Logger
	// LogIn issues a session token for the user and stores it in a cookie.
	LogIn func(w http.ResponseWriter, r *http.Request, name string, role adminapi.Role, accounts []string) (adminapi.Login, error)
	// Failed records a failed login. The name comes from a valid ID token, and is empty without
	// one.
	Failed func(r *http.Request, name string)

	provider atomic.Pointer[oidc.Provider] // nil until discovery succeeds
	requests atomic.Int32
}

func (h *OIDCLogin) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	r = r.WithContext(oidc.ClientContext(r.Context(), &http.Client{Timeout: providerTimeout}))
	caller, query := CallerOf(r.Context()), r.URL.Query()
	requests := h.requests.Add(1)
	defer h.requests.Add(-1)
	switch {
	case h.Config.OIDC.Issuer == "":
		http.Error(w, "OpenID Connect is off. Set http.oidc in the node's configuration.", http.StatusNotFound)
	case !caller.Encrypted && !h.Config.Insecure && !net.ParseIP(caller.Address).IsLoopback():
		http.Error(w, "A login needs HTTPS. Run `smppctl config open console` on the node, or behind a proxy set http.proxy.from.", http.StatusForbidden)
	case requests > maxRequests:
		http.Error(w, "Too many logins are in progress. Try again later.", http.StatusServiceUnavailable)
	case query.Has("code") || query.Has("error"):
		if name, ok := h.finish(w, r); !ok {
			h.Failed(r, name)
		}
	default:
		h.begin(w, r)
	}
}

// begin redirects the browser to the provider.
func (h *OIDCLogin) begin(w http.ResponseWriter, r *http.Request) {
	client, err := h.oauthClient(r)
	if err != nil {
		h.fail(w, err)
		return
	}
	state, nonce, verifier := rand.Text(), rand.Text(), oauth2.GenerateVerifier()
	next := url.QueryEscape(r.URL.Query().Get("next"))
	if len(next) > maxNext {
		next = "/"
	}
	http.SetCookie(w, attemptCookie(r, state+"."+nonce+"."+verifier+"."+next, loginSeconds))
	http.Redirect(w, r, client.AuthCodeURL(state, oidc.Nonce(nonce), oauth2.S256ChallengeOption(verifier)), http.StatusFound)
}

// attemptCookie returns the cookie of a login in progress.
func attemptCookie(r *http.Request, value string, seconds int) *http.Cookie {
	c := &http.Cookie{Name: "smppbridge_oidc", Value: value, Path: "/", MaxAge: seconds, HttpOnly: true, SameSite: http.SameSiteLaxMode}
	if CallerOf(r.Context()).Encrypted {
		c.Name, c.Secure = "__Host-"+c.Name, true // other subdomains cannot set a cookie with this prefix
	}
	return c
}

// finish handles the provider's callback and reports whether the login succeeded. The returned
// name is empty if the user could not be identified.
func (h *OIDCLogin) finish(w http.ResponseWriter, r *http.Request) (name string, ok bool) {
	expired, query := attemptCookie(r, "", -1), r.URL.Query()
	cookie, _ := r.Cookie(expired.Name)
	state, rest, _ := strings.Cut(cmp.Or(cookie, expired).Value, ".")
	nonce, rest, _ := strings.Cut(rest, ".")
	verifier, next, _ := strings.Cut(rest, ".")
	if state == "" || nonce == "" || verifier == "" || state != query.Get("state") {
		http.Error(w, "This login has expired, or began in another browser. Open "+oidcPath+" again.", http.StatusBadRequest)
		return "", false
	}
	http.SetCookie(w, expired)
	if query.Has("error") {
		http.Error(w, fmt.Sprintf("The provider refused the login: %.64q", query.Get("error")), http.StatusForbidden)
		return "", false
	}
	claims, err := h.redeem(r, nonce, verifier)
	if err != nil {
		h.fail(w, err)
		return "", false
	}
	role := claims.role(h.Config.OIDC)
	if claims[h.Config.OIDC.Claim] == nil {
		h.Log.Warn("OpenID Connect login refused: no such claim", "user", claims.name(), "claim", h.Config.OIDC.Claim)
		http.Error(w, fmt.Sprintf("The provider sent no claim %q, in the ID token or at UserInfo. Ask an administrator to check http.oidc.claim.", h.Config.OIDC.Claim), http.StatusForbidden)
		return claims.name(), false
	}
	if role == adminapi.None {
		h.Log.Warn("OpenID Connect login refused: no listed group", "user", claims.name())
		http.Error(w, fmt.Sprintf("None of the groups in your claim %q is listed in http.oidc.roles. Ask an administrator.", h.Config.OIDC.Claim), http.StatusForbidden)
		return claims.name(), false
	}
	login, err := h.LogIn(w, r, claims.name(), role, claims.accounts(h.Config.OIDC, role))
	if err != nil {
		adminapi.WriteError(w, err)
		return claims.name(), false
	}
	// This is not an open redirect. The /login handler accepts only targets on this site.
	if next != "" {
		http.Redirect(w, r, "/login?next="+next, http.StatusSeeOther)
		return login.Name, true
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	fmt.Fprintf(w, tokenPage, login.Name, login.Role, login.Expires.Format(time.RFC3339), login.Token)
	return login.Name, true
}

// fail responds with a generic error. The client is not logged in, so the details go only to
// the node's log.
func (h *OIDCLogin) fail(w http.ResponseWriter, err error) {
	h.Log.Warn("OpenID Connect login failed", "err", fmt.Sprintf("%.300s", err))
	status := http.StatusBadGateway
	if errors.Is(err, errInvalidToken) {
		status = http.StatusForbidden
	}
	http.Error(w, "The login failed. The node's log has the reason. Open "+oidcPath+" again, or log in as a local user.", status)
}
