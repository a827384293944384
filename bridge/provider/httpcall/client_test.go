package httpcall

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

func serve(t *testing.T, h http.HandlerFunc) *httptest.Server {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	return server
}

func newRequest(t *testing.T, method, url, body string) *http.Request {
	t.Helper()
	req, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	return req
}

// The server reads a request on a reused connection and then closes the connection. In this
// situation, net/http resends any request that looks idempotent. That could send an SMS twice.
// Client.Do must therefore reject such requests before sending them.
func TestRequestIsNeverResent(t *testing.T) {
	for _, tt := range []struct {
		method, header, body, code string
		received                   int32
	}{
		{"POST", "Accept", "", ConnectionLost, 1},
		{"POST", "Accept", "a=b", ConnectionLost, 1},
		{"POST", "Idempotency-Key", "", Unsupported, 0},
		{"POST", "X-Idempotency-Key", "", Unsupported, 0},
		{"GET", "Accept", "", Unsupported, 0},
	} {
		var received atomic.Int32
		server := serve(t, func(_ http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/drop" {
				received.Add(1)
				panic(http.ErrAbortHandler)
			}
		})
		c := New(Config{Timeout: time.Minute})
		if _, f := c.Do(t.Context(), newRequest(t, "POST", server.URL, ""), time.Time{}); f != nil {
			t.Fatal(f)
		}
		req := newRequest(t, tt.method, server.URL+"/drop", tt.body)
		req.Header.Set(tt.header, "x")
		_, f := c.Do(t.Context(), req, time.Time{})
		if f == nil || f.Code != tt.code || f.NotSent() != (tt.received == 0) || received.Load() != tt.received {
			t.Errorf("failure = %v, received requests = %d; want %+v", f, received.Load(), tt)
		}
	}
}

func TestCancelledCall(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	server := serve(t, func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	})
	c, req := New(Config{Timeout: time.Minute}), newRequest(t, "POST", server.URL, "")
	if _, f := c.Do(ctx, req, time.Time{}); f == nil || f.Code != ConnectionLost {
		t.Errorf("cancelled after writing: failure = %v, want %s", f, ConnectionLost)
	}
	if _, f := c.Do(ctx, req, time.Time{}); f == nil || !f.NotSent() {
		t.Errorf("cancelled before writing: failure = %v, want NotSent to be true", f)
	}
}

func TestResponseSizeIsLimited(t *testing.T) {
	for _, body := range []string{strings.Repeat(" ", maxBodyBytes+1), "[" + strings.Repeat("0,", 100_000) + "0]", strings.Repeat("<a>", 100_001)} {
		server := serve(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) })
		_, f := New(Config{Timeout: time.Minute}).Do(t.Context(), newRequest(t, "POST", server.URL, ""), time.Time{})
		if f == nil || f.Code != BadAnswer {
			t.Errorf("%.10q: failure = %v, want %s", body, f, BadAnswer)
		}
	}
}

// Some TLS alerts occur only during the handshake, so they prove that the request was not sent.
// Other alerts must not be classified as handshake failures.
func TestHandshakeAlerts(t *testing.T) {
	for alert, sure := range map[tls.AlertError]bool{40: true, 70: true, 71: true, 86: true, 112: true, 120: true, 0: false, 20: false, 42: false, 80: false, 90: false} {
		f := classify(&net.OpError{Op: "remote error", Err: alert})
		if got := f.Code == TLS; got != sure {
			t.Errorf("alert %d: failure = %+v, want handshake failure = %v", alert, f, sure)
		}
	}
	if isHandshakeAlert(io.EOF) {
		t.Error("EOF was treated as a handshake alert")
	}
}

func TestDefaultConnectTimeout(t *testing.T) {
	if got := New(Config{}).cfg.ConnectTimeout; got != 15*time.Second {
		t.Errorf("ConnectTimeout = %v, want 15s", got)
	}
}

func TestRootsOfProvidersAreTheDefault(t *testing.T) {
	t.Setenv("SSL_CERT_DIR", "")
	own := x509.NewCertPool()
	for name, tt := range map[string]struct {
		conf *tls.Config
		want *x509.CertPool
	}{
		"no configuration": {nil, providerRoots()},
		"no roots":         {&tls.Config{MinVersion: tls.VersionTLS13}, providerRoots()},
		"own roots":        {&tls.Config{RootCAs: own}, own},
	} {
		got := New(Config{TLS: tt.conf, Timeout: time.Minute}).transport.TLSClientConfig
		if got == nil || !got.RootCAs.Equal(tt.want) {
			t.Errorf("%s: the client has other roots", name)
		}
	}
}
