package cluster

import (
	"errors"
	"math"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// Raft backs off longer after each failed AppendEntries request. So after one failure, the
// transport delays the next request until the peer answers a heartbeat. The transport stops
// waiting if the request is no longer needed.
func TestEntriesWaitForAPeerThatIsAway(t *testing.T) {
	from, err := raft.NewTCPTransport("127.0.0.1:0", nil, 1, waitTimeout, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer from.Close()
	defer from.CloseStreams()               // Close leaves the pooled connections open.
	addr := raft.ServerAddress(freeAddr(t)) // no listener yet
	var over atomic.Bool
	tr := raftTransport{from, newUnreachablePeers(func(id raft.ServerID, term uint64) bool { return id != "n2" || term != 3 || over.Load() }), allSynced, leadsIn(3), nil}
	send := func(req raft.AppendEntriesRequest) error {
		req.Term = 3
		return tr.AppendEntries("n2", addr, &req, &raft.AppendEntriesResponse{})
	}
	heartbeat, entries := raft.AppendEntriesRequest{}, raft.AppendEntriesRequest{PrevLogEntry: 7, LeaderCommitIndex: 7}
	if send(entries) == nil {
		t.Fatal("sending entries succeeded without a listener")
	}
	waited := make(chan error, 1)
	wait := func() { go func() { waited <- send(entries) }() }

	wait()
	over.Store(true)
	if err := <-waited; !errors.Is(err, errPeerUnreachable) {
		t.Errorf("the abandoned request returned %v, want errPeerUnreachable", err)
	}
	over.Store(false)
	wait()
	for range 5 {
		if send(heartbeat) == nil {
			t.Fatal("a heartbeat succeeded without a listener")
		}
	}
	select {
	case err := <-waited:
		t.Fatalf("entries were retried while the peer is down: %v", err)
	case <-time.After(3 * retryCheckInterval):
	}
	answering(t, addr)
	eventually(t, "a heartbeat to be answered", func() bool { return send(heartbeat) == nil })
	if err := <-waited; err != nil {
		t.Errorf("sending entries after the peer returned: %v", err)
	}
	if err := send(entries); err != nil {
		t.Error(err)
	}
}

// answering answers every Raft request at addr until the test ends.
func answering(t *testing.T, addr raft.ServerAddress) {
	t.Helper()
	to, err := raft.NewTCPTransport(string(addr), nil, 1, waitTimeout, nil)
	if err != nil {
		t.Fatal(err)
	}
	over := make(chan struct{})
	t.Cleanup(func() { close(over); _ = to.Close() })
	go func() {
		for {
			select {
			case r := <-to.Consumer():
				r.Respond(&raft.AppendEntriesResponse{Term: 3, Success: true}, nil)
			case <-over:
				return
			}
		}
	}()
}

// The leader caps the commit index that it sends to a follower. One cap is the last entry of
// the request, because the follower's later entries may differ from the leader's. The other cap
// is the last entry on the leader's disk.
func TestCommitIndexIsProven(t *testing.T) {
	entries := []*raft.Log{{Index: 8}, {Index: 9}}
	tests := []struct {
		name                        string
		entries                     []*raft.Log
		prev, commit, synced, wants uint64
	}{
		{"within the entries", entries, 7, 8, math.MaxUint64, 8},
		{"the last entry", entries, 7, 9, math.MaxUint64, 9},
		{"beyond the entries", entries, 7, 12, math.MaxUint64, 9},
		{"beyond the previous index, without entries", nil, 7, 9, math.MaxUint64, 7},
		{"beyond the leader's disk", entries, 7, 9, 8, 8},
		{"beyond the leader's disk, without entries", nil, 9, 9, 8, 8},
		{"on the leader's disk", entries, 7, 8, 8, 8},
		{"a heartbeat", nil, 0, 0, math.MaxUint64, 0},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := make(chan uint64, 2)
			from, to := recordingPeer(t, got)
			req := raft.AppendEntriesRequest{Term: 3, PrevLogEntry: tt.prev, Entries: tt.entries, LeaderCommitIndex: tt.commit}
			tr := raftTransport{from, newUnreachablePeers(func(raft.ServerID, uint64) bool { return false }),
				func() uint64 { return tt.synced }, leadsIn(3), nil}
			if err := tr.AppendEntries("n2", to, &req, &raft.AppendEntriesResponse{}); err != nil {
				t.Fatal(err)
			}
			p, err := tr.AppendEntriesPipeline("n2", to)
			if err != nil {
				t.Fatal(err)
			}
			defer p.Close()
			if _, err := p.AppendEntries(&req, &raft.AppendEntriesResponse{}); err != nil {
				t.Fatal(err)
			}
			for _, how := range []string{"one by one", "in a pipeline"} {
				if c := <-got; c != tt.wants {
					t.Errorf("%s: commit index sent = %d, want %d", how, c, tt.wants)
				}
			}
			if req.LeaderCommitIndex != tt.commit {
				t.Error("the transport modified the caller's request")
			}
		})
	}
}

// recordingPeer returns a transport and the address of a peer. The peer sends each received
// commit index to the channel "got".
func recordingPeer(t *testing.T, got chan<- uint64) (from *raft.NetworkTransport, to raft.ServerAddress) {
	t.Helper()
	pair := make([]*raft.NetworkTransport, 2)
	for i := range pair {
		tr, err := raft.NewTCPTransport("127.0.0.1:0", nil, 1, waitTimeout, nil)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { tr.CloseStreams(); _ = tr.Close() })
		pair[i] = tr
	}
	over := make(chan struct{})
	t.Cleanup(func() { close(over) })
	go func() {
		for {
			select {
			case r := <-pair[1].Consumer():
				got <- r.Command.(*raft.AppendEntriesRequest).LeaderCommitIndex
				r.Respond(&raft.AppendEntriesResponse{Term: 3, Success: true}, nil)
			case <-over:
				return
			}
		}
	}()
	return pair[0], pair[1].LocalAddr()
}

// allSynced is a stub that reports that the whole Raft log is on disk.
func allSynced() uint64 { return math.MaxUint64 }

// leadsIn is a stub for the state of a leader.
func leadsIn(term uint64) func() (uint64, bool) {
	return func() (uint64, bool) { return term, false }
}

// Another leader is changing the log and the state file from which a deposed leader takes its requests.
func TestNothingIsSentAfterTheTerm(t *testing.T) {
	got := make(chan uint64, 3)
	from, to := recordingPeer(t, got)
	tr := raftTransport{from, newUnreachablePeers(nil), allSynced, leadsIn(4), nil}
	p, err := tr.AppendEntriesPipeline("n2", to)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	req := &raft.AppendEntriesRequest{Term: 3, PrevLogEntry: 7}
	_, pipelined := p.AppendEntries(req, &raft.AppendEntriesResponse{})
	for name, err := range map[string]error{
		"single request": tr.AppendEntries("n2", to, req, &raft.AppendEntriesResponse{}),
		"pipeline":       pipelined,
		"snapshot":       tr.InstallSnapshot("n2", "127.0.0.1:0", &raft.InstallSnapshotRequest{Term: 3}, &raft.InstallSnapshotResponse{}, nil),
	} {
		if !errors.Is(err, errTermEnded) {
			t.Errorf("%s: error = %v, want %v", name, err, errTermEnded)
		}
	}
}

// Raft reads from its own request how far it has come, and a follower must not commit beyond that.
func TestLargeRequestIsShortenedInPlace(t *testing.T) {
	for _, tt := range []struct {
		sizes []int
		want  uint64
	}{
		{[]int{maxRoundBytes / 2, maxRoundBytes / 2}, 2},
		{[]int{maxRoundBytes / 2, maxRoundBytes / 2, 1}, 2},
		{[]int{1, maxRoundBytes}, 1},
		{[]int{2 * maxRoundBytes, 1}, 1},
	} {
		req := &raft.AppendEntriesRequest{Term: 3, PrevLogEntry: 7, LeaderCommitIndex: 100}
		for _, size := range tt.sizes {
			req.Entries = append(req.Entries, &raft.Log{Data: make([]byte, size)})
		}
		sent, err := raftTransport{synced: allSynced, state: leadsIn(3)}.prepare(req)
		if err != nil {
			t.Fatal(err)
		}
		if uint64(len(req.Entries)) != tt.want || len(sent.Entries) != len(req.Entries) || sent.LeaderCommitIndex != 7+tt.want {
			t.Errorf("sizes %v: Raft sees %d entries, and %d are sent with the commit index %d; want %d entries",
				tt.sizes, len(req.Entries), len(sent.Entries), sent.LeaderCommitIndex, tt.want)
		}
	}
}
