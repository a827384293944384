package policy

import (
	"strings"

	"smppbridge/smpp"
	"smppbridge/store"
)

// fillFromDecoded is like fillFromText, for a text that was decoded from octets.
//
// In a text that is labelled as ASCII, a form feed, a vertical tab or DEL is decoded as a letter of
// GSM. But it may be a real page break or line break. The templates decide: the plain octets are
// used if they fit better than the decoded text.
func (a *Account) fillFromDecoded(msg *store.Message, text, octets string, n namedContent) (*Template, error) {
	if a.shortening.chosen != nil && text != octets && a.mayBePlainASCII(msg.DataCoding, octets) {
		// Shorten neither reading if the other one can be sent whole.
		if t, err := a.with(a.TemplateSet, a.maxText).fillFromDecoded(msg, text, octets, n); err == nil {
			return t, nil
		}
	}
	t, err := a.fillFromText(msg, text, n)
	if err == nil && !a.takesAnyText(t) || text == octets || !a.mayBePlainASCII(msg.DataCoding, octets) {
		return t, err
	}
	plain := *msg
	other, otherErr := a.fillFromText(&plain, octets, n)
	if otherErr != nil || err == nil && a.takesAnyText(other) {
		return t, err
	}
	*msg = plain
	return other, nil
}

func (a *Account) takesAnyText(t *Template) bool { return t == a.fallback || isCatchAll(t.Text) }

// mayBePlainASCII reports whether octets are labelled as ASCII, and have no octet that only GSM uses.
func (a *Account) mayBePlainASCII(dataCoding byte, octets string) bool {
	labelled := dataCoding == smpp.DataCodingASCII || dataCoding == smpp.DataCodingDefault && a.Alphabet == smpp.AlphabetASCII
	return labelled && !strings.ContainsFunc(octets, isUnusualControl)
}
