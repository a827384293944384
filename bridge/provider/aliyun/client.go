package aliyun

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/httpcall"
	"smppbridge/store"
)

// A Client calls Dysmsapi, Alibaba Cloud's SMS API. Each call names a Route, which provides the
// endpoint and the credentials. A Client implements provider.Sender and is safe for concurrent
// use.
type Client struct {
	log     *slog.Logger
	now     func() time.Time
	dated   func(time.Time)
	dial    dialFunc
	metrics *callMetrics

	site         *Site
	uniqueOutIDs bool
	corrected    func() time.Time

	table  atomic.Pointer[Table]
	mu     sync.Mutex // serializes SetRoutes and SetOutcomes
	routes atomic.Pointer[map[string]*route]
}

var _ provider.Sender = (*Client)(nil)

// Config configures a Client.
type Config struct {
	// An OutId is the ID that the bridge gives to an API call. UniqueOutIDs states that the
	// OutIds differ from those of all earlier installations of the bridge. If it is true,
	// Client.Find identifies an API call by its OutId alone and ignores the send time.
	UniqueOutIDs bool

	Routes     []Route
	Log        *slog.Logger          // nil disables logging
	Registerer prometheus.Registerer // nil disables metrics
	Now        func() time.Time      // defaults to time.Now
	// Dated is optional. Send calls it with the Date header of each API response.
	Dated func(time.Time)

	// Corrected is optional. It returns the API server's time if the machine's clock is wrong,
	// and the zero time otherwise. The Client uses this time to sign requests and to choose the
	// dates in queries. So do its queues, and the Temporary credentials of its routes and queues,
	// which call it from their own goroutines. Deadlines always use Config.Now.
	Corrected func() time.Time

	// Site adapts the Client to Alibaba Cloud's international site. It is nil for the China
	// site.
	Site *Site
	// Dial is optional. It makes the TCP connections to the API.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// New returns a Client without contacting the API. It fails if a route is invalid.
func New(cfg Config) (*Client, error) {
	c := &Client{log: cfg.Log, now: cfg.Now, dial: cfg.Dial, dated: cfg.Dated, corrected: cfg.Corrected, uniqueOutIDs: cfg.UniqueOutIDs, site: cfg.Site}
	c.table.Store(builtin)
	if c.log == nil {
		c.log = slog.New(slog.DiscardHandler)
	}
	if c.now == nil {
		c.now = time.Now
	}
	var err error
	if c.metrics, err = newCallMetrics(cfg.Registerer); err != nil {
		return nil, fmt.Errorf("aliyun: metrics: %w", err)
	}
	if err := c.SetRoutes(cfg.Routes); err != nil {
		return nil, err
	}
	return c, nil
}

// SetRoutes replaces all routes. Calls in progress finish on their old route. If SetRoutes
// returns an error, the old routes stay in use.
func (c *Client) SetRoutes(routes []Route) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	next := make(map[string]*route, len(routes))
	for _, cfg := range routes {
		if _, twice := next[cfg.Name]; twice {
			return fmt.Errorf("aliyun: route %q is named twice", cfg.Name)
		}
		r, err := newRoute(cfg, c.now, c.dial)
		if err != nil {
			return fmt.Errorf("aliyun: route %q: %w", cfg.Name, err)
		}
		r.corrected, r.site = c.corrected, c.site
		correctClockOf(cfg.Credentials, c.corrected)
		next[cfg.Name] = r
	}
	for name, r := range next {
		c.metrics.addRoute(name, c.table.Load())
		for _, peer := range next {
			if *peer.url == *r.url {
				r.peers = append(r.peers, peer)
			}
		}
	}
	if previous := c.routes.Load(); previous != nil {
		reuseConnections(*previous, next)
	}
	c.routes.Store(&next)
	if len(next) > 0 {
		c.log.Info("Alibaba Cloud routes set", "routes", len(next))
	}
	return nil
}

// SetOutcomes replaces the table that maps the API's result codes to outcomes. The new table
// applies to all later API responses.
func (c *Client) SetOutcomes(t *Table) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.table.Store(t)
	if routes := c.routes.Load(); routes != nil {
		for name := range *routes {
			c.metrics.addRoute(name, t)
		}
	}
}

// Outcomes returns the table that currently maps the API's result codes to outcomes.
func (c *Client) Outcomes() *Table { return c.table.Load() }

// route returns the named route, or nil if it does not exist.
func (c *Client) route(name string) *route { return (*c.routes.Load())[name] }

// Send makes the API call and returns its outcome. It uses SendSms for one recipient and
// SendBatchSms for several. Cancelling ctx does not interrupt a call that has started, because
// an interrupted call would have an unknown outcome.
func (c *Client) Send(ctx context.Context, call provider.Call) provider.Answer {
	return c.sendAs(ctx, call, c.requestFor)
}

// SendBatch is like Send on the China site, but uses SendBatchSms also for one recipient.
func (c *Client) SendBatch(ctx context.Context, call provider.Call) provider.Answer {
	return c.sendAs(ctx, call, newBatch)
}

func (c *Client) sendAs(ctx context.Context, call provider.Call, build func(provider.Call) (request, error)) provider.Answer {
	r := c.route(call.Route)
	if r == nil {
		// A new policy removed the route after the call was prepared.
		c.metrics.count(codeOther, codeNoRoute)
		return c.answer(call, failure{code: codeNoRoute})
	}
	a := c.send(ctx, r, call, build)
	c.metrics.count(r.Name, a.Code)
	return a
}

// answer converts the result code in f to an Answer.
func (c *Client) answer(call provider.Call, f failure) provider.Answer {
	e := ended{action: sendAction, recipients: len(call.Recipients), failure: f}
	if c.site != nil {
		e.action = c.site.Action(call)
	} else if e.recipients > 1 {
		e.action = batchAction
	}
	return c.table.Load().answer(e, c.now())
}

func (c *Client) send(ctx context.Context, r *route, call provider.Call, build func(provider.Call) (request, error)) provider.Answer {
	request, err := build(call)
	if err != nil {
		return c.answer(call, failure{code: codeUnsupported, detail: err.Error()})
	}
	if code := r.acquire(ctx, call.Before, c.now); code != "" {
		return c.answer(call, failure{code: code})
	}
	defer r.release()
	keys, err := r.keys()
	if err != nil {
		return c.answer(call, failure{code: codeNoCredentials, detail: err.Error()})
	}
	start := c.now()
	if !call.Before.IsZero() {
		if httpcall.Past(call.Before, start) {
			return c.answer(call, failure{code: codeTooLate})
		}
		request.writeBy = httpcall.WriteBy(call.Before)
	}
	if call.Probe {
		r.http.CloseUsedConnections()
	}
	got := r.call(context.WithoutCancel(ctx), keys, request)
	c.metrics.observe(r.Name, c.now().Sub(start))
	c.noteDate(got.Header)
	unknown := c.table.Load().unknownGatewayCode(got.failure, call.Recipients)
	if unknown != "" {
		got.detail = "the gateway said " + unknown
	}
	var a provider.Answer
	if c.site != nil {
		a = c.siteAnswer(call, got)
	} else {
		a = c.answerFromReply(call, got)
	}
	a.Said, a.Fault = cmp.Or(a.Said, unknown), got.fault()
	got.transport.Explain(&a)
	return a
}

// answerFromReply converts the result of an HTTP request to an Answer.
func (c *Client) answerFromReply(call provider.Call, got reply) provider.Answer {
	f, bizID := got.failure, ""
	switch {
	case f.code == codeOK:
		bizID = cleanID(got.text("BizId"))
	case f.code == codePhoneLimit && got.Status == http.StatusOK:
		f.code = phoneLimitCode(got.text("Message"))
	}
	if f.detail == "" {
		f.detail = c.table.Load().describeUnknown(f.code, call.Recipients)
	}
	a := c.answer(call, f)
	a.BizID, a.RequestID = bizID, f.requestID
	if a.Kind != store.OutcomeAccepted {
		a.Said = c.table.Load().unknownCode(f.code, call.Recipients)
	}
	return a
}
