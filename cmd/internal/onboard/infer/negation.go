package infer

import (
	"regexp"
	"slices"
)

// A negation belongs in the fixed text. Otherwise the template says the opposite of its texts, and so
// does a message whose value has been shortened.
const negations = "不没沒未无無非否勿毋别別莫甭免禁拒"

var (
	// leadingNegation includes the adverb in words such as 尚未.
	leadingNegation   = regexp.MustCompile(`^[尚暂并仍均皆绝决毫永切严]?[` + negations + `]`)
	negationTokens, _ = tokenize(negations + " no not never cannot")
)

// A negatedEnding describes the values of a gap that are equal from their last negation on.
type negatedEnding struct {
	values      map[string]bool
	texts       int
	afterNumber bool // it follows a number or a time, which would join its variable
}

// splitNegated separates the texts in which a gap has the same negated words after various values, as
// in 礼堂未 and 球场未 beside 礼堂已. It returns nil if there are none, or no others.
func (c cluster) splitNegated(at int, values []pattern) (negated, others []*entry) {
	const rarest = 100 // An ending in less than one of so many texts may be part of a name.
	byKey := map[string]*negatedEnding{}
	endings := make([]*negatedEnding, len(values))
	for i, v := range values {
		from := v.lastNegation()
		if from < 0 {
			continue
		}
		key := v[from:].key()
		if byKey[key] == nil {
			byKey[key] = &negatedEnding{values: map[string]bool{}}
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
	needed := max(minTexts, countTexts(c.entries)/rarest)
	for _, e := range endings {
		followsValues := e != nil && (e.afterNumber || len(e.values) >= minTexts)
		if followsValues && e.texts >= needed {
			return c.divide(func(i int) bool { return endings[i] == e })
		}
	}
	return nil, nil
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
