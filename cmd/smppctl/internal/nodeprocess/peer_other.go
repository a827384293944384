//go:build !linux

package nodeprocess

import "net"

// peerPID returns 0, because only Linux has the service.
func peerPID(*net.UnixConn) int { return 0 }
