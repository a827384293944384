package journal

import (
	"context"
	"sync"
	"time"
)

const (
	searchWait = 2 * time.Second        // maximum time that a search waits for the import of recent changes
	pollWait   = 250 * time.Millisecond // the same limit for a poll, which is a lookup that a script repeats often

	// pollBurst limits the CPU time that polls can use. Polls may start imports without a break
	// until the imports have run for about this long. After that, each import is followed by a
	// pause in which polls start no import.
	pollBurst = time.Second
)

// A catchUp imports recent message changes from log files into the journal before a read.
// Journal.Sync always finishes its current log file, even after a deadline. So the import runs
// in a goroutine, and the reader can stop waiting for it.
type catchUp struct {
	running sync.WaitGroup

	mu         sync.Mutex
	closed     bool      // guarded by mu
	pauseUntil time.Time // guarded by mu; each import by a poll adds pauseFactor times its duration
}

// wait starts an import, and reports whether it finished within the time limit.
func (c *catchUp) wait(ctx context.Context, j *Journal, limit time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	done := make(chan bool, 1)
	c.mu.Lock()
	if c.closed {
		done <- false
	} else {
		c.running.Go(func() { done <- j.Sync(ctx) == nil }) // catchUp.close waits for this goroutine
	}
	c.mu.Unlock()
	select {
	case ok := <-done:
		return ok
	case <-ctx.Done():
		return false
	}
}

// poll is like catchUp.wait, but limits the time spent on imports (see pollBurst). While the
// limit is exceeded, it returns false at once.
func (c *catchUp) poll(ctx context.Context, j *Journal) bool {
	if j.Backlog() == 0 {
		return true
	}
	began := time.Now()
	c.mu.Lock()
	paused := c.pauseUntil.Sub(began) > pauseFactor*pollBurst
	c.mu.Unlock()
	if paused {
		return false
	}
	ok := c.wait(ctx, j, pollWait)
	worked := time.Since(began)
	if worked >= pollWait {
		worked = pollBurst // the import is still running, so estimate its duration
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	pause := max(c.pauseUntil.Sub(began), 0) + pauseFactor*worked
	c.pauseUntil = began.Add(min(pause, 2*pauseFactor*pollBurst)) // concurrent polls each add a pause for the same import, so cap the total
	return ok
}

func (c *catchUp) close() {
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	c.running.Wait()
}
