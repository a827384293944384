package infer

import (
	"maps"
	"slices"
	"unicode/utf8"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
)

// A longText is a text with a value that no variable can take.
type longText struct {
	text  string
	value []rune
}

// splitLong returns drafts for the texts with a value that is too long for a variable, if that value
// recurs and can be fixed text, like the description of an alert. It subtracts these texts from whole,
// which is the proposal for all texts of the layout.
func (c cluster) splitLong(l layout, whole *proposal, needed int) (list []proposal) {
	var short []string
	var long []longText
	for _, e := range c.entries {
		for _, text := range e.texts {
			if value := l.longValue(len(long) + len(short)); value != nil {
				long = append(long, longText{text + c.ending, value})
			} else {
				short = append(short, text+c.ending)
			}
		}
	}
	for _, texts := range groupLong(long, needed, l.texts) {
		list = append(list, usable(propose(texts, needed))...)
	}
	for _, p := range list {
		p.draft.Note("has a part as fixed text that is too long for a variable: check that it is not about one customer")
		discountLong(whole.draft.Variables, p.texts)
	}
	if whole.unusable != nil && len(list) > 0 { // The long values may have been the only obstacle.
		list = append(list, usable(propose(short, needed))...)
	}
	for _, p := range list {
		whole.texts -= p.texts
	}
	return list
}

// discountLong subtracts texts that have got their own draft from the variable with most long values.
func discountLong(variables []drafts.Variable, texts int) {
	worst := &variables[0]
	for i := range variables {
		if variables[i].TooLong > worst.TooLong {
			worst = &variables[i]
		}
	}
	worst.TooLong = max(0, worst.TooLong-texts)
}

// longValue returns the first value of text j that is too long for a variable, or nil.
func (l layout) longValue(j int) []rune {
	for _, s := range l.slots {
		if utf8.RuneCountInString(s.values[j]) > template.DefaultRule().Max {
			return []rune(s.values[j])
		}
	}
	return nil
}

// groupLong groups texts by the start, the end or the whole of their long values, whichever places
// most of them. Each group has at least needed texts, and fewer than all, so that drafting ends.
func groupLong(long []longText, needed, all int) (best [][]string) {
	const edge = 10
	bestPlaced := 0
	for _, part := range [...]func([]rune) []rune{
		func(value []rune) []rune { return value[:edge] },
		func(value []rune) []rune { return value[len(value)-edge:] },
		func(value []rune) []rune { return value },
	} {
		byPart := map[string][]string{}
		for _, t := range long {
			key := string(part(t.value))
			byPart[key] = append(byPart[key], t.text)
		}
		var groups [][]string
		placed := 0
		for _, key := range slices.Sorted(maps.Keys(byPart)) {
			if texts := byPart[key]; needed <= len(texts) && len(texts) < all {
				groups, placed = append(groups, texts), placed+len(texts)
			}
		}
		if placed > bestPlaced || placed == bestPlaced && len(groups) < len(best) {
			best, bestPlaced = groups, placed
		}
	}
	return best
}

func usable(list []proposal) []proposal {
	return slices.DeleteFunc(list, func(p proposal) bool { return p.unusable != nil })
}
