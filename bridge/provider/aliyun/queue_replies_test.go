package aliyun

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/provider"
)

// A textSink notes the texts of each commit.
type textSink struct {
	provider.Sink
	commits string
	err     error
}

func (s *textSink) Incoming(_ context.Context, list []provider.IncomingMessage) error {
	for _, m := range list {
		s.commits += m.Text
	}
	s.commits += ";"
	return s.err
}

func TestConcurrentPollsKeepTheOrderOfReplies(t *testing.T) {
	type poll struct {
		answeredAfter time.Duration
		enqueued      int64
		id, text      string
	}
	const ms = time.Millisecond
	for name, tt := range map[string]struct {
		polls []poll // of three receivers
		err   error
		want  string
		took  time.Duration
	}{
		"answers overtake": {polls: []poll{{ms, 3, "1", "c"}, {2 * ms, 1, "2", "a"}, {3 * ms, 2, "3", "b"}}, want: "abc;", took: 3 * ms},
		"one millisecond":  {polls: []poll{{ms, 1, "10", "b"}, {2 * ms, 1, "11", "c"}, {3 * ms, 1, "9", "a"}}, want: "abc;", took: 3 * ms},
		"a poll stalls":    {polls: []poll{{0, 2, "1", "b"}, {ms, 1, "2", "a"}}, want: "ab;", took: mergeWait},
		"a poll is late":   {polls: []poll{{0, 2, "1", "b"}, {time.Minute, 1, "2", "a"}}, want: "b;a;", took: time.Minute + mergeWait},
		"the commit fails": {polls: []poll{{0, 1, "1", "a"}, {ms, 2, "2", "b"}}, err: errors.New("no leader"), want: "ab;", took: mergeWait},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := &queueReader{kind: queueOfIncoming, merger: newReplyMerger(3)}
			sink := &textSink{err: tt.err}
			began := time.Now()
			var receivers sync.WaitGroup
			for _, p := range tt.polls {
				receivers.Go(func() {
					time.Sleep(p.answeredAfter)
					batch := &queueBatch{enqueued: p.enqueued, incoming: []provider.IncomingMessage{{ID: p.id, Text: p.text}}}
					if err := r.commit(t.Context(), batch, sink); !errors.Is(err, tt.err) {
						t.Errorf("%s: the poll of %q got %v, want %v", name, p.text, err, tt.err)
					}
				})
			}
			receivers.Wait()
			if took := time.Since(began); sink.commits != tt.want || took != tt.took {
				t.Errorf("%s: commits %q after %v, want %q after %v", name, sink.commits, took, tt.want, tt.took)
			}
		})
	}
}
