package accept

import (
	"smppbridge/bridge/internal/kept"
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
