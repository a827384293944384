package dispatch

import (
	"regexp"
	"strings"
	"unicode"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/template"
	"smppbridge/configs"
)

const (
	// codePattern matches a code such as A17 or 12-3-4567, or a number such as 1,234.50. Other
	// punctuation needs digits on both sides, because "PIN:1234" is in the client's own words.
	codePattern = `(?:[-_0-9A-Za-z０-９Ａ-Ｚａ-ｚ]+|[0-9]+(?:[-.,:/ ][0-9]+)+)`
	// labelPattern matches white space, and a name in brackets, which may be a signature.
	labelPattern = `[\s　]*(?:[【\[［(（][^】\]］)）]+[】\]］)）][\s　]*)?`
)

var (
	codeWithLabels = regexp.MustCompile(`^` + labelPattern + codePattern + labelPattern + `$`)
	codeParam      = regexp.MustCompile(`^\{"\w+":"` + codePattern + `"\}$`)
)

// isBareCode reports whether the client has selected the template, and submitted only a code for its
// one variable. Any other text may be a complete message in the client's own words.
//
// The store does not record that a client has selected a template. Only then, or with the account's
// fallback template, can the whole text become the value of a template with words.
func (p *plannedMessage) isBareCode() bool {
	a, t, m := p.routes.Account, p.template, &p.Message
	text, _ := a.TextOf(m) // A planned message has been decoded.
	looksLikeCode := codeWithLabels.MatchString(text) && codeParam.MatchString(m.Params)
	if !looksLikeCode || t.Code == a.FallbackTemplate || !hasWords(t.Text) {
		return false
	}
	_, value, _ := strings.Cut(m.Params, ":")
	if !strings.ContainsFunc(value, unicode.IsDigit) && !takesLetterCodes(t) {
		return false // It may be a word, such as DOWN.
	}
	whole, err := a.TemplateSet.Fill(t.Code, text, template.Options{Sign: m.SignName})
	return err == nil && whole.Params == m.Params && whole.SignName == m.SignName
}

// hasWords reports whether a template's text has letters around its only variable.
func hasWords(wording string) bool {
	before, rest, _ := strings.Cut(wording, "${")
	_, after, _ := strings.Cut(rest, "}")
	return strings.ContainsFunc(before, unicode.IsLetter) || strings.ContainsFunc(after, unicode.IsLetter)
}

// takesLetterCodes reports whether the policy says that a template's only variable is a code, even if
// the value has no digit.
func takesLetterCodes(t *policy.Template) bool {
	for _, v := range t.Vars {
		rule, _ := template.ParseRule(v.Kind, v.Min, v.Max) // The policy is valid.
		if rule.Kind == template.Alnum {
			return true
		}
	}
	return t.Class == configs.ClassOTP
}
