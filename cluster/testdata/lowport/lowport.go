// Package lowport gives a test a loopback port that it can close and open again, or that must
// refuse connections. Port 0 is unsuitable for both, because the kernel can give a closed ephemeral
// port to any process. These ports are below the ephemeral range.
//
// Only tests use the package. It lies in testdata, because they share no internal folder.
package lowport

import (
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"syscall"
	"testing"
)

var reservations sync.Map // the UDP sockets that reserve ports until the process ends

// TryListen listens on a port that stays free after the listener is closed. A UDP socket with the
// same number keeps other tests away, also those of other packages.
func TryListen() (l net.Listener, err error) {
	for range 1000 {
		addr := fmt.Sprint("127.0.0.1:", 12_000+rand.IntN(16_000))
		var reservation net.PacketConn
		if reservation, err = net.ListenPacket("udp", addr); err != nil {
			continue
		}
		reservations.Store(addr, reservation)
		if l, err = net.Listen("tcp", addr); err == nil {
			return l, nil
		}
	}
	return nil, fmt.Errorf("no port is free: %w", err)
}

// Listen is like [TryListen], but fails the test instead of returning an error.
func Listen(t testing.TB) net.Listener {
	t.Helper()
	l, err := TryListen()
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// FreeAddr returns an address that refuses connections until the test listens on it.
func FreeAddr(t testing.TB) string {
	t.Helper()
	// The lock keeps the child processes of other tests from inheriting the socket.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	l := Listen(t)
	defer l.Close()
	return l.Addr().String()
}
