package coverage

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/configs/textfile"
)

// A Change shows one text as the client writes it, and as the phone gets it. Both are masked.
type Change struct {
	Before, After string
	Rewords       bool     // more than punctuation and the spelling of numbers differs
	Dropped       []string // the variables whose values the phone does not get
}

// changeOf returns the gravest change that a template makes to the texts, or nil.
func (k *known) changeOf(matching template.Template, approved string, members []*member) (change *Change) {
	alone, dropped := k.compile(matching), Dropped(matching.Text, approved)
	for _, m := range members {
		match, err := alone.matchIn(alone.listing, m.text)
		if err != nil {
			continue
		}
		after := Fill(approved, match.APIParams())
		if after == strings.TrimPrefix(m.text, "【"+match.SignName+"】") {
			continue
		}
		before := alone.listing.Explain(m.text, alone.options, 0).Body
		rewords := matching.Text != approved || lettersOf(before) != lettersOf(after)
		if before == after || change != nil && !rewords {
			continue
		}
		from, to, _ := template.FindOptOut(before) // The matcher takes any wording of this notice.
		change = &Change{mask(before, matching.Text+"\x00"+before[from:to]), mask(after, approved), rewords, dropped}
		if rewords {
			break
		}
	}
	return change
}

// Fill returns a template's text with the values of a message's parameters.
func Fill(text, params string) string {
	values := valuesOf(params)
	return drafts.Placeholder.ReplaceAllStringFunc(text, func(v string) string { return values[strings.Trim(v, "${}")] })
}

func lettersOf(text string) string {
	return strings.Map(func(c rune) rune {
		if !unicode.IsLetter(c) {
			return -1
		}
		return textfile.HalfWidth(c)
	}, text)
}

// Dropped returns the variables of the clients' wording that the approved one lacks, as "${name}".
func Dropped(clientText, approved string) []string {
	return slices.DeleteFunc(drafts.Placeholder.FindAllString(clientText, -1), func(v string) bool { return strings.Contains(approved, v) })
}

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
	for _, former := range f.doc.FormerSignatures {
		fixed = append(fixed, former.Name)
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
