package spool

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

var (
	sentAt   = time.Date(2026, 3, 5, 1, 2, 3, 0, time.UTC)
	messages = []provider.IncomingMessage{{Phone: "13800001111", DestCode: "1234", Text: " 退订\n", SentAt: sentAt, ID: "7"}}
	reports  = []provider.IncomingReport{{OutID: "o", BizID: "1^0", Phone: "13800001111", Ending: store.EndExpired, Err: "117", DoneAt: sentAt}}
)

// A link simulates a request to another node.
type link func(context.Context) error

func works(context.Context) error     { return nil }
func refuses(context.Context) error   { return errors.New("refused") }
func hangs(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }
func slow(ctx context.Context) error  { time.Sleep(400 * time.Millisecond); return ctx.Err() }

// A recorder is a provider.Sink that records delivery reports and incoming messages. The link
// function simulates the commit. If that function fails, nothing is recorded.
type recorder struct {
	link link
	mu   sync.Mutex
	got  push // guarded by mu
}

func (r *recorder) Report(ctx context.Context, list []provider.IncomingReport) error {
	return r.note(ctx, push{Reports: list})
}

func (r *recorder) Incoming(ctx context.Context, list []provider.IncomingMessage) error {
	return r.note(ctx, push{Messages: list})
}

func (r *recorder) note(ctx context.Context, p push) error {
	if err := r.link(ctx); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.got = push{append(r.got.Reports, p.Reports...), append(r.got.Messages, p.Messages...)}
	return nil
}

// The open helper returns the Spool of node n1. Each element of peers simulates one other
// voting node.
func open(t *testing.T, dir string, sink provider.Sink, peers ...link) *Spool {
	t.Helper()
	voters := []string{"n1", "n2", "n3", "n4", "n5"}[:1+len(peers)]
	s, err := Open(Config{
		Dir: dir, NodeID: "n1", Sink: sink, Log: slog.New(slog.DiscardHandler),
		RanSince: func(_ context.Context, at time.Time) (time.Duration, error) { return time.Since(at), nil },
		Voters:   func() []string { return voters },
		Copy: func(ctx context.Context, node string, _ []byte) error {
			return peers[slices.Index(voters, node)-1](ctx)
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func runFor(t *testing.T, s *Spool, d time.Duration) {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	s.Run(ctx)
}

// Alibaba Cloud pushes delivery reports and incoming messages by HTTP, and needs an answer
// within 700 ms. The node may acknowledge a push only when the data is safe. Safe means
// committed, or saved in spool files on a majority of the nodes.
func TestAnswerWithin700ms(t *testing.T) {
	for _, tt := range []struct {
		name         string
		leader       link
		peers        []link
		diskFails    bool
		acknowledged bool
		files        int
	}{
		{"healthy", works, []link{works, works}, false, true, 0},
		{"leader frozen", hangs, []link{hangs, works}, false, true, 1},
		{"leader killed", refuses, []link{refuses, works}, false, true, 1},
		{"single node", hangs, nil, false, true, 1},
		{"all peers unreachable", hangs, []link{hangs, hangs}, false, false, 1},
		{"only two of four voters store a copy", hangs, []link{works, hangs, refuses}, false, false, 1},
		{"peers of the first release", refuses, []link{refuses, refuses}, false, false, 1},
		{"slow commit without copies", slow, []link{refuses, refuses}, false, true, 1},
		{"disk fails, one copy", hangs, []link{works, refuses}, true, false, 0},
		{"disk fails, two copies", hangs, []link{works, works}, true, true, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := open(t, t.TempDir(), &recorder{link: tt.leader}, tt.peers...)
				if tt.diskFails {
					if err := os.Remove(s.cfg.Dir); err != nil {
						t.Fatal(err)
					}
				}
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				began := time.Now()
				err := s.Incoming(ctx, messages)
				synctest.Wait()
				if took := time.Since(began); took >= 700*time.Millisecond || (err == nil) != tt.acknowledged || s.Len() != tt.files {
					t.Errorf("duration = %v, error = %v, files = %d; want under 700ms, acknowledged %v, %d files", took, err, s.Len(), tt.acknowledged, tt.files)
				}
				time.Sleep(time.Minute) // The commit must end by itself.
			})
		})
	}
}

// An export must not call itself complete while an acknowledged reply waits in the spool.
func TestSpooledReplyIsVisibleUntilItsCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, sink := t.TempDir(), &recorder{link: slow}
		s := open(t, dir, sink)
		if err := s.Report(t.Context(), reports); err != nil || HasReplies(dir) {
			t.Errorf("after a report: error = %v, HasReplies = %v", err, HasReplies(dir))
		}
		if err := s.Incoming(t.Context(), messages); err != nil || !HasReplies(dir) {
			t.Errorf("after a reply: error = %v, HasReplies = %v", err, HasReplies(dir))
		}
		runFor(t, s, time.Minute)
		if len(sink.got.Messages) != 1 || HasReplies(dir) {
			t.Errorf("after the replay: %d messages, HasReplies = %v; want 1 and false", len(sink.got.Messages), HasReplies(dir))
		}
	})
}

// After acknowledging a push, the node must eventually commit the data. The test adds three
// obstacles: failed commits, a restart and a truncated spool file.
func TestReplayAfterRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		s := open(t, dir, &recorder{link: refuses})
		torn := os.WriteFile(filepath.Join(dir, "1-1.json"), []byte(`{"messages":[{"Ph`), 0o600)
		if err := errors.Join(torn, s.Incoming(t.Context(), messages), s.Report(t.Context(), reports)); err != nil {
			t.Fatal(err)
		}
		runFor(t, s, time.Second)
		elected := time.Now().Add(time.Second)
		sink := &recorder{link: func(ctx context.Context) error {
			if time.Now().Before(elected) {
				return hangs(ctx)
			}
			return nil
		}}
		runFor(t, open(t, dir, sink), time.Minute)
		if !slices.Equal(sink.got.Messages, messages) || !slices.Equal(sink.got.Reports, reports) {
			t.Errorf("committed %+v, want %+v and %+v", sink.got, reports, messages)
		}
		if left, err := os.ReadDir(dir); err != nil || len(left) != 0 {
			t.Errorf("remaining files = %d, error = %v; want 0 and nil", len(left), err)
		}
	})
}

// In a cluster, a node must drop spool files that are over 72 hours old. Another node has
// probably committed the same data, and duplicate detection does not reach back that far. A
// node without peers must commit its old files, because no other copies exist.
func TestOldFiles(t *testing.T) {
	for _, tt := range []struct {
		age   time.Duration
		peers []link
		want  int
	}{{71 * time.Hour, []link{works}, 1}, {73 * time.Hour, []link{works}, 0}, {73 * time.Hour, nil, 1}} {
		synctest.Test(t, func(t *testing.T) {
			sink := &recorder{link: works}
			s := open(t, t.TempDir(), sink, tt.peers...)
			if err := s.Keep([]byte(`{"messages":[{"Phone":"13800001111","Text":"R"}]}`)); err != nil {
				t.Fatal(err)
			}
			if err := os.Chtimes(s.files.list()[0], time.Time{}, time.Now().Add(-tt.age)); err != nil {
				t.Fatal(err)
			}
			runFor(t, s, time.Second)
			if got := len(sink.got.Messages); got != tt.want || s.Len() != 0 {
				t.Errorf("age %v, %d peers: committed = %d, remaining files = %d; want %d and 0", tt.age, len(tt.peers), got, s.Len(), tt.want)
			}
		})
	}
}

// If the whole cluster was down, no other node can have committed an old spool file. So the
// node must keep the file and commit its data once a leader is elected.
func TestFilesOutlastOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sink := &recorder{link: works}
		s := open(t, t.TempDir(), sink, works, works)
		elected := time.Now().Add(time.Second)
		s.cfg.RanSince = func(ctx context.Context, _ time.Time) (time.Duration, error) {
			if time.Now().Before(elected) {
				return 0, refuses(ctx)
			}
			return time.Minute, nil
		}
		if err := s.Keep([]byte(`{"messages":[{"Phone":"13800001111","Text":"R"}]}`)); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(s.files.list()[0], time.Time{}, time.Now().AddDate(0, 0, -9)); err != nil {
			t.Fatal(err)
		}
		runFor(t, s, time.Minute)
		if got := len(sink.got.Messages); got != 1 {
			t.Errorf("%d messages committed, want 1", got)
		}
	})
}

func TestFullSpoolRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		large := filepath.Join(t.TempDir(), "1-1.json")
		if err := errors.Join(os.WriteFile(large, nil, 0o600), os.Truncate(large, maxBytes)); err != nil {
			t.Fatal(err)
		}
		s := open(t, filepath.Dir(large), &recorder{link: refuses})
		if err := s.Report(t.Context(), reports); !errors.Is(err, errFull) {
			t.Errorf("got %v, want %v", err, errFull)
		}
		if err := errors.Join(s.files.remove(large), s.Report(t.Context(), reports)); err != nil {
			t.Errorf("after freeing space: error = %v, want nil", err)
		}
	})
}
