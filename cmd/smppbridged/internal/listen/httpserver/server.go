// Package httpserver builds the servers of all HTTP listeners of a node. A server has timeouts and
// metrics (server.go) and a limit on connections (connections.go). Its answers can be allowed to
// take long (long_answer.go), and it can log the requests that are not valid HTTP (unreadable.go).
// Plain HTTP on the console's TLS port gets a page with the right address (plain_http.go).
package httpserver

import (
	"log"
	"log/slog"
	"net/http"
	"strings"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

const (
	headerTimeout = 5 * time.Second  // also limits the TLS handshake
	readTimeout   = 15 * time.Second // time limit for reading the whole request
	writeTimeout  = 30 * time.Second // time limit for responding, counted from the request's headers
	// idleTimeout exceeds the 60 s that proxies typically use. The proxy then closes an idle
	// connection first, and never reuses one that the server is closing.
	idleTimeout = 2 * time.Minute
	maxHeader   = 16 << 10

	// These limits apply with Options.Operators. A policy is large, and so are the cookies that
	// a browser collects for a domain.
	operatorReadTimeout = 2 * time.Minute
	operatorMaxHeader   = 64 << 10

	// If the process may open fewer files than this, all connection limits shrink in proportion.
	// The HTTP listeners together then still leave more than half of the files to the node.
	ampleFiles = 16384
)

// Options configures a server.
type Options struct {
	Name           string // part of the metric names, as in smppbridge_NAME_requests_total
	MaxConnections int    // see also ampleFiles
	// Operators allows large requests, and answers of any duration. A client must still keep
	// reading its answer.
	Operators  bool
	Log        *slog.Logger
	Registerer prometheus.Registerer // nil disables the metrics
}

// New returns a server for h.
func New(h http.Handler, o Options) *http.Server {
	metrics, prefix := promauto.With(o.Registerer), "smppbridge_"+o.Name
	requests := metrics.NewCounterVec(prometheus.CounterOpts{
		Name: prefix + "_requests_total", Help: "Answered HTTP requests, by HTTP status."}, []string{"code"})
	for _, code := range []string{"200", "400", "401", "403", "404", "405", "409", "413", "429", "503", "504"} {
		requests.WithLabelValues(code)
	}
	seconds := metrics.NewHistogram(prometheus.HistogramOpts{
		Name: prefix + "_request_seconds", Help: "Time from the headers of an HTTP request to its answer."})
	if o.Operators {
		h = allowLongAnswers(h)
	}
	counted := promhttp.InstrumentHandlerCounter(requests, h)
	conns := newConnections(fitFileLimit(o.MaxConnections), metrics, prefix)
	srv := &http.Server{
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			defer prometheus.NewTimer(seconds).ObserveDuration()
			counted.ServeHTTP(w, conns.watchBody(r))
		}),
		ReadHeaderTimeout: headerTimeout, ReadTimeout: readTimeout, WriteTimeout: writeTimeout, IdleTimeout: idleTimeout,
		MaxHeaderBytes:               maxHeader,
		DisableGeneralOptionsHandler: true,
		ConnState:                    conns.track,
		ConnContext:                  withConn,
		ErrorLog:                     log.New(errorLog{o.Log}, "", 0),
	}
	if o.Operators {
		srv.ReadTimeout, srv.WriteTimeout, srv.MaxHeaderBytes = operatorReadTimeout, 0, operatorMaxHeader
	}
	return srv
}

func fitFileLimit(connections int) int {
	var files syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); err != nil || files.Cur >= ampleFiles {
		return connections
	}
	return max(connections*int(files.Cur)/ampleFiles, 2)
}

// errorLog passes the errors of package http to a logger. Handshake errors get the debug level,
// because they include TCP health checks. Package handshake logs the others.
type errorLog struct{ log *slog.Logger }

func (e errorLog) Write(line []byte) (int, error) {
	text, write := strings.TrimSpace(string(line)), e.log.Error
	if strings.HasPrefix(text, "http: TLS handshake error") {
		write = e.log.Debug
	}
	write("HTTP server", "err", text)
	return len(line), nil
}
