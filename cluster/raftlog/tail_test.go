package raftlog

import (
	"errors"
	"log/slog"
	"math"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

func commandsAt(from, to uint64) (es []*raft.Log) {
	for i := from; i <= to; i++ {
		es = append(es, &raft.Log{Index: i, Term: 1, Type: raft.LogCommand, Data: []byte{byte(i)}})
	}
	return es
}

// The tail keeps new Raft log entries in memory until they are on disk. A new entry can be read
// at once, but tail.await blocks until the entry is on disk. Entries that arrive during one
// disk write are batched into the next write.
func TestTail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		writes, goOn := make(chan []*raft.Log, 1), make(chan error)
		tl := newTail(func(es []*raft.Log) error { writes <- es; return <-goOn })
		state := func(last, synced uint64) {
			t.Helper()
			if tl.last() != last || tl.synced() != synced {
				t.Errorf("last index = %d, synced index = %d; want %d and %d", tl.last(), tl.synced(), last, synced)
			}
		}
		state(0, math.MaxUint64)
		tl.add(commandsAt(5, 6))
		synctest.Wait()
		tl.add(commandsAt(7, 7))
		tl.add(commandsAt(8, 9))
		state(9, 4)
		var e raft.Log
		for i := uint64(3); i <= 11; i++ {
			if got := tl.get(i, &e); got != (i >= 5 && i <= 9) || got && e.Index != i {
				t.Errorf("get(%d) = %v, entry = %+v; want to find only entries 5 to 9", i, got, e)
			}
		}
		ended := make(chan uint64, 4)
		wait := func(name uint64, wait func() error) {
			if err := wait(); err != nil {
				t.Errorf("waiting for index %d: %v", name, err)
			}
			ended <- name
		}
		for _, i := range []uint64{4, 6, 7} {
			go wait(i, func() error { return tl.await(i) })
		}
		go wait(9, tl.settle)
		var all []uint64
		want := func(what string, indexes ...uint64) {
			t.Helper()
			for synctest.Wait(); len(ended) > 0; {
				all = append(all, <-ended)
			}
			if slices.Sort(all); !slices.Equal(all, indexes) {
				t.Errorf("%s: the waits for indexes %d have ended, want %d", what, all, indexes)
			}
		}
		want("during the first write", 4)
		if first := <-writes; len(first) != 2 {
			t.Errorf("entries in the first write = %d, want 2", len(first))
		}
		goOn <- nil
		want("during the second write", 4, 6)
		state(9, 6)
		if rest := <-writes; len(rest) != 3 || rest[0].Index != 7 {
			t.Errorf("entries in the second write = %d, want 3 starting at index 7", len(rest))
		}
		// tl.settle is already running, so it must not wait for this new entry.
		tl.add(commandsAt(10, 10))
		goOn <- nil
		want("during the third write", 4, 6, 7, 9)
		<-writes
		closed := make(chan struct{})
		go func() { tl.close(); close(closed) }()
		synctest.Wait()
		select {
		case <-closed:
			t.Error("tail.close returned before all entries were written")
		default:
		}
		goOn <- nil
		<-closed
		state(0, math.MaxUint64)
	})
}

// After a write has failed, every wait for an unwritten entry returns the error. This includes
// waits that begin later.
func TestTailThatCannotBeWritten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		broken := errors.New("broken")
		tl := newTail(func([]*raft.Log) error { return broken })
		tl.add(commandsAt(5, 6))
		got := make(chan error, 1)
		go func() { got <- tl.await(6) }()
		if err := <-got; !errors.Is(err, broken) {
			t.Errorf("await = %v, want the write error", err)
		}
		tl.add(commandsAt(7, 7))
		if err := tl.settle(); !errors.Is(err, broken) {
			t.Errorf("settle = %v, want the write error", err)
		}
		if err := tl.await(4); err != nil {
			t.Errorf("await an earlier entry: %v", err)
		}
		if tl.synced() != 4 {
			t.Errorf("synced index = %d, want 4", tl.synced())
		}
		tl.close()
	})
}

// StoreLogs normally waits until the whole log is on disk. It may return earlier only when the
// leader stores command entries.
func TestOnlyALeadersCommandsAreWrittenLate(t *testing.T) {
	hold, held := make(chan struct{}), make(chan struct{}, 1)
	sends := false
	l, err := Open(Options{
		Dir: t.TempDir(), SegmentBytes: 64 << 10, MaxBytes: 256 << 10, Fault: NewFault(nil), Log: slog.New(slog.DiscardHandler),
		Applied:    func() uint64 { return 0 },
		Replicates: func() bool { return sends },
		Held:       func(uint64, uint64) (uint64, bool) { return 0, false },
		Step: func(place string) {
			if place == BeforeAppend {
				select {
				case held <- struct{}{}:
				default:
				}
				<-hold
			}
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		close(hold)
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	}()
	limit := time.After(waitTimeout)
	// The helper "late" runs a log operation while disk writes are blocked. If want is true,
	// the operation must return anyway. Otherwise the operation must wait for the write.
	late := func(what string, want bool, do func() error) {
		t.Helper()
		done := make(chan error, 1)
		go func() { done <- do() }()
		goOn := hold
		if want {
			goOn = nil
		} else {
			select {
			case <-held:
			case <-limit:
				t.Fatalf("%s: no disk write was started", what)
			}
			select {
			case err := <-done:
				t.Fatalf("%s: returned before the disk write, with error %v", what, err)
			default:
			}
		}
		for { // the operation may need more than one disk write
			select {
			case goOn <- struct{}{}:
			case err := <-done:
				if err != nil {
					t.Fatalf("%s: %v", what, err)
				}
				return
			case <-limit:
				t.Fatalf("%s: timed out", what)
			}
		}
	}
	store := func(e raft.Log) func() error { return func() error { return l.StoreLogs([]*raft.Log{&e}) } }
	late("a follower's command", false, store(raft.Log{Index: 1, Term: 1, Data: []byte("a")}))
	sends = true
	late("a leader's first entry", false, store(raft.Log{Index: 2, Term: 2, Type: raft.LogNoop}))
	late("a leader's command", true, store(raft.Log{Index: 3, Term: 2, Data: []byte("b")}))
	var e raft.Log
	if err := l.GetLog(3, &e); err != nil || string(e.Data) != "b" {
		t.Errorf("data of entry 3 = %q, error = %v; want \"b\"", e.Data, err)
	}
	if last, err := l.LastIndex(); last != 3 || err != nil {
		t.Errorf("unexpected LastIndex = %d, %v", last, err)
	}
	late("a barrier", false, store(raft.Log{Index: 4, Term: 2, Type: raft.LogBarrier}))
	late("another command", true, store(raft.Log{Index: 5, Term: 2, Data: []byte("c")}))
	sends = false
	late("a follower's command after an unwritten entry", false, store(raft.Log{Index: 6, Term: 3, Data: []byte("d")}))
	sends = true
	late("a third command", true, store(raft.Log{Index: 7, Term: 4, Data: []byte("e")}))
	late("deleting an unwritten entry", false, func() error { return l.DeleteRange(6, 7) })
	if last, err := l.LastIndex(); last != 5 || err != nil {
		t.Errorf("unexpected LastIndex = %d, %v", last, err)
	}
}
