package policy

import (
	"smppbridge/bridge/provider"
	"smppbridge/configs"
)

// SendingHours returns the hours of the day during which messages with this template may be
// sent.
func (t *Template) SendingHours() configs.Hours { return t.hours }

// Lacks checks whether a template and an SMS signature (sender name) can be used on this route.
// The first two results are "" if the provider allows the item. Otherwise they give its
// approval state at the provider. The result "offered" is true if the bridge's own policy
// allows both items on this route.
func (r *Route) Lacks(code, sign string) (template, signature provider.AuditState, offered bool) {
	if r.missing != nil {
		template, signature = r.missing.Templates[code], r.missing.Signatures[sign]
		if r.ownSignature[code] {
			signature = ""
		}
	}
	return template, signature, r.offers(code, sign)
}
