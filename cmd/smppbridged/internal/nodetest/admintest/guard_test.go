package admintest

import (
	"net/http"
	"strings"
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

// A malicious web page could reach the admin API through an operator's browser. The node
// therefore refuses cross-site requests that change state. It also refuses unknown names in the
// Host header, to prevent DNS rebinding. smppctl, curl, health checks and Prometheus must still
// work.
func TestAdminGuard(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		guest := UserAt(t, StartSystem(t).HTTPAddr.String())
		for _, host := range []string{"evil.example:9775", "evil.example", "127.0.0.1.evil.example", "localhost.evil.example"} {
			rebound := guest.With("Host", host).With("Sec-Fetch-Site", "same-origin")
			rebound.Expect(421, "GET /v1/cluster/snapshot", "POST /v1/resume", "GET /debug/pprof/heap", "GET /", LoginLine("a", "b"))
			rebound.Expect(200, "GET /metrics", "GET /readyz", "GET /healthz", "GET /manual/")
		}
		for _, host := range []string{"LocalHost:9775", "[::1]:9775", "[2001:db8::1]"} {
			guest.With("Host", host).With("Sec-Fetch-Site", "none").Expect(200, "GET /v1/status", "POST /v1/resume")
		}
		guest.With("Origin", "http://127.0.0.1:1").Expect(403, "POST /v1/pause")
	})
}

// A proxy can make the console's own forms look foreign. They stay refused, and a page names the cure.
func TestConsoleExplainsOtherSite(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		guest := UserAt(t, StartSystem(t).HTTPAddr.String())
		proxied := guest.With("Origin", "http://10.0.0.1:8090")
		for _, path := range []string{"/login", "/pause"} {
			page := proxied.Browse(403, path, "kind", "all")
			page.Shows("</h1>", "from http://10.0.0.1:8090, but the Host header is 127.0.0.1:", "Host $http_host;")
			Want(t, "the page has a content policy", page.Header.Get("Content-Security-Policy") != "", true)
		}
		proxied.With("Accept-Language", "zh").Browse(403, "/login", "name", "a").Shows("Host 请求头")
		proxied.With("Sec-Fetch-Site", "same-site").Browse(403, "/login", "name", "a").Shows("another site", "!proxy")
		guest.With("Origin", "null").Browse(403, "/login", "name", "a").Shows("no-referrer")
		guest.With("Origin", "http://<i>").Browse(403, "/login", "name", "a").Shows("!<i>")
		Want(t, "the API answers with JSON", strings.HasPrefix(proxied.Expect(403, "POST /v1/pause").Body, "{"), true)
	})
}

// Only the admin listener serves pprof profiles. /debug/pprof/cmdline is not available.
func TestPprof(t *testing.T) {
	NeedsRealTime(t) // The profiler waits in the kernel.
	t.Parallel()
	s := StartSystem(t)
	for path, match := range map[string]string{
		"/debug/pprof/":                   "goroutine",
		"/debug/pprof/goroutine?debug=1":  "goroutine profile: total",
		"/debug/pprof/heap?debug=1":       "heap profile",
		"/debug/pprof/profile?seconds=1":  "",
		"/debug/pprof/trace?seconds=0.05": "go 1.",
		"/debug/pprof/symbol":             "num_symbols",
	} {
		if code, body := s.Admin(http.MethodGet, path); code != http.StatusOK || !strings.Contains(body, match) {
			t.Errorf("%s: response = %d %.60q, want status 200 and a body that contains %q", path, code, body, match)
		}
	}
	code, _ := s.Admin(http.MethodGet, "/debug/pprof/cmdline")
	Want(t, "/debug/pprof/cmdline", code, http.StatusNotFound)
	for _, path := range []string{"/debug/pprof/", "/metrics", "/v1/status", "/v1/pause", "/"} {
		code, _ := s.Push(path, "")
		Want(t, "status from the callback listener for "+path, code, http.StatusNotFound)
	}
}
