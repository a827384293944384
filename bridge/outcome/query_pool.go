package outcome

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

const (
	findParallel = 8  // maximum number of a resolver's jobs that ask, not counting the slow ones
	maxSlow      = 24 // further room in its pool, for slow jobs that have given up their place
	jobsPerPlace = 8  // limits all jobs of a pool, including those that wait for their commit

	// gatherFor is how long the resend of a batch's member waits for the others, so that they can share a call again.
	gatherFor = 500 * time.Millisecond
)

// A queryJob asks the provider, and adds the results to its findings.
type queryJob struct {
	subjects []any // its messages (store.Number), or its refused batch (store.AttemptID)
	// places is a semaphore that limits similar jobs. A job frees its place after slowQuery, unless
	// keepsPlace is set and reports true.
	places     chan struct{}
	keepsPlace func() bool
	ask        func(context.Context, *findings) error
}

// isStale reports whether a message has changed since it was read. A job checks that first, because a
// report or another query may have come while the job waited for its turn.
func (o *Outcomes) isStale(it *store.DueItem) (bool, error) {
	_, status, err := o.node.Store.Lookup(it.Number)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return true, nil
	case err != nil:
		return false, fmt.Errorf("message %s: %w", it.Number, err)
	}
	return status.Revision != it.Status.Revision, nil
}

// A queryPool runs a bounded number of queryJobs, and commits the findings of each without waiting for
// the others.
type queryPool struct {
	outcomes *Outcomes
	running  sync.WaitGroup
	// These channels are semaphores.
	jobs, queries, committing chan struct{}
	// If streamGap is set, the pool's reports force no write of the state file during a stream of submits.
	streamGap func() time.Duration

	mu   sync.Mutex
	next *sharedCommit // guarded by mu
}

// A sharedCommit collects the findings of several jobs.
type sharedCommit struct {
	findings
	owner chan struct{} // the job that fills it makes the commit
	done  chan struct{} // closed after the commit, also if it has failed
}

func newSharedCommit() *sharedCommit {
	return &sharedCommit{owner: make(chan struct{}, 1), done: make(chan struct{})}
}

// newQueryPool returns a pool with limits on all its jobs, and on those that ask, including the slow ones.
func newQueryPool(o *Outcomes, jobs, queries int) *queryPool {
	return &queryPool{
		outcomes: o, next: newSharedCommit(),
		jobs: make(chan struct{}, jobs), queries: make(chan struct{}, queries), committing: make(chan struct{}, 1),
	}
}

// start waits for a free place, and starts the job. It leaves out a job whose first subject is in a
// running job of any pool. The end of ctx ends the jobs, and so the wait.
func (p *queryPool) start(ctx context.Context, job queryJob) {
	asking := &p.outcomes.asking
	if _, busy := asking.Load(job.subjects[0]); busy || ctx.Err() != nil {
		return
	}
	p.jobs <- struct{}{}
	job.places <- struct{}{}
	p.queries <- struct{}{}
	// The subject is claimed only now, so that another pool can take it during the wait.
	if _, busy := asking.LoadOrStore(job.subjects[0], true); busy {
		<-p.queries
		<-job.places
		<-p.jobs
		return
	}
	for _, subject := range job.subjects[1:] {
		asking.Store(subject, true)
	}
	p.running.Go(func() {
		var f findings
		err := p.ask(ctx, job, &f)
		if err == nil {
			err = p.commit(ctx, &f)
		}
		if err != nil && ctx.Err() == nil {
			p.outcomes.node.Log.WarnContext(ctx, "cannot complete a status query", "err", err)
		}
		<-p.jobs
		if len(f.reports) > 0 && f.showsWithin > 0 { // Until then, a round would query the messages again.
			state.Sleep(ctx, f.showsWithin)
		}
		for _, subject := range job.subjects {
			asking.Delete(subject)
		}
	})
}

// ask runs the job's queries, and frees its place.
func (p *queryPool) ask(ctx context.Context, job queryJob, f *findings) error {
	freePlace := sync.OnceFunc(func() { <-job.places })
	timer := time.AfterFunc(slowQuery, func() {
		if job.keepsPlace == nil || !job.keepsPlace() {
			freePlace()
		}
	})
	err := job.ask(ctx, f)
	timer.Stop()
	freePlace()
	<-p.queries
	return err
}

// commit returns after the commit of f, and sets f.showsWithin. The jobs that end during a commit share the next one.
func (p *queryPool) commit(ctx context.Context, f *findings) error {
	p.mu.Lock()
	shared := p.next
	shared.add(f)
	gathers := f.resendsBatch && len(shared.found) < cap(p.jobs)
	p.mu.Unlock()
	defer func() { f.showsWithin = shared.showsWithin }()
	if gathers {
		select {
		case <-shared.done:
		case <-time.After(gatherFor):
		}
	}
	select {
	case <-shared.done:
		return nil
	case shared.owner <- struct{}{}:
		defer close(shared.done)
	}
	p.committing <- struct{}{}
	defer func() { <-p.committing }()
	p.mu.Lock()
	p.next = newSharedCommit()
	p.mu.Unlock()
	if p.streamGap != nil {
		shared.showsWithin = 2 * p.streamGap()
	}
	return p.outcomes.commitFindings(ctx, &shared.findings)
}

// wait returns when all jobs have ended.
func (p *queryPool) wait() { p.running.Wait() }
