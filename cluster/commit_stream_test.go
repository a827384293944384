package cluster

import (
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

func (s *stream) playCommits(n int, each time.Duration) {
	for range n {
		s.beginCommit()
		time.Sleep(each)
		s.endCommit()
	}
}

func (s *stream) playAccepts(n int, every time.Duration) {
	for range n {
		time.Sleep(every)
		s.noteAccept()
	}
}

func TestStreamRules(t *testing.T) {
	const ms = time.Millisecond
	node := newTestNode(t, nil)
	node.openStore()
	for _, tt := range []struct {
		name    string
		commit  time.Duration
		accepts int
		every   time.Duration
		then    func(*stream)
		want    time.Duration
	}{
		{"eight Accepts", 20 * ms, 8, 40 * ms, nil, 160 * ms},
		{"seven Accepts", 20 * ms, 7, ms, nil, 0},
		{"a slower client", 20 * ms, 20, 41 * ms, nil, 0},
		{"a very slow disk", 100 * ms, 20, ms, nil, 500 * ms},
		{"a fast disk", 70 * ms / 8, 8, ms, nil, 0},
		{"a fast disk with one stall", 2 * ms, 8, ms, func(s *stream) { s.playCommits(1, time.Second) }, 0},
		{"a slow disk with one stall", 20 * ms, 8, ms, func(s *stream) { s.playCommits(1, time.Second) }, 8 * 26 * ms},
		{"the disk recovers", 20 * ms, 8, ms, func(s *stream) { s.playCommits(1, ms) }, 0},
		{"the client stops", 20 * ms, 8, ms, func(*stream) { time.Sleep(41 * ms) }, 0},
		{"commits are no pause", 20 * ms, 8, ms, func(s *stream) { s.playCommits(5, 20*ms) }, 160 * ms},
		{"nor is a running commit", 20 * ms, 8, ms, func(s *stream) {
			s.beginCommit()
			time.Sleep(time.Second)
		}, 160 * ms},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &stream{store: node.store}
			s.playCommits(20, tt.commit)
			s.playAccepts(tt.accepts, tt.every)
			if tt.then != nil {
				tt.then(s)
			}
			if got := s.gap(); got != tt.want {
				t.Errorf("%s: gap = %v, want %v", tt.name, got, tt.want)
			}
		})
	}
}

const slowSync = 30 * time.Millisecond

// A listSender proposes one message after another to a node with a slow disk.
type listSender struct {
	*testNode
	seq uint64
}

// startStream returns during a stream.
func startStream(t *testing.T) *listSender {
	l := &listSender{testNode: newTestNode(t, func(c *Config) { c.SyncDelay = slowSync })}
	l.start()
	for l.node.StreamGap() < 2*slowSync*streamGapFactor {
		if l.seq == 200 {
			t.Fatalf("the gap is %v after %d messages", l.node.StreamGap(), l.seq)
		}
		l.submit(func(*store.Message) {})
	}
	return l
}

func (l *listSender) submit(edit func(*store.Message)) {
	l.seq++
	cmd := acceptCommand(l.seq, text(l.seq))
	edit(&cmd.Messages[0].Message)
	if _, err := l.node.Propose(l.t.Context(), cmd); err != nil {
		l.t.Fatal(err)
	}
}

func TestListOnASlowDiskSharesCommits(t *testing.T) {
	const messages = 48
	for _, tt := range []struct {
		name                   string
		edit                   func(*store.Message)
		minCommits, maxCommits uint64
	}{
		{"notifications", func(*store.Message) {}, 2, 4},
		{"large commands", func(m *store.Message) { m.Params = string(make([]byte, smallCommitBytes/4)) }, 10, 13},
		{"codes", func(m *store.Message) { m.Urgent = true }, 2, 4},
		{"responses that wait for the provider", func(m *store.Message) { m.AnswerBy = time.Now().Add(time.Second).UnixMilli() }, messages / 2, messages},
	} {
		faketime.Run(t, tt.name, func(t *testing.T) {
			l := startStream(t)
			before := l.node.fsm.commits.Load()
			for range messages {
				began := time.Now()
				l.submit(tt.edit)
				if took := time.Since(began); took < slowSync {
					t.Fatalf("a response came after %v, before the log's sync", took)
				}
			}
			if got := l.node.fsm.commits.Load() - before; got < tt.minCommits || got > tt.maxCommits {
				t.Errorf("%d commits, want %d to %d", got, tt.minCommits, tt.maxCommits)
			}
			time.Sleep(7 * slowSync) // The stream ends, and one commit follows.
			l.check(1, l.seq)
		})
	}
}

func TestOnlyASuccessfulFinishInAStreamIsAnsweredEarly(t *testing.T) {
	for _, tt := range []struct {
		name   string
		second store.OutcomeKind
		before func(*listSender)
		early  bool
	}{
		{"all accepted", store.OutcomeAccepted, func(*listSender) {}, true},
		{"a retry", store.OutcomeRetry, func(*listSender) {}, false},
		{"a rejection", store.OutcomeRejected, func(*listSender) {}, false},
		{"an uncertain call", store.OutcomeUncertain, func(*listSender) {}, false},
		{"after the stream", store.OutcomeAccepted, func(*listSender) { time.Sleep(time.Second) }, false},
		{"a response waits", store.OutcomeAccepted, func(l *listSender) {
			l.submit(func(m *store.Message) { m.AnswerBy = time.Now().Add(time.Second).UnixMilli() })
		}, false},
	} {
		faketime.Run(t, tt.name, func(t *testing.T) {
			l := startStream(t)
			tt.before(l)
			finish := &store.Finish{Outcomes: []store.Outcome{{Attempt: 1, Kind: store.OutcomeAccepted}, {Attempt: 2, Kind: tt.second}}}
			if _, err := l.node.Propose(t.Context(), finish); err != nil {
				t.Fatal(err)
			}
			if early := l.node.fsm.pending.Load() > 0; early != tt.early {
				t.Errorf("answered before the commit: %t, want %t", early, tt.early)
			}
		})
	}
}

func TestSyncDoesNotWaitForTheGapOfAStream(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := startStream(t)
		began := time.Now()
		if err := l.node.Sync(t.Context()); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(began); took > 2*slowSync {
			t.Errorf("Sync took %v, want one commit of %v", took, 2*slowSync)
		}
		l.check(1, l.seq)
	})
}
