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
	if a.Begun < o.node.Uptime().DatedFrom && a.Route != configs.RouteDryRun {
		return time.Time{}
	}
	return store.FromMillis(a.Begun)
}

// waited returns the age by which a message is given up without an answer of the API. Outages do not count. They also
// earn some extra time, because the network may come up later than the node, and many queries may be due at once.
func (o *Outcomes) waited(since int64) time.Duration {
	up := o.node.Uptime()
	ran := up.Since(since)
	off := max(store.FromMillis(up.Until).Sub(store.FromMillis(since))-ran, 0)
	return max(ran-min(off, outageGrace), 0)
}
