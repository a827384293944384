package dispatch

import (
	"context"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/smpptext"
	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/store"
)

// An SMSC limits submit_sm PDUs, but the store's rate limit counts a concatenated message once. A
// started message must also end before its deadline, or its recipient gets a fragment. README.md
// has the rules.

// overloadLasts outlasts the repeats of a message's parts, with the default timeout.
const overloadLasts = 20 * time.Second

// An overload detects that an SMSC throttles urgent messages to different recipients. The status does
// not show the cause, because an SMSC may use the same one for its rate limit and for a recipient's full queue.
type overload struct {
	phone   string    // the recipient of the last throttled urgent message
	at      time.Time // when that message was throttled
	otherAt time.Time // when one to another recipient was last throttled
}

// noteThrottled records that the SMSC has throttled any part of p.
func (o *overload) noteThrottled(p *plannedMessage, now time.Time) {
	if !p.template.ClassRules.Urgent {
		return
	}
	if phone := p.phone(); phone != o.phone {
		o.phone = phone
		o.otherAt = o.at
	}
	o.at = now
}

func (o *overload) isActive(now time.Time) bool { return now.Sub(o.otherAt) < overloadLasts }

// A partsLoad is what concatenated messages demand of an SMPP route.
type partsLoad struct {
	throttled int // calls in flight of which the SMSC has throttled a later part
	resumed   int // ended calls whose remaining parts are being sent after a late response
	overload  overload

	qps     int       // the route's setting, under which the debt arose
	debt    float64   // the submit_sm that were planned ahead of the route's rate
	maxDebt float64   // the debt up to which a call may start
	paidAt  time.Time // when the debt was last reduced
}

// useQPS drops the debt if the setting has changed. A lower rate could take minutes to pay it.
func (l *partsLoad) useQPS(qps int) {
	if qps != l.qps {
		l.qps = qps
		l.debt = 0
	}
}

// startRound reduces the debt at the route's current rate. It returns how long the debt still
// holds the route.
func (l *partsLoad) startRound(perSecond float64, now time.Time) time.Duration {
	l.debt = max(0, l.debt-perSecond*now.Sub(l.paidAt).Seconds())
	l.paidAt = now
	// With the store's burst, one commit can begin several messages on a fast route.
	l.maxDebt = float64(burst(perSecond) - 1)
	if !l.holdsRoute() {
		return 0
	}
	seconds := (l.debt - l.maxDebt) / perSecond
	return max(time.Duration(seconds*float64(time.Second)), time.Millisecond)
}

// holdsRoute reports whether every call must wait for the parts of earlier messages.
func (l *partsLoad) holdsRoute() bool { return l.debt > l.maxDebt }

// begin counts a planned call. Without a debt, the store's limit is enough for a single submit_sm.
func (l *partsLoad) begin(c *call) {
	isConcatenated := c.parts > 1
	if !isConcatenated && l.debt == 0 {
		return
	}
	c.debt = float64(c.parts)
	if isConcatenated && l.throttled > 0 {
		c.debt++ // It passes a throttled part, and must leave room for that part's repeat.
	}
	l.debt += c.debt
}

// refund takes back the debt of a call that has not used the SMSC's rate.
func (l *partsLoad) refund(c *call) { l.debt = max(0, l.debt-c.debt) }

// end counts a call as ended.
func (l *partsLoad) end(c *call) {
	if c.partThrottled {
		l.throttled--
	}
}

// notePartThrottled records that the SMSC has throttled a later part of a call in flight.
func (s *routeStates) notePartThrottled(c *call) {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.states[c.route.Name]
	now := s.node.Steady()
	x.parts.overload.noteThrottled(&c.members[0], now)
	x.caution.noteAnswer(now) // Otherwise five throttled messages would hold up all codes.
	if !c.partThrottled {
		c.partThrottled = true
		x.parts.throttled++
	}
}

// noteResumed records that the remaining parts of a timed-out call are being sent, until done is called.
func (s *routeStates) noteResumed(c *call) (done func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c.resumed = true
	x := s.get(c.route)
	x.parts.resumed++
	isOpenForTimeouts := !x.circuit.closed() && !x.circuit.offline && len(x.unanswered) > 0
	if isOpenForTimeouts { // A slow route is better than none.
		x.circuit.exempt = exemptUnrefused
		x.outages = nil // Otherwise the next timeout would end the exemption.
		state.Signal(s.freed)
	}
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		x.parts.resumed--
		state.Signal(s.freed)
	}
}

// isWanted reports whether the next part of a resumed message may be sent. A message that has ended or
// expired is not completed, because its client may have sent another.
func (l *leadership) isWanted(ctx context.Context, p *plannedMessage) bool {
	// If this node was frozen or isolated, another leader may have ended the message.
	if l.node.CatchUp(ctx) != nil {
		return false
	}
	until := p.validity().Until()
	expired := until != 0 && l.node.Clock().UnixMilli() >= until
	_, status, err := l.node.Store.Lookup(p.Number)
	if expired || err != nil || status.State == store.StateFinal {
		return false
	}
	if status.Partner == 0 {
		return true
	}
	// With second_way, the other SMS can end the message for its client.
	_, other, err := l.node.Store.Lookup(status.Partner)
	return err == nil && !other.Decisive
}

// partsTime returns the time from the first to the last part of a call, if none is delayed.
func (c *call) partsTime() time.Duration {
	if c.parts <= 1 {
		return 0
	}
	return time.Duration(c.parts-1) * smpptext.Interval(c.route.QPS)
}

// partsOn returns the number of submit_sm that route r needs for p, or 0 if r is no SMPP route.
func (p *plannedMessage) partsOn(r *policy.Route) int {
	if r.Kind != configs.KindSMPP {
		return 0
	}
	text, err := p.encodeFor(r)
	if err != nil { // The client rejects the message without a submit_sm.
		return 0
	}
	return len(text.Parts)
}

// encodeFor returns p as the SMPP route r submits it.
func (p *plannedMessage) encodeFor(r *policy.Route) (smpptext.Text, error) {
	return smpptext.Encode(&r.SMPP, &provider.Recipient{SignName: p.Message.SignName, Original: p.original(r)})
}

// waitsForParts reports whether p is concatenated on route r, and must wait until the throttled
// and resumed messages there have ended. The caller must hold s.mu.
//
// The cause may be only their recipients' full queues, so an urgent class waits only if the SMSC is
// overloaded.
func (s *routeStates) waitsForParts(p *plannedMessage, r *policy.Route) bool {
	x := s.get(r)
	delayed := x.parts.throttled + x.parts.resumed
	if delayed == 0 || p.partsOn(r) <= 1 {
		return false
	}
	return !p.template.ClassRules.Urgent || x.parts.overload.isActive(s.node.Steady())
}
