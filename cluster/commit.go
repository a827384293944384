package cluster

import (
	"fmt"
	"time"

	"smppbridge/store"
)

const (
	// In this file, to commit means to write applied Raft entries to the state file. commitGap
	// is the minimum time between two commits. It does not apply while a caller is waiting for
	// a commit. Without the gap, a busy node would commit every few milliseconds, at two disk
	// syncs each.
	commitGap = 20 * time.Millisecond

	// A small commit costs almost as much CPU time as a large one, so small commits wait
	// longer. A commit is small if its entries total at most smallCommitBytes. Its gap is
	// gapPerEntry times the number of entries, clamped between commitGap and maxCommitGap.
	gapPerEntry      = 8 * time.Millisecond
	maxCommitGap     = 70 * time.Millisecond
	smallCommitBytes = 16 << 10

	// maxStagedBytes limits the total size of the commands in one commit. This keeps commits
	// short.
	maxStagedBytes = 1 << 20
)

// commit writes all applied changes to the state file.
func (f *fsm) commit() error {
	if err := f.fault.Get(); err != nil {
		return err
	}
	defer f.lockStore()()
	if f.pending.Load() == 0 {
		return nil
	}
	begin := time.Now()
	f.commitBegan.Store(&begin)
	defer f.commitBegan.Store(nil)
	f.stream.beginCommit()
	defer f.stream.endCommit()
	f.step(stepCommit)
	was, _ := f.store.Applied()
	if err := f.store.Commit(); err != nil {
		return f.fault.Fail(fmt.Errorf("state file: %w", err))
	}
	f.size.Store(0)
	f.pending.Store(0)
	if now, _ := f.store.Applied(); now != was {
		f.committed.Store(new(time.Now()))
		f.commits.Add(1)
		f.applyTime.Add(int64(time.Since(begin)))
		f.progress.wake()
	}
	return nil
}

// stuck returns how long the current commit has been running, or 0 if there is none.
func (f *fsm) stuck() time.Duration {
	if begin := f.commitBegan.Load(); begin != nil {
		return time.Since(*begin)
	}
	return 0
}

// commitLoop commits the entries that ApplyBatch left uncommitted, until stop is closed. It
// pauses between two commits, unless a caller is waiting.
func (f *fsm) commitLoop(stop <-chan struct{}) {
	gap := time.NewTimer(0)
	defer gap.Stop()
	for {
		select {
		case <-f.staged:
		case <-stop:
			return
		}
		for left := f.gapLeft(); left > 0 && f.progress.waiting.Load() == 0; left = f.gapLeft() {
			// Wake up at least once per commitGap, because a new entry can shorten the wait.
			gap.Reset(min(left, commitGap))
			select {
			case <-gap.C:
			case <-f.progress.trigger:
			case <-stop:
				return
			}
		}
		if f.commit() != nil {
			return
		}
	}
}

// gapLeft returns the time until the next commit is due.
func (f *fsm) gapLeft() time.Duration {
	if last := f.committed.Load(); last != nil {
		return f.gap() - time.Since(*last)
	}
	return 0
}

// gap returns the time between the last commit and the next. This time depends on the number
// and size of the uncommitted entries, and is longer during a stream.
func (f *fsm) gap() time.Duration {
	if f.size.Load() > smallCommitBytes || store.ResponsesMayWait(f.store) {
		return commitGap
	}
	if gap := f.stream.gap(); gap > 0 {
		return gap
	}
	return min(max(time.Duration(f.pending.Load())*gapPerEntry, commitGap), maxCommitGap)
}
