package review

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/configs/i18n"
)

// join merges another draft (a proposed template) into d. Afterwards d matches the messages of
// both drafts, and the other draft is removed.
func (r *dialogue) join(d *drafts.Draft, argument string) error {
	others := slices.DeleteFunc(slices.Clone(r.file.Drafts), func(o *drafts.Draft) bool {
		return o == d || o.Class != d.Class || o.State != drafts.Unfiled
	})
	if argument == "" {
		slices.SortStableFunc(others, func(a, b *drafts.Draft) int {
			return cmp.Compare(len(commonText(d.Text, b.Text)), len(commonText(d.Text, a.Text)))
		})
		for _, o := range others[:min(len(others), 5)] {
			r.say("%5d  %s", o.ID, o.Text)
		}
		argument = r.ask("ID of the other draft")
	}
	id, _ := strconv.Atoi(argument)
	other := r.file.Draft(id)
	if !slices.Contains(others, other) {
		return i18n.Errorf("%q is not the ID of another unfiled draft of the class %s", argument, d.Class)
	}
	texts := append(clientTexts(d), clientTexts(other)...)
	a, b := d.ForClients(), other.ForClients()
	for _, text := range []string{a.Text, b.Text, commonText(a.Text, b.Text)} {
		next := *a
		next.Text, next.Texts, next.Notes = text, a.Texts+b.Texts, nil
		next.Samples = slices.Insert(slices.Clone(a.Samples), min(len(a.Samples), 2), b.Samples...)
		next.Variables = joinVariables(&next, a.UsedVariables(), b.UsedVariables())
		if matchesAll(&next, texts) {
			*d = next
			r.file.Drafts = slices.DeleteFunc(r.file.Drafts, func(o *drafts.Draft) bool { return o == other })
			return nil
		}
	}
	return i18n.Errorf("no common text was found; edit this draft to match both, then join again")
}

// token matches a variable, a word or number, or one other character.
var token = regexp.MustCompile(`(?s)\$\{\w+\}|[[:alnum:]]+|.`)

// commonText returns a template that covers both texts. The template consists of the common
// prefix, one new variable and the common suffix.
func commonText(first, second string) string {
	a, b := token.FindAllString(first, -1), token.FindAllString(second, -1)
	limit := min(len(a), len(b)) - 1 // Leave at least one token for the variable.
	head, tail := 0, 0
	for head < limit && a[head] == b[head] {
		head++
	}
	for head+tail < limit && a[len(a)-1-tail] == b[len(b)-1-tail] {
		tail++
	}
	// Two variables must not be adjacent. So the new variable also replaces any existing
	// variable next to it.
	if head > 0 && drafts.Placeholder.MatchString(a[head-1]) {
		head--
	}
	if tail > 0 && drafts.Placeholder.MatchString(a[len(a)-tail]) {
		tail--
	}
	variable := "${text}"
	for n := 2; strings.Contains(first+second, variable); n++ {
		variable = fmt.Sprintf("${text%d}", n)
	}
	return strings.Join(a[:head], "") + variable + strings.Join(a[len(a)-tail:], "")
}

// joinVariables returns the variables of the merged draft d. The lists a and b hold the
// variables of the two original drafts. If a variable is in both lists, its new rule allows the
// values of both old rules.
func joinVariables(d *drafts.Draft, a, b []drafts.Variable) []drafts.Variable {
	joined := d.UsedVariables()
	for i := range joined {
		same := slices.DeleteFunc(slices.Concat(a, b), func(v drafts.Variable) bool { return v.Name != joined[i].Name })
		if len(same) == 0 {
			continue
		}
		v := same[0]
		for _, o := range same[1:] {
			if v.Attribute != o.Attribute {
				v.Attribute = drafts.ChooseAttribute(d.Class, nil)
			}
			if v.Kind != o.Kind || v.Max == 0 || o.Max == 0 {
				v.Kind, v.Min, v.Max = "", 0, 0 // Use the default limits for the variable's type, v.Attribute.
			} else {
				v.Min, v.Max = min(v.Min, o.Min), max(v.Max, o.Max)
			}
			v.Seen, v.Values, v.TooLong = 0, nil, v.TooLong+o.TooLong
		}
		joined[i] = v
	}
	return joined
}
