package bridge

import (
	"context"
	"sync"

	"smppbridge/bridge/state"
)

// A job handles one request from an ESME. It reads this node's store and may commit a command.
type job struct {
	account string
	// If the job modifies a message, this field holds the message_id. Jobs for the same message
	// run in the order of their requests.
	changes string
	large   bool // true if the job needs more memory than usual
	// prepare, if set, runs after the store has caught up. It holds no worker, so it may wait.
	prepare func(ctx context.Context) error
	// run does the work and responds before ctx ends. A non-nil syncErr means that this node's
	// store could not catch up with the leader.
	run func(ctx context.Context, syncErr error)
}

// The type "workers" runs each job in its own goroutine. A job first waits until this node's
// store has caught up with the leader. Jobs that wait at the same time can share one request to
// the leader. After the wait, the number of concurrent jobs is limited, both per account and in
// total.
type workers struct {
	node       *state.Node
	running    chan struct{} // semaphore for jobs that read or commit
	perAccount int           // maximum number of running jobs per account
	ended      chan struct{} // closed when the node stops

	mu       sync.Mutex
	accounts map[string]*accountJobs // guarded by mu
}

// accountJobs limits the jobs of one account. Its three channels are semaphores.
type accountJobs struct {
	queued  chan struct{} // all unfinished jobs
	large   chan struct{} // large jobs
	running chan struct{} // jobs that read or commit

	// This map holds one channel per message_id, and is guarded by workers.mu. The channel is
	// closed when the last queued change to that message has finished.
	changes map[string]chan struct{}
}

func newWorkers(node *state.Node, total, perAccount int, ended chan struct{}) *workers {
	return &workers{node: node, running: make(chan struct{}, total), perAccount: perAccount, ended: ended, accounts: make(map[string]*accountJobs)}
}

// add starts a job. It blocks while the account has too many unfinished jobs (see
// operationsQueued and operationsLarge). It returns false if the node stops before the job can
// start.
func (w *workers) add(j *job) bool {
	a := w.account(j.account)
	if j.large && !w.acquire(a.large) {
		return false
	}
	if !w.acquire(a.queued) {
		return false
	}
	previous, done := w.queueChange(a, j.changes)
	w.node.Go(func(ctx context.Context) {
		w.execute(ctx, a, j, previous)
		done()
		if <-a.queued; j.large {
			<-a.large
		}
	})
	return true
}

// acquire takes a slot of a semaphore. It returns false if the node stops first.
func (w *workers) acquire(bound chan struct{}) bool {
	select {
	case bound <- struct{}{}:
		return true
	case <-w.ended:
		return false
	}
}

func (w *workers) account(name string) *accountJobs {
	w.mu.Lock()
	defer w.mu.Unlock()
	a := w.accounts[name]
	if a == nil {
		a = &accountJobs{
			queued:  make(chan struct{}, operationsQueued),
			large:   make(chan struct{}, operationsLarge),
			running: make(chan struct{}, w.perAccount),
			changes: make(map[string]chan struct{}),
		}
		w.accounts[name] = a
	}
	return a
}

// queueChange serializes the changes to one message. The returned channel is closed when the
// preceding change has finished. It is nil if there is no preceding change. The caller must
// call done() after its own change.
func (w *workers) queueChange(a *accountJobs, messageID string) (previous <-chan struct{}, done func()) {
	if messageID == "" {
		return nil, func() {}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	latest := make(chan struct{})
	if last, ok := a.changes[messageID]; ok {
		previous = last
	}
	a.changes[messageID] = latest
	return previous, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if a.changes[messageID] == latest {
			delete(a.changes, messageID)
		}
		close(latest)
	}
}

// execute runs a job. It first waits for this node's store to catch up with the leader. It also
// waits for any earlier job that changes the same message.
func (w *workers) execute(ctx context.Context, a *accountJobs, j *job, previous <-chan struct{}) {
	syncErr := w.node.CatchUp(ctx)
	if syncErr == nil && j.prepare != nil {
		syncErr = j.prepare(ctx)
	}
	if previous != nil {
		<-previous // bounded by the earlier job's timeout
	}
	if syncErr != nil {
		j.run(ctx, syncErr)
		return
	}
	for _, bound := range []chan struct{}{a.running, w.running} {
		select {
		case bound <- struct{}{}:
			defer func() { <-bound }()
		case <-ctx.Done():
			j.run(ctx, ctx.Err())
			return
		}
	}
	ctx, cancel := context.WithTimeout(ctx, state.AcceptTimeout)
	defer cancel()
	j.run(ctx, nil)
}
