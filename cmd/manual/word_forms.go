package manual

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/kljensen/snowball/english"
)

// formsByStem lists the manual's English words by their stems: "rotat" has "rotate" and "rotation".
var formsByStem = sync.OnceValue(func() map[string][]string {
	isSeparator := func(r rune) bool { return r < 'a' || r > 'z' }
	words := map[string]bool{}
	for _, e := range entries() {
		for _, text := range []string{e.foldedTitle, e.foldedText} {
			for word := range strings.FieldsFuncSeq(text, isSeparator) {
				words[word] = true
			}
		}
	}
	forms := map[string][]string{}
	for _, word := range slices.Sorted(maps.Keys(words)) {
		stem := english.Stem(word, true)
		forms[stem] = append(forms[stem], word)
	}
	return forms
})

// bestForm returns the form of a word that fits the entry best. Another form than the given one
// counts only if the entry has it as a whole word.
func (e entry) bestForm(word string) string {
	best := word
	bestScore := max(e.score(word), fitScore(wholeWord))
	for _, form := range formsByStem()[english.Stem(word, true)] {
		if score := e.score(form); score > bestScore {
			best = form
			bestScore = score
		}
	}
	return best
}
