package cluster

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/iotest"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/mesh"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

var (
	histories    = flag.Uint64("histories", 8, "number of seeds in TestFollowerKeepsItsPromises")
	firstHistory = flag.Uint64("histories.first", 0, "the first of those seeds")
)

// Generated leaders send one real follower their entries and snapshots. Any request can arrive late,
// repeatedly, or together with another one. The follower also restarts and compacts its log.
func TestFollowerKeepsItsPromises(t *testing.T) {
	for i := range *histories {
		seed := *firstHistory + i
		faketime.Run(t, fmt.Sprint("seed=", seed), func(t *testing.T) {
			h := newHistory(t, seed)
			steps := []func(){
				h.elect, h.elect, h.propose, h.propose, h.commit, h.commit, h.send, h.send, h.send, h.send, h.repeat, h.repeat, h.wait, h.restart, h.catchUp,
			}
			for range 120 {
				steps[h.rand.IntN(len(steps))]()
				h.check()
			}
			h.finish()
		})
	}
}

// A deposed leader's uncommitted entries reach to the end of the snapshot that replaces them, or beyond.
// The new leader needs that node for its majority, so it can make no later snapshot.
func TestSnapshotEndsBeforeUncommittedEntries(t *testing.T) {
	for _, uncommitted := range []int{1, 2, 3, 10} {
		faketime.Run(t, fmt.Sprint("uncommitted=", uncommitted), func(t *testing.T) {
			h := newHistory(t, 0)
			for range uncommitted {
				h.addMessage()
			}
			erased := h.end()
			h.deliver(h.entriesRequest(0, erased, 0))
			h.beginTerm(h.committed)
			h.commit()
			if ok, _ := h.deliver(h.snapshotRequest(false)); !ok {
				t.Fatal("the snapshot was rejected")
			}
			h.addMessage()
			h.addMessage()
			if ok, _ := h.deliver(h.entriesRequest(h.committed+1, h.end(), h.committed)); ok {
				t.Error("the follower has accepted an entry after a gap")
			}
			if ok, _ := h.deliver(h.entriesRequest(h.committed, h.end(), h.committed)); !ok {
				t.Error("the entries after the snapshot were rejected")
			}
			if got := h.follower.node.raft.LastIndex(); got != h.end() {
				t.Errorf("last index = %d, want %d; the erased entries ended at %d", got, h.end(), erased)
			}
			h.finish()
		})
	}
}

// The other members were restored from old copies, and have committed other entries.
func TestLeaderWithOtherHistoryIsRejected(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		h := newHistory(t, 0)
		copied := h.end()
		h.commit()
		h.commit()
		if ok, _ := h.deliver(h.snapshotRequest(false)); !ok {
			t.Fatal("the snapshot was rejected")
		}
		h.beginTerm(copied)
		for range 3 {
			h.addMessage()
			if ok, _ := h.entriesRequest(copied, h.end(), 0).deliver(); ok {
				t.Errorf("the follower has accepted the other entries up to %d", h.end())
			}
		}
	})
}

// A history plays all members but one follower.
type history struct {
	t        *testing.T
	rand     *rand.Rand
	follower *testNode
	majority *store.Store // holds the committed entries

	term      uint64
	log       []*raft.Log // of the current leader; entry i is log[i-1]
	committed uint64
	snapshot  *raft.InstallSnapshotRequest // of the committed entries
	file      []byte                       // the snapshot's data
	sent      []request
	promised  []*raft.Log // what the follower has acknowledged
}

// A request is an AppendEntries or InstallSnapshot request.
type request struct {
	term    uint64
	log     []*raft.Log // what the follower promises by a success
	deliver func() (success bool, lastIndex uint64)
}

var leaderHeader = raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("n0"), Addr: []byte("127.0.0.3:7775")}

func newHistory(t *testing.T, seed uint64) *history {
	others := newTestNode(t, nil)
	others.openStore()
	h := &history{t: t, rand: rand.New(rand.NewPCG(seed, 0)), majority: others.store, term: 1}
	h.follower = newTestNode(t, func(c *Config) { c.Bootstrap, c.SegmentBytes, c.MaxLogAge = false, 64<<10, 4*time.Second })
	h.restart()
	members := raft.Configuration{Servers: []raft.Server{{ID: "n0", Address: raft.ServerAddress(leaderHeader.Addr)}}}
	h.add(raft.LogConfiguration, raft.EncodeConfiguration(members))
	h.commit()
	return h
}

func (h *history) between(low, high uint64) uint64 { return low + h.rand.Uint64N(high-low+1) }

func (h *history) end() uint64 { return uint64(len(h.log)) }

func (h *history) add(kind raft.LogType, data []byte) {
	h.log = append(h.log, &raft.Log{Index: h.end() + 1, Term: h.term, Type: kind, Data: data})
}

// elect begins a term whose leader may lack uncommitted entries.
func (h *history) elect() {
	h.beginTerm(h.between(h.committed, h.between(h.committed, h.end())))
	h.add(raft.LogNoop, nil)
}

// beginTerm begins a term whose leader has the entries up to last.
func (h *history) beginTerm(last uint64) {
	h.term++
	h.log = slices.Clone(h.log[:last])
}

func (h *history) propose() {
	for range h.between(1, 8) {
		h.addMessage()
	}
}

func (h *history) addMessage() {
	h.add(raft.LogCommand, store.Encode(1, acceptCommand(h.end(), fmt.Sprintf("entry %d of term %d", h.end()+1, h.term))))
}

// commit lets the other members commit the leader's log and one more message.
func (h *history) commit() {
	h.addMessage()
	var entries []store.Entry
	for _, e := range h.log[h.committed:] {
		switch e.Type {
		case raft.LogCommand:
			entries = append(entries, store.Entry{Index: e.Index, Term: e.Term, Command: e.Data})
		case raft.LogConfiguration:
			entries = append(entries, store.Entry{Index: e.Index, Term: e.Term, Configuration: e.Data})
		}
	}
	if _, err := h.majority.Apply(entries); err != nil {
		h.t.Fatal(err)
	}
	snap, err := h.majority.Snapshot()
	if err != nil {
		h.t.Fatal(err)
	}
	defer snap.Close()
	var file bytes.Buffer
	if _, err := snap.WriteTo(&file); err != nil {
		h.t.Fatal(err)
	}
	h.committed, h.file = snap.Index, file.Bytes()
	h.snapshot = &raft.InstallSnapshotRequest{
		RPCHeader: leaderHeader, SnapshotVersion: 1, LastLogIndex: snap.Index, LastLogTerm: snap.Term, Size: snap.Size,
		Configuration: snap.Configuration, ConfigurationIndex: snap.ConfigurationIndex,
	}
	h.sent = append(h.sent, h.snapshotRequest(false))
}

func (h *history) entriesRequest(prev, last, commit uint64) request {
	req := raft.AppendEntriesRequest{
		RPCHeader: leaderHeader, Term: h.term, PrevLogEntry: prev, Entries: h.log[prev:last], LeaderCommitIndex: min(commit, last),
	}
	if prev > 0 {
		req.PrevLogTerm = h.log[prev-1].Term
	}
	return request{h.term, h.log[:last], func() (bool, uint64) {
		var resp raft.AppendEntriesResponse
		n := h.follower.node
		err := n.trans.AppendEntries("n1", n.trans.LocalAddr(), &req, &resp)
		return err == nil && resp.Success, resp.LastLog
	}}
}

func (h *history) snapshotRequest(breaks bool) request {
	req, file := *h.snapshot, h.file
	req.Term = h.term
	return request{h.term, h.log[:req.LastLogIndex], func() (bool, uint64) {
		var data io.Reader = bytes.NewReader(file)
		if breaks {
			data = io.MultiReader(bytes.NewReader(file[:len(file)/2]), iotest.ErrReader(io.ErrUnexpectedEOF))
		}
		var resp raft.InstallSnapshotResponse
		n := h.follower.node
		err := n.trans.InstallSnapshot("n1", n.trans.LocalAddr(), &req, &resp, data)
		return err == nil && resp.Success, 0
	}}
}

// send delivers a new request of the current leader.
func (h *history) send() {
	prev := h.between(0, min(uint64(len(h.promised))+1, h.committed))
	last := min(h.between(max(prev, 1), 2*h.end()), h.end())
	r := h.entriesRequest(prev, last, h.between(0, h.committed))
	if h.rand.IntN(3) == 0 {
		r = h.snapshotRequest(h.rand.IntN(4) == 0)
	}
	h.sent = append(h.sent, r)
	h.deliver(r)
}

// repeat delivers two recent requests at once.
func (h *history) repeat() {
	recent := h.sent[max(len(h.sent)-8, 0):]
	h.deliver(recent[h.rand.IntN(len(recent))], recent[h.rand.IntN(len(recent))])
}

func (h *history) deliver(requests ...request) (success bool, lastIndex uint64) {
	var wg sync.WaitGroup
	var mu sync.Mutex
	var accepted []request
	for _, r := range requests {
		wg.Go(func() {
			ok, last := r.deliver()
			mu.Lock()
			defer mu.Unlock()
			lastIndex = last
			if ok {
				accepted = append(accepted, r)
			}
		})
	}
	wg.Wait()
	slices.SortFunc(accepted, func(a, b request) int { return cmp.Compare(a.term, b.term) })
	for _, r := range accepted {
		if n := len(r.log); n > len(h.promised) || r.log[n-1] != h.promised[n-1] {
			h.promised = r.log
		}
	}
	h.check()
	return len(accepted) > 0, lastIndex
}

func (h *history) wait() { time.Sleep(time.Duration(h.between(0, 5000)) * time.Millisecond) }

func (h *history) restart() {
	if h.follower.node != nil {
		h.follower.stop()
	}
	if err := h.follower.try(); err != nil {
		h.t.Fatal(err)
	}
	// A node without data refuses Raft's connections, until a leader's note tells it its floor.
	if err := h.follower.node.dataGuard.applyNote(mesh.Link{}, note{floor: position{1, 1}}); err != nil {
		h.t.Fatal(err)
	}
}

// catchUp replicates as Raft does, from a compacted log. The follower must accept the whole log
// without the help of new commits.
func (h *history) catchUp() {
	first := h.between(2, h.committed+1)
	for tries, next := 0, h.end()+1; ; tries++ {
		if tries > 10*len(h.log) {
			h.t.Fatalf("the follower stays at %v; its Raft has the last index %d, and the leader %d", h.applied(), h.follower.node.raft.LastIndex(), h.end())
		}
		if next < first {
			if ok, _ := h.deliver(h.snapshotRequest(false)); ok {
				next = h.committed + 1
			}
			continue
		}
		last := min(next+2, h.end())
		switch ok, lastIndex := h.deliver(h.entriesRequest(next-1, last, h.committed)); {
		case !ok:
			next = max(min(next-1, lastIndex+1), 1)
		case last == h.end():
			return
		default:
			next = last + 1
		}
	}
}

// finish commits the leader's log, and checks that the follower reaches the same messages.
func (h *history) finish() {
	h.commit()
	h.catchUp()
	eventually(h.t, "the follower to apply all entries", func() bool { return h.applied().Index == h.committed })
	got := count(h.t, h.follower.store)
	if want := count(h.t, h.majority); !maps.Equal(got, want) {
		h.t.Errorf("messages = %v, want %v", got, want)
	}
}

func (h *history) applied() (p position) {
	p.Index, p.Term = h.follower.store.Applied()
	return p
}

// check verifies that the follower has applied only committed entries, and has all that it has acknowledged.
func (h *history) check() {
	h.t.Helper()
	applied := h.applied()
	if applied.Index > h.committed || applied.Index > 0 && applied.Term != h.log[applied.Index-1].Term {
		h.t.Fatalf("the follower has applied %v, which is not committed", applied)
	}
	for _, want := range h.promised {
		var got raft.Log
		err := h.follower.node.wal.GetLog(want.Index, &got)
		if err != nil && want.Index <= h.applied().Index {
			got, err = *h.log[want.Index-1], nil
		}
		if err != nil || got.Term != want.Term {
			h.t.Fatalf("acknowledged entry %d has term %d (error: %v), want %d", want.Index, got.Term, err, want.Term)
		}
	}
	if faults := h.follower.faults(); len(faults) > 0 {
		h.t.Fatal(faults)
	}
}
