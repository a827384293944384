package console

import (
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppbridged/internal/onboard/coverage"
)

// These are the five steps of moving a system.
const (
	stepUpload = iota + 1
	stepFile
	stepAdd
	stepCheck
	stepSwitch
)

// progress is the first screen of the page "Migration".
type progress struct {
	circumstances
	Steps   []moveStep
	Verdict verdict
	Next    nextAction
}

// circumstances are the facts that count beside the outcome of each text.
type circumstances struct {
	Doubts  []doubt  // about the texts; they stand above the answer
	Caveats []string // about the account and Alibaba Cloud; they stand below it
	// Checked means that the account had its templates before the upload, so they were not made to fit it.
	Checked  bool
	Sendable int // number of kept texts that have a template now
}

// A doubt is one short sentence, and leads to more.
type doubt struct{ Text, URL string }

type moveStep struct {
	Number      int
	Status, URL string // URL is "" if the page has nothing for the step yet
	State       state  // "" if the step is open
	Current     bool
}

// A nextAction is the page's one blue button. Its Name is part of the keys of its words.
type nextAction struct {
	Name  string
	Step  int
	Count int
	URL   string // "" if the action is a form, or needs another user
}

// IsOptional reports whether the action can stay for ever, because only a person knows when it is done.
func (a nextAction) IsOptional() bool {
	return slices.Contains([]string{"check", "unsure", "left", "changed"}, a.Name)
}

func (v *textsView) readCircumstances(r *request) (c circumstances) {
	aboutFile := func(text string) { c.Doubts = append(c.Doubts, doubt{text, "#upload"}) }
	if u := v.Upload; u.Shown {
		if u.Unread != "" {
			aboutFile(r.t("move.doubt.sheets", u.Unread))
		}
		if u.Masked > 0 {
			aboutFile(r.t("move.doubt.masked", u.Masked))
		}
		if len(u.Doubts) > 0 {
			c.Doubts = append(c.Doubts, doubt{Text: r.t("move.doubt.notes", strings.Join(u.Doubts, r.t("move.doubt.and")))})
		}
		for _, g := range r.recentRefusals(v.Account).Groups {
			if g.Reason == "no_template" {
				c.Doubts = append(c.Doubts, doubt{r.t("move.doubt.refused", g.Count), refusedTextsURL(v.Account)})
			}
		}
		c.Checked = v.hadTemplatesAtUpload(r)
	}
	if n := max(v.Upload.Unsearched, v.Unsearched); n > 0 && v.Texts > 0 {
		c.Doubts = append(c.Doubts, doubt{Text: r.t("texts.unsearched", n)})
	}
	for _, silent := range v.Unanswered {
		c.Doubts = append(c.Doubts, doubt{Text: r.t("account.unanswered", silent.Node)})
	}
	if v.Keep.On {
		kept, err := offerKept(r, v.Account, adminapi.KeptQuery{})
		if kept.Waiting > 0 {
			v.Keep.End.Effect = r.t("kept.end_waiting", kept.Waiting, wording.FormatDateTime(kept.LostAt))
		}
		if c.Sendable = kept.Sendable; err != nil {
			c.Doubts = append(c.Doubts, doubt{r.t("move.doubt.uncounted"), v.Keep.URL})
		} else if unmatched := kept.States[adminapi.KeptNeedsTemplate]; unmatched > 0 && !v.ShowsSample {
			c.Doubts = append(c.Doubts, doubt{r.t("move.doubt.kept", unmatched), refusedTextsURL(v.Account)})
		}
	}
	if v.Texts > 0 {
		c.Caveats = v.caveats(r)
	}
	return c
}

// hadTemplatesAtUpload is false if the policy of that time is no longer known.
func (v *textsView) hadTemplatesAtUpload(r *request) bool {
	version := url.Values{"version": {strconv.FormatUint(v.Upload.Policy, 10)}}
	then, err := adminapi.GetPolicy.Call(r.Context(), r, adminapi.Empty{}, version)
	doc := policytext.Parse([]byte(then.Document))
	account := accountIn(doc, v.Account)
	if err != nil || account == nil {
		return false
	}
	had := map[string]bool{}
	for _, t := range doc.Templates {
		had[t.Code] = len(account.Templates) == 0 || slices.Contains(account.Templates, t.Code)
	}
	return !slices.ContainsFunc(v.Added, func(a coverage.Added) bool { return !had[a.Template.Code] })
}

func (v *textsView) caveats(r *request) (notes []string) {
	report, err := adminapi.GetAccount.Call(r.Context(), r, adminapi.Empty{}, url.Values{"brief": {"true"}}, v.Account)
	if err != nil {
		notes = append(notes, r.faultOf(err).Text)
	} else if a := report.Accounts[0]; a.Pause != nil || usedUpLimit(a.Blocked) != "" {
		notes = append(notes, r.t("move.stopped"))
	}
	if v.DryRun {
		notes = append(notes, r.t("texts.dry_run"))
	}
	if v.Listed.IsZero() {
		notes = append(notes, r.t("texts.no_catalog"))
	}
	for _, sign := range slices.Sorted(maps.Keys(v.Unconfirmed)) {
		notes = append(notes, r.t("texts.unconfirmed", v.Unconfirmed[sign], sign))
	}
	return append(notes, v.signatureCaveats(r)...)
}

// signatureCaveats names the signatures that are not ready, because they take much longer than templates.
func (v *answerView) signatureCaveats(r *request) (notes []string) {
	names := map[string][]string{}
	for _, row := range v.Rows {
		key, s := "move.signature.unregistered", row.Signature
		if v.lacksSignature(row) {
			key = "move.signature.unapproved"
		} else if len(s.Unregistered) == 0 {
			continue
		}
		if name := "【" + s.Name + "】"; !slices.Contains(names[key], name) {
			names[key] = append(names[key], name)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(names)) {
		notes = append(notes, r.t(key, r.words.Names(names[key])))
	}
	return notes
}

// lacksSignature reports whether Alibaba Cloud is known not to have approved the signature of a row.
func (v *answerView) lacksSignature(row groupView) bool {
	return !v.Listed.IsZero() && row.Signature.Name != "" && !row.Signature.Obtainable()
}

func newProgress(r *request, v *textsView, c circumstances) progress {
	p := progress{circumstances: c, Next: v.nextAction(c)}
	p.Verdict, p.Steps = v.verdict(r, p.Next), v.steps(r, c, p.Next)
	return p
}

// unsent returns the number of texts that would surely not arrive.
func (v *answerView) unsent() int {
	return v.Texts - v.Counts[coverage.Sent] - v.Counts[coverage.Fallback] - v.Counts[coverage.Unsure]
}

// nextAction chooses the first case that applies. Kept texts come early, because people wait for them.
// Adding templates offers them too. "switch" comes last: it needs every text to arrive unchanged, and no
// doubt about that.
func (v *textsView) nextAction(c circumstances) nextAction {
	switch {
	case len(v.Batch.Groups) > 0:
		return nextAction{Name: "add_all", Step: stepAdd, Count: len(v.Batch.Groups)}
	case c.Sendable > 0:
		return nextAction{"kept", stepSwitch, c.Sendable, v.Keep.URL}
	case v.Texts > 0:
	case v.Query != "" && v.KeptFor == "":
		return nextAction{Name: "collect", Step: stepUpload}
	case !v.MayRead:
		return nextAction{Name: "admin", Step: stepUpload}
	case v.Query != "":
		return nextAction{Name: "collecting", Step: stepUpload, URL: v.URL + v.Query}
	default:
		return nextAction{Name: "upload", Step: stepUpload}
	}
	for _, work := range []struct {
		name string
		step int
		rows []groupView
	}{
		{"add", stepAdd, v.rowsIn(toAdd)},
		{"correct", stepFile, v.rowsIn(toCorrect)},
		{"file", stepFile, slices.DeleteFunc(v.rowsIn(toFile), v.lacksSignature)},
		{"signature", stepFile, v.rowsIn(toFile)},
		{"cure", stepAdd, v.rowsIn(isBlocked)},
	} {
		if len(work.rows) > 0 {
			return nextAction{work.name, work.step, len(work.rows), "#" + work.rows[0].ID}
		}
	}
	switch waiting := v.rowsIn(inAudit); {
	case len(waiting) > 0:
		return nextAction{Name: "wait", Step: stepFile, Count: len(waiting)}
	case v.Upload.Shown && !c.Checked:
		return nextAction{Name: "check", Step: stepCheck, URL: "#upload"}
	case v.Counts[coverage.Unsure] > 0:
		return nextAction{"unsure", stepSwitch, v.Counts[coverage.Unsure], v.firstRow(isUnsure)}
	case v.unsent() > 0 && v.Counts[coverage.Impossible] == 0 && len(v.Left) > 0:
		return nextAction{"left", stepSwitch, v.unsent(), "#rest"}
	case v.unsent() > 0:
		return nextAction{"left", stepSwitch, v.unsent(), v.firstRow(isImpossible)}
	case v.ShowsSample:
		return nextAction{Name: "watch", Step: stepSwitch, URL: v.URL + v.Query}
	case v.Changed > 0:
		return nextAction{"changed", stepSwitch, v.Changed, v.firstRow(addedChanged)}
	case v.Estimated || v.Counts[coverage.Sent] < v.Texts || len(c.Doubts)+len(c.Caveats) > 0:
		return nextAction{Name: "decide", Step: stepSwitch, URL: "#switch"}
	}
	return nextAction{Name: "switch", Step: stepSwitch, URL: "#switch"}
}

// firstRow returns a link to the first row with one of the standings, or else to the table.
func (v *answerView) firstRow(standings ...standing) string {
	if rows := v.rowsIn(standings...); len(rows) > 0 {
		return "#" + rows[0].ID
	}
	return "#missing"
}

// verdict names the worst thing that would happen to the texts.
func (v *textsView) verdict(r *request, next nextAction) verdict {
	say := func(s state, key string, args ...any) verdict {
		a := verdict{State: s, Sentence: r.t("move.answer."+key, args...), Detail: r.t("move.detail."+key, v.unsent(), v.Texts)}
		if v.Estimated {
			a.Detail += " " + r.t("texts.estimate")
		}
		return a
	}
	share := formatPercent(v.percent(v.Counts[coverage.Sent] + v.Counts[coverage.Fallback]))
	switch {
	case v.Texts == 0 && next.Name == "kept":
		return say(stateReady, "kept", next.Count)
	case v.Texts == 0 && v.Query != "" && v.ShowsSample:
		return say(stateWaits, "no_sample")
	case v.Texts == 0 && v.Query != "":
		return say(stateReady, "refused")
	case v.Texts == 0:
		return say(stateReady, "begin")
	case v.unsent() > 0 && v.ShowsSample:
		return say(stateNeedsYou, "sample_unsent", v.unsent())
	case v.unsent() == v.Texts:
		return say(stateNeedsYou, "none")
	case v.Counts[coverage.Waiting]+v.Counts[coverage.Blocked] > 0:
		return say(stateNeedsYou, "not_ready", share)
	case v.unsent() > 0:
		return say(stateNeedsYou, "some_left", v.unsent(), share)
	case v.Counts[coverage.Unsure] > 0:
		return say(stateNeedsYou, "unsure", v.Counts[coverage.Unsure])
	case v.Changed > 0:
		return say(stateNeedsYou, "changed", v.Changed)
	case v.Counts[coverage.Fallback] > 0:
		return say(stateNeedsYou, "fallback", v.Counts[coverage.Fallback])
	case v.ShowsSample:
		return say(stateFine, "sample_complete")
	case next.Name == "switch":
		return say(stateFine, "switch")
	case v.Estimated:
		return say(stateFine, "estimated")
	}
	return say(stateFine, "complete")
}

func (v *textsView) steps(r *request, c circumstances, next nextAction) []moveStep {
	steps := make([]moveStep, stepSwitch)
	for i := range steps {
		steps[i] = moveStep{Number: i + 1, Status: r.t("move.step." + strconv.Itoa(i+1) + ".open"), Current: i+1 == next.Step}
	}
	upload, file, add, check := &steps[0], &steps[1], &steps[2], &steps[3]
	if upload.URL, steps[4].URL = "#upload", "#switch"; v.Texts == 0 {
		return steps
	}
	file.URL, add.URL, check.URL = v.firstRow(toCorrect, toFile, inAudit), v.firstRow(toAdd, isBlocked), "#upload"

	upload.State, upload.Status = stateFine, r.t("move.step.texts", v.Texts)
	if v.ShowsSample {
		upload.Status = r.t("move.step.collected", v.Texts)
	}
	if len(c.Doubts) > 0 {
		upload.State = stateNeedsYou
	}
	switch unfiled, waiting := len(v.rowsIn(toCorrect, toFile)), len(v.rowsIn(inAudit)); {
	case unfiled > 0:
		file.Status = r.t("move.step.unfiled", unfiled)
	case waiting > 0:
		file.State, file.Status = stateWaits, r.t("move.step.in_audit", waiting)
	case v.unsent() < v.Texts || len(v.rowsIn(toAdd)) > 0: // Otherwise nothing is done, although nothing is left to do.
		file.State, file.Status = stateFine, r.t("move.step.none_left")
	}
	switch ready, stuck := len(v.rowsIn(toAdd)), len(v.rowsIn(isBlocked)); {
	case ready > 0:
		add.Status = r.t("move.step.ready", ready)
	case stuck > 0:
		add.State, add.Status = stateNeedsYou, r.t("move.step.stuck", stuck)
	case file.State == stateFine:
		add.State, add.Status = stateFine, r.t("move.step.none_left")
	}
	if c.Checked && add.State == stateFine {
		check.State, check.Status = stateFine, r.t("move.step.checked")
	}
	return steps
}
