package main

import (
	"cmp"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"syscall"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

const maxLogLevelSeconds = 24 * 60 * 60

// setupRoutes serves the node's settings, such as its listeners, provider endpoints, templates
// and log level.
type setupRoutes struct{ node *node }

// addTo registers the HTTP handlers. /v1/names and /v1/templates are available only after the
// node has started. The others also work during startup.
func (s setupRoutes) addTo(mux *http.ServeMux) {
	mux.HandleFunc("GET /v1/setup", s.setup)
	mux.HandleFunc("GET /v1/names", s.node.started(s.names))
	mux.HandleFunc("GET /v1/templates", s.node.started(s.templates))
	mux.HandleFunc("GET /v1/templates/{code}", s.node.started(s.template))
	mux.HandleFunc("GET /v1/loglevel", s.logLevel)
	mux.HandleFunc("POST /v1/loglevel", s.overrideLogLevel)
	mux.HandleFunc("DELETE /v1/loglevel", s.resetLogLevel)
}

func (s setupRoutes) policy() *configs.Policy {
	return cmp.Or(s.node.policyInUse.Load(), &configs.Policy{})
}

func (s setupRoutes) setup(w http.ResponseWriter, _ *http.Request) {
	var limit syscall.Rlimit
	// The error is ignored: the response then shows a file limit of 0.
	_ = syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit)
	cfg := &s.node.opts.Node
	writeJSON(w, http.StatusOK, adminapi.Setup{
		DataDir: cfg.DataDir, Listeners: adminapi.ListenersOf(cfg), FileLimit: limit.Cur, Endpoints: adminapi.EndpointsOf(s.policy()),
	})
}

func (s setupRoutes) names(w http.ResponseWriter, _ *http.Request) {
	names := adminapi.NamesOf(s.policy())
	names["node"] = s.node.allNodes().Members()
	writeJSON(w, http.StatusOK, names)
}

func (s setupRoutes) templates(w http.ResponseWriter, _ *http.Request) {
	writeJSON(w, http.StatusOK, adminapi.TemplatesOf(s.policy()))
}

func (s setupRoutes) template(w http.ResponseWriter, r *http.Request) {
	t, found := adminapi.TemplateOf(s.policy(), r.PathValue("code"))
	if !found {
		writeJSON(w, http.StatusNotFound, adminapi.Error{Error: "the policy has no such template"})
		return
	}
	writeJSON(w, http.StatusOK, t)
}

func (s setupRoutes) logLevel(w http.ResponseWriter, r *http.Request) {
	current, configured, until := s.node.logLevel.Levels(r.Context())
	answer := adminapi.LogLevel{Level: strings.ToLower(current.String()), Configured: strings.ToLower(configured.String()), Until: until}
	// NodeID can change during startup, so it is reported only after the node has started.
	if s.node.up.Load() {
		answer.Node = s.node.opts.NodeID
	}
	writeJSON(w, http.StatusOK, answer)
}

func (s setupRoutes) overrideLogLevel(w http.ResponseWriter, r *http.Request) {
	var req adminapi.LogLevelRequest
	var level slog.Level
	switch err := readRequest(r, "the fields level and seconds", &req); {
	case err != nil:
		writeError(w, http.StatusBadRequest, err)
	case level.UnmarshalText([]byte(req.Level)) != nil || strings.ContainsAny(req.Level, "+-"): // Refuse offsets such as "info+2", which slog would accept.
		writeError(w, http.StatusBadRequest, errors.New("the level must be debug, info, warn or error"))
	case req.Seconds < 1 || req.Seconds > maxLogLevelSeconds:
		writeError(w, http.StatusBadRequest, errors.New("the duration must be 1s to 24h; for a permanent change, set log.level and reload"))
	default:
		s.node.logLevel.Override(level, time.Duration(req.Seconds)*time.Second)
		s.node.log.Log(r.Context(), max(level, slog.LevelInfo), "log level changed", "to", level, "seconds", req.Seconds, "remote", r.RemoteAddr)
		s.logLevel(w, r)
	}
}

func (s setupRoutes) resetLogLevel(w http.ResponseWriter, r *http.Request) {
	s.node.logLevel.Reset()
	s.node.log.InfoContext(r.Context(), "log level reset", "remote", r.RemoteAddr)
	s.logLevel(w, r)
}
