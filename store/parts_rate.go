package store

import (
	"math"
	"slices"
)

// From TextRateVersion on, a rate counts texts. The first part that arrives pays for its text, and
// the rate never refuses the further parts. All other limits count each part.
//
// Parts of texts that are never completed must not be free without bound. So each further part
// takes a token from a second bucket, the allowance, and a completed text returns its tokens. When
// the allowance is empty, a further part is charged to the rate, as a debt if necessary.

// TextRateVersion is the cluster version from which a rate does not cut a long text or a Whole in
// two. From then on, a token bucket can have a debt.
const TextRateVersion = 6

// The allowance holds the further parts of one text of the greatest length, and those of a burst of
// ordinary long texts.
const (
	maxFurtherParts   = math.MaxUint8 - 1
	usualFurtherParts = 8
)

// isPaid reports whether an earlier part has paid the rate for x.
func (s *partSubmission) isPaid(x *longMessage) bool {
	return x.set != 0 && s.presumed.unpaid == 0 && s.t.meta.clusterVersion >= TextRateVersion
}

// followsThrottled reports whether the rate has refused another part of the unpaid text x, and
// this part follows it without a pause. Such a part is refused too, unless it is a retry. A client
// that repeats the whole text would otherwise waste a token on half a text.
func (s *partSubmission) followsThrottled(x *longMessage) bool {
	follows := x.part(s.message.Segment.Seq) == nil && s.t.at-x.lastAt < backToBack
	return x.set == 0 && follows && slices.ContainsFunc(x.parts, func(p seenPart) bool { return p.throttled })
}

// charge counts the part against its limits.
func (s *partSubmission) charge(x *longMessage) {
	for i, counter := range s.charges.counters {
		c := &s.charges.charges[i]
		if free := c.isRate() && s.isPaid(x) && s.takeAllowance(c.Rules[0]); !free {
			counter.add(s.t, c)
		}
	}
}

func (s *partSubmission) allowance() *meter { return s.t.meter("further-parts/" + s.message.Account) }

// takeAllowance takes a token from the allowance, which refills at the account's rate.
func (s *partSubmission) takeAllowance(rate Rule) bool {
	rate.Burst = uint32(min(maxFurtherParts+usualFurtherParts*uint64(rate.Burst), math.MaxUint32))
	c, m := Charge{Amount: 1, Rules: []Rule{rate}}, s.allowance()
	if m.room(&c, s.t.at) > s.t.at {
		return false
	}
	m.add(s.t, &c)
	return true
}

// returnAllowance returns the tokens of a completed text.
func (s *partSubmission) returnAllowance() {
	m := s.allowance()
	for i := range m.rules {
		b := &m.rules[i].bucket
		b.level += uint64(s.message.Segment.Total-1) * uint64(b.period) // bucket.refilled cuts off an excess
		s.t.touch(m)
	}
}
