package accept

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"smppbridge/bridge/session"
)

// defaultQueue is the default size of the queue in bytes. While the queue is full, the node
// stops reading from sessions. TCP flow control then slows down the ESMEs.
const defaultQueue = 64 << 20

// Reasons why a submission is refused while it waits.
var (
	errNoRoom  = errors.New("timed out waiting for room in the node's queue")
	errStalled = errors.New("timed out waiting for a commit")
)

// queue holds the submissions of all sessions from the policy check until the response. Its
// memory is bounded.
//
// If there is no room, a submission blocks the goroutine that reads its session. Blocked
// readers are admitted in order of arrival, with one submission each, so a flooding session
// cannot starve the others. A reader is blocked for at most state.AcceptTimeout. Its submission
// is then refused without being proposed.
type queue struct {
	limit  int64
	octets atomic.Int64 // bytes in use; writers must hold mu
	length atomic.Int64 // copy of waiting.length that can be read without mu
	gates  sync.Map     // system_id -> chan struct{} with capacity 1; see add

	mu      sync.Mutex
	waiting fairQueue        // guarded by mu; submissions that are in no group yet
	blocked []*blockedReader // guarded by mu; in order of arrival
	closed  bool             // guarded by mu
}

// A blockedReader is a session's reader goroutine that waits for space in the queue.
type blockedReader struct {
	octets int64
	room   chan error // capacity 1: receives nil when there is room, or an error when the queue closes
}

func newQueue(limit int64) *queue {
	if limit <= 0 {
		limit = defaultQueue
	}
	return &queue{limit: limit}
}

// add puts s into the queue. If the queue is full, add waits for space, up to the given
// timeout.
//
// An account can have a thousand concurrent requests without a session. Only one of them at a
// time becomes a blocked reader, so that they cannot starve other accounts.
func (q *queue) add(s *submission, patience time.Duration) error {
	if s.direct == nil {
		return q.addOrBlock(s, patience)
	}
	if err := q.addOrBlock(s, 0); !errors.Is(err, errNoRoom) {
		return err
	}
	deadline := time.Now().Add(patience)
	entry, _ := q.gates.LoadOrStore(s.account.SystemID, make(chan struct{}, 1))
	gate := entry.(chan struct{})
	gate <- struct{}{} // needs no timeout, because the earlier requests have earlier deadlines
	defer func() { <-gate }()
	return q.addOrBlock(s, time.Until(deadline))
}

// addOrBlock puts s into the queue. If necessary, it waits as a blocked reader.
func (q *queue) addOrBlock(s *submission, patience time.Duration) error {
	q.mu.Lock()
	switch {
	case q.closed:
		q.mu.Unlock()
		return session.ErrStopping
	case len(q.blocked) == 0 && q.fits(s.octets):
		q.push(s)
		q.mu.Unlock()
		return nil
	case patience <= 0:
		q.mu.Unlock()
		return errNoRoom
	}
	r := &blockedReader{octets: s.octets, room: make(chan error, 1)}
	q.blocked = append(q.blocked, r)
	q.mu.Unlock()
	if err := q.awaitRoom(r, patience); err != nil {
		return err
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.octets.Add(-s.octets) // undo the reservation, because q.push adds these bytes again
	if q.closed {
		return session.ErrStopping
	}
	q.push(s)
	return nil
}

// awaitRoom waits until memory has been reserved for r.
func (q *queue) awaitRoom(r *blockedReader, patience time.Duration) error {
	timer := time.NewTimer(patience)
	defer timer.Stop()
	select {
	case err := <-r.room:
		return err
	case <-timer.C:
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if i := slices.Index(q.blocked, r); i >= 0 {
		q.blocked = slices.Delete(q.blocked, i, i+1)
		q.admitBlocked() // the next submissions may be small enough to fit
		return errNoRoom
	}
	return <-r.room // r was admitted or refused just as the timer fired
}

// fits reports whether there is room. A submission that is larger than the whole queue fits when the queue is
// empty.
func (q *queue) fits(octets int64) bool {
	held := q.octets.Load()
	return held == 0 || held+octets <= q.limit
}

// push puts s into the queue. The caller must hold q.mu.
func (q *queue) push(s *submission) {
	q.octets.Add(s.octets)
	q.waiting.add(s)
	q.length.Store(int64(q.waiting.length))
}

// admitBlocked reserves free space for blocked readers, in order of arrival. The caller must
// hold q.mu.
func (q *queue) admitBlocked() {
	n := 0
	for n < len(q.blocked) && q.fits(q.blocked[n].octets) {
		q.octets.Add(q.blocked[n].octets)
		q.blocked[n].room <- nil
		n++
	}
	q.blocked = slices.Delete(q.blocked, 0, n)
}

// addAgain puts a submission back into the queue, possibly with a new size. It ignores the size
// limit. Waiting would deadlock, because the caller itself frees the space later.
func (q *queue) addAgain(s *submission) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.octets.Add(s.octets)
	q.waiting.putBack(s)
	q.length.Store(int64(q.waiting.length))
}

// begin records that a group is in flight.
func (q *queue) begin(group []*submission) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting.begin(group)
}

// finish records that a group has been answered. It reports whether another group can be formed.
func (q *queue) finish(group []*submission) (more bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting.finish(group)
	return q.waiting.anyReady()
}

// release frees the memory of submissions that have been answered.
func (q *queue) release(octets int64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.octets.Add(-octets)
	q.admitBlocked()
}

// takeGroup removes the next group from the queue. The result "late" holds submissions that
// arrived before cutoff. The result "more" is true if another group can be formed.
func (q *queue) takeGroup(cutoff time.Time) (group, late []*submission, more bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	group, late = q.waiting.takeGroup(cutoff)
	q.length.Store(int64(q.waiting.length))
	return group, late, q.waiting.anyReady()
}

// takeOverdue removes the submissions that came before the cutoff.
func (q *queue) takeOverdue(cutoff time.Time) []*submission {
	q.mu.Lock()
	defer q.mu.Unlock()
	late := q.waiting.takeOverdue(cutoff)
	q.length.Store(int64(q.waiting.length))
	return late
}

// close refuses all further submissions, and returns the submissions that are still queued.
func (q *queue) close() []*submission {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
	for _, r := range q.blocked {
		r.room <- session.ErrStopping
	}
	q.blocked = nil
	q.length.Store(0)
	return q.waiting.takeAll()
}

// percentFull returns the queue's memory use as a percentage from 0 to 100.
func (q *queue) percentFull() int { return int(min(100, q.octets.Load()*100/q.limit)) }
