package templatecheck

import (
	"cmp"
	"strconv"
	"strings"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// Samples returns a template's SMS before and after it gets another approved text. Each variable has
// its own number as a value, so that exchanged values show.
func Samples(t adminapi.Template, approved string) (before, after string) {
	var pairs []string
	for i, name := range configs.VariableNames(t.Text) {
		pairs = append(pairs, "${"+name+"}", strconv.Itoa(111*(i+1)))
	}
	values := strings.NewReplacer(pairs...)
	return values.Replace(cmp.Or(t.ApprovedText, t.Text)), values.Replace(approved)
}

// RefusesFormerWording reports whether a template of a valid policy refuses a sample text of the
// entry that it had in an earlier policy. The matcher decides, because it tolerates other punctuation.
func RefusesFormerWording(old *configs.Policy, was *configs.Template, next *configs.Policy, t *configs.Template) bool {
	if SameWording(t.Text, was.Text) || len(next.Signatures) == 0 {
		return false
	}
	before, errBefore := compile(old, *was)
	after, errAfter := compile(next, *t)
	if errBefore != nil || errAfter != nil {
		return false
	}
	_, err := after.Match(before.Sample(was.Code), template.Options{Sign: next.Signatures[0]})
	return err != nil
}
