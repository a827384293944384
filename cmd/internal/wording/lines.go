package wording

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"

	"smppbridge/bridge/refusal"
)

// A lineTable finds the key of an English line.
type lineTable struct {
	exact    map[string]string
	patterns []detailPattern // the longest first
}

// shortPattern is the length below which a pattern, such as "{1} of {2}", takes only single words
// as arguments. It would otherwise match any sentence.
const shortPattern = 16

var lines = sync.OnceValue(func() lineTable {
	english, t := Languages()[English].words, lineTable{exact: map[string]string{}}
	for reason, sentence := range refusal.Sentences() {
		t.exact[strings.TrimSuffix(sentence, ".")] = "refusal." + reason
	}
	for key, text := range english {
		parts := placeholder.Split(text, -1)
		switch isLine := strings.HasPrefix(key, "line."); {
		case len(parts) == 1 && (isLine || strings.HasPrefix(key, "fault.")):
			t.exact[text] = key
		case isLine:
			argument := `(.*?)`
			if len(text) < shortPattern {
				argument = `(\S+)`
			}
			for i := range parts {
				parts[i] = regexp.QuoteMeta(parts[i])
			}
			t.patterns = append(t.patterns, detailPattern{regexp.MustCompile("^" + strings.Join(parts, argument) + "$"), key})
		}
	}
	slices.SortFunc(t.patterns, func(a, b detailPattern) int {
		return cmp.Or(len(english[b.key])-len(english[a.key]), cmp.Compare(a.key, b.key))
	})
	return t
})

// Line translates a line of smppctl's output, using words/lines.yaml. Such lines are English for
// scripts, and a node writes some of them. Unknown parts stay English.
func (l *Language) Line(text string) string {
	if l.Code == English {
		return text
	}
	if key, ok := lines().exact[text]; ok {
		return l.Word(key, text)
	}
	for _, p := range lines().patterns {
		if m := p.english.FindStringSubmatch(text); m != nil {
			var args []any
			for _, value := range m[1:] {
				args = append(args, l.Phrase(value))
			}
			return l.Text(p.key, args...)
		}
	}
	if detail := l.Detail(text); detail != text {
		return detail
	}
	for _, separator := range []string{"; ", ": ", ", "} {
		if before, after, ok := strings.Cut(text, separator); ok {
			return joinParts(before, l.Phrase(before), separator, l.Phrase(after))
		}
	}
	return text
}

// Phrase is like Line, but leaves a single word alone, because it may be a name.
func (l *Language) Phrase(text string) string {
	if !strings.Contains(text, " ") {
		return text
	}
	return l.Line(text)
}
