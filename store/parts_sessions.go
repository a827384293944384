package store

import "slices"

// Equal octets do not show whether a part is a repeat, or belongs to another text that shares it.
// This file decides by the sessions that the parts came from. All of it needs WholeTextVersion.

// spreadMemory is the time in ms for which an account is known to spread a text over its sessions.
const spreadMemory = 30 * 24 * 60 * 60 * 1000

// spreadMark returns a meter that has no room while the account is known to spread its texts.
func (s *partSubmission) spreadMark() (*meter, *Charge) {
	c := &Charge{Amount: 1, Rules: []Rule{{Kind: RuleBucket, Limit: 1, Period: spreadMemory, Burst: 1}}}
	return s.t.meter("spread-parts/" + s.message.Account), c
}

func (s *partSubmission) spreads() bool {
	m, c := s.spreadMark()
	return m.room(c, s.t.at) > s.t.at
}

// noteSpread records that the account spreads its texts, if p continues the text of another session.
func (s *partSubmission) noteSpread(x *longMessage, p *arrival) {
	if s.view.digest != nil && s.t.meta.clusterVersion >= WholeTextVersion && s.isAnothers(x, p) {
		m, c := s.spreadMark()
		m.add(s.t, c)
	}
}

// isAnothers reports whether another session is still writing x. That is unknown if the account
// spreads its texts.
func (s *partSubmission) isAnothers(x *longMessage, p *arrival) bool {
	_, bound := findBind(p.binds, x.lastFrom)
	return bound && x.lastFrom != p.from && !s.spreads()
}

// isLoneRepeat reports whether p repeats the earlier part of a joined text, although it also fits x.
func (s *partSubmission) isLoneRepeat(x *longMessage, p *arrival, earlier Number) bool {
	if !p.reconnected(x) {
		return s.isAnothers(x, p)
	}
	// If x came soon after the earlier part, the lost connection can have owed that part's response.
	status, _ := s.t.status(earlier)
	return x.lastAt-status.AcceptedAt < p.timeout/outOfOrderFraction
}

// match is like h.match, but knows that a waiting text can be a mere repeat of a beginning.
func (s *partSubmission) match(h *partsHistory, p *arrival) int {
	i := h.match(p)
	if s.view.digest == nil || s.t.meta.clusterVersion < WholeTextVersion {
		return i
	}
	x := &h.messages[i]
	switch {
	case p.seq == 1 && len(x.parts) == 0 && s.spreads():
		// The new text's next part can come from the session that has repeated a beginning.
		for j := range h.messages {
			y := &h.messages[j]
			y.abandoned = y.abandoned || s.t.presumed(y.set).of != 0
		}
	case x.set != 0 && x.part(p.seq-1) == nil:
		if isChosenRival := h.matchRival(p) >= 0; isChosenRival {
			return i
		}
		// Two sessions have begun the same text, and the other one has got further.
		further := func(y *longMessage) bool { return y.part(p.seq-1) != nil && p.fits(y) && y.hasPartsOf(x) }
		if j := h.newest(p, further); j >= 0 {
			return j
		}
	}
	return i
}

// hasPartsOf reports whether each part of other equals the part of x at its position.
func (x *longMessage) hasPartsOf(other *longMessage) bool {
	return !slices.ContainsFunc(other.parts, func(p seenPart) bool {
		own := x.part(p.seq)
		return own == nil || own.digest != p.digest
	})
}
