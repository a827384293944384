package infer

import (
	"math/rand/v2"
	"slices"

	"smppbridge/cmd/internal/onboard/drafts"
)

// These limits keep Wordings quick enough for a page.
const (
	wordingRounds     = 3
	wordingRoundBytes = 32 << 10
)

// Wordings sorts texts into kinds. It returns the wording of each text with its variables, or "" if it
// finds too few texts of that kind. Unlike a [Survey], it analyses only small samples.
func Wordings(texts []string) ([]string, error) {
	waiting := rand.New(rand.NewPCG(1, 1)).Perm(len(texts))
	bodies, wordings := make([]string, len(texts)), make([]string, len(texts))
	for i, text := range texts {
		_, bodies[i] = Signing{}.cut(text)
	}
	for round, all := 0, len(texts) == 0; round < wordingRounds && !all; round++ {
		var sample []string
		for _, i := range waiting[:fitting(bodies, waiting, wordingRoundBytes)] {
			sample = append(sample, bodies[i])
		}
		found, _, err := draftFrom(sample, 0, matcher{})
		if err != nil {
			return nil, err
		}
		wordingOf := map[*drafts.Draft]string{}
		for _, d := range found.drafts {
			wordingOf[d] = d.ForClients().Text
		}
		for _, i := range waiting {
			wordings[i] = wordingOf[found.match(bodies[i])]
		}
		all = len(sample) == len(waiting)
		waiting = slices.DeleteFunc(waiting, func(i int) bool { return wordings[i] != "" })
	}
	return wordings, nil
}
