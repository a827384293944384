package access

import (
	"context"
	"math"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	apiaccess "smppbridge/bridge/httpapi/access"
	"smppbridge/bridge/session"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
	"smppbridge/store"
)

// An Auditor records logins and refusals. *audit.Log implements it.
type Auditor interface {
	// Login records a login. If it returns an error, the login is refused.
	Login(ctx context.Context, name, address string) error
	// LoginFailed records a refused login. The name is empty if there is no such user.
	LoginFailed(name, address string)
	// RefusedUnread records a request that the caller's rights do not allow, and what the caller needs.
	RefusedUnread(r *http.Request, op *adminapi.Spec, needs string)
}

// A Guard authenticates and authorizes the requests to one node's admin listener.
type Guard struct {
	// Audit is optional. Set it before the first request.
	Audit Auditor
	// HasAccount reports whether the policy has an account. Set it before the first request.
	HasAccount func(systemID string) bool
	// NoLogin lets everybody in, as long as no user exists. Set it before the first request.
	NoLogin bool

	proxies  apiaccess.Proxies
	insecure bool
	// limitsGroups is true if the identity provider's users can be limited to accounts.
	limitsGroups bool
	starting     func() error
	logins       *session.Logins
	sites        http.CrossOriginProtection
	state        atomic.Pointer[state] // nil until Attach is called
	caughtUp     atomic.Bool           // true once the store has caught up with the leader
}

// NewGuard returns a Guard. Until [Guard.Attach] is called, the Guard refuses every request
// that needs a role. It responds with the error from starting(), which describes the node's
// startup progress.
func NewGuard(cfg configs.HTTP, starting func() error, reg prometheus.Registerer) *Guard {
	g := &Guard{proxies: cfg.Proxies(), insecure: cfg.Insecure, starting: starting, logins: session.NewLogins(time.Now)}
	g.limitsGroups = cfg.OIDC.Issuer != "" && cfg.OIDC.Accounts != nil && len(*cfg.OIDC.Accounts) > 0
	promauto.With(reg).NewGaugeFunc(prometheus.GaugeOpts{
		Name: "smppbridge_admin_token_expiry_timestamp_seconds",
		Help: "Earliest expiry of a script's token in Unix time, or +Inf if there is no such token. Replaced tokens are ignored.",
	}, g.firstExpiry)
	return g
}

// Attach connects the Guard to the replicated store, which holds the users. The Guard uses
// now() to check whether an access token has expired. The function "joining" reports whether
// this node still has to receive the cluster's data.
func (g *Guard) Attach(st *store.Store, c Cluster, now func() time.Time, joining func() bool) {
	g.state.Store(&state{store: st, cluster: c, now: now, joining: joining, changing: make(chan struct{}, 1)})
}

// CaughtUp tells the Guard that the store is up to date. From then on, an empty user table
// really means that the cluster has no users.
func (g *Guard) CaughtUp() { g.caughtUp.Store(true) }

// Closed reports whether a login is required, although no user exists yet.
func (g *Guard) Closed() bool { return !g.NoLogin && g.caughtUp.Load() && g.hasNoUsers() }

func (g *Guard) hasNoUsers() bool {
	s := g.state.Load()
	if s == nil {
		return false
	}
	t, err := s.local()
	return err == nil && len(t.Users) == 0
}

// Wrap returns a handler that checks the caller's role and then calls next. It uses mux to find
// the request's endpoint, which determines the required role.
func (g *Guard) Wrap(mux *http.ServeMux, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, pattern := mux.Handler(r)
		op := g.specFor(r, pattern)
		words := wording.Preferred(r.Header.Get(adminapi.LanguageHeader))
		c, err := g.identify(r, op)
		if err != nil {
			if adminapi.StatusOf(err) == http.StatusServiceUnavailable {
				err = words.WithTranslation(err)
			}
			adminapi.WriteError(w, err)
			return
		}
		if c.LoggedIn {
			w.Header().Set("Cache-Control", "no-store")
		}
		if err := c.Permit(op); err != nil {
			g.AuditRefusal(r, c, op)
			adminapi.WriteError(w, err)
			return
		}
		next.ServeHTTP(w, r.WithContext(wording.NewContext(WithCaller(r.Context(), c), words)))
	})
}

func (g *Guard) identify(r *http.Request, op *adminapi.Spec) (Caller, error) {
	if isRoot(r) {
		return Caller{Name: NameSocket, Role: adminapi.Admin, Address: adminapi.SocketName}, nil
	}
	c := g.Visitor(r)
	if op.Role == adminapi.None {
		return c, nil
	}
	attached := g.state.Load() != nil
	t, err := g.latest(r)
	switch secret := tokenOf(r); {
	case !attached && op.Pattern == "": // No endpoint matches. A 404 or 405 is safe even during startup.
		c.Role = adminapi.View
		return c, nil
	case err != nil:
		return c, err
	case len(t.Users) == 0 && !g.NoLogin && !g.caughtUp.Load(): // The node may wait for a restore.
		return c, g.starting()
	case len(t.Users) == 0 && !g.NoLogin:
		return c, errClosed
	case len(t.Users) == 0 && g.crossSite(r):
		return c, ErrOtherSite
	case len(t.Users) == 0 && g.awaitsUsers(op):
		return c, i18n.Errorf("%w (meanwhile, only %s answers this request)", g.starting(), adminapi.SocketName)
	case len(t.Users) == 0 && op.Role == adminapi.View && !g.caughtUp.Load():
		c.Role = adminapi.View // A handler or a page shows more to a higher role.
		return c, nil
	case len(t.Users) == 0:
		c.Role = adminapi.Admin
		return c, nil
	case secret == "" && op.ID == adminapi.GetMetrics.ID:
		return c, errMetricsToken
	case secret == "":
		return c, errNoLogin
	case g.Exposed(r):
		return c, errPlain
	case g.crossSite(r):
		return c, ErrOtherSite
	}
	k, role := t.find(tokenOf(r), g.state.Load().now())
	if role == adminapi.None {
		return c, errNoLogin
	}
	c.Name, c.Role, c.LoggedIn = k.Name, role, true
	c.Accounts = t.accountsOf(k)
	return c, nil
}

// awaitsUsers reports whether a request must be refused until the user table is replicated.
// With NoLogin, an empty user table means that no login is needed. But a joining node can receive
// the cluster's SMS data before the user table. The node must not serve that data without a
// login. A restarted node may have missed the first user, so its stored data is limited to what
// the role view may see.
func (g *Guard) awaitsUsers(op *adminapi.Spec) bool {
	if g.caughtUp.Load() || op.Diagnostic || op.Pattern == "" {
		return false
	}
	private := op.Role > adminapi.View && op.From != adminapi.Always
	return private || op.AwaitsUsers || g.state.Load().joining()
}

// latest returns the up-to-date table of users. If a majority of the nodes is unreachable, it
// returns this node's copy, which may be stale.
func (g *Guard) latest(r *http.Request) (*table, error) {
	s := g.state.Load()
	if s == nil {
		return nil, g.starting()
	}
	if s.catchUp(r.Context()) {
		g.CaughtUp()
	}
	return s.local()
}

// tokenOf returns the request's bearer token, or else the token in its login cookie.
func tokenOf(r *http.Request) string {
	if scheme, secret, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		return strings.TrimSpace(secret)
	}
	if cookie, err := r.Cookie(adminapi.CookieName); err == nil {
		return cookie.Value
	}
	return ""
}

// crossSite reports whether another website caused a request to the API. GET requests must be
// checked too, because a browser sends the login cookie when it follows a link.
// http.CrossOriginProtection allows every GET, so crossSite presents each request to it as a
// POST. Another site may link to a page of the console, but not load it as an image or a frame.
func (g *Guard) crossSite(r *http.Request) bool {
	api := strings.HasPrefix(r.URL.Path, adminapi.Prefix) || strings.HasPrefix(r.URL.Path, "/debug/")
	dest := r.Header.Get("Sec-Fetch-Dest")
	embedded := dest != "" && dest != "document"
	return (api || embedded) && g.sites.Check(&http.Request{Method: http.MethodPost, URL: r.URL, Host: r.Host, Header: r.Header}) != nil
}

func (g *Guard) firstExpiry() float64 {
	first, s := math.Inf(1), g.state.Load()
	if s == nil {
		return first
	}
	t, err := s.local()
	if err != nil {
		return first
	}
	for _, u := range t.Users {
		if u.Expires != 0 {
			first = min(first, float64(u.Expires))
		}
	}
	return first
}
