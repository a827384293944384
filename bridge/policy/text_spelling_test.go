package policy

import (
	"regexp"
	"strings"
	"testing"

	"smppbridge/smpp"
)

const (
	gsmCapitals = `\t\[\\\]^`
	gsmSmalls   = `{|}~`
	gsmLetters  = gsmCapitals + gsmSmalls
)

// noGSMWord states the rule of makesNoGSMWord. It is too slow for the accept path.
var noGSMWord = regexp.MustCompile(strings.Join([]string{
	// ¤, or ¡, § or ¿ at the end of a word
	"\\$|[[:alnum:]][@_`]",
	// ¡ without !, ¿ without ?, or § without a number
	"@[^!]*$|`[^?]*$|_($|[^ 0-9])",
	// ¡ before a space
	"@ ",
	// a pair of square brackets
	`(?s:(^|[^[:alnum:]])\[.*\])`,
	// ñ without a vowel
	`[\]}]($|[^AEIOUaeiou])`,
	// mixed case
	`[a-z][` + gsmCapitals + `]|[` + gsmSmalls + `][A-Z]|[A-Z]([A-Z][` + gsmSmalls + `]|[` + gsmCapitals + `][a-z])`,
	// a letter that touches a digit
	`\d[` + gsmLetters + `]|[` + gsmLetters + `]\d`,
	// a drive
	`\b[A-Za-z]:\\`,
	// letters that touch no other
	`(^|[^A-Za-z` + gsmLetters + `])[` + gsmLetters + `]+($|[^A-Za-z` + gsmLetters + `])`,
}, "|"))

// Each character stands for all that the rule treats alike.
func TestSpellingRuleOnAllShortTexts(t *testing.T) {
	t.Parallel()
	var try func(text string)
	try = func(text string) {
		if got := makesNoGSMWord(text); got != noGSMWord.MatchString(text) {
			t.Fatalf("makesNoGSMWord(%q) = %t", text, got)
		}
		if len(text) < 4 {
			for _, c := range "abB1 :!?$@`_\t\\]^{}~" {
				try(text + string(c))
			}
		}
	}
	try("")
	for _, text := range []string{`ab:\b`, `1b:\b`, ` b:\b`, "[ERROR]Unable to connect", "[DISK FULL]API", "H[KKINEN, MU]OZ", "Sold @ 12.50, thanks!"} {
		try(text)
	}
}

func BenchmarkSpelling(b *testing.B) {
	const tail = " Your parcel has arrived at the front desk, and waits there for you until Friday evening."
	a := compile1(b, gsmOrASCIIPolicy, "cloud")
	for _, bm := range []struct{ name, to, octets string }{
		{"unambiguous", "13800138000", "Dear Miller." + tail},
		{"unambiguous abroad", "+34612345678", "Dear Miller." + tail},
		{"GSM", "13800138000", "Dear M~ller." + tail},
		{"GSM abroad", "+34612345678", "Dear M~ller." + tail},
		{"GSM, ten times as long", "13800138000", "Dear M~ller." + strings.Repeat(tail, 10)},
		{"ASCII", "13800138000", tail + " help@shop"},
		{"ASCII abroad", "+34612345678", tail + " help@shop"},
	} {
		b.Run(bm.name, func(b *testing.B) {
			pdu := &smpp.SubmitSM{DestinationAddr: bm.to, TLVs: smpp.TLVs("").With(smpp.TagMessagePayload, bm.octets)}
			b.ReportAllocs()
			for b.Loop() {
				if _, err := a.NewMessage(pdu, fieldNow); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
