// Package keptview arranges an account's kept texts for people: by wording, and by age. Package resend gives
// each text its state.
package keptview

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"smppbridge/bridge/feature/resend"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/infer"
	"smppbridge/configs"
)

const (
	// maxWordings bounds a list. The older wordings share one entry for each state.
	maxWordings = 40
	// A text to minPhones or more phones has its own entry.
	minPhones = 3
)

// agesInHours are the ages up to which an admin can choose to send. The last stands for any age.
var agesInHours = []int{1, 6, 24, 3 * 24, 7 * 24, 30 * 24, 0}

// StateOf returns the state of a text.
func StateOf(t *resend.KeptText) adminapi.KeptState {
	return adminapi.KeptState{State: t.State, Reason: t.Reason, Template: t.Template, Variable: t.Variable, Err: t.Err, ForeignErr: t.ForeignErr}
}

// Count returns a list without its ages and wordings.
func Count(texts []resend.KeptText) adminapi.KeptList {
	list := adminapi.KeptList{States: map[string]int{}}
	for i := range texts {
		t := &texts[i]
		if t.Duplicate {
			continue
		}
		if list.States[t.State]++; !StateOf(t).Waits() {
			continue
		}
		if list.Waiting++; list.Waiting == 1 || t.LostAt.Before(list.LostAt) {
			list.LostAt = t.LostAt
		}
	}
	return list
}

// List answers a query. The texts are in the order of their numbers.
func List(texts []resend.KeptText, q adminapi.KeptQuery, templates []configs.Template, now time.Time) (adminapi.KeptList, error) {
	var shown []*resend.KeptText
	for i := range texts {
		t := &texts[i]
		waits := StateOf(t).Waits() && !t.Duplicate
		isNamedAndReadable := len(q.Numbers) > 0 && t.Phone != ""
		if waits || isNamedAndReadable {
			shown = append(shown, t)
		}
	}
	list := Count(texts)
	groups, err := groupsOf(shown, templates, toManyPhones(texts))
	if err != nil {
		return list, err
	}
	list.Ages = byAge(shown, now)
	list.Wordings = byWording(shown, groups, q)
	return list, nil
}

func byAge(texts []*resend.KeptText, now time.Time) []adminapi.KeptAge {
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

// toManyPhones returns the texts that have their own entries. It also counts the phones that no longer
// wait, so that the rest of a notice does not join another entry.
func toManyPhones(texts []resend.KeptText) map[string]bool {
	phones := map[string][]string{}
	many := map[string]bool{}
	for i := range texts {
		t := &texts[i]
		if many[t.Text] || slices.Contains(phones[t.Text], t.Phone) {
			continue
		}
		phones[t.Text] = append(phones[t.Text], t.Phone)
		if len(phones[t.Text]) == minPhones {
			many[t.Text] = true
		}
	}
	return many
}

// A group identifies an entry of the list.
type group struct {
	adminapi.KeptState
	wording  string // is "" for various wordings
	sameText bool   // the wording is the whole text
}

// groupsOf returns the group of each text. The texts in ownEntry are their own wordings.
func groupsOf(texts []*resend.KeptText, templates []configs.Template, ownEntry map[string]bool) ([]group, error) {
	wordings, err := wordingsOf(texts, templates)
	if err != nil {
		return nil, err
	}
	groups := make([]group, len(texts))
	for i, t := range texts {
		groups[i] = group{KeptState: StateOf(t), wording: wordings[i]}
		if ownEntry[t.Text] {
			groups[i].wording = t.Text
			groups[i].sameText = true
		}
	}
	mixOldest(groups)
	return groups, nil
}

// wordingsOf returns the wording of each text: that of its template, or else that of a draft, or else
// the text without its numbers.
func wordingsOf(texts []*resend.KeptText, templates []configs.Template) ([]string, error) {
	ownWording := map[string]string{}
	for _, t := range templates {
		if strings.Count(t.Text, "${") != 1 { // A template such as "通知：${text}" takes texts of any wording.
			ownWording[t.Code] = t.Text
		}
	}
	wordings := make([]string, len(texts))
	var others []string
	for i, t := range texts {
		wordings[i] = ownWording[t.Template]
		if wordings[i] == "" {
			others = append(others, t.Text)
		}
	}
	drafted, err := infer.Wordings(others)
	if err != nil {
		return nil, err
	}
	for i, t := range texts {
		if wordings[i] == "" {
			wordings[i] = cmp.Or(drafted[0], withoutNumbers(t.Text))
			drafted = drafted[1:]
		}
	}
	return wordings, nil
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

// mixOldest removes all wordings but those with the newest texts.
func mixOldest(groups []group) {
	newest := map[group]bool{}
	for i, g := range slices.Backward(groups) {
		if len(newest) < maxWordings {
			newest[g] = true
		}
		if !newest[g] {
			groups[i] = group{KeptState: g.KeptState}
		}
	}
}

func byWording(texts []*resend.KeptText, groups []group, q adminapi.KeptQuery) []adminapi.KeptWording {
	list := []adminapi.KeptWording{}
	place := map[group]int{}
	for i, t := range texts {
		g := groups[i]
		if _, known := place[g]; !known {
			place[g] = len(list)
			list = append(list, adminapi.KeptWording{KeptState: g.KeptState, Mixed: g.wording == "", SameText: g.sameText, Oldest: t.AcceptedAt})
		}
		w := &list[place[g]]
		w.Numbers = append(w.Numbers, t.Number)
		w.Cost += t.Cost
		if !q.Unmasked {
			continue
		}
		w.Wording = g.wording
		if len(w.Texts) < q.Limit {
			w.Texts = append(w.Texts, adminapi.KeptText{Number: t.Number, AcceptedAt: t.AcceptedAt, Phone: t.Phone, Text: t.Text})
		}
	}
	slices.SortStableFunc(list, func(a, b adminapi.KeptWording) int {
		return cmp.Or(strings.Compare(a.State, b.State), len(b.Numbers)-len(a.Numbers))
	})
	return list
}
