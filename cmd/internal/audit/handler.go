package audit

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
)

// Wrap returns a handler that records a request in the replicated audit log and then calls mux.
// Check the user's role before this handler runs, so that unauthorized users cannot fill the
// log.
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
			By:      cmp.Or(name, "["+cmp.Or(provider.MaskNumbersIn(body.By), "anonymous")+"]"),
			Address: address,
			Action:  strings.Replace(pattern, "/v1/", "", 1),
			Target:  target(pattern, r.URL, &body),
			Reason:  body.Reason,
		}
		if pattern == "POST /v1/policy" && body.Version != "" && body.Version != "0" {
			e.Reason = cmp.Or(e.Reason, "rollback to "+body.Version.String()) // The policy history has the same default.
		}
		if urgent(pattern) || !l.cfg.Required(r) {
			l.Record(r.Context(), e)
		} else if err := l.commit(r.Context(), l.command(e), commitWithin); err != nil {
			// The audit entry may be committed despite the error. Add a second entry to record
			// that the request failed.
			if !errors.Is(err, store.ErrNotProposed) {
				e.Failed = statusText(http.StatusServiceUnavailable)
				l.enqueue(l.command(e))
			}
			writeError(w, http.StatusServiceUnavailable, fmt.Errorf("nothing was done, because the audit log needs a majority of the nodes: %w", err))
			return
		}
		l.serve(mux, &statusWriter{ResponseWriter: w}, r, e)
	})
}

// inspect reports whether a request needs an audit entry. With a few exceptions, all requests
// other than GET and HEAD need one.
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
		// A dry run changes nothing and needs no entry. This applies only to these endpoints,
		// because others may ignore the DryRun field.
		return b, !b.DryRun
	}
	return b, true
}

// urgent reports whether an endpoint must work even when the audit entry cannot be committed.
func urgent(pattern string) bool {
	switch pattern {
	case "POST /v1/pause", "POST /v1/resume", "POST /v1/trace", "DELETE /v1/trace", "GET /v1/trace/file":
		return true
	}
	return false
}

// serve calls h. If h fails, serve adds a second audit entry with the HTTP status. The entry
// omits the error text, which may quote private data from the request.
func (l *Log) serve(h http.Handler, w *statusWriter, r *http.Request, e adminapi.AuditEntry) {
	// This value is recorded if h panics, for example to abort a download.
	e.Failed = "aborted"
	defer func() {
		switch {
		case e.Failed == "":
		// Earlier entries are still waiting to be committed. Queue this entry too, instead of
		// blocking.
		case len(l.queued()) > 0:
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
	_ = json.NewEncoder(w).Encode(v) // An error means that the client has disconnected.
}
