package simulation

import (
	"cmp"
	"slices"
	"time"
)

// A moment is the true time since the world's start. Zero means that the event has not happened.
type moment = time.Duration

// never is later than all events. Small sums of it do not overflow.
const never moment = 1 << 60

// A span is a period. Its end is never while it lasts.
type span struct{ from, to moment }

func at(t moment) span { return span{t, t} }

func (s span) overlaps(o span) bool  { return s.from <= o.to && o.from <= s.to }
func (s span) contains(o span) bool  { return s.from <= o.from && o.to <= s.to }
func (s span) length() time.Duration { return s.to - s.from }

// spans are a set of periods. They may overlap, and have no order.
type spans []span

func (list spans) overlap(period span) bool { return slices.ContainsFunc(list, period.overlaps) }

// gaps returns the parts of the period that no span covers, in their order.
func (list spans) gaps(period span) (gaps spans) {
	byBeginning := func(a, b span) int { return cmp.Compare(a.from, b.from) }
	for _, s := range slices.SortedFunc(slices.Values(list), byBeginning) {
		if s.length() <= 0 || !s.overlaps(period) {
			continue
		}
		if s.from > period.from {
			gaps = append(gaps, span{period.from, s.from})
		}
		period.from = s.to
	}
	if period.length() > 0 {
		gaps = append(gaps, period)
	}
	return gaps
}

// endAt cuts off all spans at the given moment.
func (list spans) endAt(end moment) {
	for i := range list {
		list[i].to = min(list[i].to, end)
	}
}

// intersect returns the periods that both sets cover.
func (list spans) intersect(other spans) spans {
	always := span{0, never}
	return slices.Concat(list.gaps(always), other.gaps(always)).gaps(always)
}
