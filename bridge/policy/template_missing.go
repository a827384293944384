package policy

import (
	"cmp"
	"errors"
	"log/slog"
	"maps"
	"slices"

	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/provider"
	"smppbridge/configs"
)

// errWithdrawn means that no provider account has both the message's template and its SMS
// signature (sender name).
var errWithdrawn = errors.New("no provider account has both the template, with these variables, and the signature")

// Missing lists the templates and SMS signatures that a provider account cannot send. The map
// values are the provider's approval states. A nil *Missing lists nothing.
type Missing struct {
	Templates, Signatures map[string]provider.AuditState
	// SignaturesOf lists, by TemplateCode, the signatures that the provider has not approved for
	// the template's destinations. Other templates may be able to use them.
	SignaturesOf map[string]map[string]provider.AuditState
	// TencentTexts has, by TemplateCode, the wordings that the policy lacks to tell the order of the values.
	TencentTexts map[string]string
}

func (l *Missing) equal(other *Missing) bool {
	return maps.Equal(l.Templates, other.Templates) && maps.Equal(l.Signatures, other.Signatures) &&
		maps.EqualFunc(l.SignaturesOf, other.SignaturesOf, maps.Equal) && maps.Equal(l.TencentTexts, other.TencentTexts)
}

// setMissing records in p the templates and signatures that each provider account lacks. It
// must be called before p becomes the active policy.
func (p *Policy) setMissing(missing map[string]*Missing) {
	p.Missing = missing
	for _, m := range missing {
		for code, text := range m.TencentTexts {
			p.Templates[code].Tencent.Text = text
		}
	}
	for _, r := range p.Routes {
		if r.HasCatalog() {
			r.missing = missing[r.Account]
		}
	}
	for _, a := range p.Accounts {
		a.hasMissing = slices.ContainsFunc(a.AllowedRoutes, func(r *Route) bool { return r.missing != nil })
	}
}

// withdrawn reports whether the providers have made a pair of template and SMS signature
// unusable for the ESME account. It considers the account's routes that the policy configures
// for this pair. The result is true if each of these routes lacks the template or the signature
// at its provider. Without any such route, the result is false.
func (a *Account) withdrawn(code, sign string) bool {
	if !a.hasMissing {
		return false
	}
	offered := false
	for _, r := range a.AllowedRoutes {
		if r.has(code, sign) {
			return false
		}
		offered = offered || r.offers(code, sign)
	}
	return offered
}

// checkWithdrawn implements the class option "on_withdrawn: refuse". It refuses a message whose
// template or SMS signature is withdrawn, or whose variables differ. Without that option, the message
// is accepted and waits.
func (a *Account) checkWithdrawn(t *Template, sign string) error {
	if a.hasMissing && t.ClassRules.OnWithdrawn == configs.WithdrawnRefuse && a.withdrawn(t.Code, sign) {
		return refusal.Withdrawn.Because(errWithdrawn)
	}
	return nil
}

// CountUnsendable counts the templates and SMS signatures that cannot be sent. An item counts
// if the provider lacks it on all of its configured routes. Other variables have their own count.
func (p *Policy) CountUnsendable() (templates, signatures int) {
	if p == nil || len(p.Missing) == 0 {
		return 0, 0
	}
	for code := range p.Templates {
		if p.templateUnsendable(code) {
			templates++
		}
	}
	for _, sign := range p.Doc.Signatures {
		if p.signatureUnsendable(sign) {
			signatures++
		}
	}
	return templates, signatures
}

func (p *Policy) templateUnsendable(code string) bool {
	return p.unsendable(func(r *Route) bool { return r.templates == nil || r.templates[code] },
		func(r *Route) bool { return r.missing == nil || !r.missing.Templates[code].LacksApproval() })
}

func (p *Policy) signatureUnsendable(sign string) bool {
	return p.unsendable(func(r *Route) bool { return r.signatures == nil || r.signatures[sign] },
		func(r *Route) bool { return r.missing == nil || r.missing.Signatures[sign] == "" })
}

// unsendable reports whether a template or signature has configured routes, but is missing on
// all of them.
func (p *Policy) unsendable(offers, has func(*Route) bool) bool {
	offered := false
	for _, r := range p.Routes {
		switch {
		case !offers(r) || r.Kind == configs.RouteDryRun:
		case has(r):
			return false
		default:
			offered = true
		}
	}
	return offered
}

// logMissing logs the templates and signatures that each provider account has lost or regained.
func (p *Policy) logMissing(log *slog.Logger, before map[string]*Missing) {
	accounts := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(p.Missing))
	slices.Sort(accounts)
	for _, account := range slices.Compact(accounts) {
		old, now := cmp.Or(before[account], &Missing{}), cmp.Or(p.Missing[account], &Missing{})
		changes := func(kind string, old, now map[string]provider.AuditState, unsendable func(string) bool) {
			for _, name := range slices.Sorted(maps.Keys(now)) {
				switch state := now[name]; {
				case state == old[name]:
				case unsendable(name):
					log.Warn(kind+" cannot be sent", kind, name, "account", account, "state", string(state))
				default:
					log.Info(kind+" not available in one account", kind, name, "account", account, "state", string(state))
				}
			}
			for _, name := range slices.Sorted(maps.Keys(old)) {
				if now[name] == "" && !unsendable(name) {
					log.Info(kind+" can be sent again", kind, name, "account", account)
				}
			}
		}
		changes("template", old.Templates, now.Templates, p.templateUnsendable)
		changes("signature", old.Signatures, now.Signatures, p.signatureUnsendable)
	}
}
