package infer

import (
	"cmp"
	"math/rand/v2"
	"slices"
)

const (
	minTexts    = 3    // minimum number of texts for a pattern
	maxRounds   = 6    // maximum number of clustering rounds
	maxSplits   = 48   // maximum number of splits of one cluster
	maxClusters = 3000 // maximum number of clusters in the final pairwise comparison
	voteTries   = 12   // number of attempts that miner.vote makes to build a pattern
	voteLength  = 64   // maximum number of random entries used in one attempt
	maxVoters   = 1500 // maximum number of texts used to score a pattern
)

// A miner derives patterns from SMS texts. A pattern is fixed text with wildcards, such as
// "Dear *, your parcel has arrived". The miner works on entries: an entry holds all texts that
// have the same tokens. A cluster is a group of entries that share a pattern.
type miner struct {
	aligner
	random     *rand.Rand
	found      []cluster
	unmatched  []*entry // entries that are left for the next round of clustering
	splitsLeft int
}

// mine groups the texts by template. It returns one cluster for each template that it finds.
func mine(texts []string) []cluster {
	m := miner{random: rand.New(rand.NewPCG(1, 1)), unmatched: newEntries(texts)}
	// Clustering gets its own aligner, and with it a separate CPU budget. Otherwise it could
	// use up the budget of m.vote.
	var clustering aligner
	for range maxRounds {
		clusters := clusterEntries(m.unmatched, &clustering)
		m.unmatched = nil
		for _, c := range clusters {
			m.splitsLeft = maxSplits
			m.refine(c.entries)
		}
	}
	sortBySize(m.found)
	largest := m.found[:min(len(m.found), maxClusters)]
	markDamaged(largest, func(i int) int { return countTexts(largest[i].entries) })
	return mergeSpecialCases(largest)
}

func sortBySize(clusters []cluster) {
	slices.SortStableFunc(clusters, func(a, b cluster) int { return cmp.Compare(countTexts(b.entries), countTexts(a.entries)) })
}

// refine finds the best pattern for a group of similar entries. A group whose texts come from
// several templates is split.
func (m *miner) refine(entries []*entry) {
	if countTexts(entries) < minTexts {
		return
	}
	c := cluster{pattern: m.vote(entries)}
	var others []*entry
	for _, e := range entries {
		if c.pattern.match(e.tokens, nil) {
			c.entries = append(c.entries, e)
		} else {
			others = append(others, e)
		}
	}
	m.setAside(c, others)
	if first, second := c.split(); first != nil && m.splitsLeft > 0 {
		m.splitsLeft--
		m.refine(first)
		m.refine(second)
		return
	}
	m.found = append(m.found, c)
}

// setAside handles the entries that do not match c's pattern. Most are saved for the next round
// of clustering. The exception is a rare text with an empty variable, such as "Dear , your
// parcel has arrived". Such texts get a separate cluster that is marked as damaged. Clustering
// them again would produce a pattern that is too general.
func (m *miner) setAside(c cluster, others []*entry) {
	var damaged []cluster
	for _, e := range others {
		p := c.pattern.withEmptyValue(e)
		if p == nil {
			m.unmatched = append(m.unmatched, e)
			continue
		}
		i := slices.IndexFunc(damaged, func(d cluster) bool { return slices.Equal(d.pattern, p) })
		if i < 0 {
			i, damaged = len(damaged), append(damaged, cluster{pattern: p, damaged: true})
		}
		damaged[i].entries = append(damaged[i].entries, e)
	}
	for _, d := range damaged {
		if damagedRatio*countTexts(d.entries) <= countTexts(c.entries) {
			m.found = append(m.found, d)
		} else {
			m.unmatched = append(m.unmatched, d.entries...)
		}
	}
}

// vote builds candidate patterns from random entries and returns the pattern with the best
// score. The score is the amount of fixed text multiplied by the number of matching texts. So a
// few unusual texts cannot turn fixed text into a variable.
func (m *miner) vote(entries []*entry) (best pattern) {
	voters := evenSample(entries)
	var bestScore float32
	rated := map[string]bool{}
	for range min(voteTries, 2*len(entries)) {
		p := voters[m.random.IntN(len(voters))].tokens
		for step := range voteLength {
			next := voters[m.random.IntN(len(voters))].tokens
			if step > 0 {
				if p.match(next, nil) {
					continue
				}
				if p = m.common(p, next).widenGaps(); len(p) == 0 {
					break
				}
			}
			if key := p.key(); !rated[key] {
				rated[key] = true
				if score := p.weight() * float32(p.countMatches(voters)); score > bestScore {
					best, bestScore = p, score
				}
			}
		}
	}
	return best
}

// evenSample returns a sample of at most maxVoters entries. The more texts an entry has, the
// more often it appears in the sample.
func evenSample(entries []*entry) (sample []*entry) {
	step, seen := 1+countTexts(entries)/maxVoters, 0
	for _, e := range entries {
		for seen += len(e.texts); seen >= step; seen -= step {
			sample = append(sample, e)
		}
	}
	return sample
}

func (p pattern) countMatches(entries []*entry) (n int) {
	for _, e := range entries {
		if p.match(e.tokens, nil) {
			n++
		}
	}
	return n
}
