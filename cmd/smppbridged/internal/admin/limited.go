package admin

import (
	"context"
	"net/http"
	"slices"

	"smppbridge/bridge"
	"smppbridge/bridge/accounts"
	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// own returns the entries that belong to the caller's accounts. It does not change the list.
func own[T any](r request, list []T, accountOf func(T) string) []T {
	scope := r.Caller().Accounts
	return slices.DeleteFunc(slices.Clone(list), func(entry T) bool { return !scope.Has(accountOf(entry)) })
}

// policyOf returns the policy as the caller may know it.
func (s *Server) policyOf(r request) *configs.Policy {
	p := s.Policy()
	if !r.Caller().IsLimited() {
		return p
	}
	return usedBy(p, own(r, p.Accounts, func(a configs.Account) string { return a.SystemID }))
}

// usedBy returns a policy that has only the accounts, and the templates and signatures that they
// may use.
func usedBy(p *configs.Policy, list []configs.Account) *configs.Policy {
	part := &configs.Policy{Accounts: list, Signatures: []string{}}
	allows := func(names []string, name string) bool { return len(names) == 0 || slices.Contains(names, name) }
	for _, t := range p.Templates {
		if slices.ContainsFunc(list, func(a configs.Account) bool { return allows(a.Templates, t.Code) }) {
			part.Templates = append(part.Templates, t)
		}
	}
	for _, name := range p.Signatures {
		if slices.ContainsFunc(list, func(a configs.Account) bool { return allows(a.Signatures, name) }) {
			part.Signatures = append(part.Signatures, name)
		}
	}
	return part
}

// hideSharedCaps removes the caps for all accounts, because their use counts other accounts'
// messages. A cap that is used up stays, because it explains the refusals.
func (s *Server) hideSharedCaps(report accounts.Report) {
	hidden := func(l accounts.Limit) bool {
		isOwn := slices.ContainsFunc(s.Policy().Caps, func(c configs.Cap) bool { return c.Name == l.Cap && c.Account != "" })
		return l.Cap != "" && !isOwn && l.Remaining > 0
	}
	for i := range report.Accounts {
		a := &report.Accounts[i]
		a.Limits = slices.DeleteFunc(a.Limits, hidden)
	}
}

// hideOperations removes the measurements of the routes from a message, and the operators' words
// about more than its account.
func hideOperations(m *adminapi.Message) {
	const ofAccount = "account_paused"
	m.Choices, m.Operator = nil, ""
	if !slices.Equal(m.WaitedFor, []string{ofAccount}) {
		m.PauseReasons = nil
	}
	if m.Waits == nil {
		return
	}
	for i, w := range *m.Waits {
		if w.Reason != ofAccount && w.Reason != "prefix_paused" {
			(*m.Waits)[i].PauseReason = ""
		}
	}
}

// ownProblems returns the problems of a limited caller's accounts, and those that stop their
// templates. A template's delivered share is left out, because it counts other accounts' messages.
func (s *Server) ownProblems(r request, list []adminapi.Problem) []adminapi.Problem {
	names := adminapi.NamesOf(s.policyOf(r))
	return slices.DeleteFunc(slices.Clone(list), func(p adminapi.Problem) bool {
		stopsTemplate := p.Kind == adminapi.KindTemplate && (p.Name == "SmppbridgeBraked" || p.Name == "SmppbridgeTemplateBlocked")
		concerns := p.Kind == adminapi.KindAccount || stopsTemplate
		return !concerns || !slices.Contains(names[p.Kind], p.Object)
	})
}

// ownPauses returns the pauses of a limited caller's accounts, and of their prefixes and templates.
func (s *Server) ownPauses(r request, list []bridge.Brake) []bridge.Brake {
	kept, scope, templates := []bridge.Brake{}, r.Caller().Accounts, adminapi.NamesOf(s.policyOf(r))["template"]
	for _, p := range list {
		prefixOwner, _ := policy.SplitPrefixName(p.Name)
		switch {
		case p.Kind == policy.PauseAccount && scope.Has(p.Name), p.Kind == policy.PausePrefix && scope.Has(prefixOwner):
			kept = append(kept, p)
		case p.Kind == policy.PauseTemplate && slices.Contains(templates, p.Name):
			p.By, p.Reason = "", "" // The reason can be about another account.
			kept = append(kept, p)
		}
	}
	return kept
}

func (s *Server) permitPause(r request, req adminapi.BrakeRequest) error {
	return s.permitPauseChange(r, req.Kind, req.Name)
}

func (s *Server) permitResume(r request, _ empty) error {
	return s.permitPauseChange(r, r.PathValue("kind"), r.PathValue("name"))
}

// permitPauseChange lets a limited caller change only the limited pause of an own account.
func (s *Server) permitPauseChange(r request, kind, name string) error {
	c := r.Caller()
	if !c.IsLimited() {
		return nil
	}
	if kind != policy.PauseAccount || !c.Accounts.Has(name) {
		return c.Refuse("changing this pause")
	}
	ctx, cancel := context.WithTimeout(r.Context(), commitWithin)
	defer cancel()
	if err := s.Cluster.Sync(ctx); err != nil {
		return err
	}
	list, err := s.Bridge.Brakes()
	if slices.ContainsFunc(list, func(p bridge.Brake) bool { return p.Kind == kind && p.Name == name && !p.Limited }) {
		return adminapi.Refuse(http.StatusForbidden, "an operator of all accounts has set this pause, and only such an operator can change or end it")
	}
	return err
}
