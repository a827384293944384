package billing

import "time"

// A period is a day (yyyymmdd) or a month (yyyymm) in UTC+8.
type period int

func (p period) isDay() bool { return p > 999999 }

func (p period) distance(q period) period { return max(p-q, q-p) }

// periodsAt returns the day and the month that contain t.
func periodsAt(t time.Time) (day, month period) {
	y, m, d := t.UTC().Add(8 * time.Hour).Date()
	month = period(100*y + int(m))
	return 100*month + period(d), month
}

// keptPeriods is how many days, and how many months, a totals map keeps. One day would not be
// enough, because a brief clock jump to another day would delete today's total.
const keptPeriods = 3

// totals holds the amounts that one node has charged to one account. It is stored as JSON.
type totals map[period]Amount

// add adds an amount to period p. If t then has too many periods, add deletes the period
// farthest from p.
func (t totals) add(p period, a Amount) {
	_, known := t[p]
	if t[p] += a; known {
		return
	}
	count, farthest := 0, p
	for q := range t {
		if q.isDay() != p.isDay() {
			continue
		}
		if count++; q.distance(p) > farthest.distance(p) {
			farthest = q
		}
	}
	if count > keptPeriods {
		delete(t, farthest)
	}
}
