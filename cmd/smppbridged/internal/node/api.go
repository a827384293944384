package node

import (
	"context"
	"errors"
	"net"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge"
	"smppbridge/bridge/httpapi"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/manual"
	"smppbridge/cmd/smppbridged/internal/listen/httpserver"
	"smppbridge/cmd/smppbridged/internal/process/drain"
	"smppbridge/configs/certs"
)

// An apiListener serves the HTTP API of a node.
type apiListener struct {
	node         *Node
	certificates *certs.Server      // nil if TLS is off
	clients      *drain.HTTPClients // nil if the HTTP API is off
}

// reserve loads the certificate and reserves the port (see ports.go).
func (a *apiListener) reserve(context.Context) (err error) {
	n, cfg := a.node, a.node.opts.API
	if cfg.Listen == "" || n.opts.APIAnyPort {
		return nil
	}
	if cfg.TLS.Used() {
		if a.certificates, err = nodefiles.HTTPCertificates("api.tls", cfg.TLS, n.log); err != nil {
			return err
		}
	}
	return n.reserve(cfg.Listen)
}

// start serves requests until the node begins to stop.
func (a *apiListener) start(context.Context) error {
	n := a.node
	if n.opts.API.Listen == "" {
		return nil
	}
	l, err := a.listen()
	if err != nil {
		return err
	}
	n.APIAddr = l.Addr()
	guard := bridge.NewHTTPGuard(n.Bridge, n.opts.API)
	cfg := httpapi.Config{Authenticate: guard.Authenticate, Ready: n.Ready, OpenAPI: httpapi.OpenAPI}
	if n.Journal != nil {
		cfg.Journal = n.Journal
	}
	handler := bridge.NewHTTPHandler(n.Bridge, cfg)
	srv := n.newHTTPServer("api", manual.WithDevelopersPage(handler))
	httpserver.LogUnreadable(srv, n.log)
	a.clients = drain.WatchHTTP(srv)
	if a.certificates != nil {
		srv.TLSConfig = a.certificates.Config()
		watchHTTPCertificates(srv, a.certificates, n.Registry, "api")
		l = httpserver.ExplainPlainHTTP(l)
	}
	l = n.watchAccountPort(l, "api.listen", srv.TLSConfig, refusal.OpHTTP)
	go func() { // This goroutine exits when srv.Shutdown is called.
		if err := srv.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			n.Fail("HTTP API", err)
		}
	}()
	a.drainAtStop(srv)
	return nil
}

func (a *apiListener) listen() (net.Listener, error) {
	l, err := a.node.listenStored(a.node.opts.API.Listen)
	if err != nil && a.node.opts.APIAnyPort {
		return a.node.listenStored("127.0.0.1:0")
	}
	return l, err
}

// watchHTTPCertificates reloads the certificate files whenever they change. It stops when srv
// shuts down. It also exports the certificate's expiry time as a metric.
func watchHTTPCertificates(srv *http.Server, c *certs.Server, reg prometheus.Registerer, listener string) {
	reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "smppbridge_" + listener + "_certificate_expiry_timestamp_seconds",
		Help: "Unix time when the TLS certificate of this HTTP listener expires.",
	}, func() float64 { return float64(c.NotAfter().Unix()) }))
	registerLifetime(reg, listener, c.Config())
	ctx, cancel := context.WithCancel(context.Background())
	srv.RegisterOnShutdown(cancel)
	go func() { _ = c.Run(ctx) }() // Run returns only when ctx is cancelled.
}

// drainAtStop closes the port when the node begins to stop. Running HTTP requests then have
// drain_time to finish. The SMPP sessions drain in parallel, so the node waits only once.
func (a *apiListener) drainAtStop(srv *http.Server) {
	n, drainTime := a.node, a.node.opts.DrainTime.Std()
	drained := make(chan error, 1)
	go func() { // ends within drainTime of the start of the shutdown
		<-n.ending
		ctx, cancel := context.WithTimeout(context.Background(), drainTime)
		defer cancel()
		drained <- srv.Shutdown(ctx)
	}()
	n.Teardown.Add("HTTP API drain", drainTime, func(stop context.Context) error {
		defer srv.Close()
		select {
		case err := <-drained:
			return err
		case <-stop.Done():
			return stop.Err()
		}
	})
}
