package policy

import (
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// LateCancelPreventsRetry decides what store.Status.NoSecond means for m. If the result is true, the
// flag prevents any further call. Otherwise it prevents only the second SMS of a one-time code.
// "Late cancels" in bridge/policy/README.md has the reasons.
func (p *Policy) LateCancelPreventsRetry(m store.Message) bool {
	a := p.Accounts[m.Account]
	isSecondSMS := m.AvoidCompany != ""
	if a == nil || a.SecondWay == 0 || isSecondSMS {
		return true
	}
	if len(m.Parts) > 0 {
		_, _ = a.MatchJoined(&m) // Without a match, m has no template.
	}
	t := p.Templates[p.Doc.CurrentTemplate(m.TemplateCode)]
	return t == nil || !t.ClassRules.MayHoldCodes(t.Class)
}

// cancelledRetry returns the final state of a message that has returned to the queue after a late cancel.
func cancelledRetry(s *store.Status) *End {
	if s.Earlier != 0 { // That call may have sent it, although no query lists it.
		return &End{Ending: store.EndUnknown, Err: errcode.Uncertain}
	}
	return &End{Ending: store.EndDeleted, Err: errcode.None}
}
