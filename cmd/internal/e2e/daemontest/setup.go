package daemontest

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/alexedwards/argon2id"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cluster/testdata/lowport"
)

// RetryEvery returns n equal delays for a simulator's pushes.
func RetryEvery(d time.Duration, n int) []time.Duration {
	return slices.Repeat([]time.Duration{d}, n)
}

// ServeSimulator runs the simulator until the test ends, and returns its address.
func ServeSimulator(t *testing.T, sim *aliyunsim.Server) string {
	t.Helper()
	return ServeSimulatorOn(t, sim, lowport.Listen(t)) // An outage can close the port for a time.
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

// FreeAddr returns a loopback address that refuses connections until the test listens on it.
func FreeAddr(t testing.TB) string {
	t.Helper()
	return lowport.FreeAddr(t)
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
