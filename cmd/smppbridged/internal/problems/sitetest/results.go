package sitetest

import (
	"fmt"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/observe/streak"
	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

// The type "results" passes messages to the product's own counts.
type results struct {
	*prometheus.Registry
	counts *streak.Counts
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
	r := &results{Registry: prometheus.NewRegistry(), counts: streak.New(statetest.NewNode(t))}
	r.counts.ExportTo(r.Registry)
	return r
}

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
