package policy

import (
	"smppbridge/bridge/provider"
	"smppbridge/configs"
)

// SendingHours returns the hours in which messages of the template are sent.
func (t *Template) SendingHours() configs.Hours { return t.hours }

// Lacks returns the audit states of a template and a signature in the route's provider
// account. An empty state means that the item can be sent. The last result is true if the
// policy allows both on this route.
func (r *Route) Lacks(code, sign string) (template, signature provider.AuditState, offered bool) {
	if r.missing != nil {
		template, signature = r.missing.Templates[code], r.missing.Signatures[sign]
		if r.ownSignature[code] {
			signature = ""
		}
	}
	return template, signature, r.offers(code, sign)
}
