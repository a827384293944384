package bridge

import (
	"context"
	"sync"

	"smppbridge/bridge/state"
)

// A job handles one request from an ESME. It reads this node's store and may commit a command.
type job struct {
	account string
	changes string // message_id of the message to change, or ""; jobs with the same value run in request order
	large   bool   // true if the job needs more memory than usual
	// run does the work and responds before ctx ends. Its error argument is non-nil if this
	// node's store could not catch up with the leader.
	run func(ctx context.Context, syncErr error)
}

// workers runs jobs. Each job first waits until this node's store has caught up with the
// leader. The jobs wait in parallel, each in its own goroutine, so that they can share one
// request to the leader. Only a limited number of jobs may then run at once, per account and in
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

	changes map[string]chan struct{} // guarded by workers.mu; per message_id, closed when the newest job that changes the message ends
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

// execute waits until this node's store has caught up and the previous change to the message
// has finished. Then it runs the job.
func (w *workers) execute(ctx context.Context, a *accountJobs, j *job, previous <-chan struct{}) {
	syncErr := w.node.CatchUp(ctx)
	if previous != nil {
		<-previous // this wait is bounded, because each job has a timeout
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
