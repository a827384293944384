package node

import (
	"crypto/tls"
	"net"
	"net/netip"

	"smppbridge/bridge"
	"smppbridge/cmd/smppbridged/internal/listen/handshake"
)

// watchPort logs the failed TLS handshakes on a port. It adds TLS unless config is nil.
func (n *Node) watchPort(l net.Listener, setting string, config *tls.Config) net.Listener {
	return handshake.Watch(l, handshake.Options{Setting: setting, TLS: config, Log: n.log})
}

// watchAccountPort is like watchPort, and also counts a failed handshake as a refused login.
func (n *Node) watchAccountPort(l net.Listener, setting string, config *tls.Config, operation string) net.Listener {
	count := bridge.FailedHandshakes(n.Bridge)
	return handshake.Watch(l, handshake.Options{
		Setting: setting, TLS: config, Log: n.log,
		Failed: func(from netip.AddrPort) { count(operation, from) },
	})
}
