package outcome

import (
	"context"
	"sync"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/store"
)

// outageGrace is the maximum extra time for retrying status queries after a cluster outage.
const outageGrace = time.Hour

// callTime returns the start time of an API call, or zero if the stored time may be wrong. The
// result determines which days a status query searches at the provider.
func (o *Outcomes) callTime(a *store.Attempt) time.Time {
	switch {
	case a.Route == configs.RouteDryRun:
		return store.FromMillis(a.Begun)
	case a.Begun < o.node.Uptime().DatedFrom:
		return time.Time{}
	}
	return o.searchTime(a.Begun)
}

// searchTime converts a stored timestamp to the time for a status query. After a clock jump,
// store.Rewind may have changed the timestamp. searchTime then returns the zero time, so that
// the query searches all days. A query for the wrong day would not find the SMS, and the bridge
// would send the SMS again.
func (o *Outcomes) searchTime(at int64) time.Time {
	if store.Redated(o.node.Store, at) {
		return time.Time{}
	}
	return store.FromMillis(at)
}

// waited returns the age of a message, excluding the time during which the cluster was down.
// The result is used to decide when to stop retrying failed queries.
//
// After an outage, a grace period is also subtracted. The queries need this extra time, because
// the network may still be down and many queries may be due at once.
func (o *Outcomes) waited(since int64) time.Duration {
	up := o.node.Uptime()
	ran := up.Since(since)
	off := max(store.FromMillis(up.Until).Sub(store.FromMillis(since))-ran, 0)
	return max(ran-min(off, outageGrace), 0)
}

// ownStamps bounds the real age of the timestamps that this leader has made. Node.Age does not
// serve here, because it errs towards a lower age.
type ownStamps struct {
	node *state.Node

	mu     sync.Mutex // guards the fields below
	clock  time.Time  // Node.Clock at the beginning of the leadership
	steady time.Time  // Node.Steady at that time
	// ahead is the most that Node.Clock has since gained on Node.Steady.
	ahead time.Duration
}

// begin must be called when this node starts to lead.
func (s *ownStamps) begin() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clock, s.steady, s.ahead = s.node.Clock().Round(0), s.node.Steady(), 0
}

// watch compares the clocks until ctx ends, so that a jump counts even if it is taken back.
func (s *ownStamps) watch(ctx context.Context) error {
	return state.Every(ctx, state.IdleScanInterval, nil, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.latestLocked()
	})
}

// latestLocked returns the time that Node.Clock would show if it had never been set back.
func (s *ownStamps) latestLocked() time.Time {
	expected := s.clock.Add(s.node.Steady().Sub(s.steady))
	s.ahead = max(s.ahead, s.node.Clock().Sub(expected))
	return expected.Add(s.ahead)
}

// maxAge returns the most time that can have passed since a stored timestamp. That is unknown for
// a timestamp from before this leadership, whose clock may have been ahead.
func (s *ownStamps) maxAge(at int64) (age time.Duration, known bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	stamp := store.FromMillis(at)
	return s.latestLocked().Sub(stamp), stamp.After(s.clock)
}
