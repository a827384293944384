// Package sitetest models the metrics of a node with one account and one route, so that a test can
// play weeks of traffic in fake time. TestJudge in package notify does that.
// TestJudgeCountsLikeANode in the daemon compares the model with a real node. Results and reports
// are not modelled: the product's own code counts them.
package sitetest

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"

	"smppbridge/store"
)

// These are the names in the site's policy.
const (
	Account  = "otp"
	Route    = "sim"
	Template = "SMS_100000001"
)

// An Event is an attempt of a client, with its fate. Each message goes to another phone, unless
// the event's name begins with One.
type Event int

// These are the events.
const (
	Delivered    Event = iota
	OtherCarrier       // delivered, by a carrier that never blocks
	PhoneOff
	CarrierBlocks   // the signature is not registered
	CarrierCode     // a raw code, which names no cause
	LateCarrierCode // likewise, after lateBy
	NoBalance
	KeyRevoked
	OptedOut
	BadNumber
	BadText
	BadLongText // in two parts
	Login
	WrongPassword // from the client's address, while the account has no bind
	Stranger      // a wrong password from another address
	Overloaded    // the account's window is full
	LostAnswer    // the SMS is delivered
	APIDown       // the API answers 503, and the message stays uncertain
	NoReport
	ExpiredInQueue // before any call
	OneBadText     // always the same text
	OneBadNumber   // likewise
	OneOverloaded  // likewise
	OnePhoneUndelivered
	OnePhoneCarrierCode
	OnePhoneExpired
	OnePhoneNoReport
)

// Repeats reports whether all events of this kind are about the same phone.
func (e Event) Repeats() bool { return e >= OneBadText }

// Codes has the provider's code for each event that needs one.
var Codes = map[Event]string{
	PhoneOff: "MOBILE_NOT_ON_SERVICE", CarrierBlocks: "PORT_NOT_REGISTERED", CarrierCode: "MK:0012",
	NoBalance: "isv.AMOUNT_NOT_ENOUGH", KeyRevoked: "InvalidAccessKeyId.NotFound",
	OnePhoneUndelivered: "UNDELIV", OnePhoneCarrierCode: "MK:0012", OnePhoneExpired: "EXPIRED",
}

const (
	lateBy   = 2 * time.Hour
	validity = 5 * time.Minute
	account  = " account=" + Account
	route    = " route=" + Route
)

// A Node is the model. Its series have names like "bridge_outcomes_total route=sim outcome=retry".
type Node struct {
	mu                       sync.Mutex // guards all fields
	series                   map[string]float64
	failed                   map[string][]bool // the attempts that still count, by kind
	lastFailure, lastSuccess map[string]time.Time
	waiting                  []time.Time // messages that the provider refuses, by their acceptance
	refusal                  Event       // its reason
	refused                  int         // such messages since the last accepted one
	results                  *results
	repeats
}

// NewNode returns a node that has just started.
func NewNode(t testing.TB) *Node {
	return &Node{
		series: map[string]float64{}, failed: map[string][]bool{}, results: newResults(t),
		lastFailure: map[string]time.Time{}, lastSuccess: map[string]time.Time{},
	}
}

// Play counts an event.
func (n *Node) Play(e Event) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch e {
	case Delivered, OtherCarrier:
		n.report(n.send(e), store.EndDelivered, "000")
	case PhoneOff:
		n.report(n.send(e), store.EndUndeliverable, "101")
	case CarrierBlocks:
		n.report(n.send(e), store.EndRejected, "111")
	case OnePhoneUndelivered:
		n.report(n.send(e), store.EndUndeliverable, "120")
	case CarrierCode, OnePhoneCarrierCode:
		n.report(n.send(e), store.EndUndeliverable, "119")
	case LateCarrierCode:
		n.results.late = append(n.results.late, n.send(e))
	case OnePhoneExpired:
		n.report(n.send(e), store.EndExpired, "117")
	case ExpiredInQueue:
		n.accept()
		n.expire(e)
	case LostAnswer:
		n.accept()
		n.loseCall("connection_lost")
		n.report(n.results.next(e), store.EndDelivered, "000")
	case APIDown:
		n.accept()
		n.loseCall("bad_answer")
	case NoReport, OnePhoneNoReport:
		n.send(e)
	case Overloaded, OneOverloaded:
		n.respond("ESME_RMSGQFUL")
		n.noteDistinct(overloaded, e)
		n.noteIfNew("overload", e)
	case NoBalance, KeyRevoked:
		n.accept()
		n.waiting = append(n.waiting, time.Now())
		n.refusal = e
		n.refuseCall()
		n.noteDistinct(calledPhones, e)
		n.refused++
		if n.refused > 1 || n.series["aliyun_calls_total"+route+" code=OK"] == 0 {
			n.series["bridge_route_refused"+route] = 1
		}
	case OptedOut:
		n.respond("ESME_RINVDSTADR")
	case BadNumber, OneBadNumber:
		n.refuse("ESME_RINVDSTADR", e)
	case BadText, OneBadText:
		n.refuse("ESME_RINVDFTMSGID", e)
		n.series["bridge_refused_texts_total"+account]++
		if e == BadText || failures(n.failed["text"]) == 0 || !n.textCounted {
			n.note("text", true, 200)
			n.textCounted = n.textCounted || e == OneBadText
		}
	case BadLongText:
		n.accept()
		n.accept()
		n.series["bridge_submitted_messages_total"+account]-- // The two parts are one message.
		n.series["bridge_refused_texts_total"+account]++
		n.series["bridge_results_total"+account+" state=failed error=031"]++
		n.series["bridge_failures_total error=031"]++
		n.note("submit", true, 100)
		n.note("new_submit", true, 100)
		n.note("long_text", true, 100)
	case Login:
		n.failed["login"] = nil
		n.failed["any_login"] = nil
		n.lastSuccess["login"] = time.Now()
	case WrongPassword:
		n.note("login", true, 100)
		n.note("any_login", true, 100)
	case Stranger:
		n.note("any_login", true, 100)
	}
}

func (n *Node) note(kind string, failed bool, keep int) {
	list := append(n.failed[kind], failed)
	n.failed[kind] = list[max(len(list)-keep, 0):]
	if failed {
		n.lastFailure[kind] = time.Now()
	}
}

func failures(list []bool) (count int) {
	for _, failed := range list {
		if failed {
			count++
		}
	}
	return count
}

func (n *Node) respond(status string) {
	n.series["bridge_submits_total"+account+" status="+status]++
	n.series["bridge_submitted_messages_total"+account]++
}

func (n *Node) accept() {
	n.respond("ESME_ROK")
	n.failed["submit"], n.lastSuccess["submit"] = nil, time.Now()
	n.failed["new_submit"], n.lastSuccess["new_submit"], n.failed["overload"] = nil, time.Now(), nil
	n.refusedBefore = n.refusedOnce
	n.note("text", false, 200)
	if list := n.failed["text"]; len(list) >= 100 && !slices.Contains(list[len(list)-100:], true) {
		clear(list)
		n.lastSuccess["text"] = time.Now()
	}
}

func (n *Node) refuse(status string, e Event) {
	n.respond(status)
	n.series["bridge_invalid_submits_total"+account]++
	n.note("submit", true, 100)
	n.noteIfNew("new_submit", e)
	n.noteDistinct(invalid, e)
}

func (n *Node) send(e Event) message {
	n.accept()
	n.call()
	m := n.results.next(e)
	n.results.counts.Sent(Account, Route, m.call, []string{m.phone}, 0)
	return m
}

func (n *Node) call() {
	n.series["aliyun_calls_total"+route+" code=OK"]++
	n.series["bridge_outcomes_total"+route+" outcome=accepted"]++
	n.series["bridge_route_event_timestamp_seconds"+route+" event=accepted"] = float64(time.Now().Unix())
	n.series["bridge_route_refused"+route] = 0
	n.waiting, n.refused, n.failedCalls = nil, 0, 0
}

func (n *Node) loseCall(code string) {
	n.series["aliyun_calls_total"+route+" code="+code]++
	n.series["bridge_outcomes_total"+route+" outcome=uncertain"]++
	n.series["bridge_route_event_timestamp_seconds"+route+" event=uncertain"] = float64(time.Now().Unix())
	n.failedCalls, n.lastFailedCall = min(n.failedCalls+1, 100), time.Now()
	n.noteDistinct(calledPhones, APIDown)
}

func (n *Node) report(m message, ending store.Ending, err string) {
	n.failed["any_login"] = nil
	n.results.end(m, ending, err, true)
	state := "failed"
	if ending == store.EndDelivered {
		state = "delivered"
	}
	n.finish(state, err)
}

func (n *Node) expire(e Event) {
	n.finish("failed", "117")
	n.results.end(n.results.next(e), store.EndExpired, "117", false)
}

func (n *Node) finish(state, err string) {
	if state == "failed" {
		n.series["bridge_failures_total error="+err]++
	}
	result := state + " error=" + err
	n.series["bridge_results_total"+account+" state="+result]++
	n.series["bridge_template_results_total template="+Template+" state="+result]++
}

func (n *Node) refuseCall() {
	n.series["aliyun_calls_total"+route+" code="+Codes[n.refusal]]++
	n.series["bridge_outcomes_total"+route+" outcome=retry"]++
	n.series["bridge_route_event_timestamp_seconds"+route+" event=retry"] = float64(time.Now().Unix())
}

// Retry brings the late reports that are due, lets the old waiting messages expire, and tries one of the others.
func (n *Node) Retry() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for r := n.results; len(r.late) > 0 && time.Since(time.UnixMilli(r.late[0].calledAt)) >= lateBy; r.late = r.late[1:] {
		n.report(r.late[0], store.EndUndeliverable, "119")
	}
	for len(n.waiting) > 0 && time.Since(n.waiting[0]) >= validity {
		n.waiting = n.waiting[1:]
		n.expire(n.refusal)
	}
	n.series["bridge_queue_oldest_seconds"] = 0
	if len(n.waiting) > 0 {
		n.series["bridge_queue_oldest_seconds"] = time.Since(n.waiting[0]).Seconds()
		if time.Since(n.waiting[0]) >= 3*time.Minute {
			n.series["bridge_route_refused"+route] = 1
		}
		n.refuseCall()
	}
}

// Gather implements prometheus.Gatherer. It exports counters as gauges.
func (n *Node) Gather() ([]*dto.MetricFamily, error) {
	families := map[string]*dto.MetricFamily{}
	counted, err := n.results.Gather()
	for _, f := range counted {
		families[f.GetName()] = f
	}
	for series, value := range n.values() {
		words, m := strings.Fields(series), &dto.Metric{Gauge: &dto.Gauge{Value: &value}}
		for _, pair := range words[1:] {
			name, value, _ := strings.Cut(pair, "=")
			m.Label = append(m.Label, &dto.LabelPair{Name: &name, Value: &value})
		}
		name := "smppbridge_" + words[0]
		if families[name] == nil {
			families[name] = &dto.MetricFamily{Name: &name}
		}
		families[name].Metric = append(families[name].Metric, m)
	}
	return slices.Collect(maps.Values(families)), err
}

func (n *Node) values() map[string]float64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	values := maps.Clone(n.series)
	n.addRepeats(values)
	for kind, list := range n.failed {
		labels := account + " kind=" + kind
		runs := failures(slices.Compact(slices.Clone(list)))
		shown := runs >= 3 || runs > 0 && kind != "text"
		if kind == "overload" {
			shown = shown && time.Since(n.lastFailure[kind]) < showRowFor
		}
		if at := n.lastFailure[kind]; shown && time.Since(at) < 24*time.Hour {
			values["bridge_recent_failures"+labels] = float64(failures(list))
			values["bridge_last_failure_timestamp_seconds"+labels] = float64(at.Unix())
		}
		if at := n.lastSuccess[kind]; time.Since(at) < time.Hour {
			values["bridge_last_success_timestamp_seconds"+labels] = float64(at.Unix())
		}
	}
	return values
}
