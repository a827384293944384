package accept

import (
	"slices"

	"smppbridge/bridge/internal/kept"
	"smppbridge/bridge/internal/streak"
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

// countKept counts a kept text. Its client gets ESME_ROK, but for the problems it is a refused text.
func (a *Acceptor) countKept(s *submission, msg streak.Message) {
	account := s.account.SystemID
	a.metrics.submits.WithLabelValues(account, smpp.StatusOK.String()).Inc()
	a.metrics.streaks.RefusedSubmit(account, msg, streak.Unmatched, a.node.Now())
}
