//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/smpp"
)

// The checks use these timing tolerances.
const (
	// If a session or node fails within ackLossPeriod after a receipt, the ESME's
	// deliver_sm_resp can be lost. The cluster may then send the receipt again. The period
	// covers a response timeout and a leader election.
	ackLossPeriod = 6 * time.Second
	// On a busy machine, the test can read PDUs from different connections in the wrong order.
	// readSlack is the time difference that the order checks tolerate. PDUs on the same
	// connection need no tolerance.
	readSlack = 200 * time.Millisecond
)

// A disturbance is the period in which an injected fault may affect a node's sessions.
type disturbance struct {
	node      int
	from, to  time.Time // the end time is zero while the fault lasts
	unplugged bool      // the node cannot reach its ESMEs either
}

// A tally counts messages, receipts and errors in one or more test rounds. The package comment
// explains each counter.
type tally struct {
	accepted, sent         int // numbers of accepted submit_sm and of sent messages
	refusals, unanswered   int // counted per submit_sm
	lost, doubled, ghosts  int // counted per message (ghosts: refused, but sent anyway)
	missing                int // submit_sm without a receipt
	extraAllowed, extra    int
	early, late, wrong     int // counted per receipt
	errorsOthers, cutOther int // refused and unanswered submit_sm on nodes without a fault
	overRate, overPhone    int
	callsPerSecond         int           // peak rate of API calls
	slack                  time.Duration // the larger of readSlack and the test machine's longest freeze
	delivered, unknown     int           // numbers of submit_sm whose first receipt says DELIVERED or UNKNOWN
	examples               []string
}

// bad returns the number of violated delivery guarantees. If the argument is true, the result
// includes refused and unanswered submit_sm on healthy nodes.
func (t *tally) bad(errors bool) int {
	n := t.lost + t.doubled + t.ghosts + t.missing + t.extra + t.early + t.wrong + t.overRate + t.overPhone
	if t.callsPerSecond > 2*apiQPS+apiQPS/10 {
		// An API call may start up to a second late. So the API can see twice the allowed rate
		// within one second.
		n++
	}
	if errors {
		n += t.errorsOthers + t.cutOther
	}
	return n
}

// example records up to five messages for debugging.
func (t *tally) example(what string, p *part) {
	if len(t.examples) < 5 {
		node := 0
		if p.session != nil {
			node = p.session.node + 1
		}
		t.examples = append(t.examples, fmt.Sprintf("%s: account %s, message_id %q, node n%d, sent %s, answered %s, status %#x, %d receipts",
			what, p.of.account, p.id, node, clock(p.sent), clock(p.answered), uint32(p.status), len(p.receipts)))
	}
}

func clock(t time.Time) string { return t.Format("15:04:05.000") }

// judge compares the responses and receipts of a round with the SMS that the simulated API has
// sent. Round 0 means all rounds.
func (b *book) judge(round int, sent map[string][]aliyunsim.Entry, disturbances []disturbance) tally {
	b.mu.Lock()
	defer b.mu.Unlock()
	t := tally{slack: max(readSlack, b.stall)}
	for _, m := range b.messages {
		if round == 0 || m.round == round {
			t.message(m, len(sent[m.key()]))
			for _, p := range m.parts {
				t.part(p, disturbances)
				t.checkState(p, sent[m.key()])
			}
		}
	}
	t.strays(b, round, sent)
	t.overRate = overRate(b.messages, round)
	return t
}

// message counts m if it was lost, duplicated, or sent despite a refusal. The argument times
// says how often the API sent m.
func (t *tally) message(m *message, times int) {
	if times > 0 {
		t.sent++
	}
	if times > 1 {
		t.doubled += times - 1
		t.example("doubled", m.parts[0])
	}
	for _, p := range m.parts {
		if p.answer == refused && times > 0 {
			t.ghosts++
			t.example("ghost", p)
			return
		}
	}
	if m.whole() && times == 0 && !m.failed() {
		t.lost++
		t.example("lost", m.parts[0])
	}
}

// failed reports whether the ESME was told that the message failed.
func (m *message) failed() bool {
	for _, p := range m.parts {
		for _, r := range p.receipts {
			if r.state != smpp.StateDelivered && r.state.Final() {
				return true
			}
		}
	}
	return false
}

// part checks a submit_sm and its receipts.
func (t *tally) part(p *part, disturbances []disturbance) {
	switch p.answer {
	case pending:
		return
	case refused:
		t.refusals++
		if len(p.receipts) > 0 {
			t.ghosts++
		}
		if !p.mayBeRefused() && !disturbed(disturbances, p.session.node, p.sent, p.answered) {
			t.errorsOthers++
			t.example("error on a node without a fault", p)
		}
		return
	case unanswered:
		t.unanswered++
		if !disturbed(disturbances, p.session.node, p.sent, p.answered) {
			t.cutOther++
			t.example("unanswered on a node without a fault", p)
		}
		return
	}
	t.accepted++
	if len(p.receipts) == 0 && p.of.whole() {
		t.missing++
		t.example("no receipt", p)
	}
	t.receipts(p, disturbances)
}

// mayBeRefused reports whether the submit_sm may be refused even on a healthy node. The account
// "rated" has a rate limit. The account "mix-submitted" gets API errors in its submit_sm_resp.
func (p *part) mayBeRefused() bool {
	return p.of.account == "rated" && p.status == smpp.StatusThrottled || p.of.account == "mix-submitted"
}

// checkState checks that the first receipt agrees with the API's result. It checks only
// messages that were sent exactly once. The state UNKNOWN is always allowed if the message's
// class has "on_uncertain: report".
func (t *tally) checkState(p *part, sent []aliyunsim.Entry) {
	if p.answer != accepted || len(p.receipts) == 0 {
		return
	}
	state := p.receipts[0].state
	switch state {
	case smpp.StateDelivered:
		t.delivered++
	case smpp.StateUnknown:
		t.unknown++
	}
	if len(sent) != 1 || state == smpp.StateUnknown && slices.Contains(reportUncertain(), p.of.account) {
		return
	}
	if (state == smpp.StateDelivered) != (sent[0].ErrCode == "DELIVERED") {
		t.wrong++
		t.example(fmt.Sprintf("result at the API = %s, state in the receipt = %v", sent[0].ErrCode, state), p)
	}
}

// reportUncertain returns the accounts whose message class has "on_uncertain: report". This
// setting applies when the result of an API call cannot be determined. The ESME then gets an
// UNKNOWN receipt, and the message is not sent again.
func reportUncertain() []string { return []string{"otp", "capped", "mix-code", "mix-capped"} }

// share returns the fraction of accepted submit_sm that were delivered.
func (t *tally) share() float64 { return float64(t.delivered) / float64(max(1, t.accepted)) }

// receipts checks the receipts of an accepted submit_sm.
func (t *tally) receipts(p *part, disturbances []disturbance) {
	for i, r := range p.receipts {
		slack := t.slack
		if r.session == p.session {
			slack = 0
		}
		if ahead := p.answered.Sub(r.at); ahead > slack && disturbed(disturbances, p.session.node, p.sent, p.answered) {
			t.late++
		} else if ahead > slack {
			t.early++
			t.example(fmt.Sprintf("the receipt arrived on n%d, %s before the submit_sm_resp", r.session.node+1, ahead), p)
		}
		if r.phone != p.of.phone || !agree(p.receipts[0], r) {
			t.wrong++
			t.example(fmt.Sprintf("wrong phone number or state in a receipt: state = %v, state in the first receipt = %v", r.state, p.receipts[0].state), p)
		}
		if i == 0 {
			continue
		}
		if excused(p.receipts[:i], disturbances) || p.overtaken(r, disturbances) {
			t.extraAllowed++
			continue
		}
		t.extra++
		t.example(fmt.Sprintf("extra receipt on n%d at %s, first on n%d at %s", r.session.node+1, clock(r.at),
			p.receipts[0].session.node+1, clock(p.receipts[0].at)), p)
	}
}

// agree reports whether two receipts of a message are consistent. Normally their states must be
// equal. After a restore from a backup, UNKNOWN may also follow EXPIRED. The restored cluster
// has no record of the expiry, and cannot prove that the message was never sent.
func agree(first, later receipt) bool {
	return later.state == first.state ||
		later.restores > first.restores && first.state == smpp.StateExpired && later.state == smpp.StateUnknown
}

// excused reports whether the cluster was allowed to repeat a receipt. A repeat is allowed if
// an earlier deliver_sm_resp may have been lost.
func excused(before []receipt, disturbances []disturbance) bool {
	return slices.ContainsFunc(before, func(r receipt) bool {
		if end := r.session.end(); !end.IsZero() && end.Sub(r.at) < ackLossPeriod {
			return true
		}
		return disturbed(disturbances, r.session.node, r.at, r.at.Add(ackLossPeriod))
	})
}

// overtaken reports whether r may have been sent before the copy that arrived first. An
// unplugged node's receipts wait for a TCP retransmission, while other nodes redeliver them.
func (p *part) overtaken(r receipt, disturbances []disturbance) bool {
	return slices.ContainsFunc(disturbances, func(d disturbance) bool {
		wasUnplugged := d.unplugged && d.node == r.session.node
		wasOutstanding := p.sent.Before(d.from) && p.receipts[0].at.After(d.from)
		arrivedDuringFault := d.to.IsZero() || r.at.Before(d.to)
		return wasUnplugged && wasOutstanding && arrivedDuringFault
	})
}

// disturbed reports whether a fault affected the node in the given period.
func disturbed(disturbances []disturbance, node int, from, to time.Time) bool {
	return slices.ContainsFunc(disturbances, func(d disturbance) bool {
		return d.node == node && d.from.Before(to) && (d.to.IsZero() || d.to.After(from))
	})
}

// strays checks the receipts with unknown message_ids. Such a receipt is allowed only if a
// submit_sm to the same phone number got no response. The ESME then never learned the id.
func (t *tally) strays(b *book, round int, sent map[string][]aliyunsim.Entry) {
	open := map[string]bool{}
	for _, m := range b.messages {
		for _, p := range m.parts {
			if p.answer == unanswered || p.answer == pending && !p.sent.IsZero() {
				open[m.phone] = true
			}
		}
	}
	for id, list := range b.stray {
		for _, r := range list {
			if id == "" || !open[r.phone] {
				t.wrong++
				t.examples = append(t.examples, fmt.Sprintf("receipt with unknown message_id %q", id))
			}
		}
	}
	if round != 0 {
		return
	}
	for key := range sent {
		if b.byKey[key] == nil {
			t.ghosts++
			t.examples = append(t.examples, "the API sent a message that was never submitted")
		}
	}
}

// byKey groups the API's records of sent messages by phone number and text.
func byKey(entries []aliyunsim.Entry) map[string][]aliyunsim.Entry {
	sent := map[string][]aliyunsim.Entry{}
	for _, e := range entries {
		var params struct{ Content, Code string }
		// The error is ignored. An unreadable entry matches no submitted message, so it is
		// later counted in tally.ghosts.
		_ = json.Unmarshal([]byte(e.Params), &params)
		phone := strings.TrimPrefix(e.Phone, "86")
		key := phone + "/" + params.Content + params.Code
		sent[key] = append(sent[key], e)
	}
	return sent
}

// add adds the counts of another round.
func (t *tally) add(o tally) {
	t.accepted += o.accepted
	t.sent += o.sent
	t.refusals += o.refusals
	t.unanswered += o.unanswered
	t.lost += o.lost
	t.doubled += o.doubled
	t.ghosts += o.ghosts
	t.missing += o.missing
	t.extraAllowed += o.extraAllowed
	t.extra += o.extra
	t.early += o.early
	t.late += o.late
	t.wrong += o.wrong
	t.errorsOthers += o.errorsOthers
	t.cutOther += o.cutOther
	t.overRate += o.overRate
	t.overPhone += o.overPhone
	t.delivered += o.delivered
	t.unknown += o.unknown
	t.callsPerSecond = max(t.callsPerSecond, o.callsPerSecond)
	t.examples = append(t.examples, o.examples...)
}
