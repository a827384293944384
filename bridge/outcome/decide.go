package outcome

import "time"

// An attempt is one API call. It is uncertain if the bridge does not know whether the provider
// executed it. These constants control the queries about uncertain attempts.
const (
	giveUp     = 72 * time.Hour   // age at which a message gets the final state "unknown"
	queryRetry = 30 * time.Second // backoff after a failed query
	// Once the provider has confirmed an attempt, the delay between queries is at least
	// age/foundAgeDivisor.
	foundAgeDivisor = 4
)

// queryAfter lists the ages at which an uncertain attempt is queried. Further queries follow
// every two minutes.
var queryAfter = [...]time.Duration{5 * time.Second, 15 * time.Second, 45 * time.Second, 2 * time.Minute}

// A listing is the result of the latest query about an uncertain attempt.
type listing uint8

const (
	queryFailed listing = iota
	cannotAsk           // no query can prove that the attempt was not executed
	notListed
	listed // the provider has the SMS, and waits for the carrier's result
	listedFinal
)

// The type facts holds all that is known about an uncertain message.
type facts struct {
	listing listing
	// The age counts from the attempt, or from the recovery if the message is held. After a failed
	// query, it excludes the time during which the cluster was down. If the attempt is not listed,
	// it ends at the query's beginning.
	age time.Duration

	accepted bool          // the provider's id of the call is stored, so a delivery report can match
	callAge  time.Duration // the time since the attempt

	listedBefore bool          // an earlier query has found the attempt
	mayBeListed  bool          // a query has found a row without an OutId whose template and time fit
	missingFor   time.Duration // the time between the first and the latest answered query

	batchRefused bool          // the pattern of a refused batch shows that the message was not sent
	batchSure    bool          // that pattern has outlasted its safety margin
	batchWait    time.Duration // the rest of that margin

	resends       bool          // the class has "on_uncertain: resend"
	repeatRefused bool          // the provider has refused the repeat (see store.OutcomeRepeatRefused)
	resendAfter   time.Duration // the class's resend_after
	unknownAfter  time.Duration // the age at which a message that is never resent ends
}

// A step is what happens next to an uncertain message.
type step uint8

const (
	askAgain    step = iota
	takeResult       // the query's result ends the message
	awaitReport      // the message counts as sent, and is polled like any other
	resend
	endUnknown
)

// decide returns the next step for an uncertain message, and the delay before that step. No other
// code decides to send an uncertain message again.
func decide(k facts) (step, time.Duration) {
	limit := k.limit()
	noTrace := !k.listedBefore && !k.mayBeListed
	mayResend := k.resends && !k.repeatRefused && noTrace
	secondQueryIn := min(queryAfter[0], limit/4) - k.missingFor

	switch {
	case k.listing == listedFinal:
		return takeResult, 0
	case k.accepted:
		return awaitReport, NextPoll(k.callAge)

	// Only a late answer or a delivery report can still tell the result.
	case k.listing == cannotAsk && k.age < k.unknownAfter:
		return askAgain, k.unknownAfter - k.age
	case k.listing == cannotAsk:
		return endUnknown, 0

	// The queries go on, because a report may name only the BizId, which the bridge never received.
	case k.listing == listed && k.age < giveUp:
		return askAgain, max(nextQuery(k.age, 0, true), k.age/foundAgeDivisor)
	case k.listing == queryFailed && k.age < giveUp:
		return askAgain, nextQuery(k.age, limit, false)
	case k.listing != notListed:
		return endUnknown, 0

	// From here on, the provider has answered that it does not know the attempt.
	case k.batchRefused && noTrace && k.batchSure:
		return resend, k.batchWait
	case k.batchRefused && noTrace:
		return askAgain, k.batchWait
	case k.age < min(limit, giveUp):
		return askAgain, nextQuery(k.age, limit, true)
	case k.age < limit || !mayResend:
		return endUnknown, 0
	case secondQueryIn > 0: // one query is not enough
		return askAgain, secondQueryIn
	}
	return resend, 0
}

// limit returns the age at which a message that the provider does not list is resent, or ends.
func (k facts) limit() time.Duration {
	limit := k.unknownAfter
	if k.resends && !k.mayBeListed {
		limit = k.resendAfter
	}
	if k.repeatRefused {
		return max(limit, queryAfter[len(queryAfter)-1])
	}
	return limit
}

// nextQuery returns how long to wait before the next query about an attempt of this age.
func nextQuery(age, maxAge time.Duration, asked bool) time.Duration {
	if !asked {
		if age < 2*time.Minute && maxAge > 0 { // a one-time code with a short resend_after cannot wait long
			return min(queryRetry, max(maxAge/4, queryAfter[0]))
		}
		return queryRetry
	}
	next := queryAfter[len(queryAfter)-1]
	for _, q := range queryAfter {
		if q > age {
			next = q - age
			break
		}
	}
	if left := maxAge - age; left > 0 {
		next = min(next, left)
	}
	return next
}
