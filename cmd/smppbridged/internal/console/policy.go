package console

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppbridged/internal/policychange"
	"smppbridge/cmd/smppbridged/internal/policychange/trial"
	"smppbridge/configs"
	"smppbridge/store"
)

const maxDiffLines = 2000

type policyView struct {
	Verdict    verdict
	Problems   problemList
	Versions   []adminapi.PolicyVersion // newest first
	Current    adminapi.PolicyVersion
	Selected   uint64 // the page compares this version with the previous one
	Previous   uint64 // version before Selected, or 0 when unavailable
	Diff       policyDiff
	Trial      *policyTrial
	TrialError error
	Undo       *panel
	Allowed    bool
}

type policyTrial struct {
	*adminapi.Trial
	Limit float64 // failure percentage above which the new policy is rolled back
	Left  time.Duration
}

func policyPage(r *request) error {
	history, err := adminapi.ListPolicyVersions.Call(r.Context(), r, adminapi.Empty{}, url.Values{"command": {"true"}})
	if err != nil {
		return err
	}
	versions, wanted := history.Versions, r.FormValue("version")
	i := slices.IndexFunc(versions, func(v adminapi.PolicyVersion) bool { return wanted == "" || wanted == fmt.Sprint(v.Version) })
	if i < 0 {
		return r.refuse(http.StatusNotFound, "policy.not_stored")
	}
	view := &policyView{Versions: versions, Current: versions[0], Selected: versions[i].Version, Allowed: r.canOperate()}
	if len(versions) > 1 && !policychange.ChangesPassword(view.Current.Command) {
		view.Undo = policyUndoPanel(r, view.Current)
	}
	if i+1 < len(versions) && view.Allowed {
		view.Previous = versions[i+1].Version
		key := r.cacheKey(fmt.Sprint("diff of version ", view.Selected), "", time.Hour)
		diff, err := r.console.cache.get(key, r.now, func() ([]byte, error) { return comparePolicies(r, view.Previous, view.Selected) })
		if err != nil {
			return err
		}
		view.Diff = parsePolicyDiff(string(diff))
	}
	p := page{Template: "policy.html", Title: r.t("nav.policy"), View: view}
	if view.Trial, view.TrialError = loadPolicyTrial(r, view.Current.Version); view.Trial != nil {
		p.Refresh = statusInterval
	}
	view.judge(r, r.problems().under("/policy"))
	return r.render(p)
}

// judge sets the verdict. A trial comes before the problems, which are about earlier versions.
func (v *policyView) judge(r *request, own problemList) {
	if t := v.Trial; t != nil {
		v.Problems = own
		v.Verdict = verdict{State: stateWaits, Sentence: r.t("policy.on_trial", t.Version, t.Account)}
		v.Verdict.Detail = r.t("policy.trial_plan", wording.FormatDateTime(t.Until), t.Account)
		return
	}
	inForce := verdict{State: stateFine, Sentence: r.t("policy.in_force", v.Current.Version)}
	inForce.Detail = r.t("policy.applied", r.words.Author(v.Current.By), wording.FormatDateTime(v.Current.At))
	if v.TrialError != nil { // The version may be in force for one account only.
		inForce.State = stateWaits
	}
	v.Verdict, v.Problems = r.judge(own, inForce)
}

func policyUndoPanel(r *request, inForce adminapi.PolicyVersion) *panel {
	current := inForce.Version
	effect := r.t("policy.undo_effect", current-1, current+1)
	if trial.UndoneBy(store.Policy{Author: policychange.OperatorPrefix + inForce.By, Reason: inForce.Reason, Command: inForce.Command.Encode()}) {
		effect = r.t("policy.undo_failed_trial", current-1, effect)
	}
	return &panel{
		Label: r.t("policy.undo", current) + "…", Button: r.t("policy.undo", current), Effect: effect,
		URL: "/policy/edit", Hidden: map[string]string{"step": "undo", "version": fmt.Sprint(current - 1), "base": fmt.Sprint(current)},
		Reason: true, Danger: true, Allowed: r.canOperate(),
	}
}

// loadPolicyTrial returns the running trial, or nil. A trial is the test period of a new
// policy. If too many messages fail in that period, the policy is rolled back.
func loadPolicyTrial(r *request, version uint64) (*policyTrial, error) {
	// The API ignores the query. It gives each policy version its own cache entry.
	status, err := adminapi.GetPolicyTrial.Call(r.Context(), shared{r, statusInterval}, adminapi.Empty{}, versionQuery(version))
	if err != nil || status.Trial == nil {
		return nil, err
	}
	return &policyTrial{status.Trial, trial.Limit(status.Trial), status.Trial.Until.Sub(r.now)}, nil
}

func versionQuery(version uint64) url.Values { return url.Values{"version": {fmt.Sprint(version)}} }

// comparePolicies returns a unified diff of two policy versions. Password hashes and webhook
// URLs are hidden.
func comparePolicies(r *request, from, to uint64) ([]byte, error) {
	old, oldErr := adminapi.GetPolicy.Call(r.Context(), r, adminapi.Empty{}, versionQuery(from))
	next, nextErr := adminapi.GetPolicy.Call(r.Context(), r, adminapi.Empty{}, versionQuery(to))
	if err := cmp.Or(oldErr, nextErr); err != nil {
		return nil, err
	}
	// Diff needs the parsed policies to hide their webhook URLs, but parsing a large policy is
	// slow. So the policies are parsed only if a first diff contains a URL.
	diff := policytext.Diff(old.Document, next.Document, new(configs.Policy), new(configs.Policy))
	if strings.Contains(diff, "://") {
		diff = policytext.Diff(old.Document, next.Document, policytext.Parse([]byte(old.Document)), policytext.Parse([]byte(next.Document)))
	}
	return []byte(diff), nil
}

type policyDiff struct {
	Lines    []policyDiffLine
	Withheld bool // see policytext.DiffWithheld
	Omitted  int  // number of lines beyond maxDiffLines
}

type policyDiffLine struct {
	Number            int // line number, or 0 for a separator or a remark
	Class, Sign, Text string
}

func parsePolicyDiff(unified string) (d policyDiff) {
	if unified == policytext.DiffWithheld {
		return policyDiff{Withheld: true, Lines: []policyDiffLine{{}}} // One line, because there is a change.
	}
	var old, next int // current line numbers in the old and the new document
	for line := range strings.Lines(strings.TrimPrefix(unified, "--- old\n+++ new\n")) {
		l := policyDiffLine{Text: strings.TrimSuffix(line[1:], "\n")}
		switch line[0] {
		case '@':
			_, _ = fmt.Sscanf(line, "@@ -%d,%d +%d", &old, new(int), &next) // policytext.Diff writes every hunk header in this format
			l.Text = "…"
		case '-':
			l.Number, l.Class, l.Sign = old, "del", "−"
			old++
		case '+':
			l.Number, l.Class, l.Sign = next, "add", "+"
			next++
		case ' ':
			l.Number = next
			old, next = old+1, next+1
		default:
			l.Text = strings.TrimSpace(line)
		}
		if len(d.Lines) < maxDiffLines {
			d.Lines = append(d.Lines, l)
		} else {
			d.Omitted++
		}
	}
	return d
}
