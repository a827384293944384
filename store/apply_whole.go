package store

import "slices"

// WholeVersion is the minimum cluster version for Accept.Whole.
const WholeVersion = 5

// A Whole is a group of messages that must fit into some limits together. Otherwise none of them
// is accepted. A protocol needs this if its response has only one result for all numbers.
//
// From TextRateVersion on, a Whole that is larger than a token bucket needs a full bucket, and
// leaves a debt.
type Whole struct {
	First, Count uint32 // the group's place in Accept.Messages
	Charges      int    // index into Accept.Charges: the limits that all of these messages share
}

func (m *Accept) kind() Kind {
	if m.Whole != nil {
		return KindAcceptWhole
	}
	return KindAccept
}

func walkWhole(c *codec, list *[]Whole, sets [][]Charge) {
	for i := range length(c, list, 3) {
		w := &(*list)[i]
		c.uint32(&w.First)
		c.uint32(&w.Count)
		c.setIndex(&w.Charges, sets)
	}
}

// overLimit returns the index of a limit in shared that has no room for the next n messages of r,
// or -1. It changes nothing, and r is a copy. Duplicates need no room.
func (t *txn) overLimit(r acceptReader, n int, shared *chargeSet) int {
	var counted uint32
	for range n {
		raw, _ := r.next()
		v, err := viewMessage(raw)
		if err != nil {
			break // txn.accept reports the error
		}
		limits := t.withUrgentCredit(shared, &v, &r)
		if r.request != nil && t.repeatedRequest(r.request, &v) != 0 {
			limits = nil
		} else if v.partsTimeout > 0 && v.concatenated() {
			part := partSubmission{t: t, raw: raw, view: v, charges: shared}
			limits = part.preview()
		} else if v.digest != nil && t.duplicate(&v) != 0 {
			limits = nil
		}
		if limits == nil {
			continue
		}
		counted++
		all := chargeSet{charges: slices.Clone(limits.charges), counters: limits.counters, ratePassed: limits.ratePassed}
		for i := range all.charges {
			c := &all.charges[i]
			c.Amount *= counted
			if c.isRate() && t.meta.clusterVersion >= TextRateVersion {
				c.Amount = min(c.Amount, max(c.Rules[0].Burst, 1))
			}
		}
		if limit, _ := all.room(t.at); limit >= 0 {
			return limit
		}
	}
	return -1
}

// A wholeVerdict is the result of txn.overLimit for the current Whole of an Accept command.
type wholeVerdict struct {
	end    int // index of the first message after the Whole
	shared *chargeSet
	limit  int // index of the exceeded limit in shared, or -1
}

// chargesOfMember returns the limits to apply to a message whose own limits are own. The members of
// a refused Whole get a limit of zero, so that duplicates are found and a refused part keeps its
// position.
func (w *wholeVerdict) chargesOfMember(t *txn, own *chargeSet) *chargeSet {
	switch {
	case w.limit >= 0:
		return &chargeSet{charges: []Charge{{Amount: 1, Rules: []Rule{{Kind: RuleWindow}}}}, counters: []counter{new(meter)},
			refuses: true, throttles: w.shared.charges[w.limit].isRate()}
	case own != nil && t.meta.clusterVersion >= TextRateVersion:
		return &chargeSet{charges: own.charges, counters: own.counters, ratePassed: true}
	}
	return own
}
