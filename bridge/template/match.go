package template

import (
	"cmp"
	"errors"
)

// Options are what the caller knows about a text besides the text.
type Options struct {
	Sign    string  // the signature of a text that carries none
	Allowed *Subset // what the account may use; nil: everything in the set
	// Fallback is the code of the account's fallback template. A more specific template wins against it even if
	// that template matches only in the normal form.
	Fallback string
}

// A Match is what the API takes instead of a text.
type Match struct {
	SignName string
	Code     string // TemplateCode
	// Params is TemplateParam: a JSON object whose keys stand in the order of the
	// template's text, without spaces; "{}" for a template without variables.
	// Nothing is escaped that JSON does not require.
	Params string
	Index  int // of the template in the slice New was given

	narrowParams string // the result of APIParams, if it differs from Params
}

// APIParams is Params with half-width characters in codes, amounts and phone numbers. The API refuses them in full width.
func (m Match) APIParams() string { return cmp.Or(m.narrowParams, m.Params) }

// ErrForeignSubset is returned by Match when Options.Allowed was compiled from
// another set, as when a policy was replaced halfway.
var ErrForeignSubset = errors.New("template: subset of another set")

// Match finds the signature and the most specific template for text. When there
// is none the error is a *NoMatch; it holds nothing of the text.
func (s *Set) Match(text string, opts Options) (Match, error) {
	if !opts.Allowed.of(s) {
		return Match{}, ErrForeignSubset
	}
	match, miss := s.match(text, opts, nil)
	if miss != nil {
		return Match{}, miss
	}
	return match, nil
}

// match compares a text with the allowed templates, or with only one if that is not nil.
//
// In "收款行（速通银行）" the brackets may be the template's. So a text is also tried with its doubtful signatures in place.
// That reading wins if it finds a more specific template, and that template has brackets there.
func (s *Set) match(text string, opts Options, only *compiled) (Match, *NoMatch) {
	r := s.read(text, opts.Allowed, 0)
	m := search{set: s, allowed: opts.Allowed, only: only, best: int32(len(s.byRank)), refused: int32(len(s.byRank))}
	defer m.release()
	match, miss := m.run(r, opts)
	for m.brackets = r.doubtful; m.brackets != 0; m.brackets = (m.brackets - 1) & r.doubtful {
		if better, worse := m.run(s.read(text, opts.Allowed, m.brackets), opts); worse == nil {
			match, miss = better, nil
		}
	}
	return match, miss
}

// A search is one text on its way through the indexes.
type search struct {
	set      *Set
	text     string // without its signature; in the second pass in the normal form
	allowed  *Subset
	only     *compiled // the template that the client named, or nil
	brackets sides     // the ends at which a template must have a bracket

	best       int32 // rank of the best template so far; the number of templates when there is none
	bestValues values

	refused  int32 // rank of the most specific template that came close, like best
	reason   Reason
	variable int // of that template

	scratch *scratch // nil until it is needed
}

// run looks for a template that is more specific than the best so far: first exactly, then in the normal form.
func (m *search) run(r reading, opts Options) (Match, *NoMatch) {
	s, before := m.set, m.best
	sign, miss := s.signName(r, opts)
	if miss != nil {
		return Match{}, miss
	}
	exact, normal := &s.index, &s.normalIndex
	if t := m.only; t != nil {
		exact, normal = &bucket{patterns: []*pattern{t.pattern}}, &bucket{patterns: []*pattern{t.pattern.normal}}
	}
	m.text = r.body
	m.visit(exact)
	if m.best == before || s.templates[s.byRank[m.best]].Code == opts.Fallback {
		work := m.work()
		work.text = normalize(r.body, work)
		work.text.cutEnding()
		m.text = work.text.text
		m.visit(normal)
	}
	if m.best == before {
		return Match{}, m.miss(r)
	}
	i := s.byRank[m.best]
	t := &s.templates[i]
	match := Match{SignName: sign, Code: t.Code, Params: t.params(&m.bestValues), Index: int(i)}
	if t.pattern.narrow(&m.bestValues) {
		match.narrowParams = t.params(&m.bestValues)
	}
	return match, nil
}

// try compares the text with one candidate.
func (m *search) try(p *pattern) {
	rank := m.allowed.first(p.ranks, m.best)
	if m.only != nil {
		rank = m.only.rank
	}
	if rank < 0 || rank >= m.best || m.brackets != 0 && !p.hasBrackets(m.brackets) {
		return
	}
	var (
		found    values
		reason   Reason
		variable int
	)
	if p == p.normal {
		reason, variable = m.set.splitNormal(p, &m.scratch.text, &found)
	} else {
		reason, variable = m.set.split(p, m.text, &found)
	}
	switch variable {
	case fitsNothing:
	case fitsAll:
		m.best = rank
		copy(m.bestValues[:], found[:len(p.rules)])
	default:
		m.refuse(rank, reason, variable)
	}
}

// refuse remembers why the most specific of the near misses was one.
func (m *search) refuse(rank int32, reason Reason, variable int) {
	if rank < m.refused {
		m.refused, m.reason, m.variable = rank, reason, variable
	}
}

// miss is the error of a search that found nothing.
func (m *search) miss(r reading) *NoMatch {
	if m.refused == int32(len(m.set.byRank)) {
		return r.blame(&NoMatch{Reason: NoTemplate})
	}
	t := &m.set.templates[m.set.byRank[m.refused]]
	miss := &NoMatch{Reason: m.reason, Code: t.Code, Variable: t.names[m.variable]}
	if t.pattern.hasBrackets(r.label) {
		return miss
	}
	return r.blame(miss)
}

// A scratch is memory that a search needs only for the normal form, for backtracking and for sets that
// are told apart by their middle.
type scratch struct {
	seen    []uint64   // bit sets of trie nodes, one upon another
	offsets []int32    // of the characters between prefix and suffix
	next    []int32    // by variable and position: the first end of a value from there on
	starts  []bool     // by position: whether a value of the variable can begin there
	found   []bool     // by position: whether a literal begins there
	borders []int32    // by octet of a literal
	text    normalText // of the second pass
	normal  []byte     // the octets of a normal form while it is made
	origins []int32    // by octet of normal
	pairs   []uint64   // the text's pairs of words
	shared  []int32    // by pattern: how many of these pairs it has
}

// work returns the search's scratch memory.
func (m *search) work() *scratch {
	if m.scratch == nil {
		m.scratch = m.set.scratch.Get().(*scratch)
	}
	return m.scratch
}

// release gives the scratch memory back.
func (m *search) release() {
	if m.scratch != nil {
		m.set.scratch.Put(m.scratch)
		m.scratch = nil
	}
}
