package aliyun

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"time"

	"smppbridge/bridge/provider/httpcall"
)

// These are the default values for the fields of Route.
const (
	DefaultWorkers = 64
	DefaultTimeout = 5 * time.Second
)

// MaxWorkers is the upper limit for Route.Workers.
const MaxWorkers = 4096

// A Route is an API endpoint together with the credentials of an Alibaba Cloud account.
type Route struct {
	Name        string
	Endpoint    string // host[:port]
	Plain       bool   // selects HTTP instead of HTTPS, for simulators
	Credentials Credentials
	Workers     int           // maximum number of concurrent API calls (default DefaultWorkers)
	Timeout     time.Duration // time limit for a request and its answer (default DefaultTimeout)
	// ConnectTimeout limits DNS, TCP, a proxy's tunnel and TLS together. It is rounded up to whole
	// seconds, and defaults to 15 s.
	ConnectTimeout time.Duration
}

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// A route is a validated Route with its connections.
type route struct {
	Route
	url  *url.URL
	http *httpcall.Client
	dial dialFunc      // copied from Config.Dial
	busy chan struct{} // semaphore that limits concurrent calls of Send

	corrected func() time.Time // copied from Config.Corrected
	site      *Site            // copied from Config.Site
	peers     []*route         // the routes with the same endpoint, including this one
}

// newRoute validates cfg and returns a route. It opens no connection.
func newRoute(cfg Route, now func() time.Time, dial dialFunc) (*route, error) {
	if err := cfg.complete(); err != nil {
		return nil, err
	}
	target := &url.URL{Scheme: cfg.scheme(), Host: cfg.Endpoint, Path: "/"}
	proxy, err := httpcall.ProxyFor(target)
	if err != nil {
		return nil, err
	}
	client := httpcall.New(httpcall.Config{
		Proxy: proxy, Dial: dial, Now: now, Timeout: cfg.Timeout,
		ConnectTimeout: (cfg.ConnectTimeout + time.Second - 1).Truncate(time.Second),
	})
	return &route{Route: cfg, url: target, http: client, dial: dial, busy: make(chan struct{}, cfg.Workers)}, nil
}

// reuseConnections passes the connections of each old route to the new route with the same
// name. This requires the same endpoint and timeouts. Without such a successor, the old route's
// idle connections are closed.
func reuseConnections(previous, next map[string]*route) {
	for name, old := range previous {
		if r := next[name]; r != nil && *r.url == *old.url && r.Timeout == old.Timeout && r.ConnectTimeout == old.ConnectTimeout {
			r.http = old.http
		} else {
			old.http.CloseIdleConnections()
		}
	}
}

// closeSuspectConnections follows a call without a usable answer. The idle connections of all
// routes to this endpoint took the same path.
func (r *route) closeSuspectConnections() {
	for _, peer := range r.peers {
		peer.http.CloseUsedConnections()
	}
}

// complete fills in defaults and validates cfg.
func (cfg *Route) complete() error {
	if cfg.Workers == 0 {
		cfg.Workers = DefaultWorkers
	}
	if cfg.Timeout == 0 {
		cfg.Timeout = DefaultTimeout
	}
	u, err := url.Parse("//" + cfg.Endpoint + "/")
	switch {
	case cfg.Name == "" || cfg.Name == codeOther:
		return fmt.Errorf("name must be neither empty nor %q", codeOther)
	case err != nil || u.Host != cfg.Endpoint || u.Hostname() == "":
		return errors.New("endpoint must be host or host:port")
	case sdkPrints():
		return errSDKDebug
	case cfg.Credentials == nil:
		return errors.New("no credentials")
	case cfg.Workers < 1 || cfg.Workers > MaxWorkers:
		return fmt.Errorf("workers must be 1 to %d", MaxWorkers)
	case cfg.Timeout < time.Millisecond || cfg.ConnectTimeout < 0:
		return errors.New("timeouts must be at least a millisecond")
	}
	return nil
}

func (cfg *Route) scheme() string {
	if cfg.Plain {
		return "http"
	}
	return "https"
}

// acquire waits for a free slot for an API call, and reserves the slot. It returns an error
// code if the deadline passes or ctx ends first.
func (r *route) acquire(ctx context.Context, before time.Time, now func() time.Time) (code string) {
	if ctx.Err() != nil {
		return codeCanceled
	}
	select {
	case r.busy <- struct{}{}:
		return ""
	default:
	}
	var late <-chan time.Time
	if !before.IsZero() {
		timer := time.NewTimer(before.Sub(now()))
		defer timer.Stop()
		late = timer.C
	}
	select {
	case r.busy <- struct{}{}:
		return ""
	case <-late:
		return codeTooLate
	case <-ctx.Done():
		return codeCanceled
	}
}

// release frees the slot that r.acquire reserved.
func (r *route) release() { <-r.busy }

// keys returns the AccessKey for the next API call. A returned error is safe to log.
func (r *route) keys() (Keys, error) {
	keys, err := r.Credentials.Keys()
	if err == nil && keys.reveal == nil {
		err = errKeys
	}
	return keys, err
}

// refreshKeys renews temporary credentials after the API rejected them as expired.
func (r *route) refreshKeys() {
	if source, ok := r.Credentials.(interface{ Refresh() }); ok {
		source.Refresh()
	}
}
