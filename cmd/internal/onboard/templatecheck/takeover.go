package templatecheck

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"smppbridge/configs"
)

// Takeover finds a change after which an account's texts no longer reach the template code, although
// it stays, because the account gains the template by, with the same wording. Otherwise it returns "".
// Stricter variables are no excuse, because the usual values fit them too. The only error is that of ctx.
//
// Takeover compares only the templates of one account at a time, because hundreds of customers can
// each have their own copy of a wording.
func Takeover(ctx context.Context, old, next *configs.Policy) (code, by string, err error) {
	before, after := newWordingIndex(old), newWordingIndex(next)
	oldLists := make(map[string][]string, len(old.Accounts))
	for i := range old.Accounts {
		oldLists[old.Accounts[i].SystemID] = old.Accounts[i].Templates
	}
	checked := map[string]bool{}
	for i := range next.Accounts {
		a := &next.Accounts[i]
		oldList, existed := oldLists[a.SystemID]
		lists := fmt.Sprint(oldList, a.Templates)
		if !existed || checked[lists] {
			continue
		}
		checked[lists] = true
		had, has := before.allowedBy(oldList), after.allowedBy(a.Templates)
		for _, wording := range slices.Sorted(maps.Keys(has)) {
			if err := ctx.Err(); err != nil {
				return "", "", err
			}
			code, by = takeoverAmong(old, next, had[wording], has[wording])
			if by != "" {
				return code, by, nil
			}
		}
	}
	return "", "", nil
}

// takeoverAmong is Takeover for one account's old and new templates with one wording.
func takeoverAmong(old, next *configs.Policy, had, has []configs.Template) (code, by string) {
	if len(had) == 0 || len(has) < 2 {
		return "", ""
	}
	isOld := make(map[string]bool, len(had))
	for i := range had {
		isOld[had[i].Code] = true
	}
	isGained := func(t configs.Template) bool { return !isOld[t.Code] }
	if !slices.ContainsFunc(has, isGained) {
		return "", ""
	}
	// A template loses nothing if it was hidden, or if the winner only replaces an earlier winner.
	wasHidden := map[string]bool{}
	lostBefore := map[[2]string]bool{} // by loser, and the winner's present code
	for _, o := range overlapsAmong(old, had, nil) {
		wasHidden[o.Loser] = wasHidden[o.Loser] || o.Hidden
		lostBefore[[2]string{o.Loser, next.CurrentTemplate(o.Winner)}] = true
	}
	takesTexts := func(winner, loser string) bool {
		return !isOld[winner] && isOld[loser] && !wasHidden[loser] && !lostBefore[[2]string{loser, winner}]
	}
	if overlaps := overlapsAmong(next, has, takesTexts); len(overlaps) > 0 {
		return overlaps[0].Loser, overlaps[0].Winner
	}
	return "", ""
}

// A wordingIndex groups the templates of a policy by the result of wordingOf.
type wordingIndex struct {
	byCode map[string]*configs.Template
	all    map[string][]configs.Template
}

func newWordingIndex(p *configs.Policy) wordingIndex {
	x := wordingIndex{byCode: make(map[string]*configs.Template, len(p.Templates)), all: map[string][]configs.Template{}}
	for i := range p.Templates {
		t := &p.Templates[i]
		wording := wordingOf(t.Text)
		x.byCode[t.Code] = t
		x.all[wording] = append(x.all[wording], *t)
	}
	return x
}

// allowedBy returns the templates of an account's list, by wording. An empty list allows all.
func (x wordingIndex) allowedBy(codes []string) map[string][]configs.Template {
	if len(codes) == 0 {
		return x.all
	}
	allowed := map[string][]configs.Template{}
	for _, code := range slices.Compact(slices.Sorted(slices.Values(codes))) {
		if t := x.byCode[code]; t != nil {
			wording := wordingOf(t.Text)
			allowed[wording] = append(allowed[wording], *t)
		}
	}
	return allowed
}
