// Package faketime runs tests of nodes in fake time, so that the machine's speed decides nothing.
// Only tests use it. It lies in testdata, because cluster and cmd share no internal folder.
package faketime

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

// lastTimeout outlasts the timeouts for which goroutines of a stopped node can still wait.
const lastTimeout = 5 * time.Minute

// Test runs f in a synctest bubble. In f, t.TempDir lies in memory if the machine has room.
//
// No other test may run meanwhile, because yamux has one pool of timers for the whole process, and
// a timer must not leave its bubble. So Test panics if t or a parent has called t.Parallel.
// Other tests may call it: they wait until the serial tests have ended.
func Test(t *testing.T, f func(t *testing.T)) {
	t.Helper()
	EmptyPools()
	defer EmptyPools()
	TestKeepingPools(t, f)
}

// TestKeepingPools is like Test, but saves its four collections, which cost more than a short test
// of one node. If nodes connect, call EmptyPools before their first connection and after the test.
func TestKeepingPools(t *testing.T, f func(t *testing.T)) {
	t.Helper()
	t.Setenv("GOTMPDIR", tempRoot()) // Setenv also refuses a parallel test.
	// The race detector crashes if two threads fire fake timers at once (golang/go#78156).
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	defer sockets.Store(nil)
	skipped := false
	synctest.Test(t, func(t *testing.T) {
		defer func() { skipped = t.Skipped() }()
		sockets.Store(newSockets())
		t.Cleanup(func() { time.Sleep(lastTimeout) }) // The time stops after the last cleanup.
		f(t)
	})
	if skipped {
		t.SkipNow() // synctest would report a pass.
	}
}

// Run runs f as a subtest in its own bubble.
func Run(t *testing.T, name string, f func(t *testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) { Test(t, f) })
}

// EmptyPools empties every sync.Pool, which takes two collections.
func EmptyPools() {
	runtime.GC()
	runtime.GC()
}
