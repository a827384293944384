package admin

import (
	"slices"

	"smppbridge/bridge"
	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// optOutEffect returns what an opt-out stops for an account, or nil if the policy lacks the account.
func optOutEffect(p *configs.Policy, account string, shared bool) *adminapi.OptOutEffect {
	i := slices.IndexFunc(p.Accounts, func(a configs.Account) bool { return a.SystemID == account })
	if i < 0 {
		return nil
	}
	a := &p.Accounts[i]
	effect := &adminapi.OptOutEffect{Disabled: a.OptOut.Enabled != nil && !*a.OptOut.Enabled, Shared: shared}
	for _, class := range a.OptOut.Classes {
		isExempt := shared && class == configs.ClassOTP
		if !effect.Disabled && !isExempt {
			effect.Stopped = append(effect.Stopped, class)
		}
	}
	for _, t := range p.Templates {
		if slices.Contains(effect.Stopped, t.Class) || slices.Contains(effect.StillSent, t.Class) {
			continue
		}
		mayUse := len(a.Templates) == 0 || slices.Contains(a.Templates, t.Code) || t.Code == a.FallbackTemplate
		if mayUse {
			effect.StillSent = append(effect.StillSent, t.Class)
		}
	}
	slices.Sort(effect.StillSent)
	return effect
}

// isSharedOptOut reports whether an account lists o only because o applies to [policy.AllAccounts].
func (s *Server) isSharedOptOut(account string, o bridge.OptOut) bool {
	record, _ := s.Store.Record(policy.SpaceOptOut, policy.OptOutKey(account, o.Phone))
	out, _, _ := policy.ParseOptOutChoice(record.Value)
	return !out
}
