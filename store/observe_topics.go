package store

// A Topic is a kind of change that can be watched.
type Topic uint8

// The topics.
const (
	WatchSend   Topic = 1 // a message was queued for sending, now or later
	WatchOutbox Topic = 2 // a receipt was queued for an account
	WatchPolicy Topic = 3 // a new version of the policy is in force
	// WatchResolve signals that the provider must be asked about an API call with an unknown
	// outcome.
	WatchResolve  Topic = 4
	WatchOutcome  Topic = 5 // the outcome of a message or API call was recorded
	WatchRegistry Topic = 6 // the store's general key-value table changed
)

type watcher struct {
	topic Topic
	c     chan struct{}
}

// Watch returns a channel that is signalled after every Apply or Restore that affects the
// topic. Pending signals are merged into one. Each call creates a separate channel. Call cancel
// to stop watching.
func (s *Store) Watch(t Topic) (c <-chan struct{}, cancel func()) {
	w := &watcher{topic: t, c: make(chan struct{}, 1)}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.watchers[w] = struct{}{}
	return w.c, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.watchers, w)
	}
}

// wake signals the watchers of all topics in the bit mask. The caller must hold s.mu.
func (s *Store) wake(topics uint16) {
	if topics == 0 {
		return
	}
	for w := range s.watchers {
		if topics&(1<<w.topic) == 0 {
			continue
		}
		select {
		case w.c <- struct{}{}:
		default:
		}
	}
}
