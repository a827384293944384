package aliyunsim

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"smppbridge/bridge/provider/sim/forgetful"
)

// controlPath is the path prefix of the control endpoints.
const controlPath = "/sim/"

// stopTimeout is how long a shutdown waits for running calls to finish.
const stopTimeout = 2 * time.Second

// A Server simulates Dysmsapi, Alibaba Cloud's SMS API. Create it with New and start it with
// Run.
type Server struct {
	cfg       Config
	now       func() time.Time
	accounts  []*account
	keys      map[string]*credential
	version   string
	actions   map[string]*action
	outcomes  outcomes
	ids       *ids
	nonces    *nonces
	frequency *frequency
	faults    *faultSet
	ledger    *ledger
	pusher    *pusher
	ups       *ups
	counters  counters
	control   http.Handler
	queues    map[string]*mnsQueue // keyed by name
	tokens    mnsTokens
	// mnsActions maps HTTP methods to queue actions.
	mnsActions map[string]*action
	cert       *tls.Certificate // set only with Config.TLS

	calls   gate
	outages outages
}

// New returns a Server, or an error if cfg is invalid.
func New(cfg Config) (*Server, error) {
	cfg = cfg.withDefaults()
	if err := cfg.Faults.validate(); err != nil {
		return nil, err
	}
	accounts, keys, err := newRegistry(cfg.Accounts)
	if err != nil {
		return nil, err
	}
	results, err := newOutcomes(cfg.Outcomes)
	if err != nil {
		return nil, err
	}
	s := &Server{
		cfg: cfg, now: cfg.Now, accounts: accounts, keys: keys, actions: actions(), outcomes: results,
		version:   version,
		ids:       newIDs(cfg.Seed),
		nonces:    newNonces(cfg.NonceLimit),
		frequency: newFrequency(cfg.Limits),
		faults:    newFaultSet(cfg),
		ledger:    newLedger(cfg.LedgerLimit),
		calls:     gate{stop: make(chan struct{}), empty: make(chan struct{})},
	}
	s.mnsActions = mnsActions()
	if s.queues, err = newQueues(keys, cfg.Queues.Visibility); err != nil {
		return nil, err
	}
	s.pusher = newPusher(cfg, s.ledger)
	if cfg.International {
		s.useInternationalSite()
	}
	s.ups = newUps(cfg)
	s.pusher.enqueue = s.enqueueReport
	s.control = s.controlHandler()
	if cfg.TLS {
		if s.cert, err = selfSigned(cfg.Now()); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// Run serves the API on all given listeners and pushes delivery reports. It returns when ctx
// has ended and its goroutines have stopped. Reports that were not pushed remain marked as
// pending in [Server.Ledger]. Call Run only once.
func (s *Server) Run(ctx context.Context, ln net.Listener, more ...net.Listener) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var pushing sync.WaitGroup
	pushing.Go(func() { s.pusher.run(ctx) })
	pushing.Go(func() { s.ups.run(ctx) })

	// The first request may begin an outage of all endpoints, so register them before serving any.
	endpoints := []*endpoint{s.outages.add(ln)}
	for _, ln := range more {
		endpoints = append(endpoints, s.outages.add(ln))
	}
	servers := make([]*http.Server, len(endpoints))
	served := make(chan error, len(endpoints))
	for i, e := range endpoints {
		servers[i] = s.server(e)
		go func() { served <- servers[i].Serve(s.secure(e)) }() // Shutdown or Close below ends this goroutine.
	}
	select {
	case <-ctx.Done():
	case err := <-served: // A listener has failed.
		served <- err
	}
	s.calls.shut()
	cancel()
	grace, done := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
	defer done()
	for _, srv := range servers {
		if srv.Shutdown(grace) != nil {
			_ = srv.Close()
		}
	}
	var errs []error
	for range servers {
		if err := <-served; !errors.Is(err, http.ErrServerClosed) {
			errs = append(errs, err)
		}
	}
	<-s.calls.empty
	pushing.Wait()
	return errors.Join(append(errs, s.EndOutages())...)
}

// server returns the HTTP server for an endpoint.
func (s *Server) server(e *endpoint) *http.Server {
	whole := s.Handler()
	server := &http.Server{
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if a := s.outages.of(e); a != nil && !strings.HasPrefix(r.URL.Path, controlPath) && s.calls.enter() {
				defer s.calls.leave()
				s.serveOutage(w, r, a)
				return
			}
			whole.ServeHTTP(w, r)
		}),
		ReadHeaderTimeout: 30 * time.Second,
		IdleTimeout:       s.cfg.IdleTimeout,
		ErrorLog:          slog.NewLogLogger(s.cfg.Log.Handler(), slog.LevelDebug),
	}
	forgetful.Install(server, s.cfg.ForgetAfter, resetConn)
	return server
}

// secure wraps an endpoint in TLS if Config.TLS is set.
func (s *Server) secure(e *endpoint) net.Listener {
	if s.cert == nil {
		return e
	}
	return tls.NewListener(e, &tls.Config{Certificates: []tls.Certificate{*s.cert}, MinVersion: tls.VersionTLS12})
}

// Handler serves the API at /, the message queues at /queues/ and the control endpoints at
// /sim/. Delivery reports are pushed only if Run is called too.
func (s *Server) Handler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, controlPath) {
			s.control.ServeHTTP(w, r)
			return
		}
		if r.URL.Path == loginPath {
			sendHTML(w, http.StatusOK, loginPage)
			return
		}
		if !s.calls.enter() {
			closeConn(w)
			return
		}
		defer s.calls.leave()
		if w.Header().Get("Date") == "" {
			w.Header().Set("Date", s.now().UTC().Format(http.TimeFormat))
		}
		if r.Method == http.MethodHead { // Clients use HEAD only to read the time from the Date header.
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		if strings.HasPrefix(r.URL.Path, mnsPath) {
			s.serveQueue(w, r)
			return
		}
		s.serve(w, r)
	})
}

// serve answers one API call. Faults are injected only after Server.admit has authenticated and
// accepted the call.
func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	c, err := s.readCall(r)
	if err != nil {
		s.write(w, c, gatewayError(http.StatusBadRequest, "InvalidParameter", "The parameters cannot be read.").answer(c.id))
		return
	}
	a, bad := s.admit(c)
	if bad != nil {
		s.write(w, c, bad.answer(c.id))
		return
	}
	c.action = a.name
	s.runAction(w, c, a)
}

// runAction answers an authenticated call. It applies the configured latency and faults.
func (s *Server) runAction(w http.ResponseWriter, c *call, a *action) {
	f := s.faults.ofCall(a.name, a, c.hasPhone)
	if f.latency > 0 && !s.wait(f.latency, nil) {
		closeConn(w)
		return
	}
	if f.Kind == "" {
		s.write(w, c, s.execution(a, c))
		return
	}
	s.fail(w, c, a, f)
}

// execution runs the action and returns its answer.
func (s *Server) execution(a *action, c *call) answer {
	out, bad := a.run(s, c)
	if bad != nil {
		return s.errorAnswer(bad, c)
	}
	return out
}

// write sends a response and updates the response counters.
func (s *Server) write(w http.ResponseWriter, c *call, a answer) {
	name := c.action
	if s.actions[name] == nil && name != actionReceive && name != actionDelete {
		name = "other"
	}
	s.counters.answer(name, a.code)
	a.setHeader(w.Header(), c.id)
	w.WriteHeader(a.status)
	_, _ = w.Write(a.body) // An error means that the client has disconnected.
}

// wait sleeps for d and returns true. It returns false early if the given channel is closed or
// Run stops.
func (s *Server) wait(d time.Duration, gone <-chan struct{}) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-gone:
	case <-s.calls.stop:
	}
	return false
}

// hold blocks until the given channel is closed or Run stops.
func (s *Server) hold(gone <-chan struct{}) {
	select {
	case <-gone:
	case <-s.calls.stop:
	}
}

// SetFaults replaces the injected faults. If a fault is invalid, SetFaults returns an error and
// changes nothing.
func (s *Server) SetFaults(f Faults) error {
	if err := f.validate(); err != nil {
		return err
	}
	s.faults.set(f)
	return nil
}

// Faults returns the active injected faults. In the result, Fault.Count says how many more
// times the fault will occur.
func (s *Server) Faults() Faults { return s.faults.get() }

// SetReportURL changes the URL for future and pending delivery reports. An empty URL stops the
// pushes.
func (s *Server) SetReportURL(url string) { s.pusher.setURL(url) }

// ReleaseReports pushes the reports that FaultReportWithhold delayed, and returns their count.
func (s *Server) ReleaseReports() int { return s.pusher.release() }

// Ledger returns the messages that the real API would have sent. Config.LedgerLimit limits how
// many are kept.
func (s *Server) Ledger() []Entry {
	var out []Entry
	s.ledger.each(func(seq int64, r *record) { out = append(out, r.entry(seq)) })
	return out
}

// LedgerSince returns one page of the ledger, starting at sequence number seq. It also returns
// the sequence number of the next page.
func (s *Server) LedgerSince(seq int64, limit int) ([]Entry, int64) {
	list, first := s.ledger.since(seq, limit)
	out := make([]Entry, len(list))
	for i := range list {
		out[i] = list[i].entry(first + int64(i))
	}
	return out, first + int64(len(list))
}

// Summary counts the ledger's messages and finds duplicates.
func (s *Server) Summary() Summary { return s.ledger.summary() }

// ResetLedger clears the ledger. Sequence numbers do not restart.
func (s *Server) ResetLedger() { s.ledger.reset() }
