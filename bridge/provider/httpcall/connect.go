package httpcall

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"smppbridge/bridge/provider/fault"
)

// These are the stages of an attempt.
const (
	resolving = iota
	dialling
	tunnelling // only with a proxy
	shakingHands
)

// An attempt makes one connection. Its stage tells where it hangs or has failed.
type attempt struct {
	began   time.Time
	cancel  context.CancelFunc
	proxied bool
	stage   atomic.Int32
	guard   *writeGuard // set by dialTCP
}

type attemptKey struct{}

// connect makes a connection. net/http does the proxy's protocol and TLS, and calls dialTCP.
func (c *Client) connect(ctx context.Context, a *attempt, e endpoint) (*conn, *Failure) {
	traced := httptrace.WithClientTrace(context.WithValue(ctx, attemptKey{}, a), &httptrace.ClientTrace{
		TLSHandshakeStart: func() { a.stage.Store(shakingHands) },
		TLSHandshakeDone: func(_ tls.ConnectionState, err error) {
			if err == nil && a.proxied { // the handshake may have been with the proxy
				a.stage.Store(tunnelling)
			}
		},
	})
	cc, err := c.transport.NewClientConn(traced, e.scheme, net.JoinHostPort(e.host, e.port))
	if err != nil {
		if a.guard != nil {
			_ = a.guard.Close() // net/http leaves it open after some errors
		}
		return nil, a.failure(err)
	}
	c.addresses.trust(a.guard.RemoteAddr())
	now := c.cfg.Now()
	return &conn{http: cc, guard: a.guard, made: now, idleSince: now}, nil
}

func (c *Client) dialTCP(ctx context.Context, _, address string) (net.Conn, error) {
	a := ctx.Value(attemptKey{}).(*attempt)
	raw, err := c.addresses.connect(ctx, address, func() { a.stage.Store(dialling) })
	if err != nil {
		return nil, err
	}
	// A firewall can accept TCP and then block the handshake. Until that has succeeded, other
	// attempts prefer other addresses.
	c.addresses.distrust(raw.RemoteAddr())
	if a.proxied {
		a.stage.Store(tunnelling)
	}
	a.guard = newWriteGuard(raw, c.cfg.Now)
	return a.guard, nil
}

// A tunnelError is the HTTP status with which a proxy refused CONNECT.
type tunnelError int

func (e tunnelError) Error() string { return "proxy: HTTP " + strconv.Itoa(int(e)) }

func checkTunnel(_ context.Context, _ *url.URL, _ *http.Request, resp *http.Response) error {
	if resp.StatusCode != http.StatusOK {
		return tunnelError(resp.StatusCode)
	}
	return nil
}

// failure describes why the attempt has failed with err.
func (a *attempt) failure(err error) *Failure {
	if f := tlsFailure(err); f != nil {
		return f
	}
	if status, ok := errors.AsType[tunnelError](err); ok {
		name := fault.ProxyTunnel
		if status == http.StatusProxyAuthRequired || status == http.StatusUnauthorized {
			name = fault.ProxyLogin
		} else if status/100 == 3 || status == http.StatusForbidden {
			name = fault.ProxyDenied
		}
		return &Failure{Code: Unreachable, Detail: status.Error(), fault: name}
	}
	why := errnoText(err)
	if isTimeout(err) {
		why = "timed out"
	} else if why == "" {
		why = "failed"
	}
	f := &Failure{Code: Unreachable}
	switch stage := a.stage.Load(); {
	case stage == shakingHands:
		f.Detail, f.fault = "TLS handshake: "+why, fault.Handshake
	case stage == tunnelling:
		f.Detail, f.fault = "proxy: "+why, socksFault(err)
	case a.proxied && stage == resolving:
		f.Detail, f.fault = "proxy: name not resolved", fault.Proxy
	case a.proxied:
		f.Detail, f.fault = "proxy: "+why, fault.Proxy
	case stage == resolving:
		f.Detail, f.fault = "name not resolved", fault.DNS
	case isTimeout(err):
		f.Detail, f.fault = "connect timed out", fault.Blocked
	default:
		f.Detail, f.fault = why, fault.Refused
	}
	return f
}

// tlsFailure returns nil unless err is a verdict of TLS.
func tlsFailure(err error) *Failure {
	if untrusted, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		name := fault.UnknownCA
		if _, ok := errors.AsType[x509.HostnameError](err); ok {
			name = fault.CertificateName
		} else if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
			name = fault.CertificateTime
		}
		return &Failure{Code: TLS, Detail: "certificate not verified", fault: name, certificate: untrusted}
	}
	if _, ok := errors.AsType[tls.RecordHeaderError](err); ok {
		return &Failure{Code: TLS, Detail: "the endpoint does not speak TLS", fault: fault.NotTLS}
	}
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "remote error" {
		return &Failure{Code: TLS, Detail: "refused by the endpoint", fault: fault.Handshake}
	}
	return nil
}

// socksFault reads the error's text, because net/http has no types for the replies of SOCKS.
func socksFault(err error) string {
	switch text := err.Error(); {
	case strings.Contains(text, "authentication"), strings.Contains(text, "username/password"):
		return fault.ProxyLogin
	case strings.Contains(text, "not allowed by ruleset"):
		return fault.ProxyDenied
	}
	return fault.ProxyTunnel
}
