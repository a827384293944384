package nodetest

import (
	"flag"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/cluster/testdata/memnet"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/configs"
)

// FakeStart is a Tuesday morning, far from the hours at which a quota or a class changes.
// It begins a minute, so a short test lies in one window of a limit per minute.
var FakeStart = time.Date(2026, 11, 24, 10, 0, 0, 0, configs.ChinaTime)

// A bubble is the world of a test in fake time.
type bubble struct {
	outer   *testing.T // the test outside the bubble
	Network *memnet.Network
	Local   *memnet.Process // owns the sockets of 127.0.0.1
	sockets sync.Map        // the TCP address that stands for a Unix socket, by its path

	meshUsed  atomic.Bool // a node may have used yamux
	firstDial sync.Once
}

// CurrentBubble is nil in real time. One variable is enough, because no other test runs beside a bubble.
var CurrentBubble atomic.Pointer[bubble]

// InFakeTime runs a test in a synctest bubble, on a network in memory. Neither the test nor its
// parents may call t.Parallel.
func InFakeTime(outer *testing.T, test func(*testing.T)) {
	outer.Helper()
	defer CurrentBubble.Store(nil)
	// The Tencent simulator uses the default transport.
	defer func(old http.RoundTripper) { http.DefaultTransport = old }(http.DefaultTransport)
	b := &bubble{outer: outer}
	defer func() {
		if b.meshUsed.Load() {
			faketime.EmptyPools()
		}
	}()
	faketime.TestKeepingPools(outer, func(t *testing.T) {
		time.Sleep(time.Until(FakeStart))
		b.Network = memnet.New()
		b.Local = b.newProcess(t, "127.0.0.1")
		CurrentBubble.Store(b)
		http.DefaultTransport = &http.Transport{DialContext: DialContext}
		test(t)
	})
}

// latency lets the time pass while a test sends requests.
const latency = 250 * time.Microsecond

func (b *bubble) newProcess(t *testing.T, ip string) *memnet.Process {
	p := b.Network.NewProcess(ip, ip)
	p.Latency = func(netip.AddrPort) time.Duration { return latency }
	t.Cleanup(p.Kill)
	return p
}

// adjustCluster hides the machine's NTP status. It also keeps the pooled timers of yamux in one bubble.
func (b *bubble) adjustCluster(c *cluster.Config) {
	c.Synchronized = nil
	dial := c.Dial
	var dials atomic.Int64
	c.Dial = func(addr string, timeout time.Duration) (net.Conn, error) {
		// A single node starts with a Raft request to itself, which does not use yamux.
		wakesItself := dials.Add(1) == 1 && addr == c.Listener.Addr().String()
		if !wakesItself {
			b.meshUsed.Store(true)
			b.firstDial.Do(faketime.EmptyPools)
		}
		return dial(addr, timeout)
	}
}

// RunInFakeTime runs a subtest in a bubble of its own.
func RunInFakeTime(t *testing.T, name string, test func(*testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) { InFakeTime(t, test) })
}

// Subtest is t.Run inside a bubble, for cases that share nodes. The bubble's own t refuses Run.
func Subtest(t *testing.T, name string, test func(*testing.T)) (passed bool) {
	t.Helper()
	passed = CurrentBubble.Load().outer.Run(name, func(t *testing.T) {
		returned := false
		defer func() {
			if p := recover(); p != nil {
				panic(p)
			}
			if !returned && !t.Skipped() {
				t.FailNow() // A shared helper may have ended the case with the bubble's t.
			}
		}()
		test(t)
		returned = true
	})
	if !passed {
		t.Fail()
	}
	return passed
}

// NeedsRealTime marks a short test with real sockets or signals. It runs with LONG=1, and under the
// race detector.
func NeedsRealTime(t *testing.T) {
	t.Helper()
	if !daemontest.HasRaceDetector() {
		daemontest.SkipIfShort(t)
	}
}

// RunInRealTime runs a parallel subtest that [NeedsRealTime]. It waits for all serial subtests.
func RunInRealTime(t *testing.T, name string, test func(*testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		NeedsRealTime(t)
		t.Parallel()
		test(t)
	})
}

// Main runs the tests in fake time in turn, and then the parallel ones in real time.
func Main(m *testing.M) {
	// Tests in real time mostly wait, so many fit on a small machine. The -parallel flag overrides this.
	_ = flag.Set("test.parallel", "12")
	daemontest.ClearEnvironment()
	m.Run()
}
