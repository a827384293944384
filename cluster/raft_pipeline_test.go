package cluster

import (
	"io"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/testdata/faketime"
)

// Raft stops reading a pipeline's responses when the follower rejects entries or reports a
// later term. AppendEntries must then return an error instead of blocking forever.
func TestPipelineEndsWithItsReader(t *testing.T) {
	tests := []struct {
		name   string
		answer raft.AppendEntriesResponse
	}{
		{"refused", raft.AppendEntriesResponse{Term: 3}},
		{"a later term", raft.AppendEntriesResponse{Term: 4, Success: true}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			p := pipelineTo(t, tt.answer)
			sent := make(chan error, 1)
			go func() { // the goroutine ends when the pipeline is closed
				for i := uint64(0); ; i++ {
					if _, err := p.AppendEntries(&raft.AppendEntriesRequest{Term: 3, PrevLogEntry: i}, &raft.AppendEntriesResponse{}); err != nil {
						sent <- err
						return
					}
				}
			}()
			if got := (<-p.Consumer()).Response(); got.Success != tt.answer.Success || got.Term != tt.answer.Term {
				t.Errorf("answer %+v, want %+v", got, tt.answer)
			}
			select {
			case <-sent:
			case <-time.After(waitTimeout):
				t.Error("the sender is still blocked")
			}
			if err := p.Close(); err != nil {
				t.Error(err)
			}
		})
	}
}

// All answers arrive in order. The pipeline can be closed while requests are pending.
func TestPipelinePassesAnswersOn(t *testing.T) {
	p := pipelineTo(t, raft.AppendEntriesResponse{Term: 3, Success: true})
	const n = 100
	go func() { // the goroutine ends when the pipeline is closed
		for i := uint64(1); ; i++ {
			if _, err := p.AppendEntries(&raft.AppendEntriesRequest{Term: 3, PrevLogEntry: i}, &raft.AppendEntriesResponse{}); err != nil {
				return
			}
		}
	}()
	for i := uint64(1); i <= n; i++ {
		if a := <-p.Consumer(); a.Request().PrevLogEntry != i || !a.Response().Success {
			t.Fatalf("answer %d: request = %d, response = %+v; want successful answers in order", i, a.Request().PrevLogEntry, a.Response())
		}
	}
	if err := p.Close(); err != nil {
		t.Error(err)
	}
}

// The pipeline sends every request that carries new entries or a new commit index. Any other
// request is sent only if the pipeline has sent nothing for resendInterval.
func TestPipelineSkipsRedundantRequests(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		sent := new(sentPipeline)
		p := &pipeline{AppendPipeline: sent, prepare: raftTransport{synced: allSynced, state: leadsIn(0)}.prepare}
		for i, step := range []struct {
			after        time.Duration
			prev, commit uint64
			entries      int
			news         bool
		}{
			{0, 7, 7, 0, true},
			{0, 7, 7, 0, false},
			{resendInterval / 2, 7, 7, 0, false},
			{0, 7, 7, 2, true},                   // entries 8 and 9
			{0, 9, 7, 0, false},                  // nothing new
			{0, 9, 8, 0, true},                   // entry 8 is committed
			{0, 9, 12, 0, true},                  // commit index capped at 9, the last entry sent
			{0, 9, 13, 0, false},                 //
			{resendInterval - 1, 9, 9, 0, false}, //
			{1, 9, 9, 0, true},
			{0, 8, 9, 1, true}, // entry 9 is sent again
		} {
			time.Sleep(step.after)
			req := &raft.AppendEntriesRequest{PrevLogEntry: step.prev, LeaderCommitIndex: step.commit, Entries: slices.Repeat([]*raft.Log{{}}, step.entries)}
			before := len(sent.reqs)
			if _, err := p.AppendEntries(req, &raft.AppendEntriesResponse{}); err != nil {
				t.Fatal(err)
			}
			if got := len(sent.reqs) > before; got != step.news {
				t.Errorf("step %d: request was sent = %v, want %v", i, got, step.news)
			}
		}
	})
}

// During a leadership transfer, Raft repeats a request in a loop until the follower has answered.
func TestPipelineSlowsALoopOfRedundantRequests(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		sent := new(sentPipeline)
		p := &pipeline{AppendPipeline: sent, prepare: raftTransport{synced: allSynced, state: leadsIn(0)}.prepare}
		for turns := 0; len(sent.reqs) < 2; turns++ {
			if _, err := p.AppendEntries(&raft.AppendEntriesRequest{PrevLogEntry: 7}, &raft.AppendEntriesResponse{}); err != nil || turns > 1000 {
				t.Fatalf("after %d turns: %v; want the loop to wait", turns, err)
			}
		}
	})
}

// A sentPipeline records requests instead of sending them.
type sentPipeline struct {
	raft.AppendPipeline
	reqs []*raft.AppendEntriesRequest
}

// AppendEntries implements raft.AppendPipeline.
func (p *sentPipeline) AppendEntries(args *raft.AppendEntriesRequest, _ *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	p.reqs = append(p.reqs, args)
	return nil, nil
}

// pipelineTo opens a pipeline to a node that gives the same answer to every request.
func pipelineTo(t *testing.T, answer raft.AppendEntriesResponse) raft.AppendPipeline {
	t.Helper()
	transport := func() *raft.NetworkTransport {
		tr, err := raft.NewTCPTransport("127.0.0.1:0", nil, 3, waitTimeout, io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { tr.CloseStreams(); _ = tr.Close() })
		return tr
	}
	from, to := transport(), transport()
	over := make(chan struct{})
	t.Cleanup(func() { close(over) })
	go func() { // the goroutine runs until the test ends
		for {
			select {
			case r := <-to.Consumer():
				r.Respond(&answer, nil)
			case <-over:
				return
			}
		}
	}()
	p, err := raftTransport{NetworkTransport: from, synced: allSynced, state: leadsIn(3)}.AppendEntriesPipeline("n2", to.LocalAddr())
	if err != nil {
		t.Fatal(err)
	}
	return p
}
