package audit

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
)

// Wrap returns a handler that records a request in the replicated audit log and then calls mux.
// The handler must run after the caller's role is checked, so that unauthorized callers cannot
// fill the log.
func (l *Log) Wrap(mux *http.ServeMux) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, pattern := mux.Handler(r)
		body, ok := inspect(pattern, r)
		if !ok {
			mux.ServeHTTP(w, r)
			return
		}
		name, address := l.cfg.Caller(r)
		e := adminapi.AuditEntry{
			By:      cmp.Or(name, "["+cmp.Or(maskNumbers(body.By), "anonymous")+"]"),
			Address: address,
			Action:  strings.Replace(pattern, "/v1/", "", 1),
			Target:  target(pattern, r.URL, &body),
			Reason:  body.Reason,
		}
		if urgent(pattern) || !l.cfg.Required(r) {
			l.Record(r.Context(), e)
		} else if err := l.commit(r.Context(), l.command(e), commitWithin); err != nil {
			if !errors.Is(err, store.ErrNotProposed) { // The entry may still be committed, so add a second entry that says the request failed.
				e.Failed = statusText(http.StatusServiceUnavailable)
				l.enqueue(l.command(e))
			}
			writeError(w, http.StatusServiceUnavailable, fmt.Errorf("nothing was done, because the audit log needs a majority of the nodes: %w", err))
			return
		}
		l.serve(mux, &statusWriter{ResponseWriter: w}, r, e)
	})
}

// inspect reports whether a request needs an audit entry. GET and HEAD requests need none, and
// all other requests need one. The function lists the exceptions to both rules.
func inspect(pattern string, r *http.Request) (b requestBody, audited bool) {
	switch pattern {
	case "", "POST /v1/explain", "POST /v1/messages/count", "/debug/pprof/symbol":
		return b, false
	case "POST /v1/login": // Log.Login records logins separately.
		return b, false
	case "GET /v1/cluster/snapshot", "GET /v1/journal/days/{day}", "GET /v1/trace/file", "GET /v1/unmatched":
		return b, true
	}
	if r.Method == http.MethodGet || r.Method == http.MethodHead {
		return b, strings.Contains(pattern, " /v1/") && r.URL.Query().Get("full") == "true"
	}
	b, err := peek(r)
	switch pattern {
	case "POST /v1/messages/find", "POST /v1/messages/refused":
		return b, b.Unmasked || err != nil
	case "POST /v1/policy", "POST /v1/cancel", "POST /v1/messages/resend", "POST /v1/messages/redeliver", "POST /v1/messages/forget":
		return b, !b.DryRun // A dry run changes nothing. Other endpoints may ignore DryRun, so it is trusted only here.
	}
	return b, true
}

// urgent reports whether an endpoint must work even if the cluster has no majority to commit
// the audit entry.
func urgent(pattern string) bool {
	switch pattern {
	case "POST /v1/pause", "POST /v1/resume", "POST /v1/trace", "DELETE /v1/trace", "GET /v1/trace/file":
		return true
	}
	return false
}

// serve calls h. If h fails, serve adds a second audit entry for the request. That entry gives
// the HTTP status but no error text, because the text may quote private data from the request.
func (l *Log) serve(h http.Handler, w *statusWriter, r *http.Request, e adminapi.AuditEntry) {
	e.Failed = "aborted" // this value is recorded if h panics, for example to abort a download
	defer func() {
		switch {
		case e.Failed == "":
		case len(l.queued()) > 0: // Earlier entries are still waiting for a majority, so queue this one instead of blocking.
			l.enqueue(l.command(e))
		default:
			l.Record(r.Context(), e)
		}
	}()
	h.ServeHTTP(w, r)
	e.Failed = ""
	if w.status >= http.StatusBadRequest {
		e.Failed = statusText(w.status)
	}
}

// A statusWriter remembers the status of a response.
type statusWriter struct {
	http.ResponseWriter
	status int
}

func (w *statusWriter) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap lets http.ResponseController set deadlines.
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func statusText(status int) string { return fmt.Sprintf("%d %s", status, http.StatusText(status)) }

func writeError(w http.ResponseWriter, status int, err error) {
	writeJSON(w, status, map[string]string{"error": err.Error()})
}

func writeJSON(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(v) // fails only if the client has disconnected
}
