package template

import (
	"cmp"
	"slices"
	"unicode/utf8"
)

// An Overlap is two templates of which some texts fit both. The winner is sent; where it may not be used, the other one is.
type Overlap struct {
	Winner, Loser string // TemplateCodes
	Text          string // a text of both, made up of the templates
	ByCode        bool   // both are equally specific: the lower code wins
	Hidden        bool   // every text of Loser fits Winner: whoever may use both never sends Loser
}

// Thousands of equal templates make millions of pairs. So the templates of a set share overlapBudget evenly. A share
// is at least leastOverlaps, and holds for each severity on its own.
const (
	overlapBudget = 50_000
	leastOverlaps = 2
)

// A severity says why a template loses a text to another one.
type severity uint8

const (
	lessSpecific severity = iota
	higherCode
	covered
	severities // how many there are
)

// A rival is a pattern that takes a text of another pattern.
type rival struct {
	ranks    []int32 // of the rival's templates
	text     string
	severity severity
}

// Overlaps finds pairs of templates with texts in common, the most specific winner first. both says whether an account may
// use both templates of a pair; nil means yes. In a large set only the first winners against each template are listed,
// and undecided counts the pairs that are left out.
//
// A sample text of each template is looked up in the index (sample.go). Every listed overlap is real. A pair is missed if
// its common texts need fixed text of each template as a value of the other, as with "甲${a}" and "${b}乙".
func (s *Set) Overlaps(both func(a, b string) bool) (list []Overlap, undecided int) {
	return s.overlaps(func(loser *compiled) func(int32) bool {
		return func(rank int32) bool { return both == nil || both(s.templates[s.byRank[rank]].Code, loser.Code) }
	})
}

// OverlapsWithin is [Set.Overlaps] for the pairs that are together in one of the lists of TemplateCodes. It is faster if
// many accounts have equal templates.
func (s *Set) OverlapsWithin(lists [][]string) (list []Overlap, undecided int) {
	listsOf := make([][]bits, len(s.templates)) // by rank
	for _, codes := range lists {
		ranks := newBits(len(s.templates))
		for _, code := range codes {
			if i, ok := s.byCode[code]; ok {
				rank := s.templates[i].rank
				ranks.set(rank)
				listsOf[rank] = append(listsOf[rank], ranks)
			}
		}
	}
	together := newBits(len(s.templates))
	return s.overlaps(func(loser *compiled) func(int32) bool {
		clear(together)
		for _, ranks := range listsOf[loser.rank] {
			for i, word := range ranks {
				together[i] |= word
			}
		}
		return together.has
	})
}

// overlaps lists the winners against each template. partners tells, by rank, which templates count for a loser.
func (s *Set) overlaps(partners func(loser *compiled) func(rank int32) bool) (list []Overlap, omitted int) {
	rivals := s.rivals()
	byWinner := make([][]Overlap, len(s.templates))
	for _, i := range s.byRank {
		loser := &s.templates[i]
		counts, share := partners(loser), max(leastOverlaps, overlapBudget/len(s.templates))
		var listed [severities]int
		for _, r := range rivals[loser.pattern] {
			for _, rank := range r.ranks {
				if rank >= loser.rank {
					break
				}
				switch {
				case !counts(rank):
				case listed[r.severity] == share:
					omitted++
				default:
					listed[r.severity]++
					byWinner[rank] = append(byWinner[rank], Overlap{Winner: s.templates[s.byRank[rank]].Code, Loser: loser.Code,
						Text: r.text, ByCode: r.severity != lessSpecific, Hidden: r.severity == covered})
				}
			}
		}
	}
	return slices.Concat(byWinner...), omitted
}

// rivals returns the rivals of each pattern, the most specific first. A pattern is its own rival, because
// several templates may share it.
func (s *Set) rivals() map[*pattern][]rival {
	rivals := map[*pattern][]rival{}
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
			rivals[p] = append(rivals[p], other.against(p, text))
			if other != p {
				rivals[other] = append(rivals[other], p.against(other, text))
			}
		}
	}
	for _, list := range rivals {
		slices.SortFunc(list, func(a, b rival) int { return cmp.Compare(a.ranks[0], b.ranks[0]) })
	}
	return rivals
}

// against returns p as a rival of loser.
func (p *pattern) against(loser *pattern, text string) rival {
	r := rival{ranks: p.ranks, text: text, severity: lessSpecific}
	switch {
	case p.covers(loser):
		r.severity = covered
	case p.chars == loser.chars && len(p.rules) == len(loser.rules):
		r.severity = higherCode
	}
	return r
}

// A Neighbours is two variables with nothing but their kinds and lengths to tell where one ends and the next begins.
type Neighbours struct{ Code, First, Second string }

// Neighbours lists variables that stand side by side.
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

// Lengths are the fewest and the most characters of a template's texts, without signature. It is false when the code is not in
// the set.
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

// Signature returns what a signature adds to a text, in characters.
func Signature(name string) int {
	return utf8.RuneCountInString(openBracket) + utf8.RuneCountInString(name) + utf8.RuneCountInString(closeBracket)
}
