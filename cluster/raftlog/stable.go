package raftlog

import (
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

// Set implements raft.StableStore: it writes the node's votes.
func (l *Log) Set(key, value []byte) error {
	return l.writeStable(func() error { return l.WAL.Set(key, value) })
}

// SetUint64 implements raft.StableStore: it writes the node's term.
func (l *Log) SetUint64(key []byte, value uint64) error {
	return l.writeStable(func() error { return l.WAL.SetUint64(key, value) })
}

func (l *Log) writeStable(write func() error) error {
	if err := l.opts.Fault.Get(); err != nil {
		return err
	}
	began := time.Now()
	l.opts.Step("stable")
	if err := write(); err != nil {
		return l.opts.Fault.Fail(fmt.Errorf("write raft's stable store: %w", err))
	}
	l.syncs.note(began, syncsPerStableWrite)
	return nil
}

// A runningStable is the stable store for a running Raft instance. It hides any error from
// writing the term. Raft would panic on such an error, and the process would die before
// answering its SMPP clients.
//
// The error is recorded in Options.Fault, and the node soon stops Raft. In the meantime, Raft
// uses a term that is not on disk. This is safe, because Set and StoreLogs always fail after
// the error. The node can therefore neither vote nor acknowledge entries in that term.
type runningStable struct{ *Log }

// StableStore returns the stable store to pass to raft.NewRaft. While Raft is not running, use
// the Log directly.
func (l *Log) StableStore() raft.StableStore { return runningStable{l} }

// SetUint64 implements raft.StableStore.
func (s runningStable) SetUint64(key []byte, value uint64) error {
	_ = s.Log.SetUint64(key, value) // The error is not lost: Log.SetUint64 records it in Options.Fault.
	return nil
}
