// Package latecancel decides what a cancel prevents if it comes after a message's API call has
// begun. Such a cancel sets store.Status.NoSecond. "Late cancels" in bridge/README.md has the rules.
package latecancel

import (
	"smppbridge/bridge/policy"
	"smppbridge/configs"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// An Effect is what Status.NoSecond prevents.
type Effect uint8

// The effects.
const (
	NoRetry     Effect = iota // any further call with the message
	NoSecondSMS               // only the resend through another provider (second_way)
)

// EffectOn returns what Status.NoSecond means for m.
func EffectOn(p *policy.Policy, m store.Message) Effect {
	a := p.Accounts[m.Account]
	isSecondSMS := m.AvoidCompany != ""
	if a == nil || a.SecondWay == 0 || isSecondSMS {
		return NoRetry
	}
	if len(m.Parts) > 0 {
		_, _ = a.MatchJoined(&m) // Without a match, m has no template.
	}
	t := p.Templates[p.Doc.CurrentTemplate(m.TemplateCode)]
	isCode := t != nil && (t.Class == configs.ClassOTP || t.ClassRules.Urgent)
	if isCode {
		return NoSecondSMS
	}
	return NoRetry
}

// ForbidsRetry reports whether an operator has cancelled m while its call was running or uncertain.
func ForbidsRetry(p *policy.Policy, m *store.Message, s *store.Status) bool {
	return s.NoSecond && EffectOn(p, *m) == NoRetry
}

// End returns the final state of a message that has returned to the queue, but must not be retried.
func End(s *store.Status) *policy.End {
	if s.Earlier != 0 { // That call may have sent it, although no query lists it.
		return &policy.End{Ending: store.EndUnknown, Err: errcode.Uncertain}
	}
	return &policy.End{Ending: store.EndDeleted, Err: errcode.None}
}
