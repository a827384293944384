package smpp

import (
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"os"
)

// A Transport configures the layers between TCP and SMPP.
type Transport struct {
	TLS   *tls.Config // nil disables TLS
	Proxy Proxies     // load balancers that may send a PROXY header
}

// Proxies lists the addresses of the load balancers that may send a PROXY protocol header, v1
// or v2. A header from any other address is a protocol error.
type Proxies struct {
	From     []netip.Prefix
	Required bool // require a header on every connection from these addresses
}

// NewListener adds the PROXY and TLS layers of t to the connections of l. Accept never waits
// for data from a peer. Instead, the session reads the PROXY header and performs the TLS
// handshake, within the bind timeout.
//
// A connection's RemoteAddr returns the load balancer's address at first. After the header is
// read, RemoteAddr returns the ESME's address.
func NewListener(l net.Listener, t Transport) net.Listener {
	return &listener{Listener: l, transport: t}
}

type listener struct {
	net.Listener
	transport Transport
}

func (l *listener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	if l.transport.Proxy.trust(conn.RemoteAddr()) {
		conn = &proxyConn{Conn: conn, required: l.transport.Proxy.Required}
	}
	if l.transport.TLS != nil {
		conn = tls.Server(conn, l.transport.TLS)
	}
	return conn, nil
}

// trust reports whether addr may send a PROXY header.
func (p *Proxies) trust(addr net.Addr) bool {
	ip := ipOf(addr)
	for _, from := range p.From {
		if from.Contains(ip) {
			return true
		}
	}
	return false
}

// ipOf returns the IP address of addr, or the zero Addr. It converts IPv4-mapped addresses to
// IPv4.
func ipOf(addr net.Addr) netip.Addr {
	if tcp, ok := addr.(*net.TCPAddr); ok {
		return tcp.AddrPort().Addr().Unmap().WithZone("")
	}
	return netip.Addr{}
}

// rawConn returns the underlying connection, without the TLS and PROXY layers.
func rawConn(conn net.Conn) net.Conn {
	for {
		outer, ok := conn.(interface{ NetConn() net.Conn })
		if !ok {
			return conn
		}
		conn = outer.NetConn()
	}
}

// proxyLayer returns the proxyConn inside conn, or nil if there is none.
func proxyLayer(conn net.Conn) *proxyConn {
	for {
		if p, ok := conn.(*proxyConn); ok {
			return p
		}
		outer, ok := conn.(interface{ NetConn() net.Conn })
		if !ok {
			return nil
		}
		conn = outer.NetConn()
	}
}

// open reads the PROXY header and performs the TLS handshake. On failure it ends the session
// and returns false. It runs on the reader goroutine. It sets no deadline, because Session.tick
// closes the connection when the bind timeout expires.
func (s *Session) open() bool {
	if p := proxyLayer(s.conn); p != nil {
		if err := p.readHeader(); err != nil {
			s.finish(endProxy, err)
			return false
		}
		if err := s.srv.admitProxied(s); err != nil {
			s.finish(endUnboundLimit, err)
			return false
		}
	}
	if t, ok := s.conn.(*tls.Conn); ok {
		if err := t.Handshake(); err != nil {
			var record tls.RecordHeaderError
			if errors.As(err, &record) {
				s.srv.unlisted.warn(s.log, s.conn, record.RecordHeader[:4])
			}
			s.reportHandshake(t, err)
			s.finish(endTLS, err)
			return false
		}
	}
	return true
}

// reportHandshake passes the error of a handshake to the layer below TLS, if that layer wants it. It
// leaves out a load balancer's health check.
func (s *Session) reportHandshake(t *tls.Conn, err error) {
	if p := proxyLayer(t); p != nil && p.local {
		return
	}
	layer, ok := t.NetConn().(interface{ HandshakeFailed(error) })
	if !ok {
		return
	}
	s.mu.Lock()
	timedOut := s.end == endBindTimeout
	s.mu.Unlock()
	if timedOut { // The error only says that Session.tick has closed the connection.
		err = &net.OpError{Op: "read", Err: os.ErrDeadlineExceeded}
	}
	layer.HandshakeFailed(err)
}
