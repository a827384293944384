package policy

import (
	"smppbridge/bridge/provider"
	"smppbridge/configs"
)

// SendingHours returns the hours of the day during which messages with this template may be
// sent.
func (t *Template) SendingHours() configs.Hours { return t.hours }

// Lacks checks whether this route can use a template and an SMS signature (sender name). The
// first two results give their approval states at the provider, where "" means usable. The
// result "offered" is true if the bridge's own policy allows both on this route.
func (r *Route) Lacks(code, sign string) (template, signature provider.AuditState, offered bool) {
	if r.missing != nil {
		template, signature = r.missing.Templates[code], r.missing.Signatures[sign]
		if signature == "" {
			signature = r.missing.SignaturesOf[code][sign]
		}
		if r.ownSignature[code] != "" {
			signature = ""
		}
	}
	return template, signature, r.offers(code, sign)
}
