package cluster

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"smppbridge/cluster/internal/testlog"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// TestMain runs the tests, or acts as a test's child process.
//
// A test that starts a process must not call t.Parallel. Between fork and exec, the child
// inherits the directory locks and ports of all running tests. Those tests could then fail to
// restart their nodes.
func TestMain(m *testing.M) {
	if dir := os.Getenv(childDir); dir != "" {
		os.Exit(child(dir, os.Stdin, os.Stdout))
	}
	if dir := os.Getenv(recoverDir); dir != "" {
		os.Exit(recoverChild(dir, os.Getenv(recoverAt), os.Stderr))
	}
	if dir := os.Getenv(installDir); dir != "" {
		os.Exit(installChild(dir, os.Getenv(installAddr), os.Getenv(installAt), os.Stdout))
	}
	// These tests mostly wait, so many can run at once even on a small machine. The -parallel
	// flag overrides this default.
	_ = flag.Set("test.parallel", "12")
	goleak.VerifyTestMain(m)
}

// waitTimeout limits how long a test waits for any condition. It is long enough for a busy
// machine where each disk sync takes half a second.
const waitTimeout = time.Minute

// A testNode holds one node and its data directory across restarts.
type testNode struct {
	t     testing.TB
	dir   string
	tune  func(*Config)
	node  *Node
	store *store.Store
	log   *testlog.Log

	mu    sync.Mutex
	fatal []error // guarded by mu
}

func newTestNode(t testing.TB, tune func(*Config)) *testNode {
	s := &testNode{t: t, dir: t.TempDir(), tune: tune, log: testlog.New(t)}
	t.Cleanup(func() {
		if s.node != nil {
			s.stop()
		}
		if s.store != nil {
			_ = s.store.Close()
		}
	})
	return s
}

func (s *testNode) config() Config {
	cfg := Config{
		NodeID: "n1", Dir: filepath.Join(s.dir, "raft"), Addr: "127.0.0.1:0", Bootstrap: true,
		SegmentBytes: 4 << 20, // A new segment is filled with zeros.
		Fatal: func(err error) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.fatal = append(s.fatal, err)
		},
	}
	if s.tune != nil {
		s.tune(&cfg)
	}
	cfg.Log = s.log.Logger(cfg.NodeID, cfg.Log)
	return cfg
}

func (s *testNode) faults() []error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.fatal
}

func (s *testNode) file() string { return filepath.Join(s.dir, "state.db") }

func (s *testNode) openStore() {
	s.t.Helper()
	st, err := store.Open(s.file(), store.Options{ClusterID: "test", MmapSize: 1 << 24})
	if err != nil {
		s.t.Fatal(err)
	}
	s.store = st
}

// try starts the node and returns Start's error.
func (s *testNode) try() error {
	s.t.Helper()
	s.openStore()
	n, err := startOnTestNetwork(s.config(), s.store)
	if err != nil {
		_ = s.store.Close()
		s.store = nil
		return err
	}
	s.node = n
	return nil
}

// startOnTestNetwork is Start, with connections in memory if the time is fake.
func startOnTestNetwork(cfg Config, st *store.Store) (*Node, error) {
	if !faketime.Active() {
		return Start(cfg, st)
	}
	l, err := faketime.Listen(cmp.Or(cfg.Listen, cfg.Addr))
	if err != nil {
		return nil, err
	}
	cfg.Listener = l
	if cfg.Dial == nil {
		cfg.Dial = faketime.Dial
	}
	n, err := Start(cfg, st)
	if err != nil {
		_ = l.Close()
	}
	return n, err
}

// start starts the node and waits until it is ready.
func (s *testNode) start() {
	s.t.Helper()
	if err := s.try(); err != nil {
		s.t.Fatal(err)
	}
	s.ready()
}

func (s *testNode) ready() {
	s.t.Helper()
	defer func() {
		if s.t.Failed() {
			s.t.Logf("not ready: %v; %+v", s.node.Ready(), s.node.Figures())
		}
	}()
	eventually(s.t, "the node to be ready", func() bool { return s.node.Ready() == nil })
}

func (s *testNode) stop() {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	err := errors.Join(s.node.Shutdown(ctx), s.store.Close())
	s.node, s.store = nil, nil
	if err != nil {
		s.t.Errorf("stop: %v", err)
	}
}

// accept proposes one message and waits until it is stored. It returns the number that the
// store gave the message. The store uses the sequence number seq to detect retries.
func (s *testNode) accept(seq uint64, text string) store.Number {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	got, err := propose(ctx, s.node, seq, text)
	if err != nil {
		s.t.Fatalf("accept %d: %v", seq, err)
	}
	if err := s.node.Sync(ctx); err != nil {
		s.t.Fatalf("sync after accept %d: %v", seq, err)
	}
	return got
}

// accepts proposes one message for each sequence number in [from, to].
func (s *testNode) accepts(from, to uint64) {
	s.t.Helper()
	for seq := from; seq <= to; seq++ {
		s.accept(seq, text(seq))
	}
}

// check verifies that the store has exactly one message for each sequence number in [from, to].
func (s *testNode) check(from, to uint64) {
	s.t.Helper()
	found := count(s.t, s.store)
	for seq := from; seq <= to; seq++ {
		if got := found[text(seq)]; got != 1 {
			s.t.Errorf("the message with sequence number %d is stored %d times, want once", seq, got)
		}
	}
}

// count returns how often each message text occurs in the store.
func count(t testing.TB, st *store.Store) map[string]int {
	t.Helper()
	found := make(map[string]int)
	for n := store.Number(1); ; n++ {
		m, _, err := st.Lookup(n)
		if errors.Is(err, store.ErrNotFound) {
			return found
		}
		if err != nil {
			t.Fatalf("look up %v: %v", n, err)
		}
		found[m.Text]++
	}
}

func text(seq uint64) string { return fmt.Sprintf("message of token %d", seq) }

func acceptCommand(seq uint64, text string) *store.Accept {
	return &store.Accept{
		Token:    store.Token{Node: "n1", Incarnation: 1, Seq: seq, Lowest: seq - min(seq-1, 64)},
		Messages: []store.Submission{{Message: store.Message{Account: "a", Phone: "13900000000", Text: text}, Charges: -1}},
	}
}

type proposer interface {
	Propose(ctx context.Context, cmd store.Command) (store.Result, error)
}

func propose(ctx context.Context, p proposer, seq uint64, text string) (store.Number, error) {
	res, err := p.Propose(ctx, acceptCommand(seq, text))
	if err != nil {
		return 0, err
	}
	got, ok := res.(*store.AcceptResult)
	if !ok || len(got.Items) != 1 || got.Items[0].Code != store.AcceptOK {
		return 0, fmt.Errorf("result = %T %+v, want one accepted message", res, res)
	}
	return got.Items[0].Number, nil
}

func eventually(t testing.TB, what string, ok func() bool) {
	t.Helper()
	limit := time.NewTimer(waitTimeout)
	defer limit.Stop()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for !ok() {
		select {
		case <-tick.C:
		case <-limit.C:
			t.Fatalf("timeout after %v waiting for: %s", waitTimeout, what)
		}
	}
}
