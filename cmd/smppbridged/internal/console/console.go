package console

import (
	"embed"
	"errors"
	"fmt"
	"html/template"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppbridged/internal/access"
	"smppbridge/configs"
)

//go:embed templates static
var embedded embed.FS

const contentPolicy = "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; " +
	"connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

const (
	maxFormBytes       = 64 << 10
	maxPolicyFormBytes = 32 << 20 // URL encoding can triple the size of a policy.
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
	// Currency returns the currency of the policy in use. It may be nil.
	Currency func() string
}

// A Console serves the web interface of one node.
type Console struct {
	cfg       Config
	mux       *http.ServeMux
	templates map[audience]*template.Template
	assets    map[string]string // URL of each asset, keyed by file extension
	cache     queryCache
}

// parsedTemplates returns the embedded templates. All consoles of a process share them.
var parsedTemplates = sync.OnceValues(func() (parsed map[audience]*template.Template, err error) {
	parsed = map[audience]*template.Template{}
	for code, l := range wording.ForConsole() {
		for _, a := range []audience{{code, false}, {code, true}} {
			if parsed[a], err = template.New("").Funcs(templateFuncs(l, a)).ParseFS(embedded, "templates/*.html"); err != nil {
				return nil, err
			}
		}
	}
	return parsed, nil
})

// New returns a Console.
func New(cfg Config) (*Console, error) {
	templates, err := parsedTemplates()
	if err != nil {
		return nil, fmt.Errorf("load the console: %w", err)
	}
	c := &Console{cfg: cfg, mux: http.NewServeMux(), templates: templates}
	c.addAssets()
	c.addPages()
	c.addFormPages()
	return c, nil
}

// Wrap serves the console's paths, and passes all other requests to next.
func (c *Console) Wrap(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, pattern := c.mux.Handler(r); pattern == "" {
			next.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Security-Policy", contentPolicy)
		w.Header().Set("Referrer-Policy", "same-origin")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-store")
		c.mux.ServeHTTP(w, r)
	})
}

// handle registers a page. If the page's function returns an error, the user gets an error page.
func (c *Console) handle(pattern string, need adminapi.Role, serve func(*request) error) {
	c.mux.HandleFunc(pattern, func(w http.ResponseWriter, in *http.Request) {
		r := &request{Request: in, words: c.languageOf(in), console: c, w: w, now: c.cfg.Now().In(configs.ChinaTime)}
		err := r.admit(need)
		if err == nil {
			err = r.readForm()
		}
		if err == nil {
			err = serve(r)
		}
		if err != nil {
			r.showError(err)
		}
	})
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
		return &statusError{Status: adminapi.StatusOf(err), Text: r.words.APIError(adminapi.StatusOf(err), err.Error())}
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
	if r.Method == http.MethodPost {
		limit := int64(maxFormBytes)
		if r.section() == "policy" {
			limit = maxPolicyFormBytes
		}
		r.Body = http.MaxBytesReader(r.w, r.Body, limit)
	}
	if r.ParseForm() != nil {
		return r.refuse(http.StatusBadRequest, "error.form")
	}
	return nil
}

// A statusError is an error whose text is shown to the user.
type statusError struct {
	Status int
	Text   string
	Body   []byte // the admin API's error response, or nil
}

func (e *statusError) Error() string { return e.Text }

// statusOf returns the HTTP status of an error. It returns 200 for nil.
func statusOf(err error) int {
	if e, ok := errors.AsType[*statusError](err); ok {
		return e.Status
	}
	if err != nil {
		return http.StatusInternalServerError
	}
	return http.StatusOK
}

// refuse returns an error with a translated text.
func (r *request) refuse(status int, key string, args ...any) error {
	return &statusError{Status: status, Text: r.t(key, args...)}
}

type errorView struct {
	Title, Text string
	Back        string
	Unavailable bool
	Change      bool // whether the failed request was a form submission
}

func (r *request) showError(err error) {
	status := statusOf(err)
	view := errorView{Title: r.words.Word(fmt.Sprint("error.", status), r.t("error.other")), Text: err.Error(), Back: r.returnPath(),
		Unavailable: status >= http.StatusInternalServerError, Change: r.Method == http.MethodPost}
	switch {
	case status == http.StatusUnauthorized:
		_ = r.redirect("/login?next=" + url.QueryEscape(r.returnPath())) // redirect always returns nil
		return
	case status == http.StatusInternalServerError && r.Context().Err() == nil:
		r.console.cfg.Log.Error("console page failed", "page", r.Pattern, "err", err)
		view.Text = r.t("error.log")
	}
	if r.render(page{Template: "error.html", Title: view.Title, Status: status, View: view}) != nil {
		http.Error(r.w, view.Title, status)
	}
}
