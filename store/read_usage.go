package store

import "cmp"

// A Usage says how much of a rate limit or quota is used.
type Usage struct {
	Used   uint64
	Limit  uint64 // the rule's limit, or the capacity of a token bucket
	Resets int64  // start of the next window in Unix ms (RuleWindow only)
}

// Usages reports how much of each limit is used at the given time (Unix ms). Each Charge names
// a counter and its rules, but only the first rule is evaluated. RuleRolling and limits per
// phone number are not supported. Usages blocks while Store.Apply or Store.Commit is running.
func Usages(s *Store, charges []Charge, now int64) []Usage {
	usages := make([]Usage, len(charges))
	s.turn.Lock()
	defer s.turn.Unlock()
	now = max(now, s.machine.meta.clock)
	for i, c := range charges {
		r := &c.Rules[0]
		x := cmp.Or(s.machine.meters[c.Key], &meter{}).state(0, r)
		switch r.Kind {
		case RuleBucket:
			tokens := x.bucket.refilled(r, now).level / uint64(r.period())
			usages[i] = Usage{Used: uint64(r.Burst) - tokens, Limit: uint64(r.Burst)}
		case RuleWindow:
			w := r.window(now)
			usages[i] = Usage{Used: x.inWindow(w), Limit: uint64(r.Limit), Resets: r.start(w + 1)}
		case RuleLevel:
			usages[i] = Usage{Used: x.level, Limit: uint64(r.Limit)}
		}
	}
	return usages
}

// OutboxSize returns the size of an account's outbox, where receipts and incoming messages wait
// for delivery.
func OutboxSize(s *Store, account string) int {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.view.outbox[account]
}
