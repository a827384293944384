package policychange

import (
	"slices"

	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// A successor can have the names in the clients' text with other meanings, so a call that names its code
// is refused. After an undo or a second replacement, only the key "ambiguous" still shows that. Without
// it, the same call would be accepted, and the phone would get swapped values.

// unmarkedCodes returns the former codes of next that are ambiguous in old, but lack the key.
func unmarkedCodes(old, next *configs.Policy) (codes []string) {
	entries := entriesByCode(old)
	for _, former := range next.FormerTemplates {
		was := entries[former.Code]
		if was != nil && !former.Ambiguous && slices.Contains(old.AmbiguousCodes(was), former.Code) {
			codes = append(codes, former.Code)
		}
	}
	return codes
}

// markAmbiguousCodes keeps the codes ambiguous that are so in the active policy.
func (d *draft) markAmbiguousCodes(active *configs.Policy) {
	for _, code := range unmarkedCodes(active, policytext.Parse([]byte(d.text))) {
		d.keep(policytext.Set(d.text, policytext.Path{"former_templates", code, "ambiguous"}, "true"))
	}
}

// checkAmbiguousCodes finds a successor that retires without the key. A later edit may remove the key.
func checkAmbiguousCodes(old, next *configs.Policy) error {
	for _, code := range unmarkedCodes(old, next) {
		if templateIn(old, code) != nil {
			return i18n.Errorf("a client that names %s with Alibaba Cloud's variable names would get its values swapped; "+
				"to refuse such calls, set ambiguous: true for it in former_templates", code)
		}
	}
	return nil
}
