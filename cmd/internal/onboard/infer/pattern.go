package infer

import (
	"encoding/binary"
	"slices"
	"strings"
)

// A pattern describes a group of similar SMS texts. It is a sequence of text tokens and gaps. A
// gap is a wildcard that matches one or more tokens within a clause.
type pattern []token

func (p pattern) weight() (sum float32) {
	for _, t := range p {
		sum += t.weight()
	}
	return sum
}

// The letters method measures the amount of fixed text in p. It adds up the weights of all
// tokens except punctuation and placeholders.
func (p pattern) letters() (sum float32) {
	for _, t := range p {
		if t.isLetter() {
			sum += t.weight()
		}
	}
	return sum
}

// The variables method counts the template variables in p. Adjacent placeholders count as one
// variable.
func (p pattern) variables() (n int) {
	for i, t := range p {
		if t.isPlaceholder() && (i == 0 || !p[i-1].isPlaceholder()) {
			n++
		}
	}
	return n
}

// key returns a map key for the pattern.
func (p pattern) key() string {
	b := make([]byte, 0, 4*len(p))
	for _, t := range p {
		b = binary.LittleEndian.AppendUint32(b, uint32(t))
	}
	return string(b)
}

// match reports whether the tokens fit the pattern. The optional slice "starts" must have
// len(p)+1 elements. After a match, p[i] covers tokens[starts[i]:starts[i+1]].
func (p pattern) match(tokens []token, starts []int) bool {
	lastGap, gapEnd := -1, 0
	for i, j := 0, 0; ; {
		if starts != nil {
			starts[i] = j
		}
		switch {
		case j == len(tokens):
			return i == len(p)
		case i < len(p) && p[i] == gap && !tokens[j].endsClause():
			lastGap, gapEnd = i, j+1
			i, j = i+1, j+1
		case i < len(p) && p[i] == tokens[j]:
			i, j = i+1, j+1
		case lastGap >= 0 && !tokens[gapEnd].endsClause():
			gapEnd++
			i, j = lastGap+1, gapEnd
		default:
			return false
		}
	}
}

const (
	// gapCost is the score penalty for each gap. It is below 1, so one common character is
	// enough to split a gap in two.
	gapCost    = 0.7
	impossible = -1e9
	// maxAlignment is the maximum cost of aligning two clauses. The cost is the product of
	// their lengths.
	maxAlignment = 100 * 100
	// An alignment is long if it costs more than shortAlignment. To save CPU time, longBudget
	// limits the total cost of all long alignments. Once that budget is spent, long clauses can
	// still match known patterns, but create no new patterns.
	shortAlignment = 30 * 30
	longBudget     = 150_000_000
)

// An aligner merges two patterns into one that matches both. It reuses its score tables between
// calls.
type aligner struct {
	// These tables hold the best alignment score for each pair of prefixes. The first table is
	// for alignments that end with a common token. The second is for alignments that end with a
	// gap.
	equal, gapped []float32

	spent int // total cost of the long alignments so far (see longBudget)
}

// common returns the most specific pattern that matches both a and b. It compares them clause
// by clause, and returns nil if the clauses cannot be aligned.
func (al *aligner) common(a, b pattern) pattern {
	out := make(pattern, 0, len(a))
	for {
		i, j := slices.IndexFunc(a, token.endsClause), slices.IndexFunc(b, token.endsClause)
		if i < 0 && j < 0 {
			return al.appendClause(out, a, b)
		}
		if i < 0 || j < 0 || a[i] != b[j] {
			return nil
		}
		if out = al.appendClause(out, a[:i], b[:j]); out == nil {
			return nil
		}
		out, a, b = append(out, a[i]), a[i+1:], b[j+1:]
	}
}

// appendClause appends the common pattern of two clauses. Variables are never empty, so each gap
// covers at least one token of both clauses.
func (al *aligner) appendClause(out, a, b pattern) pattern {
	if a.match(b, nil) {
		return append(out, a...)
	}
	if len(a)*len(b) > maxAlignment {
		return al.appendAroundRun(out, a, b)
	}
	if size := len(a) * len(b); size == 0 || size > shortAlignment && al.spent >= longBudget {
		return nil
	} else if size > shortAlignment {
		al.spent += size
	}
	al.score(a, b)
	width, first := len(b)+1, len(out)
	for at := len(al.equal) - 1; at > 0; at -= width + 1 {
		if al.equal[at] >= al.gapped[at] || len(out) > first && out[len(out)-1] == gap {
			out = append(out, a[at/width-1])
			continue
		}
		for best := al.gapped[at]; al.gapped[at-1] == best || al.gapped[at-width] == best; {
			if al.gapped[at-1] == best {
				at--
			} else {
				at -= width
			}
		}
		out = append(out, gap)
	}
	slices.Reverse(out[first:])
	return out
}

// appendAroundRun aligns two clauses that are too long for the tables. It looks for a run of tokens
// that both have, and aligns the parts before and after that run.
func (al *aligner) appendAroundRun(out, a, b pattern) pattern {
	const run = 16
	for i := 0; i+run <= len(a) && al.spent < longBudget; i += run {
		shared := a[i : i+run]
		if slices.Contains(shared, gap) {
			continue
		}
		al.spent += len(b)
		for j := range b {
			if !b[j:].hasPrefix(shared) {
				continue
			}
			if out = al.appendClause(out, a[:i], b[:j]); out == nil {
				return nil
			}
			return al.appendClause(append(out, shared...), a[i+run:], b[j+run:])
		}
	}
	return nil
}

// score fills the tables by dynamic programming.
func (al *aligner) score(a, b pattern) {
	width := len(b) + 1
	size := (len(a) + 1) * width
	equal, gapped := slices.Grow(al.equal[:0], size)[:size], slices.Grow(al.gapped[:0], size)[:size]
	for i := range size {
		equal[i], gapped[i] = impossible, impossible
	}
	equal[0] = 0
	for i, x := range a {
		for j, y := range b {
			before := i*width + j
			at := before + width + 1
			if x == y && x != gap {
				equal[at] = max(equal[before], gapped[before]) + x.weight()
			}
			gapped[at] = max(equal[before]-gapCost, gapped[at-1], gapped[at-width])
		}
	}
	al.equal, al.gapped = equal, gapped
}

// nameEndings lists common suffixes of place and company names, such as 路 (road) and 公司
// (company).
var nameEndings = func() (endings []pattern) {
	for word := range strings.FieldsSeq(`省 市 区 县 镇 路 街 大道 栋 楼 室 单元 店 酒店 院 医院 站 支行 分行 科 班
		停车场 机场 有限公司 公司 大厦 小区 号楼`) {
		tokens, _ := tokenize(word)
		endings = append(endings, tokens)
	}
	return append(endings, pattern{number, '号'})
}()

// widenGaps extends each gap over neighbouring tokens that are really part of the variable. For
// example, if all observed company names end in 公司, that suffix looks like fixed text. Gaps
// also absorb unpaired closing brackets, and the * in masked names.
func (p pattern) widenGaps() pattern {
	out := make(pattern, 0, len(p))
	for i := 0; i < len(p); i++ {
		if p[i] != gap {
			out = append(out, p[i])
			continue
		}
		for len(out) > 0 && (out[len(out)-1] == '*' || out[len(out)-1] == gap) {
			out = out[:len(out)-1]
		}
		out = append(out, gap)
		for n := 1; n > 0; i += n {
			n = p[i+1:].endingSize(slices.Contains(out, '('))
		}
	}
	return out
}

// endingSize returns how many leading tokens of p should join the preceding gap. p must be the
// part of a pattern after that gap.
func (p pattern) endingSize(inBrackets bool) int {
	if len(p) > 0 && (p[0] == '*' || p[0] == ')' && !inBrackets) {
		return 1
	}
	for _, ending := range nameEndings {
		if p.hasPrefix(ending) {
			return len(ending)
		}
		if len(p) > 0 && p[0] == number && p[1:].hasPrefix(ending) {
			return 1 + len(ending)
		}
	}
	return 0
}

func (p pattern) hasPrefix(prefix pattern) bool {
	return len(p) >= len(prefix) && slices.Equal(p[:len(prefix)], prefix)
}
