package streak

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/configs"
	"smppbridge/store"
)

const (
	reportWithin = 15 * time.Minute
	// showUnreportedFor begins with the last call. It leaves an alert the time to fire.
	showUnreportedFor = 2 * reportWithin
	sampleFor         = 3 * reportWithin
	sampledPerMinute  = 200
)

// The type "reports" compares this node's accepted calls with the cluster's reports. The ids of calls ascend.
type reports struct {
	mu                         sync.Mutex  // guards all fields
	unreported                 []sentPhone // the first different phones of the calls after lastReported
	lastSent, lastReported     store.AttemptID
	lastSentAt, lastReportedAt int64 // when these calls began
	timely                     int   // reports that show a recovery

	sample map[int32]map[Hash]phoneEvents // the first phones of each minute
}

type sentPhone struct {
	hash Hash
	call store.AttemptID
	at   int64
}

// phoneEvents is a set. Its events come in any order, because a report can overtake the call's answer.
type phoneEvents uint8

const (
	wasCalled phoneEvents = 1 << iota
	wasReported
)

// Sent counts a call that the provider has accepted after the given time.
func (c *Counts) Sent(account, route string, call store.AttemptID, phones []string, took time.Duration) {
	if route == configs.RouteDryRun {
		return
	}
	a, now := c.lock(account), c.node.Now().UnixMilli()
	a.lastSuccess[send] = now
	a.mu.Unlock()

	r, at := &c.reports, now-took.Milliseconds()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lastSent, r.lastSentAt = max(r.lastSent, call), at
	for _, phone := range phones {
		hash := c.Hash(phone)
		r.addToSample(hash, wasCalled, at)
		awaited := call > r.lastReported && len(r.unreported) < maxDistinct
		if awaited && !slices.ContainsFunc(r.unreported, func(p sentPhone) bool { return p.hash == hash }) {
			r.unreported = append(r.unreported, sentPhone{hash, call, at})
		}
	}
}

// ObserveReport receives each report that ends a message, on whichever node it arrived.
func (c *Counts) ObserveReport(route, phone string, call store.AttemptID, calledAt, at int64) {
	if route == configs.RouteDryRun {
		return
	}
	r := &c.reports
	r.mu.Lock()
	defer r.mu.Unlock()
	if call > r.lastReported {
		r.lastReported, r.lastReportedAt = call, calledAt
		r.unreported = slices.DeleteFunc(r.unreported, func(p sentPhone) bool { return p.call <= call })
	}
	// In both cases, no report of a later call is overdue.
	if !olderThan(reportWithin, calledAt, at) || call == r.lastSent {
		r.timely++
	}
	if !olderThan(sampleFor, calledAt, at) {
		r.addToSample(c.Hash(phone), wasReported, calledAt)
	}
}

func (r *reports) addToSample(phone Hash, event phoneEvents, calledAt int64) {
	number := minuteOf(calledAt)
	phones := r.sample[number]
	if phones == nil {
		oldest := minuteOf(calledAt - sampleFor.Milliseconds())
		maps.DeleteFunc(r.sample, func(n int32, _ map[Hash]phoneEvents) bool { return n < oldest })
		phones = map[Hash]phoneEvents{}
		r.sample[number] = phones
	}
	if len(phones) < sampledPerMinute || phones[phone] != 0 {
		phones[phone] |= event
	}
	// The store's time of a call is a little later than the dispatcher's.
	if before := r.sample[number-1]; before[phone] != 0 {
		before[phone] |= event
	}
}

// cameForCallAfter reports whether a call after the given time has got a report.
func (r *reports) cameForCallAfter(ms int64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.lastReportedAt > ms
}

// stopCalling forgets the last call, because the next leader makes later ones.
func (r *reports) stopCalling() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lastSent = 0
}

// forget stops waiting for reports, because a snapshot may have brought them.
func (r *reports) forget() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unreported = nil
	clear(r.sample)
}

func (c *Counts) reportMetrics() []prometheus.Metric {
	r, now := &c.reports, c.node.Now().UnixMilli()
	r.mu.Lock()
	defer r.mu.Unlock()
	overdue := 0.0
	for _, p := range r.unreported {
		if olderThan(reportWithin, p.at, now) && !olderThan(showUnreportedFor, r.lastSentAt, now) {
			overdue++
		}
	}
	phones := r.countSample(now)
	return []prometheus.Metric{
		gauge(c.unreported, overdue),
		gauge(c.calledPhones, phones[wasCalled], "missing"),
		gauge(c.calledPhones, phones[wasCalled|wasReported], "received"),
		prometheus.MustNewConstMetric(c.timelyReports, prometheus.CounterValue, float64(r.timely)),
	}
}

// countSample counts the phones whose reports are due, by their events.
func (r *reports) countSample(now int64) map[phoneEvents]float64 {
	phones, counts := map[Hash]phoneEvents{}, map[phoneEvents]float64{}
	for number := minuteOf(now - sampleFor.Milliseconds()); number < minuteOf(now-reportWithin.Milliseconds()); number++ {
		for phone, events := range r.sample[number] {
			phones[phone] |= events
		}
	}
	for _, events := range phones {
		counts[events]++
	}
	return counts
}
