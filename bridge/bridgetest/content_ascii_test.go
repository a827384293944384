package bridgetest

import (
	"fmt"
	"strings"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/smpptext"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// This file has the client and the SMSC of TestLawsOfContent that mean ASCII by data_coding 0. Only the
// fallback template takes their texts. If the account names the alphabet gsm, the client means that abroad.

var contentASCIIPattern = stepPattern{
	"send", "ascii", "text parts", "brackets password path range braces sign",
	"- - later", "- - throttled unanswered rejected rejected", "- - list", "- reversed", "- open", "- - abroad",
}

// asciiWordings has texts that differ in GSM 7-bit. Some show that only as a whole.
var asciiWordings = map[string]string{
	"brackets": "[DOWN %d] a|b",
	"password": "his_db%d needs P@ss$12",
	"path":     `C:\data%d is full`,
	"range":    "Room %d opens 9:00~17:00",
	"braces":   "{no host %d found}",
	"sign":     "User %d logs in with @Abc12!",
}

func (r *contentRequest) makeASCII(serial int) {
	r.kind = "ascii"
	wording := r.oneOf("brackets", "password", "path", "range", "braces", "sign")
	if wording == "sign" && r.has("abroad") { // Its @ is read as ¡ there.
		wording = "password"
	}
	r.text = fmt.Sprintf(asciiWordings[wording], serial)
}

// makeGSM writes a text that the spelling rule would take for ASCII.
func (r *contentRequest) makeGSM(serial int) {
	r.kind = "gsm"
	r.text = fmt.Sprintf("Paiement %d reÇu, 5 ¤ en tout", serial)
}

// coding returns the change that puts a text, or a part of it, in the request's coding.
func (r *contentRequest) coding(text string) func(*smpp.SubmitSM) {
	if r.has("ascii") {
		return raw(smpp.DataCodingDefault, strings.NewReplacer("Ç", "\t", "¤", "$").Replace(text))
	}
	return func(*smpp.SubmitSM) {}
}

// forwardedText returns what a route that takes texts makes of a message. The caller must hold s.mu.
func (s *contentStage) forwardedText(to *provider.Recipient) string {
	if s.submits[to.Phone].kind != "ascii" {
		return to.Original.Text
	}
	sent, err := smpptext.Encode(&configs.RouteSMPP{Alphabet: "gsm"}, to)
	if err != nil || sent.DataCoding != smpp.DataCodingDefault {
		return fmt.Sprintf("data_coding %d, error %v", sent.DataCoding, err)
	}
	return strings.Join(sent.Parts, "")
}
