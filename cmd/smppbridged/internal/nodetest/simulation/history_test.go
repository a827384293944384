package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"smppbridge/smpp"
)

// A history is what the clients, the providers and the operators have seen. The judge reads
// nothing else.
type history struct {
	messages []*message
	byToken  map[recipient]*message // the newest message with that text
	bySource map[recipient]*message // the same, with the source in place of the token
	calls    []*call
	queries  []query
	otherSMS []otherSMS
	reports  map[reportKey]*push
	replies  []*reply
	binds    []*bind
	asked    []*bind // from the request of such a bind to the end of its connection, also without an answer
	faults   []*fault
	terms    []*term
	pauses   []*pause
	versions []*version
	sweeps   []*sweep
}

// A recipient identifies a message by the six digits in its text and by its phone.
type recipient struct{ token, phone string }

// A message is one text that a client wants to send to one phone.
type message struct {
	recipient
	account   int
	class     class
	source    string // the source_addr or ref; the receipts carry it
	receipts  byte   // registered_delivery
	parts     int    // 1 for a short text
	reference byte   // of the parts
	sendAt    moment
	expires   moment // by the client's own validity
	garbled   bool   // its text matches no template
	kept      bool   // it is garbled, and its account must keep it
	oldRef    bool   // its ref belongs to a delivered message with another text
	inOrder   bool   // its parts take one bind, each after the acceptance of the one before
	group     []*message
	previous  *message // the message before it with the same addresses

	// A long text that is repeated whole gets new ids and results, so its repeat is a message too.
	// All calls count as the original's.
	original, repeat *message

	submits  []*exchange // one for each part, or for each repetition
	cancels  []*exchange
	replace  *exchange
	newToken string // the text of that replace_sm
	lookups  []*exchange
	results  []*result
	calls    []*call
	erased   bool // a node's state had the final message without its text
}

// An exchange is a client's request and its answer.
type exchange struct {
	sent     moment
	answered moment
	broken   moment // when the connection ended without an answer
	vanished bool   // the client itself ended it
	node     string
	bound    moment // when its session began
	part     int    // the number of a long text's part
	status   smpp.Status
	id       string
	state    smpp.MessageState // the answer to a lookup
}

func (e *exchange) ok() bool      { return e.answered != 0 && e.status == smpp.StatusOK }
func (e *exchange) refused() bool { return e.answered != 0 && e.status != smpp.StatusOK }
func (e *exchange) tooLate() bool { return e.status == smpp.StatusCancelFail }

// span returns the period in which the request can have taken effect.
func (e *exchange) span() span { return span{e.sent, cmp.Or(e.answered, never)} }

// A delivery is the arrival of a deliver_sm or of a webhook's POST.
type delivery struct {
	at           moment
	account      int
	node         string
	event        string // webhook-id
	acknowledged bool
}

// A result is a receipt or a webhook's sms.result.
type result struct {
	delivery
	id        string
	state     smpp.MessageState
	err       string
	overtakes []*exchange // the requests that were unanswered on the same connection
}

// A call is a request to send, as a provider saw it.
type call struct {
	at      moment
	ended   moment // when the answer left, or the connection ended
	node    string
	route   string
	outID   string
	members []*message
	answer  string           // the API's code, or answerLost
	sms     map[*message]sms // the messages that the provider has sent
	tokens  map[*message]string
}

type sms struct {
	delivered bool
	report    *push // nil if the report was not pushed
}

// A query is a QuerySendDetails.
type query struct {
	at                 moment
	node, route, phone string
	answered           bool
}

// An otherSMS is an SMS that another program has sent through the main route's cloud account.
type otherSMS struct {
	at       moment
	phone    string
	template string
}

// A search is a run of queries for one phone. Each query covers one day.
type search struct {
	span
	queries  int
	answered bool // all of them
}

// slowestAnswer is the longest time that the providers take for an answer.
const slowestAnswer = 700 * ms

func (h *history) searches(phone string) (list []*search) {
	var s *search
	for _, q := range filter(h.queries, func(q query) bool { return q.phone == phone }) {
		if s == nil || !s.answered || q.at > s.to+slowestAnswer {
			s = &search{span: at(q.at)}
			list = append(list, s)
		}
		s.to, s.queries, s.answered = q.at, s.queries+1, q.answered
	}
	return list
}

// A bind is a session that can receive, as its client saw it.
type bind struct {
	span
	account  int
	node     string
	answered []moment // the arrivals of the deliver_sm that got any response
	ignored  []moment // and of the others
}

type reportKey struct{ bizID, phone string }

// A push tells when the provider first offered a report or a reply, and when a node took it.
type push struct {
	offered, taken moment
	hasOutID       bool
}

// A reply is an SMS from a phone.
type reply struct {
	push
	phone, text string
	dest        string    // a number of its own, which identifies the reply
	account     int       // the owner
	sent        time.Time // by the provider's clock, in whole seconds
	deliveries  []delivery
}

// A fault is a period in which the nodes or a provider were disturbed, until they had recovered.
type fault struct {
	span
	kind    feature
	victims []string // the nodes or the route
	outage  string   // the route's answer to all calls
	onlyFor string   // the node that has the outage, or "" for all
	what    string
}

func (f *fault) spares(node string) bool { return f.onlyFor != "" && f.onlyFor != node }

// A term is a period in which a node called itself the leader.
type term struct {
	span
	node string
}

type pause struct {
	kind, name string
	refuse     bool
	possible   span // from the request to the confirmed end
	certain    span // from the confirmation to the request to resume
}

// A version is a policy, and the period in which it can have been in force.
type version struct {
	span
	settings
}

// change returns when the version has been replaced. Its span ends a second after the confirmation.
func (v *version) change() span { return span{v.to - sec - commitWithin, v.to - sec} }

// A sweep is an operator's cancel of all waiting messages of an account and a class.
type sweep struct {
	span
	account int
	class   class
}

var stateNames = map[bool]string{true: "delivered", false: "not delivered"}

// story tells all that has happened to a message, and the faults of that time.
func (h *history) story(m *message) string {
	type event struct {
		at   moment
		text string
	}
	var events []event
	add := func(t moment, format string, args ...any) {
		if t != 0 && t != never {
			events = append(events, event{t, fmt.Sprintf(format, args...)})
		}
	}
	exchanges := func(what string, list ...*exchange) {
		for i, e := range list {
			add(e.sent, "%s %d goes to %s %s", what, i+1, e.node, sometimesText(e.part > 0, fmt.Sprint("with part ", e.part)))
			add(e.answered, "%s %d is answered: %v %s %s", what, i+1, e.status, e.id, sometimesText(e.state != 0, e.state.String()))
			add(e.broken, "%s %d loses its connection %s", what, i+1, sometimesText(e.vanished, "by the client's fault"))
		}
	}
	exchanges("submit", m.submits...)
	exchanges("cancel", m.cancels...)
	exchanges("lookup", m.lookups...)
	if m.replace != nil {
		exchanges("replace with "+m.newToken+",", m.replace)
	}
	if m.repeat != nil {
		exchanges("the repeat's submit", m.repeat.submits...)
	}
	if m.previous != nil {
		exchanges("the previous text "+m.previous.token+": submit", m.previous.submits...)
	}
	for _, o := range filter(h.otherSMS, func(o otherSMS) bool { return o.phone == m.phone }) {
		add(o.at, "another program sends %s to the phone", o.template)
	}
	add(m.sendAt, "the schedule is reached")
	add(m.expires, "the client's validity ends")
	for _, c := range m.calls {
		s, sent := c.sms[m]
		add(c.at, "call %s from %s by route %s with %d messages: %s; %s", c.outID, c.node, c.route, len(c.members), c.answer,
			sometimesText(sent, "SMS "+c.tokens[m]+" "+stateNames[s.delivered]))
		if s.report != nil {
			add(s.report.offered, "the report of %s is offered", c.outID)
			add(s.report.taken, "the report of %s is taken", c.outID)
		}
	}
	end := never
	for _, r := range m.results {
		add(r.at, "result from %s at account %d: %s %v %s, acknowledged: %t", r.node, r.account, r.id, r.state, r.err, r.acknowledged)
		end = r.at
	}
	life := span{m.submitted(), end}
	for _, s := range h.searches(m.phone) {
		if life.overlaps(s.span) {
			add(s.from, "the phone is queried %d times until %v, answered: %t", s.queries, s.to.Round(ms), s.answered)
		}
	}
	for _, c := range h.calls {
		for _, other := range c.members {
			if other != m && other.phone == m.phone && life.overlaps(span{c.at, c.at + 5*sec}) && other.class == m.class {
				add(c.at, "the phone's message %s (account %d, %s) has call %s: %s", other.token, other.account, templates[other.class].class, c.outID, c.answer)
			}
		}
	}
	for _, f := range h.faults {
		if f.overlaps(span{life.from - 5*sec, life.to}) {
			add(f.from, "FAULT until %v: %s", f.to, f.what)
		}
	}
	for _, t := range h.terms {
		if t.overlaps(life) {
			add(t.from, "%s leads until %v", t.node, t.to.Round(ms))
		}
	}
	for _, p := range h.pauses {
		if p.possible.overlaps(life) {
			add(p.possible.from, "the %s %s is paused until %v", p.kind, p.name, p.possible.to.Round(ms))
		}
	}
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.at, b.at) })
	var b strings.Builder
	fmt.Fprintf(&b, "message %s of account %d to %s: %s, %d parts, registered_delivery %d, %d in its group\n",
		m.token, m.account, m.phone, templates[m.class].class, m.parts, m.receipts, len(m.group))
	for _, e := range events {
		fmt.Fprintf(&b, "%12v  %s\n", e.at.Round(ms), e.text)
	}
	if m.original != nil {
		b.WriteString("It repeats this " + h.story(m.original))
	}
	return b.String()
}

// summary counts the results, refusals and faults, which shows what a seed has exercised.
func (h *history) summary() string {
	counts := map[string]int{"messages": len(h.messages), "calls": len(h.calls), "replies": len(h.replies)}
	for _, m := range h.messages {
		if m.kept && m.accepted() {
			counts["kept"]++
		} else if len(m.results) > 0 {
			counts[m.results[0].state.String()]++
		} else if x := m.submits[0]; x.refused() {
			counts[x.status.String()]++
		}
	}
	for _, f := range h.faults {
		counts[string(f.kind)]++
	}
	return strings.TrimPrefix(fmt.Sprint(counts), "map")
}

func sometimesText(shown bool, text string) string {
	if shown {
		return text
	}
	return ""
}

// is reports whether both are the same message, or one is a copy of the other.
func (m *message) is(o *message) bool { return m.submits[0] == o.submits[0] }

func (m *message) submitted() moment { return m.submits[0].sent }
