// Package kept arranges an account's kept texts for people: by wording, and by age. Package again gives
// each text its state.
package kept

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"smppbridge/bridge/again"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/infer"
	"smppbridge/configs"
)

// maxWordings bounds a list. The rarer wordings share one entry for each state.
const maxWordings = 40

// agesInHours are the ages up to which an admin can choose to send. The last stands for any age.
var agesInHours = []int{1, 6, 24, 3 * 24, 7 * 24, 30 * 24, 0}

// Count returns a list without its ages and wordings.
func Count(texts []again.KeptText) adminapi.KeptList {
	list := adminapi.KeptList{States: map[string]int{}}
	for i := range texts {
		t := &texts[i]
		if t.Duplicate {
			continue
		}
		if list.States[t.State]++; !adminapi.KeptStateOf(t).Waits() {
			continue
		}
		if list.Waiting++; list.Waiting == 1 || t.LostAt.Before(list.LostAt) {
			list.LostAt = t.LostAt
		}
	}
	return list
}

// List answers a query. The texts are in the order of their numbers.
func List(texts []again.KeptText, q adminapi.KeptQuery, templates []configs.Template, now time.Time) (adminapi.KeptList, error) {
	var shown []*again.KeptText
	for i := range texts {
		t := &texts[i]
		waits := adminapi.KeptStateOf(t).Waits() && !t.Duplicate
		if isReadable := t.Phone != ""; waits || isReadable && len(q.Numbers) > 0 {
			shown = append(shown, t)
		}
	}
	list := Count(texts)
	groups, err := groupsOf(shown, templates)
	if err != nil {
		return list, err
	}
	list.Ages, list.Wordings = byAge(shown, now), byWording(shown, groups, q)
	return list, nil
}

func byAge(texts []*again.KeptText, now time.Time) []adminapi.KeptAge {
	ages, younger := []adminapi.KeptAge{}, 0
	for _, hours := range agesInHours {
		age := adminapi.KeptAge{Hours: hours}
		if hours > 0 {
			age.Since = now.Add(-time.Duration(hours) * time.Hour)
		}
		for _, t := range texts {
			if t.State == adminapi.KeptCanBeSent && !t.AcceptedAt.Before(age.Since) {
				age.Count, age.Cost = age.Count+1, age.Cost+t.Cost
			}
		}
		if age.Count > younger {
			ages, younger = append(ages, age), age.Count
		}
	}
	return ages
}

// A group identifies an entry of the list.
type group struct {
	adminapi.KeptState
	wording string // is "" for various wordings
}

// groupsOf returns the group of each text. A text's wording is that of its template, or else that of a
// draft, or else the text without its numbers.
func groupsOf(texts []*again.KeptText, templates []configs.Template) ([]group, error) {
	ownWording := map[string]string{}
	for _, t := range templates {
		if strings.Count(t.Text, "${") != 1 { // A template such as "通知：${text}" takes texts of any wording.
			ownWording[t.Code] = t.Text
		}
	}
	groups := make([]group, len(texts))
	var others []string
	for i, t := range texts {
		if groups[i] = (group{adminapi.KeptStateOf(t), ownWording[t.Template]}); groups[i].wording == "" {
			others = append(others, t.Text)
		}
	}
	drafted, err := infer.Wordings(others)
	if err != nil {
		return nil, err
	}
	for i := range groups {
		if groups[i].wording == "" {
			groups[i].wording, drafted = drafted[0], drafted[1:]
		}
		if groups[i].wording == "" {
			groups[i].wording = withoutNumbers(texts[i].Text)
		}
	}
	mixRare(groups)
	return groups, nil
}

func withoutNumbers(text string) string {
	var b strings.Builder
	inNumber := false
	for _, c := range text {
		if !unicode.IsDigit(c) {
			b.WriteRune(c)
		} else if !inNumber {
			b.WriteString("${n}")
		}
		inNumber = unicode.IsDigit(c)
	}
	return b.String()
}

// mixRare removes all wordings but the most frequent ones.
func mixRare(groups []group) {
	sizes := map[group]int{}
	var distinct []group
	for _, g := range groups {
		if sizes[g]++; sizes[g] == 1 {
			distinct = append(distinct, g)
		}
	}
	slices.SortStableFunc(distinct, func(a, b group) int { return sizes[b] - sizes[a] })
	for _, g := range distinct[min(len(distinct), maxWordings):] {
		delete(sizes, g)
	}
	for i, g := range groups {
		if sizes[g] == 0 {
			groups[i].wording = ""
		}
	}
}

func byWording(texts []*again.KeptText, groups []group, q adminapi.KeptQuery) []adminapi.KeptWording {
	list, place := []adminapi.KeptWording{}, map[group]int{}
	for i, t := range texts {
		g := groups[i]
		if _, known := place[g]; !known {
			place[g] = len(list)
			list = append(list, adminapi.KeptWording{KeptState: g.KeptState, Mixed: g.wording == "", Oldest: t.AcceptedAt})
		}
		w := &list[place[g]]
		if w.Numbers, w.Cost = append(w.Numbers, t.Number), w.Cost+t.Cost; !q.Unmasked {
			continue
		}
		if w.Wording = g.wording; len(w.Texts) < q.Limit {
			w.Texts = append(w.Texts, adminapi.KeptText{Number: t.Number, AcceptedAt: t.AcceptedAt, Phone: t.Phone, Text: t.Text})
		}
	}
	slices.SortStableFunc(list, func(a, b adminapi.KeptWording) int {
		return cmp.Or(strings.Compare(a.State, b.State), len(b.Numbers)-len(a.Numbers))
	})
	return list
}
