package faketime

import (
	"context"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"smppbridge/cluster/testdata/memnet"
)

// latency lets the time move while nodes answer each other without a pause.
const latency = time.Millisecond

// sockets owns the sockets of the running bubble. It is nil in real time.
var sockets atomic.Pointer[memnet.Process]

func newSockets() *memnet.Process {
	p := memnet.New().NewProcess("test", "127.0.0.1")
	p.Latency = func(netip.AddrPort) time.Duration { return latency }
	return p
}

// Active reports whether Test runs the current test. Real sockets would then stop the time.
func Active() bool { return sockets.Load() != nil }

// Listen opens a TCP port: in memory under Test, and else a real one.
func Listen(addr string) (net.Listener, error) {
	if p := sockets.Load(); p != nil {
		return p.Listen("tcp", addr)
	}
	return net.Listen("tcp", addr)
}

// DialContext connects to a port that Listen has opened.
func DialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	if p := sockets.Load(); p != nil {
		return p.Dial(ctx, network, addr)
	}
	return new(net.Dialer).DialContext(ctx, network, addr)
}

// Dial is DialContext in the form of cluster.Config.Dial.
func Dial(addr string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return DialContext(ctx, "tcp", addr)
}
