package policy

import (
	"smppbridge/bridge/provider"
	"smppbridge/configs"
)

// SendingHours returns the hours in which messages of the template are sent.
func (t *Template) SendingHours() configs.Hours { return t.hours }

// Lacks reports why the route's provider account cannot use a template or a signature. It
// returns the approval state of each unusable item, and "" for a usable item. The last result
// is true if the policy allows both items on this route.
func (r *Route) Lacks(code, sign string) (template, signature provider.AuditState, offered bool) {
	if r.missing != nil {
		template, signature = r.missing.Templates[code], r.missing.Signatures[sign]
		if r.ownSignature[code] {
			signature = ""
		}
	}
	return template, signature, r.offers(code, sign)
}
