package infer

import (
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	// A group of texts counts as damaged only if the intact group is at least this many times
	// larger.
	damagedRatio       = 15
	minTruncatedLength = 30 // Texts with fewer characters are assumed to be complete.
)

// markDamaged marks the clusters (groups of similar texts) that consist of damaged texts. A
// damaged text is truncated or has an empty variable. The intact form of the text must have its
// own, much larger cluster. The clusters must be sorted by size, largest first.
func markDamaged(clusters []cluster, sizeOf func(i int) int) {
	sizes := make([]int, len(clusters))
	for i := range clusters {
		c := &clusters[i]
		sizes[i] = sizeOf(i)
		for j := 0; j < i && sizes[j] >= damagedRatio*sizes[i] && !c.damaged; j++ {
			intact := clusters[j].pattern
			c.damaged = intact.isDamagedIn(c.entries[0]) && intact.isDamagedIn(c.entries[len(c.entries)/2])
		}
	}
}

// isDamagedIn reports whether e looks like a damaged text of pattern p. A truncated text
// matches only the beginning of p. A text with an empty value matches only after one variable
// is removed from p.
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

// absorb merges the cluster "special" into c if c's pattern is a suitable generalization. It
// reports whether the merge happened.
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
	// If c's pattern has fewer variables, a merge loses fixed words. For example, "${a} to
	// ${b}" would become "${x}". Refuse such a merge if c is by far the smaller cluster.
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
