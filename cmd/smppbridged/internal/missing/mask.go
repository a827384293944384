package missing

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"smppbridge/cmd/internal/onboard/drafts"
)

// masked returns a text of the group, in which only the wording of its template can be read.
func (f *finder) masked(g *Group, text string) string {
	var fixed []string
	if g.Draft != nil {
		fixed = append(fixed, g.Draft.ForClients().Text)
	}
	if g.Filed != nil {
		fixed = append(fixed, g.Filed.Text)
	}
	if g.Offer != nil {
		fixed = append(fixed, g.Offer.ClientText)
	}
	if g.Template != nil {
		fixed = append(fixed, g.Template.Text)
	} else if match, err := f.approved.match(text); err == nil {
		fixed = append(fixed, f.templates[match.Code].Text)
	}
	sign := f.approved.listing.Explain(text, f.approved.options, 0).SignName
	return mask(text, strings.Join(append(fixed, sign, g.Signature.Name), "\x00"))
}

// token matches a Latin word, a number, or any other character.
var token = regexp.MustCompile(`(?s)[[:alnum:]]+|.`)

// mask replaces the letters and digits of a text with "*", except for pairs of tokens that the
// fixed text has too.
func mask(text, fixed string) string {
	pairs := map[[2]string]bool{}
	known := token.FindAllString(drafts.Placeholder.ReplaceAllString(fixed, "\x00"), -1)
	for i := 1; i < len(known); i++ {
		pairs[[2]string{known[i-1], known[i]}] = true
	}
	var b strings.Builder
	tokens := token.FindAllString(text, -1)
	for i, t := range tokens {
		isFixed := i > 0 && pairs[[2]string{tokens[i-1], t}] || i+1 < len(tokens) && pairs[[2]string{t, tokens[i+1]}]
		if !isFixed && strings.ContainsFunc(t, isWordCharacter) {
			t = strings.Repeat("*", utf8.RuneCountInString(t))
		}
		b.WriteString(t)
	}
	return b.String()
}
