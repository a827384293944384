package infer

import (
	"maps"
	"slices"
)

const (
	// A wildcard with more than maxWordings distinct values is treated as a variable.
	maxWordings = 4
	minEvidence = 12 // minimum number of texts needed to judge the values of a wildcard
)

// A cluster is a group of similar texts with one pattern, such as "pay * today". A wildcard in
// the pattern is called a gap. A token is a small unit of text, such as a Chinese character or
// a number.
//
// An edge describes the start or the end of a gap. It collects the tokens that the texts have
// at that position.
type edge struct {
	at     int // index of the gap in the pattern
	tokens []token
	counts map[token]int // number of texts for each token
	top    token         // the most frequent token
}

func (e *edge) add(t token, texts int) {
	e.tokens = append(e.tokens, t)
	if e.counts[t] += texts; e.counts[t] > e.counts[e.top] {
		e.top = t
	}
}

// split checks whether the texts of a cluster come from more than one template. If so, it
// divides them into two groups. Otherwise it returns nil.
func (c cluster) split() (first, second []*entry) {
	gaps := c.gapValues()
	for at, values := range gaps {
		if values == nil {
			continue
		}
		if negated, others := c.splitNegated(at, values); negated != nil {
			return negated, others
		}
	}
	if countTexts(c.entries) < minEvidence {
		return nil, nil
	}
	var edges []edge
	for at, values := range gaps {
		if values == nil {
			continue
		}
		front, back := edge{at: at, counts: map[token]int{}}, edge{at: at, counts: map[token]int{}}
		for i, v := range values {
			front.add(v[0], len(c.entries[i].texts))
			back.add(v[len(v)-1], len(c.entries[i].texts))
		}
		if c.beginsWithWording(front, values) {
			return c.divide(func(i int) bool { return front.tokens[i] == front.top })
		}
		for _, e := range []edge{front, back} {
			switch {
			case len(e.counts) == 1 && !e.top.isPlaceholder():
				// All values start or end with the same token, as in "paid" and "paid online".
				// If some values consist of only that token, the other words are optional.
				// Texts with and without those words need separate templates.
				first, second = c.divide(func(i int) bool { return len(values[i]) == 1 })
			case c.isWording(at, values), isPhraseWithNumber(values):
				first, second = c.divide(func(i int) bool { return e.tokens[i] == e.top })
			}
			if first != nil {
				return first, second
			}
			edges = append(edges, e)
		}
	}
	for _, e := range edges {
		if slices.ContainsFunc(edges, func(other edge) bool { return c.determines(e, other) }) {
			return c.divide(func(i int) bool { return e.tokens[i] == e.top })
		}
	}
	return nil, nil
}

// gapValues returns the tokens that each gap matches. The result is indexed first by position
// in the pattern, and then by entry.
func (c cluster) gapValues() [][]pattern {
	values, starts := make([][]pattern, len(c.pattern)), make([]int, len(c.pattern)+1)
	for _, e := range c.entries {
		c.pattern.match(e.tokens, starts)
		for at, t := range c.pattern {
			if t == gap {
				values[at] = append(values[at], e.tokens[starts[at]:starts[at+1]])
			}
		}
	}
	return values
}

// divide splits the entries into two groups, according to inFirst. It returns nil if one group
// would be empty.
func (c cluster) divide(inFirst func(i int) bool) (first, second []*entry) {
	for i, e := range c.entries {
		if inFirst(i) {
			first = append(first, e)
		} else {
			second = append(second, e)
		}
	}
	if first == nil || second == nil {
		return nil, nil
	}
	return first, second
}

// isWording reports whether a gap matches fixed words of different templates, such as "was
// shipped" and "was cancelled". Two conditions must hold:
//   - The gap is a whole clause, or lies between two variables.
//   - A few different endings cover nearly all values of the gap.
func (c cluster) isWording(at int, values []pattern) bool {
	before, after := token(','), token(',')
	if at > 0 {
		before = c.pattern[at-1]
	}
	if at+1 < len(c.pattern) {
		after = c.pattern[at+1]
	}
	between := before.isPlaceholder() && after.isPlaceholder()
	if !between && !(before.endsClause() && after.endsClause()) {
		return false
	}
	counts := map[string]int{}
	for i, v := range values {
		if v.letters() < 2 {
			continue
		}
		if between {
			v = v[max(0, len(v)-2):]
		}
		counts[v.key()] += len(c.entries[i].texts)
	}
	sizes, covered := slices.Sorted(maps.Values(counts)), 0
	for _, n := range sizes[max(0, len(sizes)-maxWordings):] {
		covered += n
	}
	return len(sizes) > 1 && 100*covered >= 97*countTexts(c.entries)
}

// beginsWithWording reports whether a gap starts with fixed words that differ between
// templates. Examples are 在…支付 ("paid at …") and 向…转出 ("sent to …"). Such a
// gap has many different values, but few different first characters.
//
// A gap is checked only if it lies between two variables, or if the text contains a one-time
// code. In other gaps, these words can safely stay part of the variable.
func (c cluster) beginsWithWording(front edge, values []pattern) bool {
	p, at, beginnings := c.pattern, front.at, len(front.counts)
	if beginnings == 1 || beginnings > 3*maxWordings || !front.top.isLetter() {
		return false
	}
	between := at > 0 && at+1 < len(p) && p[at-1].isPlaceholder() && p[at+1].isPlaceholder()
	inCode := beginnings <= maxWordings && slices.Contains(p, oneTimeCode)
	if !between && !inCode {
		return false
	}
	distinct := map[string]bool{}
	for _, v := range values {
		distinct[v.key()] = true
	}
	return len(distinct) >= 3*beginnings
}

// isPhraseWithNumber reports whether a gap's values are a few fixed phrases, including a phrase
// with a number. Examples are 尚欠100元 ("100 yuan due") and 已还清 ("paid off"). Numbers
// in street addresses do not count.
func isPhraseWithNumber(values []pattern) bool {
	distinct, hasNumber := map[string]bool{}, false
	for _, v := range values {
		if distinct[v.key()] = true; len(distinct) >= maxWordings || !v[0].isLetter() || !v[len(v)-1].isLetter() {
			return false
		}
		if at := slices.Index(v, number); at >= 0 && v[at:].endingSize(false) == 0 {
			hasNumber = true
		}
	}
	return hasNumber
}

// determines reports whether the most frequent token of e predicts the token at another gap.
// For example, in utility bills the word 电 (electricity) always comes with the unit 度
// (kWh).
func (c cluster) determines(e, other edge) bool {
	with := e.counts[e.top]
	if e.at == other.at || with < minEvidence {
		return false
	}
	together := edge{counts: map[token]int{}}
	without := 0
	for i, entry := range c.entries {
		if e.tokens[i] == e.top {
			together.add(other.tokens[i], len(entry.texts))
		} else {
			without += len(entry.texts)
		}
	}
	both := together.counts[together.top]
	elsewhere := other.counts[together.top] - both
	return together.top != e.top && 100*both >= 97*with && 2*elsewhere < without && without >= minTexts && 12*with >= without
}
