package infer

import (
	"maps"
	"slices"
)

const (
	maxWordings = 4  // a gap with more different values than this is a variable
	minEvidence = 12 // minimum number of texts for a conclusion about the values of a gap
)

// An edge is the first or the last token of a gap's value, in each entry of a cluster.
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

// split divides a cluster that holds more than one template. Otherwise it returns nil.
func (c cluster) split() (first, second []*entry) {
	if countTexts(c.entries) < minEvidence {
		return nil, nil
	}
	var edges []edge
	for at, values := range c.gapValues() {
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
				// A value that is only the shared token shows that the other words are optional.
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

// gapValues returns the values of all entries for each position of the pattern that is a gap.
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

// divide separates the entries by their index. It returns nil if one part would be empty.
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

// isWording reports whether a gap holds the fixed words of different templates. Such a gap has
// few different endings, and it is a whole clause or stands between two variables.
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

// beginsWithWording reports whether the values of a gap begin with the fixed words of different
// templates, such as 在…支付 and 向…转出. Many values then share few first characters. The rule applies
// only where one wide variable is harmful: between two variables, and in one-time codes.
func (c cluster) beginsWithWording(front edge, values []pattern) bool {
	p, at, beginnings := c.pattern, front.at, len(front.counts)
	if beginnings == 1 || beginnings > 3*maxWordings || !front.top.isLetter() {
		return false
	}
	between := at > 0 && at+1 < len(p) && p[at-1].isPlaceholder() && p[at+1].isPlaceholder()
	inCode := beginnings <= maxWordings && codeWord.MatchString(c.entries[0].texts[0])
	if !between && !inCode {
		return false
	}
	distinct := map[string]bool{}
	for _, v := range values {
		distinct[v.key()] = true
	}
	return len(distinct) >= 3*beginnings
}

// isPhraseWithNumber reports whether the values are a few phrases, and one of them surrounds a
// number. An example is 尚欠100元 and 已还清. Addresses do not count.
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

// determines reports whether the most frequent token of e predicts the token at another gap, as
// 电 predicts 度 in bills for electricity and water.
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
