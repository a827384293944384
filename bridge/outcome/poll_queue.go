package outcome

import (
	"slices"
	"sync"
)

// A pollQueue starts one lane's queries on a route with few places, in order and in the background.
// If the poller itself waited for these places, it would delay the other routes.
type pollQueue struct {
	running sync.WaitGroup

	mu      sync.Mutex
	waiting []queuedPoll // guarded by mu; a goroutine runs while it is not empty
}

type queuedPoll struct {
	key   queryKey
	start func()
}

// accepts reports whether the queue is shorter than limit, and does not have the query yet.
func (q *pollQueue) accepts(key queryKey, limit int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	isSame := func(p queuedPoll) bool { return p.key == key }
	return len(q.waiting) < limit && !slices.ContainsFunc(q.waiting, isSame)
}

func (q *pollQueue) add(p queuedPoll) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting = append(q.waiting, p)
	if len(q.waiting) == 1 {
		q.running.Go(q.drain)
	}
}

func (q *pollQueue) drain() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.waiting) > 0 {
		next := q.waiting[0]
		q.mu.Unlock()
		next.start()
		q.mu.Lock()
		q.waiting = slices.Delete(q.waiting, 0, 1)
	}
}
