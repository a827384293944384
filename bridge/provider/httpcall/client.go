// Package httpcall sends HTTP requests to SMS providers. A repeated request would send a second
// SMS, so the package gives these guarantees:
//
//   - A request is written at most once. Redirects are not followed (client.go).
//   - A request is not written after its deadline, even if the process was frozen (guard.go).
//   - A Failure tells whether the server may have received the request. It contains no data from
//     the request or the response, so it is safe to log (failure.go).
//
// proxy.go reads the proxy from the environment. The caller signs requests and decodes responses.
package httpcall

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"time"
)

const (
	maxBodyBytes   = 4 << 20
	maxHeaderBytes = 64 << 10
	maxIdleConns   = 4096
	idleTimeout    = 90 * time.Second
)

// Config configures a Client.
type Config struct {
	Proxy          *url.URL         // nil for direct connections; see ProxyFor
	Timeout        time.Duration    // time limit for a request and its response (required)
	ConnectTimeout time.Duration    // time limit for dialling
	Now            func() time.Time // clock for write deadlines (default: time.Now)
}

// A Client sends requests and reuses its connections. It is safe for concurrent use.
type Client struct {
	cfg       Config
	transport *http.Transport
}

// A Response is an HTTP response with its whole body.
type Response struct {
	Status int
	Header http.Header
	Body   []byte
}

// New returns a Client without opening a connection.
func New(cfg Config) *Client {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	// If a request misses its write deadline, a writeGuard closes the connection. With HTTP/2,
	// that would also abort other requests on the connection. So only HTTP/1 is enabled.
	var protocols http.Protocols
	protocols.SetHTTP1(true)
	return &Client{cfg, &http.Transport{
		Protocols:              &protocols,
		Proxy:                  http.ProxyURL(cfg.Proxy),
		DialContext:            (&net.Dialer{Timeout: cfg.ConnectTimeout}).DialContext,
		TLSHandshakeTimeout:    cfg.Timeout,
		MaxIdleConnsPerHost:    maxIdleConns,
		IdleConnTimeout:        idleTimeout,
		MaxResponseHeaderBytes: maxHeaderBytes,
	}}
}

// Do sends a POST request and reads the response. An HTTP error status is not a Failure. If
// writeBy is not zero, it is the deadline for writing the request.
//
// Cancelling ctx interrupts the call, and its outcome may then be unknown. For a call that sends
// an SMS, use context.WithoutCancel.
func (c *Client) Do(ctx context.Context, req *http.Request, writeBy time.Time) (Response, *Failure) {
	if mayBeResent(req) {
		return Response{}, &Failure{Unsupported, "the request must be a POST without an idempotency key"}
	}
	ctx, cancel := context.WithTimeout(ctx, c.cfg.Timeout)
	defer cancel()
	guard := &writeGuard{by: writeBy, now: c.cfg.Now}
	resp, err := c.transport.RoundTrip(req.WithContext(httptrace.WithClientTrace(ctx, guard.trace())))
	if err != nil {
		return Response{}, guard.judge(classify(err))
	}
	defer resp.Body.Close()
	response, failure := readResponse(resp)
	return response, guard.judge(failure)
}

// mayBeResent reports whether net/http might automatically send req again after a broken
// connection.
func mayBeResent(req *http.Request) bool {
	_, hasKey := req.Header["Idempotency-Key"]
	_, hasXKey := req.Header["X-Idempotency-Key"]
	return req.Method != http.MethodPost || hasKey || hasXKey
}

// readResponse returns the status and the header even if it cannot read the body.
func readResponse(resp *http.Response) (Response, *Failure) {
	out := Response{Status: resp.StatusCode, Header: resp.Header}
	if out.Status/100 == 3 && out.Header.Get("Location") != "" {
		return out, &Failure{Code: Redirected}
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxBodyBytes+1))
	switch {
	case isTimeout(err):
		return out, &Failure{Timeout, "while the answer was read"}
	case err != nil:
		return out, &Failure{BadAnswer, "the answer is incomplete"}
	case len(body) > maxBodyBytes:
		return out, &Failure{BadAnswer, "the answer is too long"}
	}
	out.Body = body
	return out, nil
}

// CloseIdleConnections closes unused connections. It does not interrupt running requests.
func (c *Client) CloseIdleConnections() { c.transport.CloseIdleConnections() }
