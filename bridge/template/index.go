package template

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"
)

// A bucket is a node of the template index. The index finds the templates that may match a
// text. A small bucket lists patterns, which are tried one by one. A large bucket has a trie
// that leads to smaller buckets. The trie's keys are literals, the fixed parts of the
// templates.
type bucket struct {
	best     int32      // index in Set.byRank of the bucket's most specific template
	patterns []*pattern // sorted from most to least specific
	by       stage      // selects the literals that are the trie's keys
	trie     *trie
	buckets  []bucket // indexed by the trie's values
	// In the stage byMiddle, heads is a quick filter before the trie lookup. If a key begins
	// with character c, bit c%headBits is set.
	heads bits
}

// headBits is the number of bits in bucket.heads. With fewer bits, more characters would share
// a bit and cause needless trie lookups.
const headBits = 1024

// maxLeafPatterns is the size limit of a small bucket. With more patterns, newBucket tries to
// build a trie.
const maxLeafPatterns = 4

// A stage selects the literal that serves as the key of a trie.
type stage uint8

const (
	byPrefix stage = iota // the first literal
	bySuffix              // the last literal
	// byMiddle selects the rarest literal between two variables. This stage can repeat in
	// nested buckets.
	byMiddle
)

// A branch is a pattern that is being added to the index.
type branch struct {
	*pattern
	middles []string // distinct middle literals not yet used as keys
}

// newIndex indexes patterns, which must be sorted by rank.
func newIndex(patterns []*pattern) bucket {
	branches := make([]branch, len(patterns))
	for i, p := range patterns {
		branches[i] = branch{p, p.middles()}
	}
	return newBucket(branches, byPrefix)
}

// middles returns the pattern's distinct literals, excluding the first and the last literal.
func (p *pattern) middles() []string {
	if len(p.rules) < 2 {
		return nil
	}
	middles := slices.Clone(p.literals[1:len(p.rules)])
	slices.Sort(middles)
	middles = slices.Compact(middles)
	if middles[0] == "" { // Two adjacent variables have an empty literal between them.
		middles = middles[1:]
	}
	return middles
}

// newBucket indexes branches, starting at the given stage. The branches must be sorted by rank.
func newBucket(branches []branch, by stage) bucket {
	if len(branches) <= maxLeafPatterns {
		return leaf(branches)
	}
	groups := by.group(branches)
	if len(groups[""]) == len(branches) { // All keys of this stage are empty, so a trie would not help.
		if by == byMiddle {
			return leaf(branches)
		}
		return newBucket(branches, by+1)
	}
	b := bucket{best: branches[0].best, by: by}
	keys := sortedKeys(groups)
	b.trie = newTrie(keys, by == bySuffix)
	for _, key := range keys {
		b.buckets = append(b.buckets, newBucket(groups[key], min(by+1, byMiddle)))
	}
	if by == byMiddle {
		b.heads = newBits(headBits)
		for _, key := range keys {
			head, _ := utf8.DecodeRuneInString(key)
			b.heads.set(head % headBits)
		}
	}
	return b
}

// leaf makes a bucket whose patterns are tried one by one.
func leaf(branches []branch) bucket {
	var b bucket
	for _, br := range branches {
		b.patterns = append(b.patterns, br.pattern)
	}
	if len(branches) > 0 { // A set may have no templates.
		b.best = branches[0].best
	}
	return b
}

// group groups branches by the literal that the stage selects.
func (by stage) group(branches []branch) map[string][]branch {
	if by == byMiddle {
		return byRarest(branches)
	}
	groups := make(map[string][]branch)
	for _, br := range branches {
		key := br.prefix()
		if by == bySuffix {
			key = br.suffix()
		}
		groups[key] = append(groups[key], br)
	}
	return groups
}

// byRarest groups branches by their rarest middle literal. Among equally rare literals, it
// chooses the longest. Branches without a middle literal get the key "".
func byRarest(branches []branch) map[string][]branch {
	counts := make(map[string]int)
	for _, br := range branches {
		for _, literal := range br.middles {
			counts[literal]++
		}
	}
	groups := make(map[string][]branch)
	for _, br := range branches {
		if len(br.middles) == 0 {
			groups[""] = append(groups[""], br)
			continue
		}
		rarest := slices.MinFunc(br.middles, func(a, b string) int {
			return cmp.Or(cmp.Compare(counts[a], counts[b]), cmp.Compare(len(b), len(a)), strings.Compare(a, b))
		})
		rest := slices.DeleteFunc(slices.Clone(br.middles), func(s string) bool { return s == rarest })
		groups[rarest] = append(groups[rarest], branch{br.pattern, rest})
	}
	return groups
}

// visit tries the patterns of a bucket. It skips patterns that cannot improve on the best match
// so far.
func (m *search) visit(b *bucket) {
	if b.best >= m.best {
		return
	}
	if b.trie == nil {
		for _, p := range b.patterns {
			if p.best >= m.best {
				return
			}
			m.try(p)
		}
		return
	}
	switch b.by {
	case byPrefix:
		m.climb(b, b.trie.prefix(m.text))
	case bySuffix:
		m.climb(b, b.trie.suffix(m.text))
	case byMiddle:
		m.scan(b)
	}
}

// climb visits the bucket of a trie node and then the buckets of its ancestors. This order
// tries the longest literal first.
func (m *search) climb(b *bucket, at int32) {
	for at >= 0 {
		n := &b.trie.nodes[at]
		m.visit(&b.buckets[n.value])
		at = n.up
	}
}

// scan visits the bucket of each literal that occurs in the text. No bucket is visited twice.
func (m *search) scan(b *bucket) {
	if root := &b.trie.nodes[0]; root.value >= 0 {
		m.visit(&b.buckets[root.value])
	}
	s := m.work()
	base := len(s.seen)
	s.seen = append(s.seen, make(bits, (len(b.trie.nodes)+63)/64)...)
	for i, c := range m.text {
		if !b.heads.has(c % headBits) {
			continue
		}
		for at := b.trie.prefix(m.text[i:]); at > 0; at = b.trie.nodes[at].up {
			// m.visit can reallocate s.seen, so take a new slice in each iteration.
			seen := bits(s.seen[base:])
			if seen.has(at) {
				break // the node's ancestors were visited too
			}
			seen.set(at)
			m.visit(&b.buckets[b.trie.nodes[at].value])
		}
	}
	s.seen = s.seen[:base]
}
