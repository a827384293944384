package webhook

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"syscall"
	"time"

	"smppbridge/bridge/feature/accountkey"
	"smppbridge/bridge/provider/httpcall"
	"smppbridge/store"
)

const (
	postTimeout = 15 * time.Second
	// bodyTimeout limits the time for reading a response body. The body is discarded, but
	// reading it allows the connection to be reused.
	bodyTimeout = 100 * time.Millisecond
	maxResponse = 64 << 10 // read limit in bytes, applied separately to headers and body
)

// The results of a POST.
const (
	resultReceived   = "received"
	resultStatus     = "status" // any HTTP status except 2xx
	resultTimeout    = "timeout"
	resultConnection = "connection"
)

// A target holds an account's webhook URL and the keys that sign its requests.
type target struct {
	url  string
	keys []accountkey.Key
}

// A failure describes a failed POST. It never quotes the URL or the server's response, because
// either could contain a secret.
type failure struct {
	reason, detail string
	retryAfter     time.Duration // from the header Retry-After, or 0
	busy           bool          // retryAfter applies to all events, not only to this one
}

// A Dial makes the TCP connections to the webhooks.
type Dial func(ctx context.Context, network, address string) (net.Conn, error)

func newClient(dial Dial) *http.Client {
	if dial == nil {
		dial = (&net.Dialer{Timeout: postTimeout}).DialContext
	}
	return &http.Client{
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		// If a request times out while the Transport is connecting, the Transport keeps trying
		// in the background. So dialing and the TLS handshake need their own timeouts.
		Transport: &http.Transport{
			Proxy: httpcall.Proxy, DialContext: dial, TLSHandshakeTimeout: postTimeout,
			MaxIdleConns: 1000, MaxIdleConnsPerHost: 1000, IdleConnTimeout: 30 * time.Second,
			MaxResponseHeaderBytes: maxResponse, DisableCompression: true,
		},
	}
}

// post sends one receipt or incoming message to a webhook. It returns nil if the server has
// answered with 2xx.
func (p *Poster) post(ctx context.Context, to target, entry *store.Receipt) *failure {
	ctx, cancel := context.WithTimeout(ctx, postTimeout)
	defer cancel()
	req, err := p.newRequest(ctx, to, entry)
	if err != nil {
		return &failure{reason: resultConnection, detail: "the request could not be built"}
	}
	resp, err := p.client.Do(req)
	if err != nil {
		return classify(err)
	}
	defer resp.Body.Close()
	// Read the body, so that the connection can be reused. Skip this for status 101, where the
	// timeout has no effect on the read.
	if resp.StatusCode >= http.StatusOK {
		defer time.AfterFunc(bodyTimeout, cancel).Stop()
		_, _ = io.CopyN(io.Discard, resp.Body, maxResponse)
	}
	if resp.StatusCode/100 != 2 {
		f := &failure{reason: resultStatus, detail: "HTTP status " + strconv.Itoa(resp.StatusCode), retryAfter: httpcall.RetryAfter(resp.Header, maxBackoff)}
		f.busy = f.retryAfter > 0 && (resp.StatusCode == http.StatusTooManyRequests || resp.StatusCode == http.StatusServiceUnavailable)
		return f
	}
	return nil
}

func (p *Poster) newRequest(ctx context.Context, to target, entry *store.Receipt) (*http.Request, error) {
	body, err := json.Marshal(eventOf(entry))
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, to.url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	id, timestamp := eventID(p.node.Store.ClusterID(), entry), strconv.FormatInt(p.node.Now().Unix(), 10)
	signatures := make([]string, len(to.keys))
	for i, key := range to.keys {
		signatures[i] = key.Sign(id, timestamp, body)
	}
	req.Header = http.Header{ // Standard Webhooks uses lower-case header names
		"Content-Type": {"application/json"}, "User-Agent": {"smppbridge"},
		"webhook-id": {id}, "webhook-timestamp": {timestamp}, "webhook-signature": {strings.Join(signatures, " ")},
	}
	return req, nil
}

// classify describes an error of the HTTP client. It does not use the error's text, which
// contains the URL.
func classify(err error) *failure {
	var netErr net.Error
	var errno syscall.Errno
	switch {
	case errors.As(err, new(*net.DNSError)):
		return &failure{reason: resultConnection, detail: "the host name could not be resolved"}
	case errors.As(err, &netErr) && netErr.Timeout():
		return &failure{reason: resultTimeout, detail: "no response within " + postTimeout.String()}
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return &failure{reason: resultConnection, detail: "the TLS certificate is expired, untrusted or for another host"}
	case errors.As(err, &errno):
		return &failure{reason: resultConnection, detail: errno.Error()}
	}
	return &failure{reason: resultConnection, detail: "the connection ended without a valid response"}
}
