package losses

import (
	"cmp"
	"slices"

	"smppbridge/bridge/journal"
)

// minLead is the number by which failures must outnumber the other messages of a run. The problem
// MessagesFail begins at the same number.
const minLead = 10

// A kind selects messages that can fail together. An empty field selects all.
type kind struct{ account, template, carrier string }

func kindsOf(r journal.Result) [5]kind {
	carrier := journal.Carrier(r.Phone, r.Class)
	template := cmp.Or(r.Template, "-")
	return [...]kind{
		{carrier: carrier}, {account: r.Account}, {template: template},
		{account: r.Account, carrier: carrier}, {template: template, carrier: carrier},
	}
}

// A run is a sequence of messages of one kind that begins with a failure. Each failure raises its lead,
// and each message that has not failed lowers it.
type run struct {
	failures   outage
	phones     map[string]bool
	lead, peak int
	atPeak     int // the number of failures when the lead was last at its peak
}

// runs finds the outages among failures whose err proves nothing, such as a carrier's own code. A phone
// that is off can have the same err, but its neighbours in time get their messages. The rule counts
// messages instead of minutes, so it holds at any volume.
type runs struct {
	open  map[kind]*run
	found []outage
}

func newRuns() *runs { return &runs{open: map[kind]*run{}} }

// add takes the results in the order of acceptance.
func (rs *runs) add(r journal.Result) {
	if r.Failed && (isOwnMatter(r) || provesOutage(r)) {
		return
	}
	for _, k := range kindsOf(r) {
		if r.Failed {
			rs.addFailure(k, r)
		} else {
			rs.addSuccess(k)
		}
	}
}

func (rs *runs) addFailure(k kind, r journal.Result) {
	x := rs.open[k]
	if x == nil {
		x = &run{phones: map[string]bool{}}
		rs.open[k] = x
	}
	x.failures = append(x.failures, r)
	if mayBeOnePhone := r.Sent && x.phones[r.Phone]; !mayBeOnePhone {
		x.lead++
	}
	x.phones[r.Phone] = true
	if x.lead >= x.peak {
		x.peak = x.lead
		x.atPeak = len(x.failures)
	}
}

func (rs *runs) addSuccess(k kind) {
	x := rs.open[k]
	if x == nil {
		return
	}
	x.lead--
	if x.lead <= max(0, x.peak-minLead) {
		rs.end(k)
	}
}

func (rs *runs) end(k kind) {
	if x := rs.open[k]; x.peak >= minLead {
		rs.found = append(rs.found, x.failures[:x.atPeak])
	}
	delete(rs.open, k)
}

// outages ends all runs, and joins those that overlap, because one outage affects several kinds.
func (rs *runs) outages() (list []outage) {
	for k := range rs.open {
		rs.end(k)
	}
	slices.SortFunc(rs.found, func(a, b outage) int { return byNumber(a[0], b[0]) })
	for _, o := range rs.found {
		last := len(list) - 1
		if last < 0 || o[0].Number > list[last][len(list[last])-1].Number {
			list = append(list, o)
			continue
		}
		joined := slices.Concat(list[last], o)
		slices.SortFunc(joined, byNumber)
		list[last] = slices.CompactFunc(joined, func(a, b journal.Result) bool { return a.Number == b.Number })
	}
	return list
}

func byNumber(a, b journal.Result) int { return cmp.Compare(a.Number, b.Number) }
