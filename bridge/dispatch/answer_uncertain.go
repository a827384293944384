package dispatch

import (
	"slices"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

const (
	// blockedDelay is the wait after a filter's 403 page, if there is no other route. A message
	// has only one such retry. The filter may open meanwhile, or a report may show that the
	// filter blocked only the answer.
	blockedDelay = 5 * time.Second
	// repeatWindow is how long a call counts as a possible cause of a limit per phone.
	repeatWindow = 2 * time.Minute
)

// wasBlockedBefore reports whether a message of the call has already got a filter's 403 page. A filter
// that blocks the API's answers would cause one SMS for each retry.
func (c *call) wasBlockedBefore(a *provider.Answer) bool {
	return slices.ContainsFunc(c.members, func(p plannedMessage) bool { return p.Status.Blocked || p.Status.Err == a.Err })
}

// mayRefuseARepeat reports whether the message's earlier, uncertain call may have used up the limit per
// phone that the answer names. That is no proof, because other codes to the phone count too.
func (l *leadership) mayRefuseARepeat(c *call, a *provider.Answer) bool {
	id := c.members[0].Status.Earlier
	if len(c.members) > 1 || id == 0 || !errcode.Has(a.Err, errcode.IsPhoneLimit) {
		return false
	}
	earlier, err := l.node.Store.Attempt(id)
	return err == nil && l.node.Age(store.FromMillis(earlier.Begun)) < repeatWindow
}
