package journal

import (
	"cmp"
	"strconv"
	"strings"

	"smppbridge/store"
)

// A countsKey is the primary key of the SQL table "counts", which holds message statistics.
type countsKey struct{ account, template, sign, class, route, err string }

// A messageRow is a row of the messages table.
type messageRow struct {
	countsKey
	number, accepted, ended, ending         int64
	segments, callSegments, cost, handsetMS int64
	whole, head, shape, policy              int64
	phone, state, code, parts, text         string
	steps                                   []byte

	storedKeys []string // the row's keys in the table "refs"

	indexed  bool // the database already has this row, with the same phone number
	unpriced bool // true if the cost must be computed again
}

// These constants list the columns in the order of messageRow.fields. updatedColumns omits
// "phone", so that an UPDATE does not rewrite the index on that column.
const (
	updatedColumns = "accepted, ended, ending, segments, call_segments, cost, handset_ms, whole, head, shape, policy, " +
		"system_id, template_code, sign_name, class, route, err, state, code, parts, text, steps"
	storedColumns = updatedColumns + ", number, phone"
	storedCount   = 24
)

func (r *messageRow) fields() [storedCount]any {
	return [...]any{
		&r.accepted, &r.ended, &r.ending, &r.segments, &r.callSegments, &r.cost, &r.handsetMS, &r.whole, &r.head, &r.shape, &r.policy,
		&r.account, &r.template, &r.sign, &r.class, &r.route, &r.err, &r.state, &r.code, &r.parts, &r.text, &r.steps,
		&r.number, &r.phone,
	}
}

// apply updates the row with a step, which is one event in the message's history. A row does
// not always begin with StepAccepted, because the journal may have missed the earlier steps.
func (r *messageRow) apply(s *store.Step) {
	if s.Kind == store.StepAccepted {
		*r = messageRow{number: r.number, storedKeys: r.storedKeys, steps: make([]byte, 0, 208)}
	}
	r.accepted, r.whole = s.AcceptedAt, cmp.Or(int64(s.Whole), r.whole)
	r.steps = appendStepLine(r.steps, s)
	r.describe(s)
	switch {
	case s.Reason == store.ReasonClock && r.ended != 0:
		r.ended = min(r.ended, s.At)
	case r.state == StateDelivered:
		// A delivered message stays delivered, so later steps do not change the state. Such
		// steps occur when a cluster is restored from a backup and processes the message again.
	case s.Kind == store.StepEnded:
		r.end(s)
	case s.Kind == store.StepCall:
		r.state, r.route, r.callSegments = StateSent, s.Route, int64(s.Segments)
		r.ended, r.ending, r.err, r.code = 0, 0, "", ""
	case r.ended != 0 || s.State == store.StateFinal:
		if s.Outcome == store.OutcomeAccepted && r.segments == 0 {
			r.charge(r.callSegments)
		}
	case s.State == store.StateSent:
		r.state = StateSent
		r.charge(r.callSegments)
	case s.State == store.StateSending || s.State == store.StateUncertain:
		r.state = StateSent
	default:
		r.state = StateWaiting
		r.charge(0)
	}
}

// describe copies the account, template and similar fields from a step. Later steps can fill in
// empty fields. For example, the template of a long message first appears in a StepCall.
func (r *messageRow) describe(s *store.Step) {
	// After a call, the other steps may repeat the accepted code, which a successor has replaced.
	choosesTemplate := s.Kind == store.StepCall || s.Reason == store.ReasonReplaced
	knowsCall := r.route != "" && r.template != ""
	if choosesTemplate || !knowsCall {
		r.template = cmp.Or(s.TemplateCode, r.template)
	}
	r.sign, r.class = cmp.Or(s.SignName, r.sign), cmp.Or(s.Class, r.class)
	if s.Describes() {
		r.indexed = r.indexed && r.phone == s.Phone
		r.account, r.phone, r.policy = s.Account, s.Phone, int64(s.PolicyVersion)
		r.shape, r.head = int64(s.Shape), cmp.Or(int64(s.Head), r.head)
	}
}

// The method "end" records the message's final state. After a restore from a backup, a message
// can become final a second time. The first final state is then kept, unless the second one is
// "delivered".
func (r *messageRow) end(s *store.Step) {
	if r.ended != 0 && s.Ending != store.EndDelivered {
		return
	}
	r.ended, r.ending, r.err, r.code, r.route = s.At, int64(s.Ending), s.Err, s.Code, cmp.Or(s.Route, r.route)
	if r.state = stateAfter(s.Ending); r.state == StateDelivered {
		// Clamp the delivery time to the range from s.AcceptedAt to s.At. s.DoneAt can be
		// outside that range, because it has only whole seconds and comes from the provider's
		// clock.
		r.handsetMS = max(min(cmp.Or(s.DoneAt, s.At), s.At)-s.AcceptedAt, 0)
	}
	if s.Sent {
		r.charge(cmp.Or(int64(s.Segments), r.callSegments))
	}
}

func (r *messageRow) charge(segments int64) {
	r.segments, r.cost, r.unpriced = segments, 0, segments > 0
}

// CountedSQL is the SQL condition that selects the rows for statistics. It excludes the
// individual parts of long messages. It also excludes an SMS that was cancelled as unnecessary
// and never sent. This happens with the policy option second_way, which can create two SMS for
// a one-time code.
const CountedSQL = "whole = 0 AND (code <> '" + store.CodeNotNeeded + "' OR segments > 0)"

// counted reports whether CountedSQL selects the row.
func (r *messageRow) counted() bool {
	return r.whole == 0 && (r.code != store.CodeNotNeeded || r.segments > 0)
}

// countsChange holds the amounts to add to the table "counts", in column order.
type countsChange map[countsKey]*[8]int64

// add adds the row's values to the sums if sign is 1, and subtracts them if sign is -1.
func (c countsChange) add(r *messageRow, sign int64) {
	if !r.counted() {
		return
	}
	sums := c[r.countsKey]
	if sums == nil {
		sums = new([8]int64)
		c[r.countsKey] = sums
	}
	for i, counted := range [...]bool{true, r.ended != 0, r.state == StateDelivered, r.state == StateFailed, r.state == StateUnknown} {
		if counted {
			sums[i] += sign
		}
	}
	for i, amount := range [...]int64{r.segments, r.cost, r.handsetMS} {
		sums[5+i] += sign * amount
	}
}

func joinNumbers(numbers []store.Number) string {
	texts := make([]string, len(numbers))
	for i, n := range numbers {
		texts[i] = strconv.FormatUint(uint64(n), 10)
	}
	return strings.Join(texts, ",")
}
