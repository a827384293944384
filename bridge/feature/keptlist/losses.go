package keptlist

import (
	"maps"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

// The type "losses" counts lost texts by the Unix second of their loss.
type losses map[int64]int64

func (l *losses) add(at time.Time) {
	if *l == nil {
		*l = losses{}
	}
	(*l)[at.Unix()]++
}

// since forgets the losses up to a time. It returns the number of the others, and the second of the latest.
func (l losses) since(start time.Time) (count, latest int64) {
	maps.DeleteFunc(l, func(second, _ int64) bool { return second <= start.Unix() })
	for second, n := range l {
		count += n
		latest = max(latest, second)
	}
	return count, latest
}

// noticedAt returns the first time at which a loss could be reported. Without this, the losses of a
// holiday without power would already be too old at the next start.
func noticedAt(lostAt time.Time, uptime state.Uptime, now time.Time) time.Time {
	ms := lostAt.UnixMilli()
	if ms > uptime.Until { // The last outage may not be stored yet.
		return now
	}
	for _, o := range uptime.Outages {
		if o.From <= ms && ms < o.To {
			return store.FromMillis(o.To)
		}
	}
	return lostAt
}
