package dispatch

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"smppbridge/bridge/outcome"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

const (
	maxBackoff = time.Minute // maximum backoff between two attempts
	maxFailed  = 10_000      // maximum number of messages in routeStates.failed
)

// planRetry schedules the retry of an API call that the provider definitely did not execute.
func (s *routeStates) planRetry(o *store.Outcome, c *call, a *provider.Answer, now time.Time) {
	o.Alone = c.mustSplit(a)
	if o.Alone && isRefusal(a) {
		// The provider refused a batch, so its messages are retried one by one. No error code
		// is recorded, because it is unknown which message caused the refusal.
		o.Err, o.DueAt = "", now.Add(a.After).UnixMilli()
		return
	}
	o.DueAt = now.Add(s.retryAfter(c, a)).UnixMilli()
}

// retryAfter returns the delay before a failed API call is retried. The first rule that applies
// wins:
//   - If the route has a problem and another route is healthy, there is no delay.
//   - If Answer.After is set, it is the delay.
//   - Otherwise the delay is an exponential backoff, which ends when the message may move.
func (s *routeStates) retryAfter(c *call, a *provider.Answer) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if a.Account || a.Outage || a.ProviderOnly || c.moves {
		if s.moveToOtherRoute(c, a) {
			return 0
		}
	}
	s.forgetFailuresLocked(c)
	tries := 0
	for i := range c.members {
		tries = max(tries, int(c.members[i].Status.Tries))
	}
	delay := backoff(c.members[0].Number, tries)
	if c.patience > 0 {
		delay = min(delay, c.patience+time.Millisecond) // A due time is rounded down.
	}
	return cmp.Or(a.After, delay)
}

// rejectionMoves reports whether the answer is a rejection after which the messages try another route.
func (c *call) rejectionMoves(a *provider.Answer) bool {
	return a.Kind == store.OutcomeRejected && (c.moves || a.ProviderOnly && c.hasOtherProvider())
}

// hasOtherProvider reports whether another provider could ever send the call's first message. Its
// route need not be usable now, but it must not have rejected the message.
func (c *call) hasOtherProvider() bool {
	for r := range c.members[0].routes.All() {
		if r.Company() != c.route.Company() && !listed(c.members[0].move.rejectedBy, r) {
			return true
		}
	}
	return false
}

// forgetFailures clears the failed routes and the move of each message in c.
func (s *routeStates) forgetFailures(c *call) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.forgetFailuresLocked(c)
	for i := range c.members {
		delete(s.moves, c.members[i].Number)
	}
}

// forgetFailuresLocked clears only the failed routes. The caller must hold s.mu.
func (s *routeStates) forgetFailuresLocked(c *call) {
	for i := range c.members {
		delete(s.failed, c.members[i].Number)
	}
}

// moveToOtherRoute moves the messages of a failed call if each can be retried immediately on a route
// where it has not just failed, and reports whether it did. To move them, it records the routes to
// avoid. The caller must hold s.mu.
func (s *routeStates) moveToOtherRoute(c *call, a *provider.Answer) bool {
	affectedRoutes := s.affectedRoutes(c, a)
	for i := range c.members {
		before := s.failed[c.members[i].Number]
		// The message may have failed on this route twice. That happens when the other routes
		// are full.
		if slices.Contains(before, c.route.Name) && !c.moves {
			return false
		}
		failed := slices.Concat(before, affectedRoutes)
		w := c.members[i].group()
		w.refused = isRefusal(a)
		other := false
		for r := range s.healthy(w, failed) {
			other = other || !slices.Contains(failed, r.Name)
		}
		if !other {
			return false
		}
	}
	if len(s.failed)+len(c.members) > maxFailed {
		// Clearing the map bounds its memory. At worst, a message is retried on a route that
		// just failed.
		clear(s.failed)
	}
	for i := range c.members {
		n := c.members[i].Number
		failed := slices.Concat(s.failed[n], affectedRoutes)
		slices.Sort(failed)
		s.failed[n] = slices.Compact(failed)
	}
	return true
}

// hasFailed reports whether a message has just failed on r and should use another route.
func (s *routeStates) hasFailed(n store.Number, r *policy.Route) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Contains(s.failed[n], r.Name)
}

// backoff returns the delay before the next attempt. The delay doubles from outcome.FirstRetry
// up to maxBackoff. It has up to 25% jitter, so that messages that failed together are not
// retried together. The jitter depends only on the arguments, so that a simulation is repeatable.
func backoff(n store.Number, tries int) time.Duration {
	d := min(outcome.FirstRetry<<min(tries, 10), maxBackoff)
	jitter := rand.New(rand.NewPCG(uint64(n), uint64(tries)))
	return d - time.Duration(jitter.Int64N(int64(d)/4))
}
