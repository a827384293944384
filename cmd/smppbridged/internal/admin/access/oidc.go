package access

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/httpcall"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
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
	maxLoggedGroups = 200
)

// The logout cookie marks a browser whose user has logged out. The provider's session outlasts ours,
// and would admit the next person under the same name. After the next attempt to log in, the cookie
// expires sooner, because some providers can neither finish nor refuse a login with prompt=login.
const (
	logoutCookie  = "smppbridge_logout"
	logoutSeconds = 365 * 24 * 60 * 60
	askedSeconds  = 12 * 60 * 60
	asked         = "asked" // the cookie's value after that attempt
)

// unrelatedToPrompt has the error codes (RFC 6749, 4.1.2.1) that have another cause than
// prompt=login, such as a click on "Cancel". Any other code deletes the logout cookie.
var unrelatedToPrompt = []string{"access_denied", "temporarily_unavailable", "server_error", "invalid_scope", "unauthorized_client", "unsupported_response_type"}

// phoneClaim matches the claims that the log must mask. Masking all would hide a part of many groups' IDs.
var phoneClaim = regexp.MustCompile(`(?i)phone|mobile`)

const tokenPage = `You are logged in as %s with the role %s, until %s.

To use smppctl, run "smppctl login --token" and paste this token:

%s
`

// An OIDCLogin logs users in through an OpenID Connect provider. It uses the authorization code
// flow with state, nonce and PKCE. The browser keeps these three values in a cookie, so the
// provider's callback can reach any node. The provider is not contacted before the first login.
type OIDCLogin struct {
	// ShowError responds with the login page, which shows err and leads to the page "next". Set it
	// before the first request.
	ShowError func(w http.ResponseWriter, r *http.Request, next string, err error)

	config   configs.HTTP
	guard    *Guard
	log      *slog.Logger
	client   *http.Client
	provider atomic.Pointer[oidc.Provider] // nil until discovery succeeds
	requests atomic.Int32
}

// NewOIDCLogin returns an OIDCLogin. A nil dial means a net.Dialer.
func NewOIDCLogin(cfg configs.HTTP, g *Guard, log *slog.Logger, dial func(context.Context, string, string) (net.Conn, error)) *OIDCLogin {
	// Logins are rare, and a firewall may silently drop an idle connection.
	transport := &http.Transport{Proxy: httpcall.Proxy, DialContext: dial, DisableKeepAlives: true}
	return &OIDCLogin{config: cfg, guard: g, log: log, client: &http.Client{Timeout: providerTimeout, Transport: transport}}
}

func (h *OIDCLogin) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	r = r.WithContext(oidc.ClientContext(r.Context(), h.client))
	caller, query := CallerOf(r.Context()), r.URL.Query()
	requests := h.requests.Add(1)
	defer h.requests.Add(-1)
	next := query.Get("next")
	var err error
	switch {
	case h.config.OIDC.Issuer == "":
		err = wording.Refuse(http.StatusNotFound, "oidc_off")
	case !caller.Encrypted && !h.config.Insecure && !net.ParseIP(caller.Address).IsLoopback():
		err = wording.Refuse(http.StatusForbidden, "oidc_plain_http")
	case requests > maxRequests:
		err = wording.Refuse(http.StatusServiceUnavailable, "oidc_busy")
	case query.Has("code") || query.Has("error"):
		next, err = h.finish(w, r)
	default:
		err = h.begin(w, r, next)
	}
	switch {
	case err == nil:
	case strings.Contains(r.Header.Get("Accept"), "text/plain"): // a client of the OpenAPI document
		http.Error(w, err.Error(), adminapi.StatusOf(err))
	default:
		h.ShowError(w, r, next, err)
	}
}

// begin redirects the browser to the provider.
func (h *OIDCLogin) begin(w http.ResponseWriter, r *http.Request, next string) error {
	client, err := h.oauthClient(r)
	if err != nil {
		return h.failure(err)
	}
	state, nonce, verifier := rand.Text(), rand.Text(), oauth2.GenerateVerifier()
	next = url.QueryEscape(next)
	if len(next) > maxNext {
		next = "/"
	}
	http.SetCookie(w, attemptCookie(r, state+"."+nonce+"."+verifier+"."+next, loginSeconds))
	options := []oauth2.AuthCodeOption{oidc.Nonce(nonce), oauth2.S256ChallengeOption(verifier)}
	if logout, err := r.Cookie(logoutCookie); err == nil {
		options = append(options, oauth2.SetAuthURLParam("prompt", "login"))
		if logout.Value != asked {
			h.guard.setLogoutCookie(w, r, asked, askedSeconds)
		}
	}
	http.Redirect(w, r, client.AuthCodeURL(state, options...), http.StatusFound)
	return nil
}

// attemptCookie returns the cookie of a login in progress.
func attemptCookie(r *http.Request, value string, seconds int) *http.Cookie {
	c := &http.Cookie{Name: "smppbridge_oidc", Value: value, Path: "/", MaxAge: seconds, HttpOnly: true, SameSite: http.SameSiteLaxMode}
	if CallerOf(r.Context()).Encrypted {
		c.Name, c.Secure = "__Host-"+c.Name, true // other subdomains cannot set a cookie with this prefix
	}
	return c
}

// MarkLogout makes the browser's next login ask the identity provider to check the password.
func (g *Guard) MarkLogout(w http.ResponseWriter, r *http.Request) {
	g.setLogoutCookie(w, r, "1", logoutSeconds)
}

func (g *Guard) setLogoutCookie(w http.ResponseWriter, r *http.Request, value string, seconds int) {
	http.SetCookie(w, &http.Cookie{Name: logoutCookie, Value: value, Path: oidcPath, MaxAge: seconds,
		HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: g.Visitor(r).Encrypted})
}

// finish handles the provider's callback. It returns the parameter "next" of the login's first request.
func (h *OIDCLogin) finish(w http.ResponseWriter, r *http.Request) (next string, err error) {
	var name string // from a valid ID token
	defer func() {
		if err != nil {
			h.guard.externalLoginFailed(r, name)
		}
	}()
	expired, query := attemptCookie(r, "", -1), r.URL.Query()
	cookie, _ := r.Cookie(expired.Name)
	state, rest, _ := strings.Cut(cmp.Or(cookie, expired).Value, ".")
	nonce, rest, _ := strings.Cut(rest, ".")
	verifier, rest, _ := strings.Cut(rest, ".")
	if state == "" || nonce == "" || verifier == "" || state != query.Get("state") {
		return "", wording.Refuse(http.StatusBadRequest, "oidc_expired")
	}
	next, _ = url.QueryUnescape(rest) // begin has escaped it.
	http.SetCookie(w, expired)
	if query.Has("error") {
		if !slices.Contains(unrelatedToPrompt, query.Get("error")) {
			h.guard.setLogoutCookie(w, r, "", -1)
		}
		// Any visitor can send these texts, so they are not logged.
		reason := strings.TrimSpace(fmt.Sprintf("%.64q %.500s", query.Get("error"), query.Get("error_description")))
		return next, wording.Refuse(http.StatusForbidden, "oidc_refused", reason)
	}
	claims, err := h.redeem(r, nonce, verifier)
	if err != nil {
		return next, h.failure(err)
	}
	name = claims.name()
	role := claims.role(h.config.OIDC)
	if role == adminapi.None {
		return next, h.refusal(claims)
	}
	login, err := h.guard.logInExternal(w, r, name, role, claims.accounts(h.config.OIDC, role))
	if err != nil {
		return next, err
	}
	h.guard.setLogoutCookie(w, r, "", -1)
	// This is not an open redirect. The /login handler accepts only targets on this site.
	if next != "" {
		http.Redirect(w, r, "/login?next="+url.QueryEscape(next), http.StatusSeeOther)
		return next, nil
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	fmt.Fprintf(w, tokenPage, login.Name, login.Role, login.Expires.Format(time.RFC3339), login.Token)
	return "", nil
}

// refusal logs why the claims give no role, and returns the error for the user. The ID token never
// passes the browser, so only the log can tell an administrator what has arrived.
func (h *OIDCLogin) refusal(c claims) error {
	claim := h.config.OIDC.Claim
	log := h.log.With("user", c.name(), "claim", claim)
	if c[claim] == nil {
		log.Warn("OpenID Connect login refused: no such claim", "received", c.keys())
		return wording.Refuse(http.StatusForbidden, "oidc_no_claim", strconv.Quote(claim))
	}
	if c.isUnverified(claim) {
		log.Warn("OpenID Connect login refused: email_verified is not true")
		return wording.Refuse(http.StatusForbidden, "oidc_unverified")
	}
	groups := c.values(claim)
	var received any = groups[:min(len(groups), maxLoggedGroups)]
	if phoneClaim.MatchString(claim) {
		received = provider.MaskNumbersIn(fmt.Sprint(received))
	}
	log.Warn("OpenID Connect login refused: no listed group", "count", len(groups), "received", received)
	return wording.Refuse(http.StatusForbidden, "oidc_no_role", strconv.Quote(claim))
}

// failure returns a generic error. The client is not logged in, so the details go only to
// the node's log.
func (h *OIDCLogin) failure(err error) error {
	h.log.Warn("OpenID Connect login failed", "err", fmt.Sprintf("%.300s", err))
	status := http.StatusBadGateway
	if errors.Is(err, errInvalidToken) {
		status = http.StatusForbidden
	}
	return wording.Refuse(status, "oidc_failed")
}
