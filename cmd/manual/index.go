package manual

import (
	"maps"
	"slices"
	"strings"
	"sync"
)

// These are the parameters of BM25, whose k1 is 1.
const (
	usualLength  = 600  // bytes of a section's text
	lengthShare  = 0.65 // BM25's b
	titleMatches = 2    // A term in the heading counts as so many matches in the text,
	titleBonus   = 0.7  // and adds this to a score that is otherwise below 1.
)

// symptoms is a table of links in the users' words. Its rows have nothing in common, so each is an entry,
// whose words count as a heading.
const symptoms = "support.md#symptoms"

// An entry is a section, prepared for the search.
type entry struct {
	language     string
	target       string // "page#anchor"
	title        string // names the page too
	heading      string
	text         string
	headingStems []stem
	textStems    []stem
}

// A searchIndex has the whole manual as stems. Each search reads them all. That takes a few
// milliseconds, whereas a list of entries for each term would take over ten megabytes.
type searchIndex struct {
	entries []entry
	words   vocabulary
}

// index is built by the first search.
var index = sync.OnceValue(newIndex)

func newIndex() *searchIndex {
	x := &searchIndex{words: newVocabulary()}
	for _, name := range slices.Sorted(maps.Keys(pages())) {
		for _, s := range pages()[name] {
			x.add(name, s)
		}
	}
	return x
}

// add appends the entries of a page's section.
func (x *searchIndex) add(name string, s section) {
	language, page, _ := strings.Cut(name, "/")
	e := entry{language: language, target: page, title: pages()[name][0].title, heading: s.title}
	if s.anchor != "" {
		e.target += "#" + s.anchor
		e.title += " › " + s.title
	}
	if e.target != symptoms {
		e.text = s.plainText()
		e.headingStems = x.words.add(s.title)
		e.textStems = x.words.add(e.text)
		x.entries = append(x.entries, e)
		return
	}
	for row := range strings.SplitSeq(s.plainText(), "\n") {
		e.text = row
		e.headingStems = x.words.add(s.title + ": " + row)
		x.entries = append(x.entries, e)
	}
}

// A match is an entry that has some terms of a query.
type match struct {
	*entry
	about map[term]float64 // how much the entry is about each of them
	score float64
}

// find returns the entries that have any term of the query.
func (x *searchIndex) find(q query) (matches []match) {
	for i := range x.entries {
		about := x.entries[i].about(q)
		if len(about) > 0 {
			matches = append(matches, match{entry: &x.entries[i], about: about})
		}
	}
	return matches
}

// about returns BM25's saturated frequency of each term that the entry shares with the query.
func (e *entry) about(q query) map[term]float64 {
	counts := map[term]float64{}
	bonus := map[term]float64{}
	for t := range q.termsIn(e.headingStems) {
		counts[t] = titleMatches
		bonus[t] = titleBonus
	}
	relativeLength := 1 - lengthShare + lengthShare*float64(len(e.text))/usualLength
	for t := range q.termsIn(e.textStems) {
		counts[t] += 1 / relativeLength
	}
	for t, n := range counts {
		counts[t] = n/(n+1) + bonus[t]
	}
	return counts
}
