package infer

import (
	"cmp"
	"slices"
	"strings"

	"smppbridge/cmd/internal/onboard/drafts"
)

const (
	keptOfKind    = 20   // these texts of each stratum come before the further texts of any other
	keptUndrafted = 5000 // the same for the texts without a draft, which have little in common
	maxChoices    = 32   // a variable with more forms of values has names or the like
	rareChoice    = 100  // a form of values is rare if it has less than one in so many texts of its draft
)

// A Sample has some texts of each kind, also of the rarest.
type Sample struct {
	Texts  []string // in the order of the input
	Counts []int    // the number of texts that each stands for, or nil if none was left out
	// Unsearched is as in [Survey]. A rare kind among these texts can be missing.
	Unsearched int
}

// NewSample draws a stratified sample from texts in random order. They stand for total texts.
func NewSample(texts []string, total, maxTexts, maxBytes int) (Sample, error) {
	order := make([]int, len(texts))
	for i := range order {
		order[i] = i
	}
	if total == len(texts) && total <= maxTexts && fitting(texts, order, maxBytes) == total {
		return Sample{Texts: texts}, nil
	}
	signs, err := NewSigning(texts, nil)
	if err != nil {
		return Sample{}, err
	}
	survey, err := NewSurvey(texts, signs)
	if err != nil {
		return Sample{}, err
	}
	strata, turns := survey.strata(texts), make([]float64, len(texts))
	for _, stratum := range strata {
		first := keptOfKind
		if survey.DraftOf[stratum[0]] == nil {
			first = keptUndrafted
		}
		for rank, i := range stratum {
			if turns[i] = float64(rank) / float64(first); rank >= first {
				turns[i] = 1 + float64(rank)/float64(len(stratum))
			}
		}
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(cmp.Compare(turns[a], turns[b]), a-b) })
	counts := make([]int, len(texts))
	for _, i := range order[:min(maxTexts, fitting(texts, order, maxBytes))] {
		counts[i] = 1
	}
	shareOut(counts, strata, total)
	s := Sample{Unsearched: survey.Unsearched}
	for i, n := range counts {
		if n > 0 {
			s.Texts, s.Counts = append(s.Texts, texts[i]), append(s.Counts, n)
		}
	}
	return s, nil
}

// shareOut raises the counts that are not 0, so that each stratum has its share of the total.
func shareOut(counts []int, strata [][]int, total int) {
	isLeftOut := func(i int) bool { return counts[i] == 0 }
	strata = slices.DeleteFunc(strata, func(stratum []int) bool { return isLeftOut(stratum[0]) })
	var all, passed, given int64
	for _, stratum := range strata {
		all += int64(len(stratum))
	}
	for _, stratum := range strata {
		passed += int64(len(stratum))
		kept := slices.DeleteFunc(stratum, isLeftOut)
		for rank, i := range kept {
			n := (passed*int64(total)/all - given) / int64(len(kept)-rank)
			counts[i], given = int(n), given+n
		}
	}
}

// strata groups the indexes of the texts by their drafts. A rare choice in a variable, or a rare
// signature, has its own group, because the account's own templates can be narrower than the draft.
func (s *Survey) strata(texts []string) (strata [][]int) {
	byDraft := map[*drafts.Draft][]int{}
	for i, d := range s.DraftOf {
		byDraft[d] = append(byDraft[d], i)
	}
	for _, d := range s.Drafts {
		strata = append(strata, splitByChoice(texts, byDraft[d], drafts.Placeholder.Split(d.ForClients().Text, -1))...)
	}
	if rest := byDraft[nil]; rest != nil {
		strata = append(strata, rest)
	}
	return strata
}

// splitByChoice groups the texts of one draft by their first rare form of a value.
func splitByChoice(texts []string, members []int, fixed []string) (groups [][]int) {
	counts := make([]map[string]int, len(fixed))
	for at := range counts {
		counts[at] = map[string]int{}
	}
	for _, i := range members {
		for at, form := range valueForms(texts[i], fixed) {
			if len(counts[at]) <= maxChoices {
				counts[at][form]++
			}
		}
	}
	type choice struct {
		at   int
		form string
	}
	index := map[choice]int{}
	for _, i := range members {
		var key choice
		for at, form := range valueForms(texts[i], fixed) {
			if len(counts[at]) <= maxChoices && rareChoice*counts[at][form] < len(members) {
				key = choice{at + 1, form}
				break
			}
		}
		if _, known := index[key]; !known {
			index[key], groups = len(groups), append(groups, nil)
		}
		groups[index[key]] = append(groups[index[key]], i)
	}
	return groups
}

// valueForms returns the signature of a text, and then its values with 9 for each digit. It stops
// where the text spells its fixed parts in another way.
func valueForms(text string, fixed []string) []string {
	signature, body := Signing{}.cut(text)
	forms := append(make([]string, 0, len(fixed)), signature)
	body, found := strings.CutPrefix(body, fixed[0])
	for i := 1; i < len(fixed) && found; i++ {
		value := body
		if fixed[i] != "" {
			if value, body, found = strings.Cut(body, fixed[i]); !found {
				break
			}
		}
		forms = append(forms, strings.Map(func(c rune) rune {
			if isDigit(c) {
				return '9'
			}
			return c
		}, value))
	}
	return forms
}
