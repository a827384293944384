package tencent

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/bridge/provider/sim/tencentsim"
	"smppbridge/configs"
)

const testPhone = "8613912345678"

// A rig connects a Client to a Tencent Cloud simulator. They share a clock that only the test
// advances.
type rig struct {
	*Client
	t     *testing.T
	sim   *tencentsim.Server
	route configs.Route
	unix  atomic.Int64
}

func newRig(t *testing.T, changes ...func(*tencentsim.Config)) *rig {
	t.Helper()
	r := &rig{t: t}
	r.unix.Store(time.Date(2026, 3, 2, 15, 0, 0, 0, time.UTC).Unix()) // 23:00 in China
	now := func() time.Time { return time.Unix(r.unix.Load(), 0) }
	cfg := tencentsim.DevConfig()
	cfg.Now, cfg.ReportDelay, cfg.PushRetry, cfg.NoLimits = now, 0, 0, true
	for _, change := range changes {
		change(&cfg)
	}
	r.sim = tencentsim.New(cfg)
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	done := make(chan error)
	go func() { done <- r.sim.Run(t.Context(), ln) }()
	t.Cleanup(func() { check(t, <-done) })

	keyFile, _ := newKeyFile(t)
	r.Client = New(Config{Keys: map[string]*KeyFile{"k": keyFile}, Corrected: now})
	r.route = configs.Route{
		Name: "r", Endpoint: ln.Addr().String(), Plain: true, Credentials: "k", Timeout: configs.Duration(time.Minute),
		Tencent: configs.RouteTencent{AppID: "1400000000", Region: "ap-guangzhou", SenderID: "Bank"},
	}
	r.applyRoute()
	return r
}

func newKeyFile(t *testing.T) (*KeyFile, string) {
	path := filepath.Join(t.TempDir(), "key")
	check(t, os.WriteFile(path, []byte("sim-key\nsim-secret\n"), 0o600))
	f, err := OpenKeyFile(path)
	check(t, err)
	return f, path
}

func (r *rig) applyRoute() { check(r.t, r.SetRoutes([]configs.Route{r.route})) }

func (r *rig) inject(faults ...aliyunsim.Fault) { check(r.t, r.sim.SetFaults(faults)) }

// send sends an SMS with a one-time code. The optional change functions modify the request.
func (r *rig) send(changes ...func(*provider.Call)) provider.Answer {
	call := provider.Call{Route: "r", OutID: "out-1", Template: "1000001",
		Recipients: []provider.Recipient{{International: testPhone, SignName: "速通银行", Values: []string{"471153"}}}}
	for _, change := range changes {
		change(&call)
	}
	return r.Send(r.t.Context(), call)
}

// A channelSink passes delivery reports and SMS replies to the test through channels.
type channelSink struct {
	reports  chan provider.IncomingReport
	replies  chan provider.IncomingMessage
	failures atomic.Int32 // number of Report calls that will still fail
}

func newSink(failures int32) *channelSink {
	s := &channelSink{reports: make(chan provider.IncomingReport, 500), replies: make(chan provider.IncomingMessage, 10)}
	s.failures.Store(failures)
	return s
}

func (s *channelSink) Report(_ context.Context, list []provider.IncomingReport) error {
	if s.failures.Add(-1) >= 0 {
		return errors.New("no leader")
	}
	for _, r := range list {
		s.reports <- r
	}
	return nil
}

func (s *channelSink) Incoming(_ context.Context, list []provider.IncomingMessage) error {
	for _, m := range list {
		s.replies <- m
	}
	return nil
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func want(t *testing.T, name string, got, expected any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(expected) {
		t.Errorf("%s = %v, want %v", name, got, expected)
	}
}
