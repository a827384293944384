package dispatch

import (
	"cmp"
	"math/rand/v2"
	"time"

	"smppbridge/bridge/outcome"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

const maxBackoff = time.Minute // maximum backoff between two attempts

// planRetry schedules the retry of an API call that the provider definitely did not execute, and
// records the routes that its messages leave. The retry is immediate if they fail over.
func (s *routeStates) planRetry(o *store.Outcome, c *call, a *provider.Answer, rejected bool, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	m := c.members[0].move // The members are of one group.
	var delay time.Duration
	o.Alone = c.mustSplit(a)
	isRoutesFault := !rejected && a.LimitEnding == 0
	switch {
	case o.Alone && isRefusal(a):
		// The provider refused a batch, so its messages are retried one by one. No error code
		// is recorded, because it is unknown which message caused the refusal.
		o.Err = ""
		delay = a.After
	case isRoutesFault && m.isDetour(c.route):
		m = m.afterDetour(c.route)
	default:
		m.failed = s.routesToAvoid(c, a)
		if m.failed == "" {
			delay = cmp.Or(a.After, c.retryDelay())
		}
	}
	o.DueAt = now.Add(delay).UnixMilli()
	s.setMove(c, m.after(c, rejected))
}

// routesToAvoid returns the routes on which the messages of a call have just failed, if the route has a
// problem and another one is healthy. Otherwise it returns "". The caller must hold s.mu.
func (s *routeStates) routesToAvoid(c *call, a *provider.Answer) string {
	w := c.members[0].group()
	// Messages return to a failed route when the others are full. A second failure there needs a backoff.
	failedTwice := listed(w.move.failed, c.route)
	hasProblem := a.Account || a.Outage || a.ProviderOnly
	if !c.moves && (!hasProblem || failedTwice) {
		return ""
	}
	w.move.failed = withRoutes(w.move.failed, s.affectedRoutes(c, a)...)
	w.refused = isRefusal(a)
	for r := range s.healthy(w, avoidFailed) {
		if !listed(w.move.failed, r) {
			return w.move.failed
		}
	}
	return ""
}

// retryDelay returns an exponential backoff, which ends when the messages may move.
func (c *call) retryDelay() time.Duration {
	tries := 0
	for i := range c.members {
		tries = max(tries, int(c.members[i].Status.Tries))
	}
	delay := backoff(c.members[0].Number, tries)
	if c.patience > 0 {
		delay = min(delay, c.patience+time.Millisecond) // A due time is rounded down.
	}
	return delay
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

// backoff returns the delay before the next attempt. The delay doubles from outcome.FirstRetry
// up to maxBackoff. It has up to 25% jitter, so that messages that failed together are not
// retried together. The jitter depends only on the arguments, so that a simulation is repeatable.
func backoff(n store.Number, tries int) time.Duration {
	d := min(outcome.FirstRetry<<min(tries, 10), maxBackoff)
	jitter := rand.New(rand.NewPCG(uint64(n), uint64(tries)))
	return d - time.Duration(jitter.Int64N(int64(d)/4))
}
