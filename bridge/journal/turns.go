package journal

import (
	"context"
	"runtime"
	"time"

	"github.com/ncruces/go-sqlite3"
)

const (
	// maxBulkReaders is the part of maxReaders that searches without a phone or an id, counts and
	// exports can use.
	maxBulkReaders = 16

	// The read of a day needs no turn at first. So a lookup in an index never waits, and neither
	// does a count from a day's sums.
	personalGrace = 100 * time.Millisecond
	bulkGrace     = 2 * time.Millisecond

	turnLength = 10 * time.Millisecond
	clockEvery = 32 // calls of turn.Err between two looks at the clock
)

// turns shares the processors among long reads. If there are several, one stays free for messages.
type turns struct {
	processors  chan struct{} // has one element for each running turn
	bulkReaders chan struct{} // semaphore that enforces maxBulkReaders
}

func newTurns() turns {
	return turns{make(chan struct{}, max(runtime.GOMAXPROCS(0)-1, 1)), make(chan struct{}, maxBulkReaders)}
}

// readInTurns is like Read, but the callback's statements pause while other long reads have their
// turns. A read is bulk unless it looks for one phone or id.
func (j *Journal) readInTurns(ctx context.Context, d Day, bulk bool, read func(*sqlite3.Conn) error) error {
	grace := personalGrace
	if bulk {
		select {
		case j.turns.bulkReaders <- struct{}{}:
			defer func() { <-j.turns.bulkReaders }()
		case <-ctx.Done():
			return ctx.Err()
		}
		grace = bulkGrace
	}
	// A turn begins only inside Read. Its holder therefore never waits for a day's lock.
	return j.Read(ctx, d, func(conn *sqlite3.Conn) error {
		t := &turn{Context: ctx, processors: j.turns.processors, end: time.Now().Add(grace)}
		defer t.release()
		conn.SetInterrupt(t)
		return read(conn)
	})
}

// A turn is the interrupt context of one connection. SQLite's progress handler calls Err all
// through a statement, and offers no other place to pause one.
type turn struct {
	context.Context
	processors chan struct{}
	held       bool
	end        time.Time // when the grace or the current turn is over
	calls      int
}

// Err waits for the next turn if the current one is over. A channel serves its waiters in order.
func (t *turn) Err() error {
	if t.calls++; t.calls%clockEvery == 0 && time.Now().After(t.end) {
		t.release()
		select {
		case t.processors <- struct{}{}:
			t.held, t.end = true, time.Now().Add(turnLength)
		case <-t.Done():
		}
	}
	return t.Context.Err()
}

func (t *turn) release() {
	if t.held {
		<-t.processors
		t.held = false
	}
}
