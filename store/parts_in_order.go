package store

import "slices"

// A text whose parts arrive in order on one session is sent as written, whatever came before. Two
// rules keep this invariant:
//
//   - Once a reference has been reused, part 1 joins no stray later parts. See strayed.
//   - A part stays with the parts that its session has sent just before it. If those were taken
//     for another text's, they leave that text. See contradicted.
//
// smpp/CLIENTS.md lists the exceptions.

// inOrderVersion is the cluster version from which the rules of this file apply.
const inOrderVersion = 8

// strayed reports whether the later parts in x are the rest of a lost text. Otherwise they may have
// overtaken p, which is a part 1.
func (p *arrival) strayed(x *longMessage) bool {
	if p.version < inOrderVersion || p.at-x.lastAt < backToBack {
		return false
	}
	if latest := p.history.latestJoined(); latest != nil {
		return !p.keepsHabit(x, latest)
	}
	return slices.ContainsFunc(p.history.messages, func(y longMessage) bool { return y.part(1) != nil && y.differsFrom(x) })
}

func (h *partsHistory) latestJoined() *longMessage {
	for i := len(h.messages) - 1; i >= 0; i-- {
		if h.messages[i].joined {
			return &h.messages[i]
		}
	}
	return nil
}

// keepsHabit reports whether x and p come over two sessions or in reverse, as the latest text did.
// That text can be a mix, and x the end that it has left over. Such an x must not pass, or all later
// texts would be shifted.
func (p *arrival) keepsHabit(x, latest *longMessage) bool {
	continuesLatest := x.lastFrom == latest.lastFrom && x.parts[0].seq == latest.lastSeq+1
	muchNearerToP := x.lastAt-latest.lastAt > 2*(p.at-x.lastAt)
	spreads := latest.spread && x.lastFrom != p.from && !continuesLatest
	reverses := latest.unordered && x.lastSeq == 2 && (x.parts[0].seq > 2 || muchNearerToP)
	return spreads || reverses
}

// endsReversed reports whether x may be the late part 1 of a client that reverses its parts. It must
// not wait long, because that client's next text would complete it, and all later ones would be shifted.
func (p *arrival) endsReversed(x *longMessage) bool {
	if p.version < inOrderVersion || x.lastSeq != 1 || x.unordered {
		return false
	}
	lacksFirst := func(y longMessage) bool { return y.part(1) == nil }
	latest := p.history.latestJoined()
	return latest != nil && latest.unordered && slices.ContainsFunc(p.history.messages, lacksFirst)
}

// differsFrom reports whether x and y have different parts at one position.
func (x *longMessage) differsFrom(y *longMessage) bool {
	return slices.ContainsFunc(y.parts, func(s seenPart) bool {
		own := x.part(s.seq)
		return own != nil && own.digest != s.digest
	})
}

// hasGap reports whether x lacks a part before its highest one.
func (x *longMessage) hasGap() bool {
	return slices.ContainsFunc(x.parts, func(s seenPart) bool { return int(s.seq) > len(x.parts) })
}

// contradicted returns the index of the waiting text that p follows in order, if that text has
// another part at p's position. Otherwise it returns -1.
func (h *partsHistory) contradicted(p *arrival) int {
	i := h.newest(p, func(x *longMessage) bool { return x.lastFrom == p.from })
	if i < 0 || p.version < inOrderVersion {
		return -1
	}
	x := &h.messages[i]
	if taken := x.part(p.seq); taken == nil || taken.digest == p.digest || x.joined {
		return -1
	}
	inOrder := p.follows(x) && p.within(x, inOrderFraction) && x.endsInOrder()
	// A client retries refused parts at any time, also between the parts of another text.
	awaitsRetry := slices.ContainsFunc(x.parts, func(s seenPart) bool { return s.refused })
	followsRetry := awaitsRetry && (x.unordered || x.spread || h.newest(p, p.fits) >= 0)
	isRetry := h.newest(p, p.repeatsRefused) >= 0
	if !inOrder || isRetry || followsRetry {
		return -1
	}
	return i
}

// endsInOrder reports whether the latest parts of x came in order from part 1, or were repeated.
func (x *longMessage) endsInOrder() bool {
	count := int(x.lastSeq)
	if len(x.before(x.lastSeq+1)) < count {
		return false
	}
	return x.repeated || !x.spread && x.parts[len(x.parts)-count].seq == 1
}

// split moves the parts before p out of the text that p contradicts, into a text that p fits. The
// rest cannot be completed without the accepted ones, so it needs no token of the rate.
//
// It changes only h. If it has cut a partSet in two, it returns the halves.
func (s *partSubmission) split(h *partsHistory, p *arrival) []partSet {
	i := h.contradicted(p)
	if i < 0 {
		return nil
	}
	x := &h.messages[i]
	front, rest := partSet(s.t.get(bktParts, partsKey(&s.message, x.set))).cut(p.seq)
	beginning := longMessage{set: front.id(), parts: x.before(p.seq), lastAt: x.lastAt, lastFrom: x.lastFrom, lastSeq: x.lastSeq}
	if rest.id() == 0 {
		*x = beginning
		return nil
	}
	x.set = rest.id()
	for j, seen := range x.parts {
		if seen.seq < p.seq && seen.number != 0 {
			x.parts[j] = seenPart{seq: seen.seq} // No part fits this placeholder.
		}
	}
	h.begin(p, beginning)
	if front.id() == 0 {
		return nil
	}
	return []partSet{front, rest}
}

// cut returns a set of the parts before position seq, and a set of the others.
func (s partSet) cut(seq uint8) (front, rest partSet) {
	at := min(8*(int(seq)-1), len(s))
	front, rest = slices.Clone(s), slices.Clone(s)
	clear(front[at:])
	clear(rest[:at])
	return front, rest
}

// id returns the message number of the part that arrived first, or 0 for an empty set.
func (s partSet) id() Number {
	if numbers := s.numbers(); len(numbers) > 0 {
		return slices.Min(numbers)
	}
	return 0
}
