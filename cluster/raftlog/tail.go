package raftlog

import (
	"math"
	"sync"

	"github.com/hashicorp/raft"
)

// A tail buffers the leader's newest log entries until they are on its disk.
//
// Without a tail, a leader would sync each entry before sending it. The sync times of the
// leader and the followers would add up. With a tail, all disks write in parallel (Raft
// dissertation, 10.2.1).
//
// Raft assumes that an entry is on the leader's disk as soon as StoreLogs returns. That is not
// true for an entry in the tail, so two extra rules apply:
//
//   - The leader does not apply the entry. No result of Propose or Sync can depend on it.
//   - The leader does not tell any follower that the entry is committed.
//
// As in plain Raft, an entry therefore takes effect only when a majority has it on disk. A
// crash of the leader loses only entries that had no effect.
//
// Only command entries on a leader use the tail. For any other entry, StoreLogs waits until that
// entry and all earlier ones are on disk. This includes the first entry of each term, which a
// new leader must commit before anything else (dissertation, 3.6.2). Elections treat the tail
// as part of the log, because a running process does not lose it.
//
// The tail is short, because the node gives Raft only a few batches of commands at a time.
type tail struct {
	write func([]*raft.Log) error
	ended chan struct{} // closed when run has ended

	mu      sync.Mutex
	entries []*raft.Log // entries with consecutive indexes, guarded by mu
	err     error       // the error of a failed write, guarded by mu
	closed  bool        // guarded by mu
	added   sync.Cond   // uses mu; signalled when entries are added
	written sync.Cond   // uses mu; signalled after each write
}

// newTail returns a tail and starts its goroutine. tail.close ends the goroutine.
func newTail(write func([]*raft.Log) error) *tail {
	t := &tail{write: write, ended: make(chan struct{})}
	t.added.L, t.written.L = &t.mu, &t.mu
	go t.run()
	return t
}

// run writes all waiting entries in batches, until close is called or a write fails.
func (t *tail) run() {
	defer close(t.ended)
	t.mu.Lock()
	defer t.mu.Unlock()
	for {
		for len(t.entries) == 0 && !t.closed {
			t.added.Wait()
		}
		if len(t.entries) == 0 {
			return
		}
		es := t.entries
		t.mu.Unlock()
		err := t.write(es)
		t.mu.Lock()
		t.written.Broadcast()
		if err != nil {
			t.err = err
			return
		}
		if t.entries = t.entries[len(es):]; len(t.entries) == 0 {
			t.entries = nil
		}
	}
}

// close returns when all entries have been written, or a write has failed.
func (t *tail) close() {
	t.mu.Lock()
	t.closed = true
	t.added.Signal()
	t.mu.Unlock()
	<-t.ended
}

func (t *tail) add(es []*raft.Log) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.entries = append(t.entries, es...)
	t.added.Signal()
}

// get copies the entry with the given index to *out. It returns false if the entry is not in
// the tail.
func (t *tail) get(index uint64, out *raft.Log) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.entries) == 0 || index < t.entries[0].Index || index > t.entries[len(t.entries)-1].Index {
		return false
	}
	*out = *t.entries[index-t.entries[0].Index]
	return true
}

// last returns the index of the last entry, or 0 if the tail is empty.
func (t *tail) last() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.lastLocked()
}

func (t *tail) lastLocked() uint64 {
	if len(t.entries) == 0 {
		return 0
	}
	return t.entries[len(t.entries)-1].Index
}

// synced returns the index up to which the log is on disk, or math.MaxUint64 if the tail is
// empty.
func (t *tail) synced() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.entries) == 0 {
		return math.MaxUint64
	}
	return t.entries[0].Index - 1
}

// await waits until all entries up to index are on disk. It returns an error if a write has
// failed.
func (t *tail) await(index uint64) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.awaitLocked(index)
}

// settle waits until all entries currently in the tail are on disk.
func (t *tail) settle() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.awaitLocked(t.lastLocked())
}

func (t *tail) awaitLocked(index uint64) error {
	for len(t.entries) > 0 && t.entries[0].Index <= index {
		if t.err != nil {
			return t.err
		}
		t.written.Wait()
	}
	return nil
}
