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

// splitNegated separates the texts in which a gap ends with a negation that follows various values,
// as in 礼堂未 and 球场未 beside 礼堂已. It returns nil if there are none, or no others.
func (c cluster) splitNegated(values []pattern) (negated, others []*entry) {
	const rarest = 100 // An ending in less than one of so many texts may be part of a name.
	endings := make([]string, len(values))
	texts := map[string]int{}
	distinct := map[string]map[string]bool{}
	for i, v := range values {
		ending := v.negatedEnding().key()
		if ending == "" {
			continue
		}
		if distinct[ending] == nil {
			distinct[ending] = map[string]bool{}
		}
		distinct[ending][v.key()] = true
		texts[ending] += len(c.entries[i].texts)
		endings[i] = ending
	}
	top := mostFrequent(texts)
	isWording := len(distinct[top]) >= minTexts && rarest*texts[top] >= countTexts(c.entries)
	if !isWording {
		return nil, nil
	}
	return c.divide(func(i int) bool { return endings[i] == top })
}

// negatedEnding returns the end of a value from a negation among its last few tokens, or nil.
func (p pattern) negatedEnding() pattern {
	const longest = 4
	for at := max(0, len(p)-longest); at < len(p); at++ {
		if slices.Contains(negationTokens, p[at]) {
			return p[at:]
		}
	}
	return nil
}
