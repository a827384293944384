package infer

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"smppbridge/cmd/internal/onboard/drafts"
)

const (
	roundBytes   = 5 << 19 // the texts that one round analyses; limits its time and memory
	surveyRounds = 5
	// rareTexts texts are enough for a draft, however many others there are. A kind of ten texts
	// then gets one, even if some are odd, or if two rounds share them.
	rareTexts = 5
	// A round that sees only a random part of the texts drafts only kinds with frequentTexts texts.
	// A later round sees all texts of the rarer ones.
	frequentTexts = 20
)

// A Survey has drafts for the frequent and the rare kinds among many texts.
type Survey struct {
	Drafts     []*drafts.Draft
	DraftOf    []*drafts.Draft // by the index of a text; nil if no draft takes it
	Unsearched int             // number of texts without a draft in which no round has sought rare kinds

	signs Signing
}

// NewSurvey drafts in rounds, each from texts that the earlier drafts do not take. The texts must be
// in random order.
func NewSurvey(texts []string, signs Signing) (*Survey, error) {
	s := &Survey{DraftOf: make([]*drafts.Draft, len(texts)), signs: signs}
	waiting := make([]int, len(texts))
	for i := range waiting {
		waiting[i] = i
	}
	hasDraft := func(i int) bool { return s.DraftOf[i] != nil }
	rare := min(rareTexts, int(math.Ceil(DefaultMinPercent/100*float64(len(texts)))))
	for round := 0; round < surveyRounds && len(waiting) > 0; round++ {
		n := fitting(texts, waiting, roundBytes)
		needed, searched := rare, n
		if round == 0 && n < len(waiting) {
			needed, searched = frequentTexts, 0
		}
		if err := s.draft(texts, waiting[:n], needed); err != nil {
			return nil, err
		}
		waiting = slices.DeleteFunc(waiting[searched:], hasDraft)
		if round == 0 && fitting(texts, waiting, roundBytes) < len(waiting) {
			sortByPunctuation(texts, waiting)
		}
	}
	s.Unsearched = len(waiting)
	return s, nil
}

// fitting returns how many of the chosen texts, from the first on, fit into a number of bytes.
func fitting(texts []string, chosen []int, bytes int) int {
	for n, i := range chosen {
		if bytes -= len(texts[i]); bytes < 0 {
			return n
		}
	}
	return len(chosen)
}

// draft analyses the chosen texts, and offers the new drafts to all texts that have none.
func (s *Survey) draft(texts []string, chosen []int, needed int) error {
	c := CorpusOf(nil)
	for _, i := range chosen {
		c.offer(texts[i])
	}
	var open []int
	for i, d := range s.DraftOf {
		if d == nil {
			open, c.held = append(open, i), append(c.held, texts[i])
		}
	}
	if c.texts = len(c.held); len(c.sample) == 0 {
		return nil
	}
	// A second draft with the same wording would get the same name.
	earlier := map[string]bool{}
	for _, d := range s.Drafts {
		earlier[cmp.Or(d.ClientText, d.Text)] = true
	}
	isRepeated := func(d *drafts.Draft) bool { return earlier[cmp.Or(d.ClientText, d.Text)] }
	result, err := c.inferWith(s.signs, Options{
		MinPercent: 100 * (float64(needed) - 0.5) / float64(len(c.sample)), // Infer rounds up.
		Rest:       func(string) { open = open[1:] },
		Matched: func(_ string, d *drafts.Draft) {
			if !isRepeated(d) {
				s.DraftOf[open[0]] = d
			}
			open = open[1:]
		},
	})
	if err != nil {
		return err
	}
	s.Drafts = append(s.Drafts, slices.DeleteFunc(result.Drafts, isRepeated)...)
	return nil
}

// OmitDamaged drops the drafts for truncated texts and empty values. The rounds cannot tell them in a
// [Sample], where rare texts seem frequent. The arguments are its texts and counts.
func (s *Survey) OmitDamaged(texts []string, counts []int) {
	sizes, bodies := map[*drafts.Draft]int{}, map[*drafts.Draft][]string{}
	for i, d := range s.DraftOf {
		if sizes[d] += counts[i]; len(bodies[d]) < voteLength {
			_, body := s.signs.cut(texts[i])
			bodies[d] = append(bodies[d], body)
		}
	}
	slices.SortStableFunc(s.Drafts, func(a, b *drafts.Draft) int { return sizes[b] - sizes[a] })
	m := miner{random: rand.New(rand.NewPCG(1, 1))}
	var clusters []cluster
	var list []*drafts.Draft
	for _, d := range s.Drafts {
		if entries := newEntries(bodies[d]); entries != nil {
			clusters, list = append(clusters, cluster{pattern: m.vote(entries), entries: entries}), append(list, d)
		}
	}
	markDamaged(clusters, func(i int) int { return sizes[list[i]] })
	damaged := map[*drafts.Draft]bool{}
	for i, c := range clusters {
		damaged[list[i]] = c.damaged
	}
	s.Drafts = slices.DeleteFunc(s.Drafts, func(d *drafts.Draft) bool { return damaged[d] })
	for i, d := range s.DraftOf {
		if damaged[d] {
			s.DraftOf[i] = nil
		}
	}
}

// sortByPunctuation brings the texts of a kind into one round, because they share their punctuation.
// The most frequent punctuation comes last: it may belong to a large kind that can have no draft.
func sortByPunctuation(texts []string, chosen []int) {
	marks, counts := make([]string, len(texts)), map[string]int{}
	for _, i := range chosen {
		marks[i] = strings.Map(func(c rune) rune {
			if strings.ContainsRune("，。！？；!?;", c) { // A number can have "," and ".".
				return c
			}
			return -1
		}, texts[i])
		counts[marks[i]]++
	}
	slices.SortFunc(chosen, func(a, b int) int {
		return cmp.Or(counts[marks[a]]-counts[marks[b]], strings.Compare(marks[a], marks[b]), a-b)
	})
}
