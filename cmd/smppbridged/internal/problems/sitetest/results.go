package sitetest

import (
	"fmt"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

// counts is the part of bridge/observe/streak that judges results. No package in cmd can import it.
type counts interface {
	Sent(account, route string, call store.AttemptID, phones []string, took time.Duration)
	ObserveReport(route, phone string, call store.AttemptID, calledAt, at int64)
	ObserveEnd(x store.PhoneResult, calledAt int64, template string, text []byte, answered bool)
}

// The type "results" passes messages to the product's own counts, which it gets as their Registerer.
type results struct {
	*prometheus.Registry
	counts counts
	last   message
	late   []message // oldest first
}

// sameText is the text of all messages, so a further loss at one phone is a repeat.
var sameText = []byte("text")

type message struct {
	call     store.AttemptID
	calledAt int64
	phone    string
}

func newResults(t testing.TB) *results {
	r := &results{Registry: prometheus.NewRegistry()}
	policy.NewCurrent(statetest.NewNode(t), policy.Hooks{}, r)
	return r
}

// Register keeps only the counts.
func (r *results) Register(c prometheus.Collector) error {
	found, ok := c.(counts)
	if !ok {
		return nil
	}
	r.counts = found
	return r.Registry.Register(c)
}

// MustRegister drops the other metrics of package policy.
func (r *results) MustRegister(...prometheus.Collector) {}

// next returns a new message. The events of one moment are a millisecond apart.
func (r *results) next(e Event) message {
	m := message{call: r.last.call + 1, calledAt: r.now() + 1}
	switch {
	case e.Repeats():
		m.phone = fmt.Sprint("137", e)
	case e == OtherCarrier:
		m.phone = fmt.Sprint("189", m.call)
	default:
		m.phone = fmt.Sprint("139", m.call)
	}
	r.last = m
	return m
}

func (r *results) now() int64 { return max(time.Now().UnixMilli(), r.last.calledAt) }

func (r *results) end(m message, ending store.Ending, err string, reported bool) {
	x := store.PhoneResult{Account: Account, Phone: m.phone, Route: Route, Ending: ending, Err: err, AcceptedAt: m.calledAt, At: r.now()}
	r.counts.ObserveEnd(x, m.calledAt, Template, sameText, reported)
	if reported {
		r.counts.ObserveReport(Route, m.phone, m.call, m.calledAt, x.At)
	}
}
