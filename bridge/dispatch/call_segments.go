package dispatch

import (
	"cmp"
	"unicode/utf16"
	"unicode/utf8"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/counterpart"
	"smppbridge/bridge/provider/smpptext"
	"smppbridge/bridge/template"
	"smppbridge/smpp"
	"smppbridge/store"
)

// These segment sizes come from the SMS API's documentation. In each pair, the first value is
// for a single SMS. The second is for each segment of a long message.
const (
	oneSegment, eachSegment = 70, 67   // characters
	oneGSM, eachGSM         = 160, 153 // septets, for international messages
)

// segments returns how many SMS segments are billed if route r sends the message. The text that
// is sent depends on the route. An SMPP route sends the client's text. An API route sends the
// approved template text and an SMS signature (sender name).
func (p *plannedMessage) segments(r *policy.Route) int {
	a, t := p.routes.Account, p.template
	c := t.Counterpart(r.Kind)
	switch {
	case r.TakesTexts():
		return p.segmentsAtSMSC(r)
	case c == nil:
		m := p.Message
		m.Params = policy.ShownParams(r.Kind, &t.Template, m.Params) // An amount can lose its commas.
		return Segments(a, t, &m)
	case counterpart.SendsText(r.Kind, a.InternationalNumber(&p.Message)):
		return segmentsAbroad(p.original(r).Text)
	}
	m := p.Message
	m.SignName = cmp.Or(c.Signature, m.SignName)
	return segmentsWith(counterpart.Wording(r.Kind, &t.Template), a, t, &m)
}

// segmentsAtSMSC returns how many SMS the SMSC of route r sends. That can be more than one for a
// submit_sm, because an SMSC signs a mainland text, and divides a message_payload.
func (p *plannedMessage) segmentsAtSMSC(r *policy.Route) int {
	sent, _ := p.encodeFor(r) // After an error, the client rejects the message, which then costs nothing.
	submitted := len(sent.Parts)
	if sent.InPayload && sent.DataCoding != smpp.DataCodingDefault {
		// The SMSC keeps an explicit coding, such as UCS-2 for an English text.
		one, each := smpp.SMSSize(sent.DataCoding, smpp.AlphabetGSM7, false)
		submitted = segmentsOf(len(sent.Parts[0]), one, each)
	}
	return max(segmentsAbroad(p.signedBySMSC(sent.Plain)), submitted)
}

// signedBySMSC returns the text that an SMSC passes on. It signs only a mainland text.
func (p *plannedMessage) signedBySMSC(text string) string {
	isMainland := p.routes.Account.InternationalNumber(&p.Message) == "86"+p.Message.Phone
	if isMainland {
		return smpptext.Sign(text, p.Message.SignName)
	}
	return text
}

// PreviewWholeText returns the text that the phone gets through the message's main route, and its
// segments. ok is false unless that route sends the message as a text, instead of a template.
func PreviewWholeText(a *policy.Account, t *policy.Template, m *store.Message) (text string, segments int, ok bool) {
	r := a.MainRoute(t, m)
	if r == nil || !counterpart.SendsText(r.Kind, a.InternationalNumber(m)) {
		return "", 0, false
	}
	p := plannedMessage{DueItem: store.DueItem{Message: *m}, template: t, routes: policy.RouteChoice{Account: a}}
	if !r.TakesTexts() {
		return p.original(r).Text, p.segments(r), true
	}
	sent, err := p.encodeFor(r)
	return p.signedBySMSC(sent.Plain), p.segments(r), err == nil
}

// Segments returns how many segments the API bills for the message. The length includes the SMS
// signature and its brackets. Messages to mainland China are measured in characters.
// International messages are measured in GSM septets if possible, and otherwise in UCS-2 units.
// So a Chinese signature forces UCS-2 for the whole message.
func Segments(a *policy.Account, t *policy.Template, m *store.Message) int {
	return segmentsWith(t.Approved(), a, t, m)
}

func segmentsWith(wording string, a *policy.Account, t *policy.Template, m *store.Message) int {
	set, reworded := a.TemplateSet, wording != t.Text
	if t.AllowedNumbers == policy.NumbersMainland || t.AllowedNumbers == policy.NumbersAny && provider.IsMainlandMobile(m.Phone) {
		n, _ := set.Characters(t.Code, m.Params)
		if reworded {
			n = utf8.RuneCountInString(template.Filled(wording, m.Params))
		}
		return segmentsOf(n+template.Signature(m.SignName), oneSegment, eachSegment)
	}
	text, _ := set.Text(t.Code, m.Params)
	if reworded {
		text = template.Filled(wording, m.Params)
	}
	if m.SignName != "" {
		// A Chinese signature really uses 【】, but both kinds of bracket have the same
		// length in UCS-2.
		text = "[" + m.SignName + "]" + text
	}
	return segmentsAbroad(text)
}

func segmentsAbroad(text string) int {
	if octets, err := smpp.EncodeText(smpp.DataCodingDefault, smpp.AlphabetGSM7, text); err == nil {
		return segmentsOf(len(octets), oneGSM, eachGSM)
	}
	units := 0
	for _, c := range text {
		units += utf16.RuneLen(c)
	}
	return segmentsOf(units, oneSegment, eachSegment)
}

func segmentsOf(n, one, each int) int {
	if n <= one {
		return 1
	}
	return (n + each - 1) / each
}
