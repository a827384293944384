package sitetest

import (
	"slices"
	"time"
)

// Harmless lists histories with one phone, text or call among successes. They may be played any
// number of times.
var Harmless = map[string][]Event{
	"one text retried":      append(slices.Repeat([]Event{OneBadText}, 25), Delivered),
	"one number retried":    append(slices.Repeat([]Event{OneBadNumber}, 25), Delivered),
	"one submit overloaded": append(slices.Repeat([]Event{OneOverloaded}, 25), Delivered),
	"one lost answer":       {LostAnswer, Delivered},
	"one phone UNDELIV":     {OnePhoneUndelivered, Delivered},
	"one phone MK:0012":     {OnePhoneCarrierCode, Delivered},
	"one phone EXPIRED":     {OnePhoneExpired, Delivered},
	"one phone unreported":  {OnePhoneNoReport},
}

// These series count different failures.
const (
	invalid      = "bridge_distinct_failures" + account + " kind=invalid"
	overloaded   = "bridge_distinct_failures" + account + " kind=overload"
	calledPhones = "bridge_route_failed_phones" + route
)

const showRowFor = 10 * time.Minute

// The type "repeats" has the part of the model that tells repeats from different failures.
type repeats struct {
	distinct map[string][]occurrence // by series

	refusedOnce, refusedBefore uint64 // a bit for each Event that was refused at all, and before the last success
	textCounted                bool   // OneBadText is among the refused texts

	failedCalls    int // in a row
	lastFailedCall time.Time
}

type occurrence struct {
	event Event
	at    time.Time
}

func (e Event) isRepeatOf(o occurrence) bool { return e.Repeats() && e == o.event }

func (r *repeats) noteDistinct(series string, e Event) {
	if r.distinct == nil {
		r.distinct = map[string][]occurrence{}
	}
	list := append(slices.DeleteFunc(r.distinct[series], e.isRepeatOf), occurrence{e, time.Now()})
	r.distinct[series] = list[max(len(list)-100, 0):]
}

func (n *Node) noteIfNew(kind string, e Event) {
	if n.refusedOnce |= 1 << e; !e.Repeats() || n.refusedBefore&(1<<e) == 0 {
		n.note(kind, true, 100)
	}
}

func (r *repeats) addRepeats(values map[string]float64) {
	for series, list := range r.distinct {
		if within(15*time.Minute, list) > 0 {
			values[series] = float64(within(5*time.Minute, list))
		}
	}
	if r.failedCalls > 0 && time.Since(r.lastFailedCall) < showRowFor {
		values["bridge_route_failed_calls"+route] = float64(r.failedCalls)
	}
}

func within(age time.Duration, list []occurrence) (count int) {
	for _, o := range list {
		if time.Since(o.at) < age {
			count++
		}
	}
	return count
}
