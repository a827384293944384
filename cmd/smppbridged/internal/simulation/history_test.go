package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"smppbridge/smpp"
)

// A moment is the true time since the world's start. Zero means that the event has not happened.
type moment = time.Duration

const never moment = 1 << 62

// A span is a period. Its end is never while it lasts.
type span struct{ from, to moment }

func (s span) overlaps(o span) bool { return s.from <= o.to && o.from <= s.to }
func (s span) contains(o span) bool { return s.from <= o.from && o.to <= s.to }
func at(t moment) span              { return span{t, t} }

// A history is what the clients, the providers and the operators have seen. The judge reads
// nothing else.
type history struct {
	messages []*message
	byToken  map[recipient]*message // the newest message with that text
	calls    []*call
	queries  []query
	reports  map[reportKey]*push
	replies  []*reply
	faults   []*fault
	pauses   []*pause
	versions []*version
	sweeps   []*sweep
}

// A recipient identifies a message by the six digits in its text and by its phone.
type recipient struct{ token, phone string }

// A message is one text that a client wants to send to one phone.
type message struct {
	recipient
	account  int
	class    class
	source   string // the source_addr or ref; the receipts carry it
	receipts byte   // registered_delivery
	parts    int    // 1 for a short text
	sendAt   moment
	expires  moment // by the client's own validity
	garbled  bool   // its text matches no template
	oldRef   bool   // its ref belongs to a delivered message with another text
	group    []*message
	previous *message // an ended message with the same text and addresses

	submits  []*exchange // one for each part, or for each repetition
	cancels  []*exchange
	replace  *exchange
	newToken string // the text of that replace_sm
	lookups  []*exchange
	results  []*result
	calls    []*call
}

// An exchange is a client's request and its answer.
type exchange struct {
	sent     moment
	answered moment
	broken   moment // when the connection ended without an answer
	vanished bool   // the client itself ended it
	node     string
	part     int // the number of a long text's part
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

// A query is an answered QuerySendDetails.
type query struct {
	at           moment
	route, phone string
}

type reportKey struct{ bizID, phone string }

// A push tells when the provider first offered a report or a reply, and when a node took it.
type push struct{ offered, taken moment }

// A reply is an SMS from a phone.
type reply struct {
	push
	phone, text string
	dest        string // a number of its own, which identifies the reply
	account     int    // the owner
	deliveries  []delivery
}

// A fault is a period in which the nodes or a provider were disturbed, until they had recovered.
type fault struct {
	span
	kind feature
	what string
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
	add(m.sendAt, "the schedule is reached")
	add(m.expires, "the client's validity ends")
	for _, c := range m.calls {
		s, sent := c.sms[m]
		add(c.at, "call %s by route %s with %d messages: %s; %s", c.outID, c.route, len(c.members), c.answer,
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
	for _, q := range h.queries {
		if q.phone == m.phone && len(m.calls) > 0 && q.at > m.calls[0].at && life.overlaps(at(q.at)) {
			add(q.at, "the phone is queried by route %s", q.route)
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
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.at, b.at) })
	var b strings.Builder
	fmt.Fprintf(&b, "message %s of account %d to %s: %s, %d parts, registered_delivery %d, %d in its group\n",
		m.token, m.account, m.phone, templates[m.class].class, m.parts, m.receipts, len(m.group))
	for _, e := range events {
		fmt.Fprintf(&b, "%12v  %s\n", e.at.Round(ms), e.text)
	}
	return b.String()
}

// summary counts the results, refusals and faults, which shows what a seed has exercised.
func (h *history) summary() string {
	counts := map[string]int{"messages": len(h.messages), "calls": len(h.calls), "replies": len(h.replies)}
	for _, m := range h.messages {
		if len(m.results) > 0 {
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

func (m *message) submitted() moment { return m.submits[0].sent }
