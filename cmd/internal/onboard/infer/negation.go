package infer

import (
	"regexp"
	"slices"
)

// A negation belongs in the fixed text. Otherwise the template says the opposite of its texts, and so
// does a message whose value has been shortened.
const negations = "不没沒未无無非否勿毋别別莫甭免禁拒难"

var (
	// leadingNegation includes the adverb in words such as 尚未.
	leadingNegation   = regexp.MustCompile(`^[尚暂并仍均皆绝决毫永切严恕]?[` + negations + `]`)
	negationTokens, _ = tokenize(negations + " no not NOT never cannot can't won't isn't aren't wasn't hasn't haven't don't doesn't didn't")
	// auxiliaries can stand between a negation and its verb, as in 没有, 无法 and 禁止.
	auxiliaries, _ = tokenize("有法能需须予再曾可得要用会必是在被以止绝 be been yet")
	// nounEndings are negations that also end names and nouns, such as 南非 and 级别.
	nounEndings, _ = tokenize("非别別莫免禁难")
)

// A negatedEnding describes the values of a gap that are equal from their last negation on.
type negatedEnding struct {
	tokens      pattern
	values      map[string]bool
	texts       int
	afterNumber bool // it follows a number or a time, which would join its variable
}

// splitNegated separates the texts in which a gap has the same negated words after various values, as
// in 礼堂未 and 球场未 beside 礼堂已. It returns nil unless both groups are large enough for a draft.
func (c cluster) splitNegated(at int, values []pattern) (negated, others []*entry) {
	total := countTexts(c.entries)
	clauseContinues := at+1 < len(c.pattern) && !c.pattern[at+1].endsClause()
	// Among many endings, 无锡 or 不粘锅 is only one more name, and needs no template of its own.
	hasFewEndings := total >= minEvidence && countEndings(values) < maxWordings
	endings := c.negatedEndings(at, values)
	for _, e := range endings {
		if e == nil || min(e.texts, total-e.texts) < minTexts {
			continue
		}
		negatesFixedText := clauseContinues && e.isOnlyNegation()
		isUnambiguous := negatesFixedText && !slices.Contains(nounEndings, e.tokens[0])
		isPlausible := (negatesFixedText || hasFewEndings) && rareChoice*e.texts >= total
		if isUnambiguous && e.followsValues(2) || isPlausible && e.followsValues(minTexts) {
			return c.divide(func(i int) bool { return endings[i] == e })
		}
	}
	return nil, nil
}

// negatedEndings returns the ending of each value of a gap, or nil for a value without a negation.
func (c cluster) negatedEndings(at int, values []pattern) []*negatedEnding {
	byKey := map[string]*negatedEnding{}
	endings := make([]*negatedEnding, len(values))
	for i, v := range values {
		from := v.lastNegation()
		if from < 0 {
			continue
		}
		key := v[from:].key()
		if byKey[key] == nil {
			byKey[key] = &negatedEnding{tokens: v[from:], values: map[string]bool{}}
		}
		e := byKey[key]
		e.values[v.key()] = true
		e.texts += len(c.entries[i].texts)
		before := slices.Concat(c.pattern[:at], v[:from])
		if len(before) > 0 && before[len(before)-1].isPlaceholder() {
			e.afterNumber = true
		}
		endings[i] = e
	}
	return endings
}

// followsValues reports whether the ending follows a number, or at least n different values.
func (e *negatedEnding) followsValues(n int) bool { return e.afterNumber || len(e.values) >= n }

// isOnlyNegation is true for 未 and 未能, but not for 未通过.
func (e *negatedEnding) isOnlyNegation() bool {
	return !slices.ContainsFunc(e.tokens[1:], func(t token) bool { return !slices.Contains(auxiliaries, t) })
}

// countEndings returns the number of different last tokens.
func countEndings(values []pattern) int {
	last := map[token]bool{}
	for _, v := range values {
		last[v[len(v)-1]] = true
	}
	return len(last)
}

// lastNegation returns the index of the last negation in p, or -1.
func (p pattern) lastNegation() int {
	for at, t := range slices.Backward(p) {
		if slices.Contains(negationTokens, t) {
			return at
		}
	}
	return -1
}
