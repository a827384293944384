package cluster

import (
	"context"
	"testing"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/raftlog"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// stamped returns a Raft log entry for cmd. It uses the index as the command's timestamp too.
func stamped(index uint64, cmd store.Command) *raft.Log {
	return &raft.Log{Index: index, Term: 1, Type: raft.LogCommand, Data: store.Encode(int64(index), cmd)}
}

// The store first stages a command in memory, and later commits the changes to the state file.
// An Accept command (new messages) returns its result before that commit. Other commands return
// only after the commit. When a proposer is waiting for the commit, the store commits
// immediately.
func TestAcceptIsAnsweredBeforeTheCommit(t *testing.T) {
	t.Parallel()
	s := newTestNode(t, nil)
	s.openStore()
	f := newFSM(s.store, raftlog.NewFault(nil), func(string) {})
	f.synced = func(uint64) error { return nil }
	var told []uint64
	awaited := false
	f.decided = func(l *raft.Log, r store.Result) bool {
		told = append(told, l.Index)
		if index, _ := s.store.Applied(); index >= l.Index {
			t.Errorf("entry %d was answered only after its commit", l.Index)
		}
		return awaited
	}
	for i := range uint64(3) {
		answers := f.ApplyBatch([]*raft.Log{stamped(i+1, acceptCommand(i+1, text(i+1)))})
		if r, ok := answers[0].(*store.AcceptResult); !ok || r.Items[0].Code != store.AcceptOK {
			t.Fatalf("ApplyBatch result = %+v, want an accepted message", answers[0])
		}
	}
	if index, _ := s.store.Applied(); index != 0 || len(told) != 3 || len(f.staged) != 1 {
		t.Errorf("applied index = %d, answered entries = %v; want 0, three entries and a pending commit", index, told)
	}
	awaited = true
	f.ApplyBatch([]*raft.Log{stamped(4, &store.NodeUp{Node: "n9", Incarnation: 1})})
	if index, _ := s.store.Applied(); index != 4 {
		t.Errorf("applied index after an awaited command = %d, want 4", index)
	}
	awaited = false
	f.ApplyBatch([]*raft.Log{stamped(5, &store.NodeUp{Node: "n9", Incarnation: 2})})
	if index, _ := s.store.Applied(); index != 4 {
		t.Errorf("applied index = %d, want 4 because no proposer waits for the commit", index)
	}
	big := stamped(6, acceptCommand(6, string(make([]byte, 300))))
	for i := uint64(6); i < 6+maxStagedBytes/300; i++ {
		big.Index = i
		f.ApplyBatch([]*raft.Log{big})
	}
	if index, _ := s.store.Applied(); index <= 5 {
		t.Errorf("applied index = %d, want above 5 after exceeding maxStagedBytes", index)
	}
}

// When Propose returns for a command such as NodeUp, the leader's store already shows the
// change. No call of Sync is needed.
func TestProposalsAreSeenWhenAnswered(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
		defer cancel()
		stop := make(chan struct{})
		ended := make(chan struct{})
		// Add background load, so that Accept and NodeUp commands share transactions.
		go func() {
			defer close(ended)
			for seq := uint64(1); ; seq++ {
				select {
				case <-stop:
					return
				default:
				}
				if _, err := propose(ctx, s.node, seq, text(seq)); err != nil {
					t.Error(err)
					return
				}
			}
		}()
		for i := uint64(1); i <= 200; i++ {
			if _, err := s.node.Propose(ctx, &store.NodeUp{Node: "n9", Incarnation: i}); err != nil {
				t.Fatal(err)
			}
			if got := s.store.Nodes()["n9"]; got != i {
				t.Fatalf("stored incarnation = %d, want %d", got, i)
			}
		}
		close(stop)
		<-ended
	})
}

// An Accept command reaches the state file even if no other command follows and no caller
// waits.
func TestAcceptIsSeenSoon(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
		defer cancel()
		for seq := uint64(1); seq <= 20; seq++ {
			n, err := propose(ctx, s.node, seq, text(seq))
			if err != nil {
				t.Fatal(err)
			}
			eventually(t, "an accepted message in the store", func() bool { return s.store.LastNumber() >= n })
		}
	})
}

// After Shutdown, the state file contains every command that has returned a result.
func TestShutdownCommits(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
		defer cancel()
		for seq := uint64(1); seq <= 20; seq++ {
			if _, err := propose(ctx, s.node, seq, text(seq)); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.node.Shutdown(ctx); err != nil {
			t.Fatal(err)
		}
		s.check(1, 20)
		if err := s.store.Close(); err != nil {
			t.Fatal(err)
		}
		s.node, s.store = nil, nil
	})
}

// An Accept command returns its result as soon as it is applied. A later Raft error does not
// change that result. Other commands return only after the commit to the state file. Another
// node may propose an identical command, whose result must not go to the local proposer.
func TestAcceptResultSurvivesALaterRaftError(t *testing.T) {
	q := newQueue(Config{}, nil)
	hand := func() *proposal {
		p := &proposal{encoded: []byte{1, 2, 3}, done: make(chan struct{})}
		q.handed[&p.encoded[0]] = p
		return p
	}
	told := func(p *proposal) bool {
		select {
		case <-p.done:
			return true
		default:
			return false
		}
	}
	p := hand()
	if q.decided(&raft.Log{Data: []byte{1, 2, 3}}, &store.AcceptResult{}) || told(p) {
		t.Error("the local proposal got the result of another node's entry")
	}
	if q.decided(&raft.Log{Data: p.encoded}, &store.AcceptResult{}) || !told(p) {
		t.Error("the Accept was not answered before the commit")
	}
	p.tell(nil, raft.ErrLeadershipLost)
	if _, ok := p.result.(*store.AcceptResult); !ok || p.err != nil {
		t.Errorf("after a late Raft error: result = %v, error = %v; want the original result", p.result, p.err)
	}
	if p = hand(); !q.decided(&raft.Log{Data: p.encoded}, store.None{}) || told(p) {
		t.Error("a command other than Accept did not wait for the commit")
	}
	if q.decided(&raft.Log{Type: raft.LogConfiguration}, store.None{}) || len(q.handed) != 0 {
		t.Errorf("decided returned true for a configuration entry, or proposals remain (%d); want false and 0", len(q.handed))
	}
}
