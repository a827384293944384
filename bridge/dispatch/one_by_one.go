package dispatch

import (
	"slices"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// batchDeniedFor is how long a route sends one message per API call, after the API has denied
// it permission for batch calls.
const batchDeniedFor = 10 * time.Minute

// A batchDenial records that a route's access key lacks permission to send batches.
type batchDenial struct {
	until     time.Time
	code      string
	confirmed bool // whether a single message was accepted after the denial
}

// learnBatchDenial updates d from the API's answer to a call. A denied batch starts a denial,
// and an accepted single message then confirms it. The caller must hold s.mu.
func (s *routeStates) learnBatchDenial(d *batchDenial, c *call, a *provider.Answer, now time.Time) {
	switch denied := now.Before(d.until); {
	case len(c.members) > 1:
		if a.BatchDenied && !denied {
			*d = batchDenial{until: now.Add(batchDeniedFor), code: a.Code}
		}
	case !denied || d.confirmed:
	case a.Kind == store.OutcomeAccepted:
		d.confirmed = true
		s.node.Log.Warn("the keys may not call SendBatchSms, so messages are sent one by one; allow dysms:SendBatchSms in their RAM policy",
			"route", c.route.Name, "code", d.code, "next_try_in", batchDeniedFor)
	case a.Code == d.code: // a single message gets the same error, so avoiding batches does not help
		*d = batchDenial{}
	}
}

// takesBatches reports whether p may be part of a batch on route r now.
func (s *routeStates) takesBatches(r *policy.Route, p *plannedMessage) bool {
	if !r.Batches() || p.refused && !r.RestAtOnce {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.get(r)
	return x.circuit.closed() && !x.singly[p.template.Code] && !s.node.Steady().Before(x.batchDenial.until)
}

// mustSplit reports whether the messages of a failed batch must be retried separately. If a
// batch is refused, or fails twice with the same error, one bad message may be the cause.
// Batches are not split during an outage or throttling, because more calls would increase the
// load.
func (c *call) mustSplit(a *provider.Answer) bool {
	if len(c.members) == 1 || a.Outage || a.Throttled || c.opensImmediately(a) {
		return false
	}
	return isRefusal(a) || c.repeats(a)
}

// repeats reports whether any message of the call got the same error code in its previous
// attempt.
func (c *call) repeats(a *provider.Answer) bool {
	return a.Err != "" && slices.ContainsFunc(c.members, func(p plannedMessage) bool { return p.Status.Err == a.Err })
}
