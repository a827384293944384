package console

import (
	"embed"
	"html/template"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppbridged/internal/admin/access"
	"smppbridge/configs"
	"smppbridge/store"
)

//go:embed templates static
var embedded embed.FS

const contentPolicy = "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; " +
	"connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

const (
	maxFormBytes       = 64 << 10
	maxPolicyFormBytes = 32 << 20 // URL encoding can triple the size of a policy.
	// The login page carries a form of up to this size, if it was posted after the login had ended.
	maxUnsentFormBytes = 1 << 20
)

// Config holds the dependencies of a Console.
type Config struct {
	// API is the admin API. It reads the logged-in user from the request's context.
	API     http.Handler
	Guard   *access.Guard
	OIDC    bool // enables OpenID Connect on the login page
	Texts   bool // whether the journal keeps the texts
	Node    string
	Version string
	Log     *slog.Logger
	Now     func() time.Time
	// ConfigFile is the absolute path of the node's configuration file, or "" if it has none.
	ConfigFile string
	DataDir    string // has the admin socket

	// The following functions bypass the admin API, so the console itself must hide the accounts
	// that a limited user may not see. Each function may be nil.

	// Currency returns the currency of the policy in use. The API has it only in the policy
	// document, which viewers and limited users may not read.
	Currency func() string
	// RoutesWithoutQPS returns the SMPP routes that do not set qps. The API's list of routes has
	// the default filled in, and viewers may not read the policy document.
	RoutesWithoutQPS func() []string
	// ClosedPorts maps the accounts that need a port which is closed on this node to "api" or "cmpp".
	// The API has the listeners in GetSetup, which limited users may not call.
	ClosedPorts func() map[string]string
	// IsNew reports whether the cluster has accepted only a few messages. The API has only the next
	// message number, which is no count because leaders skip numbers.
	IsNew func() bool
	// Uncertain returns the number of uncertain messages in the cluster, which is part of the cost of
	// counting an account's waiting messages. Limited users cause that cost too, but may call neither
	// GetStatus nor ListUncertain.
	Uncertain func() int
	// Copies returns the accounts whose copies wait, from memory. The API counts copies by a dry run
	// of CancelMessages, which reads the waiting messages and which viewers may not call. No copy of the counted resends is newer than the time.
	Copies func() ([]store.DueAccount, time.Time)
}

// A Console serves the web interface of one node.
type Console struct {
	cfg      Config
	mux      *http.ServeMux
	roles    map[string]adminapi.Role // the least role for each pattern of mux
	assets   map[string]string        // URL of each asset, keyed by file extension
	cache    queryCache
	posts    recentPosts
	drafting chan struct{} // holds a value while a page reads a sample of texts
}

// A templateParser returns one audience's copy of the embedded templates. It parses them at its
// first call, because each copy takes memory and most nodes never need all of them.
type templateParser func() (*template.Template, error)

// templateParsers returns the parser of each audience. All consoles of a process share them.
var templateParsers = sync.OnceValue(func() map[audience]templateParser {
	parsers := map[audience]templateParser{}
	for code, l := range wording.ForConsole() {
		for _, a := range []audience{{code, false}, {code, true}} {
			parsers[a] = sync.OnceValues(func() (*template.Template, error) {
				return template.New("").Funcs(templateFuncs(l, a)).ParseFS(embedded, "templates/*.html")
			})
		}
	}
	return parsers
})

// New returns a Console.
func New(cfg Config) *Console {
	c := &Console{cfg: cfg, mux: http.NewServeMux(), roles: map[string]adminapi.Role{}, drafting: make(chan struct{}, 1)}
	c.addAssets()
	c.addPages()
	c.addFormPages()
	c.addUserPages()
	return c
}

// Wrap serves the console's paths, and passes the requests for api to next. A browser gets an error
// page for any other path.
func (c *Console) Wrap(api *http.ServeMux, next http.Handler) http.Handler {
	missing := c.serve(adminapi.None, missingPage)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var page http.Handler = c.mux
		if _, pattern := c.mux.Handler(r); pattern == "" {
			if !isLostBrowser(r, api) {
				next.ServeHTTP(w, r)
				return
			}
			page = missing
		}
		setPageHeaders(w)
		page.ServeHTTP(w, r)
	})
}

// RefuseOtherSite returns the handler for requests that failed the check of their origin. A form of
// the console gets an error page, and any other request gets the admin API's error.
func (c *Console) RefuseOtherSite() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, in *http.Request) {
		if _, pattern := c.mux.Handler(in); pattern == "" {
			adminapi.WriteError(w, access.ErrOtherSite)
			return
		}
		setPageHeaders(w)
		r := c.newRequest(w, in)
		r.showError(r.otherSiteError())
	})
}

func setPageHeaders(w http.ResponseWriter) {
	w.Header().Set("Content-Security-Policy", contentPolicy)
	w.Header().Set("Referrer-Policy", "same-origin")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
}

// handle registers a page.
func (c *Console) handle(pattern string, need adminapi.Role, show func(*request) error) {
	c.roles[pattern] = need
	c.mux.Handle(pattern, c.serve(need, show))
}

// serve returns the handler of a page. If show returns an error, the user gets an error page.
func (c *Console) serve(need adminapi.Role, show func(*request) error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, in *http.Request) {
		r := c.newRequest(w, in)
		err := r.admit(need)
		if err == nil {
			err = r.readForm()
		}
		if err == nil {
			r.isAdmitted = true
			err = show(r)
		}
		if err != nil {
			r.showError(err)
		}
	})
}

func (c *Console) newRequest(w http.ResponseWriter, in *http.Request) *request {
	r := &request{Request: in, words: c.languageOf(in), console: c, w: w, now: c.cfg.Now().In(configs.ChinaTime)}
	r.replayed, _ = in.Context().Value(replayKey{}).(*post)
	return r
}

// admit identifies the user and stores the result in r.caller. It returns an error if the user
// lacks the needed role, or is limited to other pages.
func (r *request) admit(need adminapi.Role) (err error) {
	if need == adminapi.None {
		r.caller = r.console.cfg.Guard.Visitor(r.Request)
		return nil
	}
	if r.caller, err = r.console.cfg.Guard.Identify(r.Request, need); err != nil {
		if adminapi.StatusOf(err) == http.StatusServiceUnavailable {
			return &statusError{Status: http.StatusServiceUnavailable, Text: r.words.Explain(err)}
		}
		return &statusError{Status: adminapi.StatusOf(err), Text: r.words.RefusalError(err)}
	}
	if r.caller.IsLimited() && !slices.Contains(limitedPages, r.Pattern) {
		r.console.cfg.Guard.AuditRefusal(r.Request, r.caller, &adminapi.Spec{Pattern: r.Pattern, Role: need})
		return r.refuse(http.StatusForbidden, "error.limited")
	}
	if r.caller.Role < need {
		r.console.cfg.Guard.AuditRefusal(r.Request, r.caller, &adminapi.Spec{Pattern: r.Pattern, Role: need})
		return r.refuse(http.StatusForbidden, "error.role", r.t("role."+need.String()))
	}
	return nil
}

// PathValue returns the name in a wildcard of the path.
func (r *request) PathValue(wildcard string) string {
	return adminapi.NameIn(r.Request.PathValue(wildcard))
}

func (r *request) readForm() error {
	if r.Method == http.MethodPost && r.Pattern != uploadPattern { // readUploadForm has its own limit.
		r.Body = http.MaxBytesReader(r.w, r.Body, r.formLimit())
	}
	if r.ParseForm() != nil {
		return r.refuse(http.StatusBadRequest, "error.form")
	}
	return nil
}

func (r *request) formLimit() int64 {
	switch {
	case r.Pattern == "POST /login":
		return 2 * maxUnsentFormBytes // The unsent form is encoded twice.
	case r.caller.Role == adminapi.None && r.console.isReplayable(r.Pattern):
		return maxUnsentFormBytes
	case r.section() == "policy":
		return maxPolicyFormBytes
	case strings.HasPrefix(r.Pattern, "POST /accounts/{id}/kept"):
		return adminapi.MaxKeptBody
	}
	return maxFormBytes
}
