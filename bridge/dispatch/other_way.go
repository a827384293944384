package dispatch

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/internal/fault"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/template"
	"smppbridge/configs"
	"smppbridge/store"
)

// A route that accepts nothing gives up the messages that have another way. README.md has the rules.
const (
	giveUpAfter = 10 * time.Second // of retries without an accepted call
	// maxMoves bounds the memory for messages that have ended without a further call. A message
	// that is forgotten tries its main route once more.
	maxMoves = 100_000

	errTestMode = "058"
)

// The type "unaccepted" holds the calls since a route's last acceptance that surely sent nothing.
type unaccepted struct {
	rejected   failedPhones
	firstRetry time.Time
	lastMove   time.Time // of a retried message
}

// givesUp reports whether the route has just given up a retried message. Without new messages this
// lapses, so that those in a slow spare's queue find out that the route works again.
func (u *unaccepted) givesUp(now time.Time) bool { return now.Sub(u.lastMove) < giveUpAfter }

// onlyRetries reports whether route r has asked for a retry since its last acceptance.
func (s *routeStates) onlyRetries(r *policy.Route) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.get(r).unaccepted.firstRetry.IsZero()
}

// A move holds the routes that a waiting message has left. The names are separated by blanks.
type move struct {
	rejectedBy string
	excluded   string // those of rejectedBy that are unusable while the message has a better route
	left       string // until the next call: the routes that kept retrying the message
	origin     string // the first route that it left for retries; later calls keep this
}

func listed(names string, r *policy.Route) bool {
	return names != "" && slices.Contains(strings.Fields(names), r.Name)
}

// A verdict says what the other ways of a call's messages change about its answer.
type verdict struct {
	lost     bool          // the call is uncertain, and counts as a failure whatever its code or phone
	mayMove  bool          // the call sent nothing, and the route may be at fault
	moves    bool          // the route gives up the messages
	patience time.Duration // if positive: the time until it does
	excludes bool          // only a better route keeps the rejection from being final; see move.excluded
}

// failed reports whether the answer is a failure for the route's circuit.
func (c *call) failed(a *provider.Answer) bool { return a.Outage || c.lost }

// judge sets the verdict of a call. It needs the provider's own answer: a refusal that we doubt
// shows that the route works.
//
// A refused batch is no failure: five lists with a bad number are no outage. A new leader knows a
// message that was moving only by its err. Without another way, the next rejection ends that message.
func (l *leadership) judge(c *call, id store.AttemptID, a *provider.Answer) {
	inTestMode := a.Kind == store.OutcomeRejected && a.Err == errTestMode && !errors.Is(a.Cause, fault.ErrStays)
	c.mayMove = (routeMayBeAtFault(a) || inTestMode) && !l.isPromotion(c) && !l.wasInPartlySentBatch(c, a)
	s := l.routes
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.states[c.route.Name]
	s.firstAttempt = min(cmp.Or(s.firstAttempt, id), id)
	if inTestMode && !s.isDetour(c) { // Test mode starts no failover, but must not end a detour.
		c.mayMove = false
	}
	switch {
	case a.Kind == store.OutcomeAccepted:
		x.unaccepted = unaccepted{}
	case a.Kind == store.OutcomeUncertain:
		c.lost = s.hasOtherWay(c, nil)
	case !c.mayMove:
	case len(c.members) > 1 && !a.Whole:
		// The members wait for queries. Spare the next ones that wait.
		if s.hasOtherWay(c, nil) || s.isDetour(c) {
			x.singly[c.key.template] = true
		}
	case a.Kind == store.OutcomeRejected:
		s.judgeRejection(x, c, a)
	default:
		s.judgeRetry(x, c)
	}
}

// judgeRejection decides whether a rejection that may be the route's fault is final. The caller must hold s.mu.
func (s *routeStates) judgeRejection(x *routeState, c *call, a *provider.Answer) {
	for i := range c.members {
		x.unaccepted.rejected.add(c.members[i].phone())
	}
	p := &c.members[0]
	movedByOldLeader := c.repeats(a) && p.Status.Attempt < s.firstAttempt
	failsOver := (x.unaccepted.rejected.full() || movedByOldLeader) && s.hasOtherWay(c, nil)
	c.moves = failsOver || c.canReturnToOrigin()
	if !c.rejectionMoves(a) && s.hasBetterRoute(p.group(), c.route) {
		c.moves = true
		c.excludes = true
	}
}

// judgeRetry moves no message back to a route on which it has just failed. The caller must hold s.mu.
func (s *routeStates) judgeRetry(x *routeState, c *call) {
	now := s.node.Steady()
	if x.unaccepted.firstRetry.IsZero() {
		x.unaccepted.firstRetry = now
	}
	if s.hasOtherWay(c, s.failed[c.members[0].Number]) {
		c.patience = giveUpAfter - now.Sub(x.unaccepted.firstRetry)
		c.moves = c.patience <= 0
	}
	if c.moves {
		x.unaccepted.lastMove = now
	}
}

// routeMayBeAtFault reports whether a call surely sent nothing, and not for its message's own sake.
// It leaves out outages and errors of the account, after which messages move at once.
func routeMayBeAtFault(a *provider.Answer) bool {
	switch {
	case errors.Is(a.Cause, fault.ErrStays):
		return false
	case a.Kind == store.OutcomeRejected:
		return fault.MayConcernRoute(a.Err)
	}
	return a.Kind == store.OutcomeRetry && a.LimitEnding == 0 && !a.Outage && !a.Account
}

// isPromotion reports whether the call's messages advertise. Any refusal of theirs may be an opt-out.
func (l *leadership) isPromotion(c *call) bool {
	t := c.members[0].template
	if t.Class == configs.ClassPromotion || l.current.Load().Doc.IsPromotion(&t.Template) {
		return true
	}
	return slices.ContainsFunc(c.members, func(p plannedMessage) bool { return p.offersOptOut() })
}

// offersOptOut recognises an advertisement in a template for any text.
func (p *plannedMessage) offersOptOut() bool {
	_, _, found := template.FindOptOut(p.original().Text)
	return found && !p.template.ClassRules.Urgent
}

// wasInPartlySentBatch reports whether the provider rejects a message after it has sent others of its batch.
func (l *leadership) wasInPartlySentBatch(c *call, a *provider.Answer) bool {
	st := &c.members[0].Status
	if a.Kind != store.OutcomeRejected || !st.Alone {
		return false
	}
	batch, err := l.node.Store.Attempt(st.Attempt)
	if err != nil {
		return false
	}
	for _, m := range batch.Members {
		if l.recorder.results.Executed(batch.ID, m.Number) {
			return true
		}
	}
	return false
}

// hasOtherWay reports whether the call's route could give up its messages now, because another of
// their routes is usable and has not rejected them. The caller must hold s.mu.
func (s *routeStates) hasOtherWay(c *call, except []string) bool {
	return s.groupHasOtherWay(c.members[0].group(), c.route, except) // The members are of one group.
}

// groupHasOtherWay is hasOtherWay for messages that have no call on the route yet.
func (s *routeStates) groupHasOtherWay(w group, route *policy.Route, except []string) bool {
	for r := range w.All() {
		isOther := r.Name != route.Name && !slices.Contains(except, r.Name)
		if isOther && s.get(r).usable() && !listed(w.move.rejectedBy, r) {
			return true
		}
	}
	return false
}

// noteMoves remembers the routes that the messages of a retried call have left.
func (s *routeStates) noteMoves(c *call, rejected bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.moves) >= maxMoves {
		clear(s.moves)
	}
	for i := range c.members {
		p := &c.members[i]
		m := p.move
		m.left = ""
		if rejected && !listed(m.rejectedBy, c.route) {
			m.rejectedBy += " " + c.route.Name
		}
		if c.excludes && !listed(m.excluded, c.route) {
			m.excluded += " " + c.route.Name
		}
		if c.moves && !rejected {
			m.left = strings.Join(s.failed[p.Number], " ")
			m.origin = cmp.Or(m.origin, c.route.Name)
		}
		if m == (move{}) {
			delete(s.moves, p.Number)
		} else {
			s.moves[p.Number] = m
		}
	}
}

// recall tells p what this leader knows of its earlier calls.
func (s *routeStates) recall(p *plannedMessage) {
	if p.Status.Attempt == 0 {
		return
	}
	p.refused = s.wasRefused(&p.Status)
	s.mu.Lock()
	defer s.mu.Unlock()
	p.move = s.moves[p.Number]
}
