package raftlog

import (
	"sync"
	"time"
)

const (
	repeatInterval = time.Minute // minimum time between log lines about the same event and peer
	maxRepeatKeys  = 256
)

// The repeats type suppresses duplicate log lines. Without it, Raft would log failed heartbeats
// and elections several times a second.
type repeats struct {
	mu   sync.Mutex
	seen map[string]repeat // at most maxRepeatKeys entries (guarded by mu)
}

type repeat struct {
	logged     time.Time
	suppressed int
}

// allow reports whether the line should be logged now. It also returns the number of suppressed
// repetitions.
func (r *repeats) allow(msg string, args []any) (suppressed int, due bool) {
	key := msg
	for i := 0; i+1 < len(args); i += 2 {
		switch raftKey(args[i]) {
		case "peer", "target", "from", "server_id":
			key += " " + raftValue(args[i+1])
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	last, known := r.seen[key]
	if known && time.Since(last.logged) < repeatInterval {
		last.suppressed++
		r.seen[key] = last
		return 0, false
	}
	if r.seen == nil || !known && len(r.seen) >= maxRepeatKeys {
		r.seen = make(map[string]repeat)
	}
	r.seen[key] = repeat{logged: time.Now()}
	return last.suppressed, true
}
