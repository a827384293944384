package template

import (
	"slices"
	"strings"
)

// A trie finds the keys that are a prefix or a suffix of a text. Edges are labelled with
// strings. Most of the lookup time is spent on cache misses. Nodes are therefore small, and
// siblings are adjacent in memory, as are their labels.
type trie struct {
	nodes []node
	text  string // labels of all edges
}

type node struct {
	label, size uint32 // trie.text[label:label+size] labels the edge from the parent
	next        uint32 // trie.text[next+i] is the input byte that leads to child i
	children    uint32
	first       int32 // index of the first child (the other children follow)
	value       int32 // index of the key that ends here, or -1
	up          int32 // nearest ancestor at which a key ends, or -1
}

// An entry is a key and its index. In a trie that matches suffixes, the key is reversed.
type entry struct {
	key   string
	value int32
}

// newTrie builds a trie. The keys must be distinct. If backward is true, search the trie with
// the suffix method. Otherwise, use the prefix method.
func newTrie(keys []string, backward bool) *trie {
	entries := make([]entry, len(keys))
	for i, key := range keys {
		if backward {
			key = reverse(key)
		}
		entries[i] = entry{key, int32(i)}
	}
	slices.SortFunc(entries, func(a, b entry) int { return strings.Compare(a.key, b.key) })
	g := trieBuilder{trie: &trie{nodes: []node{{up: -1}}}, backward: backward}
	g.grow(0, entries, 0)
	g.trie.text = g.text.String()
	return g.trie
}

// A trieBuilder builds a trie.
type trieBuilder struct {
	*trie
	text     strings.Builder
	backward bool
}

// grow builds the subtree of node n. The entries must be sorted. They all have the same
// key[:depth], which is the path to n.
func (g *trieBuilder) grow(n int32, entries []entry, depth int) {
	up := g.nodes[n].up
	g.nodes[n].value = -1
	if len(entries) > 0 && len(entries[0].key) == depth {
		g.nodes[n].value = entries[0].value
		entries, up = entries[1:], n
	}
	g.nodes[n].next = uint32(g.text.Len())
	var groups [][]entry
	for len(entries) > 0 {
		c := entries[0].key[depth]
		size := 1
		for size < len(entries) && entries[size].key[depth] == c {
			size++
		}
		g.text.WriteByte(c)
		groups = append(groups, entries[:size])
		entries = entries[size:]
	}
	first := int32(len(g.nodes))
	g.nodes[n].first, g.nodes[n].children = first, uint32(len(groups))
	for _, group := range groups {
		label := commonPrefix(group[0].key, group[len(group)-1].key)[depth:]
		g.nodes = append(g.nodes, node{label: uint32(g.text.Len()), size: uint32(len(label)), up: up})
		if g.backward {
			label = reverse(label)
		}
		g.text.WriteString(label)
	}
	for i, group := range groups {
		child := first + int32(i)
		g.grow(child, group, depth+int(g.nodes[child].size))
	}
}

// child finds the edge from n that begins with c. It returns the child node and the edge's
// label.
func (t *trie) child(n *node, c byte) (child int32, label string, ok bool) {
	next := t.text[n.next : n.next+n.children]
	i := 0
	if len(next) > 4 {
		i = strings.IndexByte(next, c)
	} else {
		for i < len(next) && next[i] != c {
			i++
		}
	}
	if uint(i) >= uint(len(next)) {
		return 0, "", false
	}
	child = n.first + int32(i)
	edge := &t.nodes[child]
	return child, t.text[edge.label : edge.label+edge.size], true
}

// prefix returns the node of the longest key that text begins with, or -1. Follow node.up to
// find the shorter keys that also match.
func (t *trie) prefix(text string) int32 {
	at := int32(0)
	for {
		n := &t.nodes[at]
		if text == "" {
			return n.nearestKey(at)
		}
		child, label, ok := t.child(n, text[0])
		if !ok || !strings.HasPrefix(text, label) {
			return n.nearestKey(at)
		}
		text = text[len(label):]
		at = child
	}
}

// suffix returns the node of the longest key that text ends with, or -1. It needs a backward
// trie.
func (t *trie) suffix(text string) int32 {
	at := int32(0)
	for {
		n := &t.nodes[at]
		if text == "" {
			return n.nearestKey(at)
		}
		child, label, ok := t.child(n, text[len(text)-1])
		if !ok || !strings.HasSuffix(text, label) {
			return n.nearestKey(at)
		}
		text = text[:len(text)-len(label)]
		at = child
	}
}

// nearestKey returns the index of the nearest node at which a key ends: n itself or an
// ancestor. It returns -1 if there is none. The argument must be the index of n.
func (n *node) nearestKey(at int32) int32 {
	if n.value >= 0 {
		return at
	}
	return n.up
}

// commonPrefix returns the longest common prefix of a and b.
func commonPrefix(a, b string) string {
	i := 0
	for i < len(a) && i < len(b) && a[i] == b[i] {
		i++
	}
	return a[:i]
}

func reverse(s string) string {
	b := []byte(s)
	slices.Reverse(b)
	return string(b)
}
