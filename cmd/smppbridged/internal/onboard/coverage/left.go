package coverage

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/export"
)

// A Left stands for the texts without template or draft that differ only in digits and codes.
type Left struct {
	Text  string // It has "*" for these, but can have names.
	Texts int
}

// listLeft fills in Report.Left.
func (f *finder) listLeft() {
	counts := map[string]int{}
	for _, m := range f.left {
		counts[hideNumbers(m.text)] += m.count
	}
	var list []Left
	for text, n := range counts {
		list = append(list, Left{text, n})
	}
	slices.SortFunc(list, func(a, b Left) int { return cmp.Or(b.Texts-a.Texts, strings.Compare(a.Text, b.Text)) })
	f.report.Left = list
}

var (
	// withDigit matches a number or an identifier.
	withDigit = regexp.MustCompile(`[[:alpha:]]*\p{Nd}(?:[[:alpha:]\p{Nd}]|[.,:-]\p{Nd})*`)
	// lettersAsCode matches letters after a word for a code, or in a link's path or query.
	lettersAsCode = regexp.MustCompile(`((?:[码碼]|口令|(?i:code|password|pin|otp|token|key)(?: is|:))[为是:： 【\[(（“"]*|[/=])[[:alpha:]][\w-]{3,}`)
)

// hideNumbers replaces each number, code and password of a text with one "*".
func hideNumbers(text string) string {
	if from, to, found := template.FindCode(text); found {
		text = text[:from] + "*" + text[to:]
	}
	var b strings.Builder
	for {
		from, to, found := check.FindPrivate(text)
		if !found {
			break
		}
		value := text[from:to]
		if export.IsASCII(value) {
			value = "*"
		}
		b.WriteString(text[:from] + value)
		text = text[to:]
	}
	return withDigit.ReplaceAllString(lettersAsCode.ReplaceAllString(b.String()+text, "$1*"), "*")
}
