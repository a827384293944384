package tencent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"smppbridge/bridge/provider/httpcall"
	"smppbridge/configs"
)

var errNoRoute = errors.New("the policy has no such route of kind tencent")

// Config configures a Client. Only Keys is required.
type Config struct {
	Keys       map[string]*KeyFile // keyed by the name of the credentials
	Log        *slog.Logger
	Registerer prometheus.Registerer
	// Corrected returns the correct time if the node's clock is known to be wrong. Otherwise it
	// returns the zero time.
	Corrected func() time.Time
	// Dial makes the TCP connections to the API (default: a net.Dialer).
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// A Client calls Tencent Cloud's SMS API for all routes with "kind: tencent". It is safe for
// concurrent use.
type Client struct {
	cfg    Config
	routes atomic.Pointer[map[string]*route]

	calls    *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
	received *prometheus.CounterVec
	pulls    *prometheus.CounterVec
}

type route struct {
	routeSettings
	http *httpcall.Client
}

// routeSettings holds the configuration of a route. If SetRoutes is called with the same
// settings again, the route keeps its HTTP connections.
type routeSettings struct {
	configs.RouteTencent
	name    string
	url     url.URL
	timeout time.Duration
	keyFile *KeyFile
}

// New returns a Client without routes.
func New(cfg Config) *Client {
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	metrics := promauto.With(cfg.Registerer)
	c := &Client{
		cfg: cfg,
		calls: metrics.NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_tencent_calls_total",
			Help: "SendSms calls to Tencent Cloud, by route, result class and result code.",
		}, []string{"route", "class", "code"}),
		seconds: metrics.NewHistogramVec(prometheus.HistogramOpts{
			Name: "smppbridge_tencent_call_seconds",
			Help: "Duration of SendSms calls to Tencent Cloud, including unanswered calls.",
		}, []string{"route"}),
		pulls: metrics.NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_tencent_queue_requests_total",
			Help: "Requests to Tencent Cloud's queues of reports and replies, including failed ones.",
		}, []string{"route"}),
		received: metrics.NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_tencent_received_total",
			Help: "Reports and replies from Tencent Cloud's callbacks and queues, by result.",
		}, []string{"result"}),
	}
	c.routes.Store(&map[string]*route{})
	return c
}

// HasCredentials reports whether the Client has a key file with this name.
func (c *Client) HasCredentials(name string) bool { return c.cfg.Keys[name] != nil }

// SetRoutes replaces all routes. API calls in progress are not interrupted. After an error, the
// old routes stay in use.
func (c *Client) SetRoutes(list []configs.Route) error {
	routes := make(map[string]*route, len(list))
	for i := range list {
		r, err := c.prepareRoute(&list[i])
		if err != nil {
			return fmt.Errorf("route %s: %w", list[i].Name, err)
		}
		routes[r.name] = r
	}
	for name, old := range *c.routes.Swap(&routes) {
		if routes[name] != old {
			old.http.CloseIdleConnections()
		}
	}
	return nil
}

func (c *Client) prepareRoute(cfg *configs.Route) (*route, error) {
	s := routeSettings{
		RouteTencent: cfg.Tencent, name: cfg.Name, timeout: cfg.Timeout.Std(), keyFile: c.cfg.Keys[cfg.Credentials],
		url: url.URL{Scheme: "https", Host: strings.ToLower(cfg.Endpoint), Path: "/"},
	}
	if s.keyFile == nil {
		return nil, fmt.Errorf("unknown credentials %q", cfg.Credentials)
	}
	if cfg.Plain {
		s.url.Scheme = "http"
	}
	if old := c.route(s.name); old != nil && old.routeSettings == s {
		return old, nil
	}
	proxy, err := httpcall.ProxyFor(&s.url)
	if err != nil {
		return nil, err
	}
	// Create each counter now, so that Prometheus sees the first error as an increase from 0.
	for code, rule := range rules {
		c.calls.WithLabelValues(s.name, string(rule.class), code)
	}
	return &route{s, httpcall.New(httpcall.Config{Proxy: proxy, Dial: c.cfg.Dial, Timeout: s.timeout})}, nil
}

func (c *Client) route(name string) *route { return (*c.routes.Load())[name] }

// closeSuspectConnections follows a call of r without a usable answer. The idle connections of all
// routes to its endpoint took the same path.
func (c *Client) closeSuspectConnections(r *route) {
	for _, peer := range *c.routes.Load() {
		if peer.url == r.url {
			peer.http.CloseUsedConnections()
		}
	}
}

func (c *Client) now() time.Time {
	if c.cfg.Corrected != nil {
		if now := c.cfg.Corrected(); !now.IsZero() {
			return now
		}
	}
	return time.Now()
}
