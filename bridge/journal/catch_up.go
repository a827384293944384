package journal

import (
	"context"
	"sync"
	"time"
)

const (
	// searchWait is how long a search waits for recent message changes to be imported into the
	// journal.
	searchWait = 2 * time.Second
	// On a busy node, a search for a phone or an id waits only briefWait, provided that the
	// journal is less than searchWait behind. A person waits for that answer.
	briefWait = 100 * time.Millisecond
	// A node is busy if busyBytes of steps wait. Fewer are imported within milliseconds.
	busyBytes = importBytes / 4
	// No search waits for more than maxAwaited bytes of steps, whose import takes seconds.
	maxAwaited = 64 << 20
	// pollWait is how long a poll waits for that import. A poll is a lookup that a script
	// repeats often.
	pollWait = 250 * time.Millisecond

	// pollBurst limits the CPU time that polls can use. At first, every poll may start an
	// import. When these imports have run for about pollBurst in total, polls must pause
	// between imports.
	pollBurst = time.Second
)

// A catchUp brings the journal up to date before a read. It calls Journal.Sync, which imports
// log files of recent message changes. Sync always finishes the current file, even after a
// deadline. Sync therefore runs in a goroutine, so that the reader can stop waiting.
type catchUp struct {
	running sync.WaitGroup

	mu      sync.Mutex
	closed  bool      // guarded by mu
	lastUse time.Time // when a search last asked for an import; guarded by mu
	// Each import that a poll starts advances pauseUntil by pauseFactor times the import's
	// duration. The field is guarded by mu.
	pauseUntil time.Time
}

// inUse reports whether a search has recently asked for an import.
func (c *catchUp) inUse() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Since(c.lastUse) < searchMemory
}

// await prepares a search, and reports whether the journal has caught up.
func (c *catchUp) await(ctx context.Context, j *Journal, personal bool) bool {
	switch size, _ := j.steps.waiting(j.progress.record.Load().File); {
	case size > maxAwaited:
		return false
	case personal && size >= busyBytes && c.keptUp(j):
		return c.wait(ctx, j, briefWait)
	}
	return c.wait(ctx, j, searchWait)
}

// keptUp reports whether the import is close enough behind for an answer after briefWait.
func (c *catchUp) keptUp(j *Journal) bool {
	return c.inUse() && j.behind() < (searchWait-briefWait).Seconds()
}

// behind returns the age of the oldest step that waits for its import, in seconds. It returns 0
// if none waits.
func (j *Journal) behind() float64 {
	p := j.progress.record.Load()
	_, first := j.steps.waiting(p.File)
	if first == 0 {
		return 0
	}
	if first < 0 {
		first = j.Pending().From.UnixMilli()
	}
	return float64(max(j.cfg.Now().UnixMilli()-first, 1)) / 1000
}

// wait starts an import, and reports whether the import finished within the time limit.
func (c *catchUp) wait(ctx context.Context, j *Journal, limit time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	done := make(chan bool, 1)
	c.mu.Lock()
	c.lastUse = time.Now()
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

// poll is like catchUp.wait, but limits the time spent on imports (see pollBurst). While that
// limit is exceeded, poll returns false at once.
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
	// Cap the pause, because several concurrent polls can add time for the same import.
	c.pauseUntil = began.Add(min(pause, 2*pauseFactor*pollBurst))
	return ok
}

func (c *catchUp) close() {
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	c.running.Wait()
}
