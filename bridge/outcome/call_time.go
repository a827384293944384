package outcome

import (
	"time"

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
