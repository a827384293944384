package cluster

import (
	"errors"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/testdata/faketime"
)

func TestFailedTransferNeedsTimeAndProgress(t *testing.T) {
	for _, tt := range []struct {
		id      raft.ServerID
		after   time.Duration
		applied uint64
		allowed bool
	}{
		{"n3", 0, 1, true},
		{"n2", transferRetryDelay - time.Millisecond, 7, false},
		{"n2", transferRetryDelay, 7, true},
		{"n2", time.Hour, 6, false},
	} {
		faketime.Test(t, func(t *testing.T) {
			var failed failedTransfers
			failed.note("n2", 7)
			time.Sleep(tt.after)
			if err := failed.check(tt.id, tt.applied); (err == nil) != tt.allowed {
				t.Errorf("%+v: check = %v", tt, err)
			}
		})
	}
}

func TestTimeoutNowDoesNotWaitForTheTransport(t *testing.T) {
	t.Parallel()
	silent, err := raft.NewTCPTransport("127.0.0.1:0", nil, 1, time.Minute, io.Discard) // No Raft reads its requests.
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	tr := raftTransport{NetworkTransport: silent, electionTimeout: func() time.Duration { return time.Millisecond }}
	err = tr.TimeoutNow("n2", silent.LocalAddr(), &raft.TimeoutNowRequest{}, &raft.TimeoutNowResponse{})
	if !errors.Is(err, errNoElection) {
		t.Errorf("TimeoutNow = %v, want %v", err, errNoElection)
	}
}

func TestElectionRequestsReachARestartedNode(t *testing.T) {
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}
	preVote := func(tr raftTransport, target raft.ServerAddress) error {
		return tr.RequestPreVote("n2", target, &raft.RequestPreVoteRequest{RPCHeader: header}, &raft.RequestPreVoteResponse{})
	}
	for name, ask := range map[string]func(raftTransport, raft.ServerAddress) error{
		"RequestPreVote": preVote,
		"RequestVote": func(tr raftTransport, target raft.ServerAddress) error {
			return tr.RequestVote("n2", target, &raft.RequestVoteRequest{RPCHeader: header}, &raft.RequestVoteResponse{})
		},
		"TimeoutNow": func(tr raftTransport, target raft.ServerAddress) error {
			return tr.TimeoutNow("n2", target, &raft.TimeoutNowRequest{RPCHeader: header}, &raft.TimeoutNowResponse{})
		},
	} {
		faketime.Run(t, name, func(t *testing.T) {
			s, other := pair(t)
			addr := other.node.Addr()
			if err := s.node.Join(t.Context(), "n2", addr); err != nil {
				t.Fatal(err)
			}
			eventually(t, "n2 to vote", func() bool { return other.node.Figures().Voters == 2 })
			tr := raftTransport{NetworkTransport: s.node.trans, electionTimeout: s.node.electionTimeout}
			var fillPool sync.WaitGroup
			for range 8 {
				fillPool.Go(func() { _ = preVote(tr, raft.ServerAddress(addr)) })
			}
			fillPool.Wait()
			other.stop()
			time.Sleep(3 * time.Millisecond) // A restart outlasts the last answers, whose connections return to the pool.
			other.tune = func(c *Config) { c.NodeID, c.Bootstrap, c.Addr = "n2", false, addr }
			if err := other.try(); err != nil {
				t.Fatal(err)
			}
			if err := ask(tr, raft.ServerAddress(addr)); err != nil {
				t.Errorf("error = %v, want nil", err)
			}
		})
	}
}
