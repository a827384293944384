package dispatch

import "time"

// When a circuit opens and closes. It counts failures in a row, not a failure rate. So it needs no time window, which
// would have to suit 1 call a minute and 1,000 a second, and it opens within the first round of an outage. A route on
// which every other call fails soon has such a run, too. A message that is sent to a failed route is late or uncertain,
// so a few must be enough to notice.
const (
	circuitFailures  = 5               // in a row open the circuit
	circuitSuccesses = 2               // probes in a row close it: a single one may have been lucky
	circuitFirst     = 5 * time.Second // how long it stays open; doubles each time
	circuitMost      = time.Minute     // up to this
)

// circuitState says which messages may use a route.
type circuitState uint8

const (
	circuitClosed   circuitState = iota // all
	circuitOpen                         // only exempt ones, for some time
	circuitHalfOpen                     // exempt ones, and one at a time as a probe
)

// circuitNames are the states in metrics, logs and answers to operators.
var circuitNames = [...]string{circuitClosed: "closed", circuitOpen: "open", circuitHalfOpen: "half-open"}

func (s circuitState) String() string { return circuitNames[s] }

// An exemption says which messages may use a route whose circuit is not closed, if they have no other route. The
// failures that opened the circuit do not show that these messages would fail.
type exemption uint8

const (
	exemptNone      exemption = iota
	exemptMainland            // only calls abroad got no answer
	exemptUnrefused           // refusals opened the circuit; each message gets its own answer, because a refusal loses nothing
)

func (e exemption) covers(g group) bool {
	return !g.refused && (e == exemptUnrefused || e == exemptMainland && !g.abroad)
}

// circuit is the circuit breaker of one route. sony/gobreaker counts just as well. But it cannot be opened because
// of an answer on another route of the same account, stay open longer each time, or let its user choose the probe.
type circuit struct {
	state     circuitState
	since     time.Time     // when the state began
	until     time.Time     // circuitOpen: when it becomes half-open
	openFor   time.Duration // how long it stayed open the last time; 0 after it was closed
	failures  int           // circuitClosed: failed calls in a row
	successes int           // circuitHalfOpen: successful probes in a row
	probing   bool          // circuitHalfOpen: a probe is under way
	code      string        // the API's code for the failure that opened it
	exempt    exemption     // exemptNone while it is closed

	// generation grows with each change of the state. Many of the calls that are under way when a circuit opens
	// fail, too. They say nothing new, and must not keep the circuit open for longer: a call of an old generation
	// does not count.
	generation uint64
}

func (c *circuit) closed() bool { return c.state == circuitClosed }

// wantsProbe reports whether a message should be sent to find out whether the route works again.
func (c *circuit) wantsProbe() bool { return c.state == circuitHalfOpen && !c.probing }

// become changes the state and resets the counts.
func (c *circuit) become(s circuitState, now time.Time) {
	c.state, c.since = s, now
	c.failures, c.successes, c.probing = 0, 0, false
	c.generation++
}

// tryHalfOpen makes an open circuit half-open if its time is over, and reports whether it did.
func (c *circuit) tryHalfOpen(now time.Time) bool {
	if c.state != circuitOpen || now.Before(c.until) {
		return false
	}
	c.become(circuitHalfOpen, now)
	return true
}

// trip opens a circuit that is not open, for twice as long as the last time unless it was closed in between.
func (c *circuit) trip(now time.Time, why string) bool {
	if c.state == circuitOpen {
		return false
	}
	c.openFor = min(max(2*c.openFor, circuitFirst), circuitMost)
	c.code, c.until = why, now.Add(c.openFor)
	c.become(circuitOpen, now)
	return true
}

// failure counts a call that failed because of the route. It reports whether the circuit has changed, as success
// and noResult do.
func (c *circuit) failure(turn uint64, now time.Time, why string) bool {
	if turn != c.generation {
		return false
	}
	c.failures++
	return (c.state == circuitHalfOpen || c.failures >= circuitFailures) && c.trip(now, why)
}

// success counts a call that the API answered, also with a rejection of the message.
func (c *circuit) success(turn uint64, now time.Time) bool {
	if turn != c.generation {
		return false
	}
	c.failures, c.probing = 0, false
	if c.state != circuitHalfOpen {
		return false
	}
	if c.successes++; c.successes < circuitSuccesses {
		return false
	}
	c.close(now)
	return true
}

func (c *circuit) close(now time.Time) {
	c.openFor, c.code, c.exempt = 0, "", exemptNone
	c.become(circuitClosed, now)
}

// skip ignores a call that was surely not executed and says nothing about the route. If the call was the probe, another
// message takes its place.
func (c *circuit) skip(ended *call) {
	if ended.probe && ended.generation == c.generation {
		c.probing = false
	}
}

// noResult counts an uncertain call that says nothing about the route. A half-open circuit opens again, for
// as long as the last time: the next probe costs another message.
func (c *circuit) noResult(turn uint64, now time.Time) bool {
	if turn != c.generation || c.state != circuitHalfOpen {
		return false
	}
	c.until = now.Add(max(c.openFor, circuitFirst))
	c.become(circuitOpen, now)
	return true
}
