package console

import (
	"slices"

	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/cmd/internal/refusals"
	"smppbridge/cmd/internal/wording"
)

// A trouble has the problems of a page, and the refusals of the last hour.
type trouble struct {
	problems problemList
	refused  refusalCounts
	// lost has the refusals of the class refusals.Lost, the most frequent first.
	lost []refusals.Group
	// exists reports whether the policy still has an account. Nil means that it has all.
	exists func(account string) bool
}

func newTrouble(problems problemList, refused refusalCounts) trouble {
	lost := slices.DeleteFunc(slices.Clone(refused.Groups), func(g refusals.Group) bool { return g.Class != refusals.Lost })
	return trouble{problems: problems, refused: refused, lost: lost}
}

// problemsUnknown reports whether the list of problems may be incomplete.
func (t trouble) problemsUnknown() bool { return t.problems.Failed || t.problems.Unanswered != "" }

// worst makes a verdict of the first problem and its effects, or else of the refusals. It also returns
// the rest, for the HTML template "problems". Without any trouble, the verdict has no sentence.
func (t trouble) worst(r *request) (v verdict, rest problemList) {
	rest = t.problems
	rest.Rows = slices.Clone(rest.Rows)
	for i := range rest.Rows {
		rest.Rows[i] = t.refine(r, rest.Rows[i])
	}
	refusal, named := t.refusalRow(r, rest.Rows)
	rest = rest.folded()
	if named {
		at := 0
		if len(rest.Rows) > 0 && !rest.Rows[0].yields() {
			at = 1
		}
		rest.Rows = slices.Insert(rest.Rows, at, refusal)
	}
	if len(rest.Rows) == 0 {
		return v, rest
	}
	first := rest.Rows[0]
	rest.Rows = rest.Rows[1:]
	v = verdict{State: first.State(), Sentence: first.Sentence, Detail: first.NextStep, Links: first.Links, Effects: first.Effects}
	r.leadTo(&v, first.Cure.link)
	if !first.Here && first.URL != first.Cure.URL {
		v.Links = append(v.Links, link{Label: r.t("problems.details"), URL: first.URL})
	}
	if first.Runbook != "" && (v.Button == nil || v.Button.URL != first.Runbook) {
		v.Links = append(v.Links, link{Label: r.t("problems.manual"), URL: first.Runbook})
	}
	if first.Start != "" {
		v.Aside = r.t("problems.since", first.Start)
	}
	return v, rest
}

// refine gives a problem about refusals their reason and its cure, if the last hour shows one.
func (t trouble) refine(r *request, p problemRow) problemRow {
	for _, g := range t.lost {
		if g.Account != p.Object {
			continue
		}
		_, hasUnfit := t.refused.unfit[g]
		explains := p.Alert.Cure == alerts.SeeRefusals || p.Alert.Cure == alerts.AddTemplates && hasUnfit
		if !explains {
			continue
		}
		p.Cure = t.cureOf(r, g)
		p.Links = t.besideCure(r, g)
		if p.Cure.topic == topicValues {
			p.NextStep = r.t("unfit.next")
		}
		p.NextStep = r.t("refusals.main_reason", t.reasonOf(r, g), p.NextStep)
		return p
	}
	return t.withUnknownCause(r, p)
}

// refusalRow counts the lost refusals, and names the largest group to whose cure no problem leads.
// It returns false if there is none.
func (t trouble) refusalRow(r *request, problems []problemRow) (problemRow, bool) {
	for _, g := range t.lost {
		c := t.cureOf(r, g)
		if slices.ContainsFunc(problems, func(p problemRow) bool { return p.Cure.link == c.link }) {
			continue
		}
		total, reason := t.refused.Total, t.reasonOf(r, g)
		first, last := wording.MinuteOnDay(g.First, r.now), wording.MinuteOnDay(g.Last, r.now)
		row := problemRow{Serious: true, Sentence: r.t("refusals.sentence", total.Lost), URL: accountURL(g.Account), Cure: c, Links: t.besideCure(r, g)}
		if total.AtLeast {
			row.Sentence = r.t("refusals.at_least", total.Lost)
		}
		if row.NextStep = r.t("refusals.whose", g.Account, reason); len(t.lost) > 1 {
			row.NextStep = r.t("refusals.part", g.Count, g.Account, reason)
		}
		when := r.t("refusals.between", first, last)
		if first == last {
			when = r.t("refusals.at", last)
		}
		row.NextStep = r.t("refusals.detail", row.NextStep, when)
		row.Here = accountURL(g.Account) == r.URL.EscapedPath()
		if t.exists != nil && !t.exists(g.Account) {
			row.Cure, row.Here = r.refusalList(g), true
		}
		return row, true
	}
	return problemRow{}, false
}

// well returns the verdict for a page without any trouble. Only complete counts show that no
// submit was refused.
func (t trouble) well(r *request, key string) verdict {
	switch total := t.refused.Total; {
	case total.AtLeast:
		return verdict{State: stateWaits, Sentence: r.t("refusals.unknown"), Detail: r.t("refusals.unknown_why")}
	case total.All() > 0:
		return verdict{State: stateFine, Sentence: r.t(key), Detail: r.t("refusals.harmless")}
	}
	return verdict{State: stateFine, Sentence: r.t(key), Detail: r.t("refusals.none")}
}

// stopsAccount reports whether a problem that is about no account may keep an account's messages
// from their phones.
func stopsAccount(p *problemRow) bool {
	return p.Kind != adminapi.KindAccount && (p.Serious || p.Alert.Effect == alerts.Paused)
}

// judge returns the verdict of a page that counts no refusals: its worst problem, or else the given
// one. It also returns the other problems.
func (r *request) judge(own problemList, otherwise verdict) (verdict, problemList) {
	t := trouble{problems: own}
	v, rest := t.worst(r)
	if v.Sentence == "" {
		if otherwise.State == stateFine && t.problemsUnknown() {
			otherwise.State = stateWaits
		}
		return otherwise, rest
	}
	first := own.folded().Rows[0]
	switch {
	case v.Button != nil || v.Ask != "":
	case first.Alert.Effect == alerts.Paused: // The cure is on this page.
		resume := newPausePanel(r, first.Kind, first.Object, &policy.Pause{})
		resume.Primary = true
		v.Panel = &resume.panel
	default: // This page has only the cause, so the runbook is the next step.
		v.Links = slices.DeleteFunc(v.Links, func(l link) bool { return l.URL == first.Runbook })
		r.suggest(&v, "cure.runbook", first.Runbook)
	}
	return v, rest
}
