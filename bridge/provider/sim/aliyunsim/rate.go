package aliyunsim

import (
	"sync"
	"time"
)

// The type rates counts an account's API calls in the current second.
type rates struct {
	mu      sync.Mutex
	seconds map[string]*second // by API action (guarded by mu)
}

type second struct {
	at    int64
	count int
}

// take counts an API call. If the limit is already reached, take returns false and the time
// until the next second begins.
func (r *rates) take(action string, limit int, now time.Time) (left time.Duration, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	w := r.seconds[action]
	if w == nil {
		w = &second{}
		if r.seconds == nil {
			r.seconds = map[string]*second{}
		}
		r.seconds[action] = w
	}
	if now.Unix() > w.at {
		w.at, w.count = now.Unix(), 0
	}
	if w.count >= limit {
		return time.Second - time.Duration(now.Nanosecond()), false
	}
	w.count++
	return 0, true
}
