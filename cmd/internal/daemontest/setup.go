package daemontest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/alexedwards/argon2id"

	"smppbridge/bridge/aliyun/aliyunsim"
)

// RetryEvery returns n equal delays for a simulator's pushes.
func RetryEvery(d time.Duration, n int) []time.Duration {
	return slices.Repeat([]time.Duration{d}, n)
}

// ServeSimulator runs the simulator until the test ends, and returns its address.
func ServeSimulator(t *testing.T, sim *aliyunsim.Server) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return ServeSimulatorOn(t, sim, l)
}

// ServeSimulatorOn is like ServeSimulator, with the given listener.
func ServeSimulatorOn(t *testing.T, sim *aliyunsim.Server, l net.Listener) string {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- sim.Run(ctx, l) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("simulator: %v", err)
		}
	})
	return l.Addr().String()
}

// WriteFile writes a private file.
func WriteFile(t testing.TB, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// FreeAddr returns a loopback address that was free a moment ago.
func FreeAddr(t testing.TB) string {
	t.Helper()
	// The lock keeps the child processes of other tests from inheriting the socket.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	l, err := ListenLow()
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().String()
}

var ports sync.Map // the UDP sockets that reserve ports until the process ends

// ListenLow listens on a port below the ephemeral range. The kernel never gives such a port to
// an outgoing connection. So the port stays free for a node after the listener is closed.
// A UDP socket with the same number keeps other tests away, also those of other packages.
func ListenLow() (l net.Listener, err error) {
	for range 1000 {
		addr := fmt.Sprint("127.0.0.1:", 12_000+rand.IntN(16_000))
		var lock net.PacketConn
		if lock, err = net.ListenPacket("udp", addr); err != nil {
			continue
		}
		ports.Store(addr, lock)
		if l, err = net.Listen("tcp", addr); err == nil {
			return l, nil
		}
	}
	return nil, fmt.Errorf("no port is free: %w", err)
}

// Sleep sleeps for d. It fails the test if ctx ends first.
func Sleep(t *testing.T, ctx context.Context, d time.Duration) {
	t.Helper()
	select {
	case <-time.After(d):
	case <-ctx.Done():
		t.Fatal(ctx.Err())
	}
}

var hashes sync.Map // cache of password hashes, which are slow to compute

// HashOf returns a password hash that is quick to check.
func HashOf(t testing.TB, password string) string {
	t.Helper()
	if h, ok := hashes.Load(password); ok {
		return h.(string)
	}
	h, err := argon2id.CreateHash(password, &argon2id.Params{Memory: 8, Iterations: 1, Parallelism: 1, SaltLength: 16, KeyLength: 32})
	if err != nil {
		t.Fatal(err)
	}
	hashes.Store(password, h)
	return h
}

// WatchStalls returns a function that tells the longest time for which a busy machine has delayed
// a small write to the disk, since the function's last call. Tests add it to their limits.
func WatchStalls(t *testing.T) func() time.Duration {
	file, err := os.Create(filepath.Join(t.TempDir(), "stalls"))
	if err != nil {
		t.Fatal(err)
	}
	var longest atomic.Int64
	go func() { // This goroutine exits when the test ends.
		defer file.Close()
		const every = 50 * time.Millisecond
		for t.Context().Err() == nil {
			due := time.Now().Add(every)
			time.Sleep(every)
			_, _ = file.WriteAt([]byte{0}, 0) // An error only makes the check stricter.
			_ = file.Sync()
			longest.Store(max(longest.Load(), int64(time.Since(due))))
		}
	}()
	return func() time.Duration { return time.Duration(longest.Swap(0)) }
}
