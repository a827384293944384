package console

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/cmd/internal/refusals"
	"smppbridge/cmd/internal/wording"
	"smppbridge/store/errcode"
	"smppbridge/store/journal/refused"
)

// A value that does not fit its variable is refused with the same reason as a text without a
// template or, in params, as a malformed field. The counts have only that reason, so the newest
// records tell the causes apart.
const (
	unfitSample = 50                     // records of each group
	unfitWithin = 500 * time.Millisecond // for all groups, so that a slow node does not hold up a page
)

// An unfitGroup is a group of refusals with values that did not fit.
type unfitGroup struct {
	wording.UnfitValue      // the newest one
	mixed              bool // the group has other causes too
}

// findUnfit returns those of the groups that are known to have such values.
func (r *request) findUnfit(groups []refusals.Group) map[refusals.Group]unfitGroup {
	// Other viewers wait for these results, so the queries continue if this viewer disconnects.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), unfitWithin)
	defer cancel()
	found := map[refusals.Group]unfitGroup{}
	for _, g := range groups {
		mayBeUnfit := g.Reason == "no_template" || g.Reason == "bad_length" || g.Reason == "bad_field"
		if !mayBeUnfit || ctx.Err() != nil {
			continue
		}
		key := r.cacheKey("unfit", g.Reason+" "+g.Account, statusInterval)
		load := func() (unfitGroup, error) { return r.sampleUnfit(ctx, g), nil }
		u, _ := cached(&r.console.cache, key, r.now, load, func(u unfitGroup) int { return len(u.Template) + len(u.Variable) })
		if u.Template != "" {
			found[g] = u
		}
	}
	return found
}

func (r *request) sampleUnfit(ctx context.Context, g refusals.Group) (u unfitGroup) {
	q := refused.Query{Account: g.Account, Reason: g.Reason, Since: g.First.Truncate(time.Minute), Limit: unfitSample}
	newest, _ := adminapi.FindRefused.Call(ctx, r, q, nil) // After an error, the group keeps its general reason.
	for _, record := range newest.Refused {
		if value := wording.UnfitValueOf(record); value != nil {
			u.UnfitValue = cmp.Or(u.UnfitValue, *value)
		} else {
			u.mixed = true
		}
	}
	if u.Template == "" {
		return u
	}
	_, err := adminapi.GetTemplate.Call(ctx, r, adminapi.Empty{}, nil, u.Template)
	if isRemoved := statusOf(err) == http.StatusNotFound; isRemoved {
		return unfitGroup{}
	}
	return u
}

// reasonOf says why a group of submits was refused.
func (t trouble) reasonOf(r *request, g refusals.Group) string {
	general := r.words.Word("refusal."+g.Reason, g.Reason)
	switch u, found := t.refused.unfit[g]; {
	case !found:
		return general
	case u.mixed:
		return r.t("unfit.mixed", general, u.Variable, u.Template)
	default:
		return r.t("unfit.reason", u.Variable, u.Template)
	}
}

// cureOf is like request.refusalCure, but leads to the variables if only values were refused.
func (t trouble) cureOf(r *request, g refusals.Group) cure {
	if u, found := t.refused.unfit[g]; found && !u.mixed {
		return cure{r.variablesLink(u.Template, g.Account), topicValues}
	}
	return r.refusalCure(g)
}

// withUnknownCause offers the explain form for a problem about refusals that have no records. A
// concatenated message has none, because it fails after it is accepted.
func (r *request) withUnknownCause(p problemRow) problemRow {
	if p.Alert.Cure == alerts.AddTemplates {
		p.Cure.topic = topicUnmatched
	}
	p.Links = []link{{r.t("variables.try"), explainURL(p.Object), true}}
	return p
}

// suggestExplain names both likely causes if a message has failed without matching a template.
func (v *messageView) suggestExplain(r *request) {
	if errcode.Cause(v.Err, v.Code) == errcode.Template && v.Template == "" {
		v.Verdict.Detail = r.t("unfit.unknown")
		r.suggest(&v.Verdict, "variables.try", explainURL(v.Account))
	}
}

func explainURL(account string) string {
	return "/templates?account=" + url.QueryEscape(account) + "#explain"
}

func (r *request) variablesLink(code, account string) link {
	url := variablesURL(code, account)
	return link{r.t("cure.variables"), url, r.mayOpen(url)}
}

// unfitTemplate returns the template that refuses only a value of an explained text, or "". The
// fallback template has no wording of its own, so it counts only if shortening would help.
func unfitTemplate(e adminapi.Explanation) string {
	if e.Refusal == nil {
		return ""
	}
	hasOwnTemplate := e.Refusal.Variable != "" && e.Refusal.Template != e.FallbackTemplate
	if hasOwnTemplate || e.Cure != "" {
		return e.Refusal.Template
	}
	return ""
}

// refusalSentence is like [wording.Language.RefusalSentence], whose sentences smppctl has released.
func refusalSentence(l *wording.Language, record refused.Record) string {
	if wording.UnfitValueOf(record) != nil {
		return l.Text("unfit.sentence")
	}
	return l.RefusalSentence(record)
}
