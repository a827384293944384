package outcome

import (
	"time"

	"smppbridge/configs"
	"smppbridge/store"
)

// outageGrace is the most extra time that an outage gives the API to answer about a message.
const outageGrace = time.Hour

// callTime returns when an attempt was begun, for Sender.Find. It is zero if the stored time may be wrong.
func (o *Outcomes) callTime(a *store.Attempt) time.Time {
	switch {
	case a.Route == configs.RouteDryRun:
		return store.FromMillis(a.Begun)
	case a.Begun < o.node.Uptime().DatedFrom:
		return time.Time{}
	}
	return o.searchTime(a.Begun)
}

// searchTime returns a stored time for a search in the API's lists. It is zero after a Rewind, so that all days are
// searched: an SMS that the search misses is sent again.
func (o *Outcomes) searchTime(at int64) time.Time {
	if store.Redated(o.node.Store, at) {
		return time.Time{}
	}
	return store.FromMillis(at)
}

// waited returns the age by which a message is given up without an answer of the API. Outages do not count. They also
// earn some extra time, because the network may come up later than the node, and many queries may be due at once.
func (o *Outcomes) waited(since int64) time.Duration {
	up := o.node.Uptime()
	ran := up.Since(since)
	off := max(store.FromMillis(up.Until).Sub(store.FromMillis(since))-ran, 0)
	return max(ran-min(off, outageGrace), 0)
}
