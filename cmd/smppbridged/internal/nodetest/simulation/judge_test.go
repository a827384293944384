package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"smppbridge/smpp"
)

// A judge checks a history against the manual's promises. It is strict in both directions: a
// message must not be sent against a rule, and must not be refused or ended without a cause.
//
// Clients and providers see each step a little later than the nodes make it. So a rule demands
// only what is certain, and accepts as a cause whatever is possible.
type judge struct {
	*world
	*history
	errorf   func(format string, args ...any)
	offended map[*message]bool

	// These fields are derived from the history.
	byPhone         map[string][]*message
	leaderless      spans
	longSearches    spans
	falls           []fall
	closures        map[string]spans // by route
	pingWaits       map[string]spans // by route
	cautions        map[string]spans // by route
	outboxObstacles []spans          // by account
	callTimes       map[*call]time.Duration
	waits           map[*message][]wait
}

// maxOffences keeps the output short, because one fault often hits many messages.
const maxOffences = 3

func newJudge(s *simulation) *judge {
	j := &judge{
		world: s.world, history: &s.history, errorf: s.t.Errorf,
		offended: map[*message]bool{}, byPhone: map[string][]*message{},
		closures: map[string]spans{}, pingWaits: map[string]spans{}, cautions: map[string]spans{}, waits: map[*message][]wait{},
	}
	for _, m := range j.messages {
		j.byPhone[m.phone] = append(j.byPhone[m.phone], m)
	}
	j.leaderless, j.falls, j.longSearches = j.findLeaderless(), j.findFalls(), j.findLongSearches()
	for route := range routeAddrs {
		j.closures[route], j.pingWaits[route] = j.findClosures(route), j.findPingWaits(route)
		j.cautions[route] = j.findCautions(route)
	}
	j.callTimes = j.findCallTimes()
	for account := range j.first.accounts {
		j.outboxObstacles = append(j.outboxObstacles, j.findOutboxObstacles(account))
	}
	return j
}

func (j *judge) run() {
	j.forgetAmbiguousIDs()
	for _, m := range j.messages {
		j.checkSubmits(m)
		if m.kept {
			j.checkKept(m)
			continue
		}
		j.checkChanges(m)
		j.checkCalls(m)
		j.checkProbes(m)
		j.checkWaits(m)
		j.checkQueries(m)
		j.checkSentOnce(m)
		j.checkSecondSMS(m)
		j.checkReceipts(m)
		j.checkResultTime(m)
		j.checkTruth(m)
	}
	for route := range routeAddrs {
		j.checkSpentCodes(route)
		j.checkInternalErrors(route)
	}
	j.checkHandovers()
	j.checkDeadlines()
	j.checkIDs()
	j.checkReplies()
	j.checkLimits()
	if len(j.calls) < 10 {
		j.errorf("only %d calls for %d messages: the world tests nothing", len(j.calls), len(j.messages))
	}
}

// offence reports a broken rule with the history of its message.
func (j *judge) offence(m *message, format string, args ...any) {
	if !j.offended[m] && len(j.offended) < maxOffences {
		j.offended[m] = true
		j.errorf("%s\n%s", fmt.Sprintf(format, args...), j.story(m))
	}
}

func (j *judge) accountOf(m *message) *accountKeys { return &j.first.accounts[m.account] }
func (j *judge) classOf(m *message) *classKeys     { return &j.first.classes[m.class] }

// anyVersion reports whether a policy that can have been in force in the period passes the test.
func (j *judge) anyVersion(period span, test func(*settings) bool) bool {
	return slices.ContainsFunc(j.versions, func(v *version) bool { return v.overlaps(period) && test(&v.settings) })
}

// firstAnswer returns the latest moment at which the whole message can have been accepted.
func (m *message) firstAnswer() moment {
	first, last := never, moment(0)
	for _, x := range m.submits {
		if x.ok() {
			first = min(first, x.answered)
		}
		last = max(last, x.span().to)
	}
	if m.parts > 1 {
		return last
	}
	return first
}

// accepted reports whether the client knows that the whole message was accepted.
func (m *message) accepted() bool {
	if m.parts > 1 {
		return count(m.submits, (*exchange).ok) == m.parts
	}
	return slices.ContainsFunc(m.submits, (*exchange).ok)
}

// refused reports whether the client knows that the message was not accepted, or not as a whole.
func (m *message) refused() bool {
	return len(m.submits)-count(m.submits, (*exchange).refused) < m.parts
}

// repeated reports whether the client has submitted the message more than once.
func (m *message) repeated() bool { return len(m.submits) > m.parts || m.repeat != nil }

// due returns the earliest moment at which the message can have been sent.
func (m *message) due() moment { return max(m.submitted(), m.sendAt) }

// ended returns the latest moment at which the message can have become final.
func (m *message) ended() moment {
	if len(m.results) == 0 {
		return never
	}
	if m.repeat != nil {
		return max(m.results[0].at, m.repeat.ended())
	}
	if m.repeated() {
		return m.results[len(m.results)-1].at
	}
	return m.results[0].at
}

// expiry returns the earliest and the latest end of the message's validity.
func (j *judge) expiry(m *message) span {
	validity, own := j.classOf(m).validity, cmp.Or(m.expires, never)
	last := m.submits[len(m.submits)-1].span().to
	if m.repeat != nil {
		last = m.repeat.firstAnswer()
	}
	return span{min(m.due()+validity, own), min(max(last, m.firstAnswer(), m.sendAt)+validity, own)}
}

// sent returns the calls that have sent an SMS for the message.
func (m *message) sent() []*call {
	return filter(m.calls, func(c *call) bool { return c.sends(m) })
}

func (m *message) deliveredBy(c *call) bool { return c.sms[m].delivered }

func (c *call) sends(m *message) bool {
	_, sent := c.sms[m]
	return sent
}

// unusable reports whether the answer leaves open what the provider did.
func (c *call) unusable() bool {
	definite := []string{answerOK, answerIllegal, answerPhoneLimit, answerArrears, answerThrottled, answerTooFast, answerBlocked}
	return !slices.Contains(definite, c.answer)
}

// refusedBatch reports whether the provider has refused a batch without naming the member.
func (c *call) refusedBatch() bool {
	return len(c.members) > 1 && slices.Contains([]string{answerIllegal, answerPhoneLimit, answerArrears}, c.answer)
}

// uncertain reports whether the nodes cannot tell from the answer whether the call has sent m.
func (m *message) uncertain(c *call) bool {
	if c.answer == answerBlocked {
		return slices.ContainsFunc(m.calls, func(o *call) bool { return o.answer == answerBlocked && o.at < c.at })
	}
	return c.unusable()
}

func (c *call) atTencent() bool { return c.route == tencentRoute }

// hasSecondWay reports whether the message may get a second SMS.
func (j *judge) hasSecondWay(m *message) bool { return m.class == otp && j.accountOf(m).secondWay > 0 }

func (p *pause) concerns(j *judge, m *message) bool {
	return p.name == j.accountOf(m).name || p.name == templates[m.class].code
}

// optedOut returns the periods in which the phone has possibly, and certainly, opted out of m.
func (j *judge) optedOut(m *message) (possible, certain span) {
	possible, certain = at(never), at(never)
	for _, r := range j.replies {
		if m.class != promotion || r.phone != m.phone || r.account != m.account {
			continue
		}
		recorded := j.recordedBy(&r.push)
		switch r.text {
		case optOutWord:
			possible.from, certain.from = r.offered, recorded
		case optInWord:
			possible.to, certain.to = recorded, r.offered
		}
	}
	return possible, certain
}

func failed(s smpp.MessageState) bool {
	return s.Final() && s != smpp.StateDelivered && s != smpp.StateUnknown
}

func filter[T any](list []T, keep func(T) bool) (kept []T) {
	for _, item := range list {
		if keep(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

func count[T any](list []T, test func(T) bool) int { return len(filter(list, test)) }
