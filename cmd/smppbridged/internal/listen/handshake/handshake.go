// Package handshake logs why a client cannot connect to a listener: its TLS handshake fails, or only
// one side uses TLS. A connection that sends no data, such as a TCP health check, is never logged.
//
// [Watch] adds a layer below TLS, which sees the client's first bytes. The server performs the
// handshake, and tells the layer its error: package smpp does so by itself, and an HTTP server after
// [WatchHTTP].
package handshake

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"sync/atomic"
)

var (
	errNoTLS       = errors.New("the client does not use TLS, but this port requires it")
	errPlainPort   = errors.New("the client uses TLS, but this port is plain (unencrypted)")
	errProxyHeader = errors.New("a PROXY protocol header arrived in place of the TLS handshake")
)

// Options describes a listener.
type Options struct {
	Setting string      // the setting with the listener's address, such as "smpp.listen"
	TLS     *tls.Config // nil for a plain port
	Log     *slog.Logger
	// Failed is optional. It is called for each handshake that a TLS client begins and that fails.
	Failed func(from netip.AddrPort)
}

// Watch returns a listener that logs failed handshakes. With Options.TLS, each of its connections is a
// *tls.Conn, because the servers look for that type.
func Watch(l net.Listener, o Options) net.Listener { return &listener{Listener: l, opts: o} }

// WatchHTTP makes a server report its failed handshakes to the listener from [Watch]. Call it before
// the server starts.
func WatchHTTP(srv *http.Server) {
	track := srv.ConnState
	srv.ConnState = func(c net.Conn, state http.ConnState) {
		if track != nil {
			track(c, state)
		}
		secure, isTLS := c.(*tls.Conn)
		if !isTLS || state != http.StateClosed {
			return
		}
		err := secure.Handshake() // A repeated call returns the result of the first.
		if watched, ok := secure.NetConn().(*conn); ok && err != nil {
			watched.HandshakeFailed(err)
		}
	}
}

type listener struct {
	net.Listener
	opts  Options
	limit limiter
}

func (l *listener) Accept() (net.Conn, error) {
	below, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	c := &conn{Conn: below, listener: l}
	if l.opts.TLS == nil {
		return c, nil
	}
	return tls.Server(c, l.opts.TLS), nil
}

// A conn examines the first bytes that it reads, and notes an unencrypted alert.
type conn struct {
	net.Conn
	listener  *listener
	examined  atomic.Bool
	beginsTLS atomic.Bool
	alert     atomic.Uint32 // the description of the client's unencrypted fatal alert, or 0
}

func (c *conn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 && !c.examined.Swap(true) {
		c.examine(p[:n])
	}
	if n > 0 && bytes.HasSuffix(p[:n-1], []byte(fatalAlert)) {
		c.alert.Store(uint32(p[n-1]))
	}
	return n, err
}

// fatalAlert is an unencrypted fatal alert without its last byte, the description. OpenSSL sends one when
// it refuses a certificate in TLS 1.3. Package tls tries to decrypt it, and only reports "bad record MAC".
const fatalAlert = "\x15\x03\x03\x00\x02\x02"

// examine logs a client that has chosen the wrong kind of port.
func (c *conn) examine(start []byte) {
	clientUsesTLS := isHello(start)
	portUsesTLS := c.listener.opts.TLS != nil
	c.beginsTLS.Store(clientUsesTLS)
	switch {
	case clientUsesTLS == portUsesTLS:
	case clientUsesTLS:
		c.log(errPlainPort)
	case bytes.HasPrefix(start, []byte("PROXY")), bytes.HasPrefix(start, []byte("\r\n\r\n\x00")):
		c.log(errProxyHeader)
	default:
		c.log(errNoTLS)
	}
}

// isHello reports whether the data can be the start of a ClientHello. Java 6 and old versions of
// OpenSSL send theirs in the format of SSL 2.0 (RFC 5246, appendix E.2).
func isHello(start []byte) bool {
	const handshakeRecord, clientHello, majorVersion = 0x16, 1, 3
	if start[0] == handshakeRecord {
		return len(start) == 1 || start[1] == majorVersion
	}
	return len(start) >= 4 && start[0]&0x80 != 0 && start[2] == clientHello && start[3] == majorVersion
}

// HandshakeFailed records the error of the connection's TLS handshake.
func (c *conn) HandshakeFailed(err error) {
	if !c.beginsTLS.Load() { // The client has sent nothing, or examine has logged it.
		return
	}
	if alert := c.alert.Load(); alert != 0 {
		err = fmt.Errorf("remote error: %w", tls.AlertError(alert))
	}
	c.log(explain(err))
	if failed, from := c.listener.opts.Failed, c.remote(); failed != nil && from.IsValid() {
		failed(from)
	}
}

// explain describes a handshake that ended without a TLS error. It removes the ports from the
// error, so that the limiter recognises a repeat.
func explain(err error) error {
	op, isOp := errors.AsType[*net.OpError](err)
	switch {
	case isOp && (op.Op == "read" || op.Op == "write"):
		err = op.Err
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
	default:
		return err
	}
	return fmt.Errorf("the client did not finish the handshake: %w", err)
}

func (c *conn) log(err error) {
	o := &c.listener.opts
	cause := fmt.Sprintf("%.300s", err) // An error can list all that the client has offered.
	switch c.listener.limit.admit(c.remote().Addr(), cause) {
	case logIt:
		o.Log.Warn("TLS handshake failed", "listener", o.Setting, "remote", c.RemoteAddr().String(), "err", cause)
	case logOverflow:
		o.Log.Warn("too many failed TLS handshakes, suppressing further ones for up to a minute", "listener", o.Setting)
	}
}

// remote returns the client's address. It parses the text, which has an IPv4-mapped address in its
// IPv4 form.
func (c *conn) remote() netip.AddrPort {
	from, _ := netip.ParseAddrPort(c.RemoteAddr().String()) // An address that is not IP gives the zero value.
	return from
}

// NetConn returns the connection below the layer.
func (c *conn) NetConn() net.Conn { return c.Conn }

// CloseWrite closes the sending side. Package http needs it to deliver a response to an unread request.
func (c *conn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}
