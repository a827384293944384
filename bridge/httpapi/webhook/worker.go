package webhook

import (
	"context"
	"slices"
	"time"

	"smppbridge/bridge/feature/accountkey"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

const (
	// When serialAfter different events have failed in a row, the window has only one place.
	serialAfter = 3
	// After pauseAfter consecutive failures, the worker waits for failurePause after each
	// failed POST. Without the wait, a large backlog would keep the CPU busy, because a POST to
	// a closed port fails instantly.
	pauseAfter   = 100
	failurePause = 100 * time.Millisecond
	// logInterval is the minimum time between two warnings about one account.
	logInterval = time.Minute
)

// A worker posts events (receipts and incoming messages) to one account's webhook. The worker
// runs on the Raft leader. It reads the events from the account's outbox, a replicated queue.
// Other goroutines use only the worker's channels.
type worker struct {
	*Poster
	account string
	wake    chan struct{} // buffered signal to check the outbox
	results chan result

	queue       queue
	target      target
	running     int      // number of running POSTs
	retrying    int      // number of running POSTs that are retries
	received    []uint64 // sequence numbers of acknowledged events that are still in the outbox
	failures    int      // number of failures since the last success
	failedSeqs  []uint64 // events that failed since the last success (at most serialAfter)
	pausedUntil time.Time
	loggedAt    time.Time

	window    window
	busyUntil time.Time // the end of the receiver's Retry-After; a success does not shorten it
	// newFirst is set after such a pause, until a retry begins. Otherwise one event that always
	// gets a Retry-After could keep all others waiting.
	newFirst bool
}

// A result describes a finished POST.
type result struct {
	attempt *attempt
	failure *failure // nil for a 2xx response
	url     string
	ticket  ticket
	took    time.Duration
}

func newWorker(p *Poster, account string) *worker {
	return &worker{
		Poster: p, account: account, wake: make(chan struct{}, 1), results: make(chan result),
		queue: queue{node: p.node, account: account, taken: make(map[uint64]bool), turns: make(map[string]*turn)},
	}
}

// run posts events until ctx ends.
func (w *worker) run(ctx context.Context) {
	for ctx.Err() == nil {
		var due <-chan time.Time
		if at := w.startPosts(ctx); !at.IsZero() {
			due = time.After(time.Until(at))
		}
		w.removeReceived(ctx)
		select {
		case r := <-w.results:
			w.handleResults(ctx, r)
		case <-w.wake:
		case <-due:
		case <-ctx.Done():
		}
	}
	for w.running > 0 {
		w.handleResults(ctx, <-w.results)
	}
	// Remove the acknowledged events from the outbox, so that the next leader does not post
	// them again. The removal runs in the background to avoid delaying the leader change.
	w.node.Go(func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, state.ShutdownGrace)
		defer cancel()
		w.removeReceived(ctx)
	})
}

// startPosts starts POSTs until the concurrency limit is reached or no event is due. It returns
// the time at which the worker should wake up. A zero time means that no timer is needed.
func (w *worker) startPosts(ctx context.Context) (wakeAt time.Time) {
	most, now := w.loadTarget(), time.Now()
	for _, until := range [...]time.Time{w.busyUntil, w.pausedUntil} {
		if now.Before(until) {
			return until
		}
	}
	if w.running == 0 && now.Sub(w.window.movedAt) >= idleTime {
		w.window.size = firstWindow
	}
	size := min(w.window.size, most)
	if len(w.failedSeqs) == serialAfter {
		size, most = 1, min(most, firstWindow)
	}
	if w.running >= size && w.running < most {
		wakeAt = w.window.widen(w.running, now)
	}
	// A retry may hang until it times out. So retries get at most half of the window, and never
	// the only place for a new event.
	for w.running < most && (w.running < max(size, w.window.stalled) || w.running == w.retrying) {
		a, err := w.queue.next(w.running < size && w.retrying < max(size/2, 1), size > 1 && !w.newFirst)
		if err != nil {
			w.node.Log.ErrorContext(ctx, "read outbox", "system_id", w.account, "err", err)
			w.pausedUntil = time.Now().Add(state.IdleScanInterval)
			return w.pausedUntil
		}
		if a == nil {
			return w.queue.nextDue
		}
		w.start(ctx, a)
		wakeAt = now.Add(stallTime)
	}
	return wakeAt
}

func (w *worker) start(ctx context.Context, a *attempt) {
	w.running++
	w.retrying += min(a.failures, 1)
	w.newFirst = w.newFirst && a.failures == 0
	to, t, began := w.target, ticket{w.running, w.window.answers}, time.Now()
	w.window.movedAt = began
	go func() { // worker.run receives every result, so this goroutine ends
		f := w.post(ctx, to, &a.entry)
		w.results <- result{a, f, to.url, t, time.Since(began)}
	}()
}

// loadTarget reads the account's webhook URL and signing keys. It returns the maximum number of
// concurrent POSTs. After a change of the URL, failed events are retried at once. The old URL
// probably caused those failures.
func (w *worker) loadTarget() (most int) {
	a, keys := w.policy.Load().Accounts[w.account], accountkey.Valid(w.node.Store, w.account, w.node.Now())
	if a == nil || a.Webhook == "" || len(keys) == 0 {
		return 0
	}
	if a.Webhook != w.target.url {
		w.queue.endBackoffs()
		w.window, w.busyUntil = window{size: firstWindow, answers: w.window.answers, movedAt: time.Now()}, time.Time{}
	}
	w.target = target{a.Webhook, keys}
	return a.Session.DeliverWindow
}

// handleResults handles r and any other results that are ready. This batching lets one Raft
// command remove many acknowledged events from the outbox.
func (w *worker) handleResults(ctx context.Context, r result) {
	for {
		w.running--
		w.retrying -= min(r.attempt.failures, 1)
		w.adapt(r)
		if r.failure == nil {
			w.noteSuccess(&r.attempt.entry)
		} else if ctx.Err() == nil {
			w.noteFailure(r.attempt, r.failure)
		}
		select {
		case r = <-w.results:
		default:
			return
		}
	}
}

// adapt sets the window and the pause from the way in which the receiver has answered.
func (w *worker) adapt(r result) {
	now := time.Now()
	w.window.movedAt, w.window.stalled = now, 0
	switch f := r.failure; {
	case r.url != w.target.url: // the answer of a former receiver
	case f == nil:
		w.window.answered(r.ticket, r.took)
	case f.reason == resultTimeout:
		w.window.size = max(min(w.window.size, r.ticket.running)/2, 1)
	case f.busy && now.Add(f.retryAfter).After(w.busyUntil):
		w.busyUntil, w.newFirst, w.window.size = now.Add(f.retryAfter), true, min(w.window.size, firstWindow)
	}
}

func (w *worker) noteSuccess(entry *store.Receipt) {
	w.received = append(w.received, entry.Seq)
	w.queue.endTurn(entry)
	w.failures, w.failedSeqs, w.pausedUntil = 0, nil, time.Time{}
	w.metrics.posts.WithLabelValues(resultReceived).Inc()
	w.metrics.lag.Observe(w.age(entry).Seconds())
}

func (w *worker) noteFailure(a *attempt, f *failure) {
	w.queue.retryLater(a, f.retryAfter)
	if len(w.failedSeqs) < serialAfter && !slices.Contains(w.failedSeqs, a.entry.Seq) {
		w.failedSeqs = append(w.failedSeqs, a.entry.Seq)
	}
	if w.failures++; w.failures >= pauseAfter {
		w.pausedUntil = time.Now().Add(failurePause)
	}
	w.metrics.posts.WithLabelValues(f.reason).Inc()
	w.tally.Add(refusal.Event{Account: w.account, Operation: refusal.OpWebhook, Reason: f.reason, Detail: f.detail, At: w.node.Now()})
	if time.Since(w.loggedAt) >= logInterval {
		w.loggedAt = time.Now()
		w.node.Log.Warn("webhook failed; the event will be posted again", "system_id", w.account, "err", f.detail)
	}
}

// removeReceived removes acknowledged events from the outbox. If the node crashes before the
// commit, the next leader posts these events again with the same ids.
func (w *worker) removeReceived(ctx context.Context) {
	if len(w.received) == 0 {
		return
	}
	cmd := &store.Delivered{Account: w.account, Seqs: w.received, Node: w.node.ID}
	if _, err := w.node.Commit(ctx, cmd); err != nil {
		return // Commit fails only after ctx has ended
	}
	w.queue.release(ctx, w.received)
	w.received = nil
}
