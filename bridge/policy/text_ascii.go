package policy

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"smppbridge/bridge/feature/kept"
	"smppbridge/bridge/provider/counterpart"
	"smppbridge/bridge/template"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// Some octets have two readings, as GSM 7-bit and as plain ASCII. This file chooses between them.
//
// The values of a message always have the chosen reading. Its Text has it too, unless a route may forward
// the client's octets: Text is then read as labelled, so that the route encodes the same octets again.

// TextOf returns the text of a stored message in UTF-8, as the client meant it.
func (a *Account) TextOf(m *store.Message) (string, error) {
	if hasOneReading(m) {
		return m.Text, nil
	}
	text, octets, err := a.decodeStored(m)
	if err != nil {
		return "", err
	}
	n := a.storedContent(m)
	likely, other := a.readingsOf(m.DataCoding, text, octets, n.to)
	if likely == other {
		return likely, nil
	}
	matched := *m
	if _, err := a.fillFromEither(&matched, likely, other, n); err != nil {
		return likely, nil
	}
	return matched.Text, nil
}

// hasOneReading reports whether the Text of m needs no decoding, and has no other reading.
func hasOneReading(m *store.Message) bool {
	return !isEncoded(m) && (m.DataCoding == smpp.DataCodingUCS2 || !hasGSMLetter(m.Text))
}

// isEncoded reports whether the Text of m is still the client's octets: m is a part, or a joined
// message that has not been matched.
func isEncoded(m *store.Message) bool {
	return m.Segment.Total > 0 || len(m.Parts) > 0 && m.Params == ""
}

// TextFor returns the text that a route sends for a matched message, if it takes texts.
func (a *Account) TextFor(r *Route, m *store.Message) string {
	if hasOneReading(m) || r.forwardsGSM() {
		return m.Text
	}
	text, _ := a.TextOf(m) // A matched message has been decoded.
	return text
}

// forwardsGSM reports whether r sends a text of the GSM alphabet in the octets that a client would use.
// Its SMSC may take them for ASCII, as the client does.
func (r *Route) forwardsGSM() bool {
	isGSM := r.Kind == configs.KindSMPP && AlphabetNamed(r.SMPP.Alphabet) == smpp.AlphabetGSM7
	addsChinese := r.SMPP.Signature == configs.SignatureFront
	return isGSM && !addsChinese
}

// mayForward reports whether a route of the account may send a text as GSM 7-bit.
func (a *Account) mayForward(text string, to destination) bool {
	number := to.phone
	if to.mainland {
		number = "86" + number
	}
	forwards := func(r *Route) bool {
		return r.forwardsGSM() && counterpart.Reaches(&r.Route, &configs.Template{}, number)
	}
	return to.phone != "" && slices.ContainsFunc(a.AllowedRoutes, forwards) && gsmOctets(text) != ""
}

// gsmOctets returns a text in GSM 7-bit, or "" if that lacks one of its characters.
func gsmOctets(text string) string {
	octets, err := smpp.EncodeText(smpp.DataCodingDefault, smpp.AlphabetGSM7, text)
	if err != nil {
		return ""
	}
	return octets
}

// hasGSMLetter reports whether a text has a character that GSM 7-bit has in place of ASCII's punctuation and tab.
func hasGSMLetter(text string) bool {
	hasLatin1 := strings.Contains(text, "\xC2") || strings.Contains(text, "\xC3") // This is much faster on Chinese.
	return hasLatin1 && strings.ContainsAny(text, "¡¤ÄÖÑÜ§¿äöñüÇ")
}

// decodeStored returns the text of a stored message as it is labelled, and its octets. If the text has
// already been read, both are that text.
func (a *Account) decodeStored(m *store.Message) (text, octets string, err error) {
	if isEncoded(m) {
		text, err = decodeJoined(m.DataCoding, a.Alphabet, m.Text)
		return text, m.Text, err
	}
	mayBeAsLabelled := hasGSMLetter(m.Text) && !hasGSMLetter(m.Params)
	if mayBeAsLabelled {
		return m.Text, cmp.Or(gsmOctets(m.Text), m.Text), nil
	}
	return m.Text, m.Text, nil
}

// labelAsUnicode keeps a text that came as characters from being read as a client's octets later.
// A text without a template needs this, because it has no values that show its reading.
func (a *Account) labelAsUnicode(m *store.Message) {
	if hasGSMLetter(m.Text) && a.mayLookLikeASCII(m.DataCoding, gsmOctets(m.Text)) {
		m.DataCoding = smpp.DataCodingUCS2
	}
}

// fillFromStored is like fillFromText, for a copy of a stored message.
func (a *Account) fillFromStored(msg, original *store.Message, n namedContent) (*Template, error) {
	text, octets, err := a.decodeStored(original)
	if err != nil {
		return nil, err
	}
	return a.fillFromDecoded(msg, text, octets, n)
}

// fillFromDecoded is like fillFromText, for a text that was decoded from octets as they are labelled.
func (a *Account) fillFromDecoded(msg *store.Message, text, octets string, n namedContent) (*Template, error) {
	likely, other := a.readingsOf(msg.DataCoding, text, octets, n.to)
	if likely == other {
		return a.fillFromText(msg, text, n)
	}
	t, err := a.fillFromEither(msg, likely, other, n)
	if likely == text || !a.mayForward(text, n.to) {
		return t, err
	}
	if refused, ok := errors.AsType[*textError](err); ok {
		refused.labelled = text
	} else if err == nil {
		msg.Text = text
	}
	return t, err
}

// readingsOf returns the likely reading of some octets, and the other one. They are equal if there is
// only one. The text is the reading that dataCoding asks for.
func (a *Account) readingsOf(dataCoding byte, text, octets string, to destination) (likely, other string) {
	switch {
	case text == octets:
	case to.phone != "" && a.looksLikeASCII(dataCoding, octets, to):
		if plain, err := decodeJoined(dataCoding, smpp.AlphabetASCII, octets); err == nil {
			return plain, text
		}
	case a.mayBePlainASCII(dataCoding, octets):
		return text, octets
	}
	return text, text
}

// fillFromEither lets the templates decide: the second reading is used if it fits better than the first.
func (a *Account) fillFromEither(msg *store.Message, first, second string, n namedContent) (*Template, error) {
	if a.shortening.chosen != nil {
		// Shorten neither reading if the other one can be sent whole.
		if t, err := a.with(a.TemplateSet, a.maxText).fillFromEither(msg, first, second, n); err == nil {
			return t, nil
		}
	}
	t, err := a.fillFromText(msg, first, n)
	if err == nil && a.fitsWording(t, msg, n) {
		return t, nil
	}
	alternative := *msg
	other, otherErr := a.fillFromText(&alternative, second, n)
	if otherErr != nil || err == nil && !a.fitsWording(other, &alternative, n) {
		return t, err
	}
	// A garbled value may pass where the true one is refused, so only a template's own letters speak for GSM.
	garblesValue := hasGSMLetter(alternative.Params) && !hasGSMLetter(other.Text)
	if garblesValue && (err == nil || !a.mustBeSent(other, second, n.to)) {
		return t, err
	}
	*msg = alternative
	return other, nil
}

// mustBeSent reports whether a refusal is worse than a garbled value: it loses a code, or a text that an SMSC gets unchanged.
func (a *Account) mustBeSent(t *Template, text string, to destination) bool {
	return kept.IsWithheld("", t.Template, t.ClassRules) || a.mayForward(text, to)
}

// fitsWording reports whether the text of m has the words of its template t. A catch-all, or a named
// template with one variable, also takes any other text as its value.
func (a *Account) fitsWording(t *Template, m *store.Message, n namedContent) bool {
	if a.takesAnyText(t) {
		return false
	}
	if n.code == "" {
		return true
	}
	whole, err := a.TemplateSet.Fill(t.Code, m.Text, template.Options{Sign: m.SignName})
	return err != nil || whole.APIParams() != m.Params
}

func (a *Account) takesAnyText(t *Template) bool { return t == a.fallback || isCatchAll(t.Text) }

// mayBePlainASCII reports whether octets are labelled as ASCII, and have no octet that only GSM uses.
// A form feed, a vertical tab or DEL is then decoded as a letter of GSM, but may be a real break.
func (a *Account) mayBePlainASCII(dataCoding byte, octets string) bool {
	labelled := dataCoding == smpp.DataCodingASCII || dataCoding == smpp.DataCodingDefault && a.Alphabet == smpp.AlphabetASCII
	return labelled && !strings.ContainsFunc(octets, isUnusualControl)
}

// looksLikeASCII reports whether octets, or some parts among them, are labelled as GSM 7-bit but make
// no words in it. Many clients mean ASCII by data_coding 0.
//
// An explicit "gsm" counts only abroad, because many accounts with an ASCII client have copied it from an example.
func (a *Account) looksLikeASCII(dataCoding byte, octets string, to destination) bool {
	obeysSetting := a.DefaultAlphabet != "" && !to.mainland
	if a.Alphabet != smpp.AlphabetGSM7 || obeysSetting || dataCoding == smpp.DataCodingUCS2 {
		return false
	}
	return slices.ContainsFunc(store.CodedTexts(dataCoding, octets), func(run store.CodedText) bool {
		isLabelledGSM := smpp.EffectiveCoding(run.DataCoding, run.Octets) == smpp.DataCodingDefault
		return isLabelledGSM && !strings.ContainsFunc(run.Octets, isUnusualControl) && isSpelledAsASCII(run.Octets, to)
	})
}

// mayLookLikeASCII reports whether looksLikeASCII holds for any destination.
func (a *Account) mayLookLikeASCII(dataCoding byte, octets string) bool {
	return a.looksLikeASCII(dataCoding, octets, destination{mainland: true})
}
