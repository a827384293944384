package template

import (
	"slices"
	"strings"
	"unicode"

	"smppbridge/configs/textfile"
)

// A Resemblance describes a text that matches no template, and names the most similar template.
// Similarity is based on the pairs of consecutive words that the text and the template share. A
// Resemblance contains no part of the text, so it is safe to log.
type Resemblance struct {
	Code        string // TemplateCode of the most similar template, or empty
	Close       bool   // the text is very similar to that template (see similarity.close)
	OptOut      bool   // the text has an opt-out notice, as promotions do
	HasCode     bool   // the text has a number that could be a one-time code
	OneTimeCode bool   // the text also has the typical wording of a one-time code
}

// Nearest finds the template in opts.Allowed that is most similar to the text. It never chooses
// opts.Fallback. The running time grows with the number of templates that share words with the
// text.
func (s *Set) Nearest(text string, opts Options) (r Resemblance) {
	if !opts.Allowed.belongsTo(s) {
		return r
	}
	work := s.scratch.Get().(*scratch)
	defer s.scratch.Put(work)
	body := s.read(text, opts.Allowed, 0).body
	best := 0.0
	s.words().compare(body, work, func(p *pattern, l similarity) {
		if l.score() <= best {
			return
		}
		if rank := opts.Allowed.first(p.ranks, int32(len(s.byRank))); rank >= 0 && s.templates[s.byRank[rank]].Code != opts.Fallback {
			best, r.Code, r.Close = l.score(), s.templates[s.byRank[rank]].Code, l.close()
		}
	})
	if s.sureOnly() {
		r.recogniseSure(body, work)
		return r
	}
	_, _, r.OptOut = FindOptOut(body)
	r.OneTimeCode = DoubtfulCode.In(body)
	r.HasCode = r.OneTimeCode || codeValue.MatchString(strings.Map(textfile.HalfWidth, body))
	return r
}

// A wordIndex finds the patterns (parsed template texts) that contain a given pair of
// consecutive words. Each Chinese character counts as a word.
type wordIndex struct {
	patterns []*pattern         // sorted from most to least specific
	sizes    []int              // number of distinct pairs in each pattern
	byPair   map[uint64][]int32 // maps the hash of a word pair to indexes in patterns
}

func newWordIndex(patterns []*pattern) *wordIndex {
	x := &wordIndex{patterns: patterns, sizes: make([]int, len(patterns)), byPair: make(map[uint64][]int32)}
	for i, p := range patterns {
		var pairs []uint64
		// These literals omit the opt-out notice, which would make all promotions look similar.
		for _, literal := range p.normal.spellings {
			pairs = addPairs(pairs, literal.text)
		}
		x.sizes[i] = len(pairs)
		for _, pair := range pairs {
			x.byPair[pair] = append(x.byPair[pair], int32(i))
		}
	}
	return x
}

// addPairs hashes each pair of consecutive words in text, and adds the hashes to the sorted
// slice. It ignores digits, punctuation and case.
func addPairs(pairs []uint64, text string) []uint64 {
	var previous, word uint32
	endWord := func() {
		if word == 0 {
			return
		}
		if previous != 0 {
			pairs = append(pairs, uint64(previous)<<32|uint64(word))
		}
		previous, word = word, 0
	}
	for _, c := range text {
		switch {
		case isChinese(c):
			endWord()
			word = uint32(c)
			endWord()
		case unicode.IsLetter(c):
			word = word*65599 + uint32(unicode.ToLower(textfile.HalfWidth(c)))
		default:
			endWord()
		}
	}
	endWord()
	slices.Sort(pairs)
	return slices.Compact(pairs)
}

// compare calls visit for each pattern that shares a word pair with the text. More specific
// patterns come first.
func (x *wordIndex) compare(text string, work *scratch, visit func(*pattern, similarity)) {
	work.pairs = addPairs(work.pairs[:0], text)
	work.shared = resize(work.shared, len(x.patterns))
	clear(work.shared)
	for _, pair := range work.pairs {
		for _, i := range x.byPair[pair] {
			work.shared[i]++
		}
	}
	for i, shared := range work.shared {
		if shared > 0 {
			visit(x.patterns[i], similarity{shared: int(shared), template: x.sizes[i], text: len(work.pairs)})
		}
	}
}

// A similarity counts the word pairs in a template, in a text, and in both.
type similarity struct{ shared, template, text int }

// score returns the Dice coefficient: 0 if no word pairs are shared, and 1 if all are.
func (l similarity) score() float64 { return 2 * float64(l.shared) / float64(l.template+l.text) }

// The method close reports whether the text and the template are similar. The shared word pairs
// must make up at least half of the template and a quarter of the text. Without the second
// condition, a short template would be similar to every text with the same greeting.
func (l similarity) close() bool { return 2*l.shared >= l.template && 4*l.shared >= l.text }
