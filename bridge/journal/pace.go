package journal

import (
	"context"
	"runtime"
	"sync"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

const (
	// An import starts after importEvery, or when importBytes of steps wait: those of about
	// 1,400 messages. So a search never has much to import. At low traffic, most messages end
	// within one interval, and their rows are written only once.
	importEvery = time.Minute
	importBytes = 512 << 10
	// At thousands of messages a second, importBytes arrive within a message's life, and each row
	// would be written about three times. So while no search needs them, steps gather for
	// gatherFor longer. The first search waits for their import, and ends that for searchMemory.
	gatherFor    = 1500 * time.Millisecond
	searchMemory = time.Minute

	// Traffic is a burst if it exceeds ratePerProcessor, in messages per second, by more than
	// the messages of burstSlack. On two processors, that is a little above Alibaba Cloud's
	// quota. A burst ends at most burstMemory after its traffic.
	ratePerProcessor = 3000
	burstSlack       = 500 * time.Millisecond
	burstMemory      = 3 * time.Second

	// In a burst, the import pauses after each file for pauseFactor times the file's import
	// time. So it uses 5% of one processor. It does not pause if maxBacklog bytes wait.
	pauseFactor = 19
	firstPause  = 10 * time.Second // before the first file; about the pause after a full one
	maxBacklog  = 10 << 30
)

// A burstMeter tells whether the node accepts or sends so fast that the import must yield. It
// has one leaky bucket for each of the two.
type burstMeter struct {
	mu      sync.Mutex
	emptyAt [2]time.Time // guarded by mu
}

// add counts the messages of a batch. It stops at a full bucket, so that a flood costs no more
// decoding than normal traffic.
func (m *burstMeter) add(b *store.StepBatch) {
	now, each := time.Now(), time.Second/time.Duration(ratePerProcessor*max(runtime.GOMAXPROCS(0), 2))
	m.mu.Lock()
	defer m.mu.Unlock()
	for s, err := range b.All() {
		var at *time.Time
		switch {
		case err != nil: // the import reports it
			return
		case s.Kind == store.StepAccepted && s.Part == 0:
			at = &m.emptyAt[0]
		case s.Kind == store.StepCall:
			at = &m.emptyAt[1]
		default:
			continue
		}
		level := max(at.Sub(now), 0) + each
		if *at = now.Add(level); level >= burstMemory {
			return
		}
	}
}

// left returns how long the current burst lasts at least, or 0 if there is none.
func (m *burstMeter) left() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	return max(time.Until(m.emptyAt[0]), time.Until(m.emptyAt[1]), burstSlack) - burstSlack
}

// yield waits until the current burst is over, but not longer than limit.
func (m *burstMeter) yield(ctx context.Context, limit time.Duration) {
	for end := time.Now().Add(limit); ctx.Err() == nil; {
		pause := min(m.left(), time.Until(end))
		if pause <= 0 {
			return
		}
		state.Sleep(ctx, pause)
	}
}
