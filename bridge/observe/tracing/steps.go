package tracing

import (
	"cmp"
	"strconv"
	"strings"

	"smppbridge/smpp"
	"smppbridge/store"
)

// maxLinks limits the links of a span. If one API call sends several traced messages, their
// spans link to each other.
const maxLinks = 8

// A message holds the data that is needed to build the later spans of a traced message.
type message struct {
	// root is the message that has the submit span. For a long message, root is one of the
	// parts. The value 0 means that the message is not traced.
	root    store.Number
	parent  Parent
	account string
	call    *call // the latest API call, or nil
	// This is when the current wait began, in Unix ms. The message waits either for a delivery
	// report or for a deliver_sm_resp.
	since int64
}

// A call is an API call with at least one traced message.
type call struct {
	attempt store.AttemptID
	route   string
	begun   int64
	size    int
	spans   []ids // one span per traced message, up to maxLinks
}

// A callCounter counts the messages of the latest API call. One counter is enough, because the
// store reports the messages of a call consecutively.
type callCounter struct {
	attempt store.AttemptID
	size    int
	traced  *call // nil until the call has a traced message
}

// Selects implements [store.StepSampler].
func (t *Tracer) Selects(kind store.StepKind, n store.Number, attempt store.AttemptID) bool {
	if c := &t.call; kind == store.StepCall {
		if c.attempt != attempt {
			*c = callCounter{attempt: attempt}
		}
		if c.size++; c.traced != nil {
			c.traced.size = c.size
		}
	}
	return t.sampled(n) || t.mayKnow(n)
}

// Adopt implements [store.StepSampler].
func (t *Tracer) Adopt(n store.Number, echo string) {
	if p := fromEcho(echo); p != "" {
		t.mu.Lock()
		defer t.mu.Unlock()
		// p shares memory with the message's text. Clone p, so that the text can be freed.
		t.remember(n).parent = Parent(strings.Clone(string(p)))
	}
}

// Observe implements [store.StepSampler].
func (t *Tracer) Observe(s store.Step) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.sampled(s.Number) && t.find(s.Number) == nil {
		return
	}
	m := t.remember(s.Number)
	m.account = cmp.Or(m.account, s.Account)
	switch {
	case m.root == 0:
	case s.Kind == store.StepAccepted && s.Parts > 0 && s.Part == 0:
		// A reassembled long message has no submit span. The ReasonJoined case below gives it
		// the trace of one part.
		m.root = 0
	case s.Reason == store.ReasonSecondOf:
		// The bridge itself created this SMS to repeat a delayed one, so there is no submit
		// span.
		m.root = 0
	case s.Reason == store.ReasonJoined:
		if whole := t.remember(s.Whole); whole.root == 0 || whole.root == s.Whole {
			*whole = *m
		}
	case s.Reason == store.ReasonRedeliver:
		m.since = s.At
	case s.Kind == store.StepCall:
		t.beginCall(m, &s)
	default:
		if t.opts.Leads() {
			t.exportStep(m, &s)
		}
		if s.Kind == store.StepEnded || s.Kind == store.StepAnswer && s.State != store.StateFinal {
			m.since = s.At
		}
	}
}

func (t *Tracer) beginCall(m *message, s *store.Step) {
	if t.call.traced == nil {
		t.call.traced = &call{attempt: s.Attempt, route: strings.Clone(s.Route), begun: s.At, size: t.call.size}
	}
	if m.call = t.call.traced; len(m.call.spans) < maxLinks {
		m.call.spans = append(m.call.spans, t.spanID(m.parent, m.root, "call", uint64(s.Attempt)))
	}
}

// exportStep exports a span for three kinds of steps: an API answer, a final state and a
// receipt delivery.
func (t *Tracer) exportStep(m *message, s *store.Step) {
	switch {
	case s.Kind == store.StepAnswer && m.call != nil && m.call.attempt == s.Attempt:
		t.add(t.callSpan(m, s))
		m.call = nil // A late answer must not create a second span.
	case s.Kind == store.StepEnded && s.Whole == 0:
		t.add(t.endSpan(m, s))
	case s.Kind == store.StepReceipt:
		t.add(t.receiptSpan(m, s))
	}
}

// child returns a span whose parent is the submit span. The times are in Unix ms.
func (t *Tracer) child(m *message, role string, serial uint64, start, end int64) *span {
	return newSpan(t.spanID(m.parent, m.root, role, serial), t.spanID(m.parent, m.root, "submit", 0).SpanID, start*1e6, end*1e6)
}

func (t *Tracer) callSpan(m *message, s *store.Step) *span {
	c := m.call
	sp := t.child(m, "call", uint64(c.attempt), c.begun, s.At)
	sp.Name, sp.Kind = "SendSms "+c.route, kindClient
	sp.set("messaging.operation.type", "send")
	sp.set("server.address", t.rules.Load().hosts[c.route])
	sp.Attributes = append(sp.Attributes, attribute{"messaging.batch.message_count", value{Int: strconv.Itoa(c.size)}})
	for _, other := range c.spans {
		if other != sp.ids {
			sp.Links = append(sp.Links, other)
		}
	}
	if s.Outcome != store.OutcomeAccepted {
		sp.fail(cmp.Or(s.Code, "_OTHER"))
	}
	return sp
}

func (t *Tracer) endSpan(m *message, s *store.Step) *span {
	sp := t.child(m, "end", 0, cmp.Or(m.since, s.CalledAt, s.AcceptedAt), s.At)
	sp.Name, sp.Kind = "end", kindInternal
	if s.Sent {
		sp.Name, sp.Kind = "SmsReport "+s.Route, kindConsumer
		sp.set("messaging.operation.type", "process")
	}
	if s.Ending != store.EndDelivered {
		sp.fail(cmp.Or(s.Code, smpp.MessageState(s.Ending).String()))
	}
	return sp
}

func (t *Tracer) receiptSpan(m *message, s *store.Step) *span {
	sp := t.child(m, "receipt", s.Index, cmp.Or(m.since, s.At), s.At)
	sp.Name, sp.Kind = strings.TrimSpace("deliver_sm "+m.account), kindClient
	sp.set("messaging.operation.type", "send")
	sp.set("smppbridge.node", s.Node)
	if s.Result == store.ReceiptRefused || s.Result == store.ReceiptExpired {
		sp.fail(s.Result.String())
	}
	return sp
}
