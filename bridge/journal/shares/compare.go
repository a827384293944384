package shares

import (
	"cmp"
	"math"
	"slices"
)

const (
	minWeek       = 200  // minimum number of finished messages in the baseline week
	minRecent     = 50   // minimum number of messages in a recent period
	minExtraLost  = 10   // minimum drop of the delivery rate, in additional undelivered messages
	minDeviations = 4    // minimum drop, in standard deviations
	minDrop       = 0.05 // minimum drop, as a fraction of all messages
	maxSeries     = 100
)

// A sample counts messages. A lost message has a final state other than delivered.
type sample struct{ messages, lost int64 }

func (s sample) share() float64 { return 1 - float64(s.lost)/float64(s.messages) }

// samples holds the message counts of one template. The week is the baseline. The other three
// periods end at the current time.
type samples struct {
	week, tenMinutes, hour, sixHours sample
	latest                           sample          // the last minRecent final messages of sixHours
	lostPhones                       map[uint32]bool // the hashes of the phones that lost a recent message
}

// drop returns how far the delivery rate has fallen, or 0. The ten-minute sample detects a
// sudden drop early. The one-hour sample includes failures that are reported late. The six-hour
// sample is used only if the last hour has too few messages.
func (s *samples) drop() float64 {
	if s.hour.messages < minRecent {
		return s.dropIn(s.sixHours)
	}
	return max(s.dropIn(s.tenMinutes), s.dropIn(s.hour))
}

// dropIn compares a recent sample with the weekly sample. It returns 0 if the difference is
// small or not statistically significant.
func (s *samples) dropIn(recent sample) float64 {
	if s.week.messages < minWeek || recent.messages < minRecent {
		return 0
	}
	usual, n := s.week.share(), float64(recent.messages)
	drop := usual - recent.share()
	deviation := math.Sqrt(usual * (1 - usual) * (1/n + 1/float64(s.week.messages)))
	if drop < max(minDrop, minExtraLost/n, minDeviations*deviation) {
		return 0
	}
	return drop
}

type templateDrop struct {
	template string
	size     float64
}

// largestDrops returns up to maxSeries templates whose delivery rate has fallen, largest drop
// first.
func largestDrops(templates map[string]*samples) (drops []templateDrop) {
	for template, s := range templates {
		if size := s.drop(); size > 0 {
			drops = append(drops, templateDrop{template, size})
		}
	}
	slices.SortFunc(drops, func(a, b templateDrop) int {
		return cmp.Or(cmp.Compare(b.size, a.size), cmp.Compare(a.template, b.template))
	})
	return drops[:min(len(drops), maxSeries)]
}
