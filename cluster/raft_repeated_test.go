package cluster

import (
	"context"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/testdata/faketime"
)

// A script plays a leader's replication to n2 by hand. The node n2 runs, but is no member, so
// nothing else sends it entries.
type script struct{ *nodePair }

func newScript(t *testing.T) script {
	p := &nodePair{t: t, testNode: newTestNode(t, nil), other: newTestNode(t, nil), addr: "127.0.0.2:7775"}
	p.other.tune = func(c *Config) { c.NodeID, c.Addr, c.Bootstrap = "n2", p.addr, false }
	p.start()
	if err := p.other.try(); err != nil {
		t.Fatal(err)
	}
	p.join()
	p.votes()
	p.remove()
	time.Sleep(time.Second)
	return script{p}
}

func (s script) header() raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("n1"), Addr: []byte(s.node.Addr())}
}

// addEntries proposes n messages, and returns the leader's applied index.
func (s script) addEntries(n int) uint64 {
	s.t.Helper()
	s.add(n)
	if err := s.node.Sync(context.Background()); err != nil {
		s.t.Fatal(err)
	}
	index, _ := s.store.Applied()
	return index
}

// sendEntries sends the entries after prev up to last, without a commit index, and reports whether n2 accepts them.
func (s script) sendEntries(prev, last uint64) bool {
	s.t.Helper()
	return s.sendCommitted(prev, last, 0)
}

func (s script) sendCommitted(prev, last, commit uint64) bool {
	s.t.Helper()
	req := &raft.AppendEntriesRequest{RPCHeader: s.header(), Term: s.node.raft.CurrentTerm(), PrevLogEntry: prev, LeaderCommitIndex: commit}
	for i := prev; i <= last; i++ {
		e := new(raft.Log)
		if err := s.node.wal.GetLog(i, e); err != nil {
			s.t.Fatal(err)
		}
		if i == prev {
			req.PrevLogTerm = e.Term
		} else {
			req.Entries = append(req.Entries, e)
		}
	}
	var resp raft.AppendEntriesResponse
	if err := s.node.trans.AppendEntries("n2", raft.ServerAddress(s.addr), req, &resp); err != nil {
		s.t.Error(err)
	}
	return resp.Success
}

var errRejected = errors.New("rejected")

// snapshot opens the leader's state file. The result sends it, with the given pause before its last byte.
func (s script) snapshot() (send func(pause time.Duration) error) {
	s.t.Helper()
	meta, src, err := s.node.snaps.Open(fileID)
	if err != nil {
		s.t.Fatal(err)
	}
	data, err := io.ReadAll(src)
	if err != nil || src.Close() != nil {
		s.t.Fatal(err)
	}
	req := &raft.InstallSnapshotRequest{
		RPCHeader: s.header(), SnapshotVersion: meta.Version, Term: s.node.raft.CurrentTerm(), LastLogIndex: meta.Index, LastLogTerm: meta.Term,
		Size: meta.Size, Configuration: raft.EncodeConfiguration(meta.Configuration), ConfigurationIndex: meta.ConfigurationIndex,
	}
	return func(pause time.Duration) error {
		r, w := io.Pipe()
		defer r.Close()
		go func() {
			_, _ = w.Write(data[:len(data)-1])
			time.Sleep(pause)
			_, _ = w.Write(data[len(data)-1:])
			_ = w.Close()
		}()
		var resp raft.InstallSnapshotResponse
		if err := s.node.trans.InstallSnapshot("n2", raft.ServerAddress(s.addr), req, &resp, r); err != nil || resp.Success {
			return err
		}
		return errRejected
	}
}

// finish joins n2, and checks that it gets every message once.
func (s script) finish() {
	s.t.Helper()
	if s.t.Failed() { // Raft might panic.
		return
	}
	s.join()
	s.votes()
	s.add(3)
	s.agree()
}

// The snapshot is newer than n2's state file, but n2 has acknowledged later entries.
func TestLateSnapshotKeepsAcknowledgedEntries(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newScript(t)
		had := s.other.node.raft.LastIndex()
		s.addEntries(2)
		late := s.snapshot()
		last := s.addEntries(2)
		if !s.sendEntries(had, last) {
			t.Fatal("the entries were rejected")
		}
		if err := late(0); err != nil {
			t.Errorf("late snapshot: %v", err)
		}
		if got, _ := s.other.node.wal.LastIndex(); got != last {
			t.Errorf("last index of n2's log = %d, want %d", got, last)
		}
		s.finish()
	})
}

// The leader repeats a request if it loses the answer. The log of n2 then begins after the request's previous entry.
func TestRequestsAreRepeatedAfterSnapshot(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newScript(t)
		before := s.addEntries(2)
		older := s.snapshot()
		at := s.addEntries(2)
		snapshot := s.snapshot()
		last := s.addEntries(2)
		for try := range 2 {
			if err := snapshot(0); err != nil {
				t.Errorf("snapshot, attempt %d: %v", try+1, err)
			}
			if !s.sendEntries(at, last) {
				t.Errorf("the entries after the snapshot were rejected in attempt %d", try+1)
			}
		}
		if !s.sendEntries(before, last) {
			t.Error("entries that begin before the snapshot were rejected")
		}
		if err := older(0); err != nil {
			t.Errorf("older snapshot: %v", err)
		}
		if got := s.other.node.Figures().SnapshotsReceived; got != 1 {
			t.Errorf("installed snapshots = %d, want 1", got)
		}
		s.finish()
	})
}

// The entries after one snapshot arrive during a newer one. They must not enter the log, which would then have a gap.
func TestEntriesArriveDuringNewerSnapshot(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newScript(t)
		at := s.addEntries(2)
		if err := s.snapshot()(0); err != nil {
			t.Fatal(err)
		}
		s.addEntries(4)
		newer, done := s.snapshot(), make(chan error)
		go func() { done <- newer(time.Second) }()
		time.Sleep(time.Second / 2)
		s.sendEntries(at, at+1)
		if err := <-done; err != nil {
			t.Error(err)
		}
		if got, _ := s.other.node.wal.LastIndex(); got != 0 {
			t.Errorf("last index of n2's log = %d, want an empty log", got)
		}
		s.finish()
	})
}

func TestSnapshotDoesNotBlockFollower(t *testing.T) {
	for _, tt := range []struct {
		name   string
		needed bool
		within time.Duration
	}{
		{"needless snapshot", false, 0},
		{"frozen sender", true, snapshotSilence},
	} {
		t.Run(tt.name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				s := newScript(t)
				had := s.other.node.raft.LastIndex()
				last := s.addEntries(2)
				if !tt.needed {
					s.sendEntries(had, last)
				}
				frozen, done := s.snapshot(), make(chan error)
				go func() { done <- frozen(time.Minute) }()
				time.Sleep(tt.within + time.Second)
				if !s.sendEntries(had, last) {
					t.Error("n2 accepts no entries")
				}
				<-done
				s.finish()
			})
		})
	}
}

// The compaction must not make Raft forget the snapshot's position.
func TestCompactionDuringSnapshotNeedsNoSecondTransfer(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newScript(t)
		had := s.other.node.raft.LastIndex()
		applied := s.addEntries(2)
		s.sendCommitted(had, applied, applied)
		at := s.addEntries(2)
		snapshot := s.snapshot()
		last := s.addEntries(2)
		done := make(chan error)
		go func() { done <- snapshot(time.Second) }()
		time.Sleep(time.Second / 2)
		if err := errors.Join(s.other.node.compact(), <-done); err != nil {
			t.Fatal(err)
		}
		if got := s.other.node.raft.LastIndex(); got != at {
			t.Errorf("Raft's last index = %d, want %d", got, at)
		}
		if !s.sendEntries(at, last) {
			t.Error("the entries after the snapshot were rejected")
		}
		s.finish()
	})
}

// A success would confirm to the sender that it still leads.
func TestNeedlessSnapshotIsAnsweredInTheCurrentTerm(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newScript(t)
		had := s.other.node.raft.LastIndex()
		last := s.addEntries(2)
		s.sendEntries(had, last)
		needless := s.snapshot()
		done := make(chan error)
		go func() { done <- needless(time.Second) }()
		time.Sleep(time.Second / 2)
		later := &raft.AppendEntriesRequest{RPCHeader: s.header(), Term: s.node.raft.CurrentTerm() + 1, PrevLogEntry: last + 1}
		if err := s.node.trans.AppendEntries("n2", raft.ServerAddress(s.addr), later, &raft.AppendEntriesResponse{}); err != nil {
			t.Error(err)
		}
		if err := <-done; !errors.Is(err, errRejected) {
			t.Errorf("result of the snapshot = %v, want a rejection", err)
		}
	})
}

// The connection ends because the sender has crashed. That must not count as contact with a leader, or the election would wait.
func TestBrokenNeedlessSnapshotIsNoContact(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newScript(t)
		had := s.other.node.raft.LastIndex()
		last := s.addEntries(2)
		s.sendEntries(had, last)
		term := s.node.raft.CurrentTerm()
		req := &raft.InstallSnapshotRequest{RPCHeader: s.header(), SnapshotVersion: 1, Term: term, LastLogIndex: last, LastLogTerm: term, Size: 2 << 20}
		r, w := io.Pipe()
		began := time.Now()
		go func() {
			_, _ = w.Write(make([]byte, req.Size/2))
			time.Sleep(time.Second)
			_ = w.CloseWithError(io.ErrUnexpectedEOF)
		}()
		if s.node.trans.InstallSnapshot("n2", raft.ServerAddress(s.addr), req, &raft.InstallSnapshotResponse{}, r) == nil {
			t.Fatal("the transfer has not failed")
		}
		time.Sleep(time.Second)
		if got := s.other.node.raft.LastContact().Sub(began); got >= time.Second {
			t.Errorf("last contact = %v after the transfer began, want its beginning", got)
		}
	})
}
