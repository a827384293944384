package nodefiles

import "net"

// ReachableAddr replaces "all addresses" in a listen address with one of this machine's.
func ReachableAddr(listen string) string {
	host, port, _ := net.SplitHostPort(listen) // The configuration is valid.
	if host != "" && !net.ParseIP(host).IsUnspecified() {
		return listen
	}
	addrs, _ := net.InterfaceAddrs() // Loopback remains.
	for _, a := range addrs {
		if n, ok := a.(*net.IPNet); ok && n.IP.To4() != nil && n.IP.IsGlobalUnicast() {
			return net.JoinHostPort(n.IP.String(), port)
		}
	}
	return net.JoinHostPort("127.0.0.1", port)
}
