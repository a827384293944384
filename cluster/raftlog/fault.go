package raftlog

import "sync"

// A Fault holds the node's first fatal error. Two kinds of errors are fatal:
//   - A committed command cannot be applied.
//   - A write to the Raft log or the state file fails.
//
// After a failed write, the file's content is unknown, so the node must stop. The Raft library
// does not stop it. The library only gives up the leadership, and later writes to the same file
// again.
type Fault struct {
	fatal func(error)
	ch    chan struct{} // closed by the first error

	mu  sync.Mutex
	err error // guarded by mu
}

// NewFault returns an empty Fault. The optional callback is called with the first error.
func NewFault(fatal func(error)) *Fault { return &Fault{fatal: fatal, ch: make(chan struct{})} }

// Fail records err unless an error is already recorded. It returns the recorded error.
func (f *Fault) Fail(err error) error {
	f.mu.Lock()
	if f.err != nil {
		defer f.mu.Unlock()
		return f.err
	}
	f.err = err
	close(f.ch)
	f.mu.Unlock()
	if f.fatal != nil {
		f.fatal(err)
	}
	return err
}

// Done returns a channel that is closed at the first error.
func (f *Fault) Done() <-chan struct{} { return f.ch }

// Get returns the first error, or nil.
func (f *Fault) Get() error {
	select {
	case <-f.ch:
		f.mu.Lock()
		defer f.mu.Unlock()
		return f.err
	default:
		return nil
	}
}
