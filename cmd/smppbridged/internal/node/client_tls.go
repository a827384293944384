package node

import (
	"context"
	"crypto/tls"
	"net"
	"net/netip"

	"smppbridge/bridge"
)

// A clientTLS is a TLS listener that reports the handshakes that fail after a ClientHello. A health
// check of the port sends none.
type clientTLS struct {
	net.Listener
	config    *tls.Config
	operation string
	failed    func(operation string, from netip.AddrPort)
}

func (n *Node) withClientTLS(l net.Listener, config *tls.Config, operation string) net.Listener {
	return &clientTLS{l, config, operation, bridge.FailedHandshakes(n.Bridge)}
}

// Accept returns a *tls.Conn, because the servers look for that type.
func (l *clientTLS) Accept() (net.Conn, error) {
	plain, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	var conn *tls.Conn
	config := l.config.Clone()
	config.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		// This context ends with the handshake.
		context.AfterFunc(hello.Context(), func() { l.reportIfFailed(conn) })
		if l.config.GetConfigForClient == nil {
			return nil, nil
		}
		return l.config.GetConfigForClient(hello)
	}
	conn = tls.Server(plain, config)
	return conn, nil
}

func (l *clientTLS) reportIfFailed(conn *tls.Conn) {
	if conn.ConnectionState().HandshakeComplete {
		return
	}
	// The text has an IPv4-mapped address in its IPv4 form.
	if from, err := netip.ParseAddrPort(conn.RemoteAddr().String()); err == nil {
		l.failed(l.operation, from)
	}
}
