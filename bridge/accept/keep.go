package accept

import (
	"errors"
	"slices"

	"smppbridge/bridge/feature/kept"
	"smppbridge/smpp"
)

// takeOffer returns nil if the policy offers to keep the text that it refuses. Otherwise it returns err.
func (s *submission) takeOffer(err error) error {
	offer, ok := err.(*kept.Offer)
	if !ok {
		return err
	}
	s.unmatched = offer.Refusal
	return nil
}

// overLimit returns the error for a message of s that exceeds a limit. If the account has kept enough
// texts for the day, the text's own refusal stands.
func (a *Acceptor) overLimit(s *submission, caps uint64, limit uint8) error {
	if s.keeps(caps) && limit == kept.DayLimit {
		return s.unmatched
	}
	return a.policy.OverLimitError(s.account, caps, limit)
}

// keeps reports whether the message of s with these caps is a kept text.
func (s *submission) keeps(caps uint64) bool { return s.unmatched != nil && caps == kept.Caps }

// keepsResult reports whether a list has kept the text for its destination i.
func (s *submission) keepsResult(i int) bool {
	return s.unmatched != nil && slices.ContainsFunc(s.direct.messages, func(m directMessage) bool { return m.result == i && s.keeps(m.caps) })
}

// countKept counts a kept text. Its client gets ESME_ROK, but it neither begins nor ends a streak of
// refusals. Package keptlist has the figures of its alerts.
func (a *Acceptor) countKept(s *submission) {
	a.metrics.submits.WithLabelValues(s.account.SystemID, smpp.StatusOK.String()).Inc()
	a.metrics.countMessage(s.account.SystemID, s.isLaterPart)
}

// reportKept reports the unmatched text of s, which is kept for at least one phone.
func (a *Acceptor) reportKept(s *submission) {
	a.policy.ReportRefusedText(s.account.SystemID, &kept.Offer{Refusal: s.unmatched})
}

// countDeclinedOffer counts the text of a list if it is refused although the policy has offered to keep
// it. The policy has reported it as kept.
func (a *Acceptor) countDeclinedOffer(s *submission) {
	isDeclined := func(r Result) bool {
		isOverDayLimit := r.Err != nil && errors.Is(r.Err, s.unmatched)
		return kept.IsOffer(r.Err) || isOverDayLimit
	}
	if slices.ContainsFunc(s.direct.results, isDeclined) {
		a.metrics.streaks.RefusedTextsTotal.WithLabelValues(s.account.SystemID).Inc()
	}
}
