package infer

import (
	"cmp"
	"slices"
)

// An entry holds all SMS texts that consist of the same tokens (see tokenize).
type entry struct {
	tokens pattern
	texts  []string
}

// newEntries groups texts by their tokens. The most frequent entry is first.
func newEntries(texts []string) (entries []*entry) {
	byKey := map[string]*entry{}
	for _, text := range texts {
		tokens, _ := tokenize(text)
		if len(tokens) == 0 {
			continue
		}
		key := pattern(tokens).key()
		if byKey[key] == nil {
			byKey[key] = &entry{tokens: tokens}
			entries = append(entries, byKey[key])
		}
		byKey[key].texts = append(byKey[key].texts, text)
	}
	slices.SortStableFunc(entries, func(a, b *entry) int { return cmp.Compare(len(b.texts), len(a.texts)) })
	return entries
}

func countTexts(entries []*entry) (n int) {
	for _, e := range entries {
		n += len(e.texts)
	}
	return n
}

// A cluster is a group of similar texts that probably come from one template. The cluster's
// pattern consists of the common text, with wildcards where the texts differ.
type cluster struct {
	pattern pattern
	entries []*entry
	damaged bool   // the texts are incomplete versions of a larger cluster's texts
	optOut  bool   // the texts have an opt-out notice
	ending  string // the draft's opt-out notice, if the texts are stored without their own
}

const (
	// When a text joins a cluster, the merged pattern must keep at least minTextShare of the
	// text.
	minTextShare = 0.42
	// The merged pattern must also keep at least minPatternShare of the cluster's old pattern.
	minPatternShare = 0.55
	maxCandidates   = 5  // maximum number of clusters that one text is compared with
	maxPerKey       = 24 // maximum number of clusters for one key of the index
	maxIndexKeys    = 1 << 19
)

// clusterEntries groups similar entries in two passes. The first pass compares texts. It can
// split one template into several clusters, because long variable values make texts look
// different. The second pass compares the patterns of the clusters and merges similar ones.
func clusterEntries(entries []*entry, al *aligner) []cluster {
	texts, patterns := clusterIndex{aligner: al, byKey: map[uint64][]int32{}}, clusterIndex{aligner: al, byKey: map[uint64][]int32{}}
	for _, e := range entries {
		texts.add(cluster{pattern: e.tokens, entries: []*entry{e}})
	}
	texts.byKey = nil
	slices.SortStableFunc(texts.clusters, func(a, b cluster) int { return cmp.Compare(len(b.entries), len(a.entries)) })
	for _, c := range texts.clusters {
		patterns.add(c)
	}
	return patterns.clusters
}

// A clusterIndex finds clusters by pairs of adjacent tokens.
type clusterIndex struct {
	*aligner
	clusters []cluster
	byKey    map[uint64][]int32
	shared   []int // matching keys per cluster, scratch space for clusterIndex.candidates
}

// add merges c into the most similar cluster. If no cluster is similar enough, c becomes a new
// cluster.
func (x *clusterIndex) add(c cluster) {
	keys := indexKeys(c.pattern)
	var best *cluster
	var joined pattern
	for _, i := range x.candidates(keys) {
		other := &x.clusters[i]
		common := x.common(other.pattern, c.pattern)
		if w := common.weight(); w > joined.weight() && w >= minTextShare*c.pattern.weight() && w >= other.minWeight() {
			best, joined = other, common
		}
	}
	if best != nil {
		best.pattern, best.entries = joined, append(best.entries, c.entries...)
		return
	}
	for _, key := range keys {
		if len(x.byKey[key]) < maxPerKey && len(x.byKey) < maxIndexKeys {
			x.byKey[key] = append(x.byKey[key], int32(len(x.clusters)))
		}
	}
	x.clusters, x.shared = append(x.clusters, c), append(x.shared, 0)
}

// minWeight returns the minimum weight (amount of fixed text) that c's pattern must keep in a
// merge.
func (c *cluster) minWeight() float32 {
	if len(c.entries) == 1 {
		return minTextShare * c.pattern.weight()
	}
	return minPatternShare * c.pattern.weight()
}

// candidates returns the indexes of the clusters that match the largest number of the given
// keys.
func (x *clusterIndex) candidates(keys []uint64) (found []int32) {
	needed := 1 + len(keys)/5
	for _, key := range keys {
		for _, i := range x.byKey[key] {
			if x.shared[i]++; x.shared[i] == needed {
				found = append(found, i)
			}
		}
	}
	slices.SortFunc(found, func(a, b int32) int { return cmp.Or(cmp.Compare(x.shared[b], x.shared[a]), cmp.Compare(a, b)) })
	for _, key := range keys {
		for _, i := range x.byKey[key] {
			x.shared[i] = 0
		}
	}
	return found[:min(len(found), maxCandidates)]
}

// indexKeys returns a hash for each pair of adjacent tokens. Each hash also includes the
// punctuation of the whole pattern, so only patterns with the same punctuation share keys.
func indexKeys(p pattern) []uint64 {
	const prime = 1099511628211
	var punctuation, previous uint64
	for _, t := range p {
		if t.endsClause() {
			punctuation = (punctuation + uint64(t)) * prime
		}
	}
	keys := make([]uint64, len(p))
	for i, t := range p {
		keys[i], previous = (punctuation+previous)*prime+uint64(t), uint64(t)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}
