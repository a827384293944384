package infer

import (
	"math/rand/v2"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
)

// trialTexts limits the texts of one name from which trial drafts are made, so that a frequent name
// leaves room for the rare ones.
const trialTexts = 500

// dominantPercent is the share of a draft's named texts from which a name dominates that draft.
const dominantPercent = 90

// A namedText is a text without a listed signature, divided into the names at its ends and the rest.
type namedText struct {
	text, body string
	names      []string // one or two
}

// A namePlace is the position of a name in the texts of a draft. Each place is judged separately,
// because one end can have a signature while the other has labels.
type namePlace struct {
	draft     *drafts.Draft
	index, of int
}

// findLabels returns the unlisted names that distinguish texts of the same wording, such as [故障] and
// [恢复]. A draft is shared if two names each have at least minTexts of its texts, and a label has at
// least half of its texts in shared drafts. One-time codes are exempt, because many senders word them alike.
// A draft does not count as shared for a name that dominates it, so a few tests cannot hide a signature.
//
// The dominant name may really be a label, such as [故障] beside a rare [恢复]. It keeps counting after the
// operator has replaced it, whatever its share. Otherwise the rare name would be replaced next, and both texts
// would read alike.
func (s Signing) findLabels(texts []string) (map[string]bool, error) {
	named := s.namedTexts(texts)
	total := map[string]int{}
	for _, t := range named {
		for _, name := range t.names {
			total[name]++
		}
	}
	if !isShared(total) {
		return nil, nil
	}
	places, err := countByPlace(named)
	if err != nil {
		return nil, err
	}
	shared := map[string]int{}
	for _, counts := range places {
		if !isShared(counts) {
			continue
		}
		for name, n := range counts {
			if !dominates(name, counts) {
				shared[name] += n
			}
		}
	}
	labels := map[string]bool{}
	for name, n := range shared {
		labels[name] = 2*n >= total[name]
	}
	return labels, nil
}

// namedTexts also removes obvious labels such as [告警], because they reveal their counterparts.
func (s Signing) namedTexts(texts []string) (named []namedText) {
	for _, text := range texts {
		text = trimText(text)
		if signature, body := s.cutListed(text); signature != "" {
			if s.former[signature] {
				named = append(named, namedText{text, body, []string{signature}})
			}
			continue
		}
		first, rest := cutFirst(text, isName)
		last, body := cutLastUnlessValue(rest, isName)
		var names []string
		if first != "" {
			names = append(names, first)
		}
		if last != "" && last != first {
			names = append(names, last)
		}
		if names != nil {
			named = append(named, namedText{text, body, names})
		}
	}
	return named
}

// countByPlace makes trial drafts without the names, and counts the texts of each name in each place.
func countByPlace(named []namedText) (map[namePlace]map[string]int, error) {
	trial, _, err := draftFrom(trialSample(named), 0, matcher{})
	if err != nil {
		return nil, err
	}
	places := map[namePlace]map[string]int{}
	for _, t := range named {
		d := trial.match(t.body)
		hasCode := template.DoubtfulCode.In(t.text) // The draft's class would miss a long code.
		if d == nil || hasCode {
			continue
		}
		for i, name := range t.names {
			place := namePlace{d, i, len(t.names)}
			if places[place] == nil {
				places[place] = map[string]int{}
			}
			places[place][name]++
		}
	}
	return places, nil
}

// trialSample returns a random choice of bodies, which is no larger than a round of a [Survey].
func trialSample(named []namedText) []string {
	c := CorpusOf(nil)
	taken := map[string]int{}
	for _, i := range rand.New(rand.NewPCG(1, 1)).Perm(len(named)) {
		name := named[i].names[0]
		if taken[name] < trialTexts && c.sampleBytes < roundBytes {
			taken[name]++
			c.offer(named[i].body)
		}
	}
	return c.sample
}

// isShared reports whether two names each have at least minTexts texts.
func isShared(counts map[string]int) bool {
	frequent := 0
	for _, n := range counts {
		if n >= minTexts {
			frequent++
		}
	}
	return frequent >= 2
}

// dominates reports whether a name has at least dominantPercent of the counted texts.
func dominates(name string, counts map[string]int) bool {
	all := 0
	for _, n := range counts {
		all += n
	}
	return 100*counts[name] >= dominantPercent*all
}
