package infer

import (
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	damagedRatio       = 15 // minimum size ratio of an intact cluster to its damaged version; see markDamaged
	minTruncatedLength = 30 // Texts with fewer characters are assumed to be complete.
)

// markDamaged marks each cluster (group of similar texts) whose texts are damaged versions of
// those in a much larger cluster. A text is damaged if it is truncated or has an empty
// variable. The clusters must be sorted by size, largest first.
func markDamaged(clusters []cluster) {
	sizes := make([]int, len(clusters))
	for i := range clusters {
		c := &clusters[i]
		sizes[i] = countTexts(c.entries)
		for j := 0; j < i && sizes[j] >= damagedRatio*sizes[i] && !c.damaged; j++ {
			intact := clusters[j].pattern
			c.damaged = intact.isDamagedIn(c.entries[0]) && intact.isDamagedIn(c.entries[len(c.entries)/2])
		}
	}
}

// isDamagedIn reports whether e looks like a damaged text of pattern p. Such a text does not
// match p, but matches the beginning of p, or p with one variable removed.
func (p pattern) isDamagedIn(e *entry) bool {
	if p.match(e.tokens, nil) {
		return false
	}
	if p.withEmptyValue(e) != nil {
		return true
	}
	if !slices.ContainsFunc(e.texts, mayBeTruncated) {
		return false
	}
	// The truncation can change the last token, so that token is ignored.
	intact := e.tokens[:len(e.tokens)-1]
	for n := len(p) - 1; n > 0; n-- {
		if p[:n].match(intact, nil) && p[:n].weight() >= minTextShare*min(intact.weight(), p.weight()) {
			return true
		}
	}
	return false
}

// withEmptyValue tries to make p match e by removing one variable. It returns the shorter
// pattern, or nil if no removal helps.
func (p pattern) withEmptyValue(e *entry) pattern {
	for from := range p {
		for to := from; to < len(p) && p[to].isPlaceholder(); to++ {
			if shorter := slices.Concat(p[:from], p[to+1:]); shorter.match(e.tokens, nil) {
				return shorter
			}
		}
	}
	return nil
}

func mayBeTruncated(text string) bool {
	return utf8.RuneCountInString(text) >= minTruncatedLength && !strings.HasSuffix(text, "。") && !strings.HasSuffix(text, "！")
}

// mergeSpecialCases merges each cluster into a more general cluster of the same template, if
// there is one. A very frequent value of a variable looks like fixed text, and so gets its own
// cluster. For example, "Shipped from Beijing" is a special case of "Shipped from ${city}".
func mergeSpecialCases(clusters []cluster) []cluster {
	for i := range clusters {
		special := &clusters[i]
		for j := range clusters {
			if general := &clusters[j]; i != j && general.entries != nil && general.absorb(*special) {
				special.entries = nil
				break
			}
		}
	}
	clusters = slices.DeleteFunc(clusters, func(c cluster) bool { return c.entries == nil })
	sortBySize(clusters)
	return clusters
}

// absorb adds the entries of special to c, if c's pattern is a suitable generalization. It
// reports whether it added them.
func (c *cluster) absorb(special cluster) bool {
	if c.damaged || special.damaged || !c.pattern.match(special.pattern, nil) {
		return false
	}
	kept, all := c.pattern.letters(), special.pattern.letters()
	size, specialSize := countTexts(c.entries), countTexts(special.entries)
	tooGeneral := 4*kept < all || kept < minTextShare*all && 2*size < specialSize
	if tooGeneral || kept < all && 50*size < specialSize {
		return false
	}
	// If c has fewer variables, one of them spans several variables of special and the fixed
	// words between them. A merge would lose those words, so it is refused if c is much smaller
	// than special.
	if c.pattern.variables() < special.pattern.variables() && 5*size < specialSize {
		return false
	}
	merged := cluster{pattern: c.pattern, entries: slices.Concat(c.entries, special.entries)}
	if first, _ := merged.split(); first != nil {
		return false
	}
	*c = merged
	return true
}
