package template

import (
	"cmp"
	"slices"
	"unicode/utf8"
)

// An Overlap is a pair of templates that can match the same text. Such a text is sent with the
// Winner template. Loser is used only if the account is not allowed to use Winner.
type Overlap struct {
	Winner, Loser string // template codes
	Text          string // generated text that matches both templates
	ByCode        bool   // both are equally specific, so the lower template code wins
	Hidden        bool   // true if Winner matches every text that Loser matches
}

// These constants limit the result of Set.Overlaps. Without a limit, thousands of equal
// templates would produce millions of overlaps. overlapBudget is divided equally among the
// templates, but each template's share is at least minOverlaps. The share limits how often the
// template is listed as Loser for each severity.
const (
	overlapBudget = 50_000
	minOverlaps   = 2
)

// A severity says why the Loser of an Overlap is not chosen.
type severity uint8

const (
	lessSpecific severity = iota
	higherCode
	covered
	severities // number of severities
)

// A conflict describes a pattern that overlaps with another pattern. A pattern is the compiled
// form of a template's text and variables.
type conflict struct {
	ranks    []int32 // templates that use the pattern, as indexes in Set.byRank
	text     string
	severity severity
}

// Overlaps finds pairs of templates that can match the same text. The pairs are sorted by
// Winner, from most to least specific. The function argument reports whether one account may
// use both templates of a pair. If the function is nil, all pairs are considered. In a large
// Set, only some pairs are listed for each template. The second result is the number of omitted
// pairs.
//
// Overlaps generates a sample text for each template and checks which other templates match it.
// Every listed overlap is real, but some overlaps are missed. For example, "甲${a}" and
// "${b}乙" both match "甲乙", but that text is never generated.
func (s *Set) Overlaps(both func(a, b string) bool) (list []Overlap, omitted int) {
	conflicts := s.conflicts()
	byWinner := make([][]Overlap, len(s.templates))
	for _, i := range s.byRank {
		loser := &s.templates[i]
		share := max(minOverlaps, overlapBudget/len(s.templates))
		var listed [severities]int
		for _, r := range conflicts[loser.pattern] {
			for _, rank := range r.ranks {
				if rank >= loser.rank {
					break
				}
				winner := s.templates[s.byRank[rank]].Code
				switch {
				case both != nil && !both(winner, loser.Code):
				case listed[r.severity] == share:
					omitted++
				default:
					listed[r.severity]++
					byWinner[rank] = append(byWinner[rank], Overlap{Winner: winner, Loser: loser.Code,
						Text: r.text, ByCode: r.severity != lessSpecific, Hidden: r.severity == covered})
				}
			}
		}
	}
	return slices.Concat(byWinner...), omitted
}

// conflicts maps each pattern to the patterns that overlap with it, sorted from most to least
// specific. Each list includes the pattern itself, because several templates can share one
// pattern.
func (s *Set) conflicts() map[*pattern][]conflict {
	conflicts := map[*pattern][]conflict{}
	known := map[[2]*pattern]bool{}
	for _, i := range s.byRank {
		p := s.templates[i].pattern
		if p.best != s.templates[i].rank {
			continue
		}
		for _, other := range s.index.appendFitting(nil, p.sample(rune(fillers[0]), shortestValue)) {
			if known[[2]*pattern{other, p}] {
				continue
			}
			text, ok := s.commonSample(p, other)
			if !ok {
				continue
			}
			known[[2]*pattern{p, other}] = true
			conflicts[p] = append(conflicts[p], other.conflictWith(p, text))
			if other != p {
				conflicts[other] = append(conflicts[other], p.conflictWith(other, text))
			}
		}
	}
	for _, list := range conflicts {
		slices.SortFunc(list, func(a, b conflict) int { return cmp.Compare(a.ranks[0], b.ranks[0]) })
	}
	return conflicts
}

// conflictWith describes how p overlaps with a pattern of lower priority.
func (p *pattern) conflictWith(loser *pattern, text string) conflict {
	r := conflict{ranks: p.ranks, text: text, severity: lessSpecific}
	switch {
	case p.covers(loser):
		r.severity = covered
	case p.chars == loser.chars && len(p.rules) == len(loser.rules):
		r.severity = higherCode
	}
	return r
}

// Neighbours names two variables with no fixed text between them, as in "${a}${b}". The matcher
// can separate their values only by the allowed characters and lengths.
type Neighbours struct{ Code, First, Second string }

// Neighbours lists the pairs of adjacent variables.
func (s *Set) Neighbours() (list []Neighbours) {
	for i := range s.templates {
		t := &s.templates[i]
		for n := 1; n < len(t.names); n++ {
			if t.pattern.literals[n] == "" {
				list = append(list, Neighbours{t.Code, t.names[n-1], t.names[n]})
			}
		}
	}
	return list
}

// Lengths returns the minimum and maximum length of a filled-in template, in characters. The
// SMS signature (sender name) is not counted. ok is false for an unknown template code.
func (s *Set) Lengths(code string) (least, most int, ok bool) {
	i, ok := s.byCode[code]
	if !ok {
		return 0, 0, false
	}
	p := s.templates[i].pattern
	least, most = p.chars, p.chars
	for _, r := range p.rules {
		least, most = least+r.Min, most+r.Max
	}
	return least, most, true
}

// Signature returns the number of characters that a signature adds to a text.
func Signature(name string) int {
	return utf8.RuneCountInString(openBracket) + utf8.RuneCountInString(name) + utf8.RuneCountInString(closeBracket)
}
