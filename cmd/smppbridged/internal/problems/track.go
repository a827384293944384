package problems

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/configs"
)

// track updates m.active with the latest findings. An ongoing problem keeps its start time.
func (m *Monitor) track(found []finding, e evidence, now time.Time) {
	holds := map[findingID]bool{}
	for _, f := range found {
		holds[f.id] = true
	}
	active, earlier := m.kept(holds, e, now), byProblem(m.active)
	for _, f := range found {
		before := m.active[f.id]
		if f.rule.Partly != nil {
			// A new leader knows nothing until its first call, so the last verdict stands.
			worked := before.Severity == adminapi.SeverityWarning || !before.isOpen()
			if e.isOver(f) || worked && len(e.of(f.rule.Over, f.Object)) == 0 {
				if active[f.id].Severity == adminapi.SeveritySerious {
					continue // It is listed as recovered.
				}
				f.Problem, f.rule = f.rule.Partly.Problem(f.Object, f.Value, f.Since), f.rule.Partly
			}
		}
		if before.isOpen() && before.Severity == f.Severity {
			f.Since, f.raised, f.attempted = cmp.Or(f.Since, before.Since), before.raised, before.attempted
		}
		f.Since, f.seen, f.failed = cmp.Or(f.Since, startOfEqual(f, earlier[f.key()]), now).UTC(), now, now
		if f = e.noteFailure(f); f.rule.Ends == alerts.WithSuccess && f.rule.Value.Window == 0 {
			f.failed = cmp.Or(f.attempted, now)
		}
		f.Pending = now.Sub(f.Since) < f.rule.Wait
		active[f.id] = f
	}
	m.active = active
	m.hideEffects(found, now)
}

// startOfEqual returns the start of an open finding that is as bad as f, or zero. A problem keeps its
// age when another of its rules takes over.
func startOfEqual(f finding, group []finding) time.Time {
	for _, other := range group {
		if other.isOpen() && other.Severity == f.Severity && other.Extent == f.Extent && other.Object == f.Object {
			return other.Since
		}
	}
	return time.Time{}
}

// kept returns the earlier findings that stay although their conditions are false now.
func (m *Monitor) kept(holds map[findingID]bool, e evidence, now time.Time) map[findingID]finding {
	kept, warnings := map[findingID]finding{}, []finding{}
	for id, f := range m.active {
		switch {
		case holds[id] && id.rule.Partly == nil:
		case f.lasts() && inPolicy(f, m.opts.Policy()):
			if f, listed := e.outlast(f, now); listed && f.id == id {
				kept[id] = f
			} else if listed {
				warnings = append(warnings, f)
			}
		case !f.Pending && !f.hidden && now.Sub(f.seen).Abs() < f.rule.Keep:
			if f.isOpen() && e.isOver(f) {
				f.RecoveredAt = now
			}
			kept[id] = f
		}
	}
	for _, w := range warnings {
		// A problem that leaves a warning gets no all-clear from its other rules.
		maps.DeleteFunc(kept, func(_ findingID, f finding) bool { return !f.isOpen() && f.key() == w.key() })
		w.failed = later(w.failed, kept[w.id].failed)
		kept[w.id] = w
	}
	return kept
}

// hideEffects marks the problems that another one explains. A cause that only lasts explains nothing,
// so that it hides no later problem.
func (m *Monitor) hideEffects(found []finding, now time.Time) {
	holds, acute := map[problemKey]bool{}, map[problemKey]bool{}
	for _, f := range found {
		holds[f.key()] = true
	}
	for _, f := range m.active {
		if f.Severity == adminapi.SeveritySerious && f.isOpen() && now.Sub(f.seen) <= f.rule.Keep {
			acute[f.key()] = true
		}
	}
	for key, group := range byProblem(m.active) {
		first := group[0].rule
		cause := problemKey{first.Cause, key.kind, key.object}
		for _, f := range group {
			f.hidden = acute[cause] || first.Explained && holds[cause]
			f.raised = f.raised || !f.hidden && !f.Pending
			m.active[f.id] = f
		}
	}
}

// dropRemoved forgets the problems of accounts, the refusals of routes, and the pauses of templates
// and routes, that the policy lacks. Their pauses, receipts and metrics outlast a removal.
func (m *Monitor) dropRemoved() {
	p := m.opts.Policy()
	if p == nil {
		return
	}
	maps.DeleteFunc(m.active, func(_ findingID, f finding) bool {
		// No policy lists the route of dry runs.
		return f.rule.Effect == alerts.Paused && !inPolicy(f, p) && f.Object != configs.RouteDryRun
	})
	known := make(map[string]bool, len(p.Accounts))
	for i := range p.Accounts {
		known[p.Accounts[i].SystemID] = true
	}
	maps.DeleteFunc(m.active, func(_ findingID, f finding) bool {
		ofAccount := f.Kind == adminapi.KindAccount || f.rule.Label == adminapi.KindAccount
		return ofAccount && !known[f.Object] || f.rule.Effect == alerts.CloudRefuses && !inPolicy(f, p)
	})
}

// problems returns the open and the recovered problems. A problem recovers with its last finding.
func (m *Monitor) problems(now time.Time) (open, recovered []adminapi.Problem) {
	open = []adminapi.Problem{}
	for _, group := range byProblem(m.active) {
		first, last := group[0], group[len(group)-1]
		if first.hidden {
			continue
		}
		if alerts.Of(first.Name).CountsKept && m.keepsTexts(first.Object) {
			first.Problem, last.Problem = first.rule.WhileKeeping(first.Problem), last.rule.WhileKeeping(last.Problem)
		}
		if first.isOpen() {
			if !first.seen.Equal(now) {
				first.Problem = first.rule.Quieted(first.Problem)
			}
			open = append(open, first.among(group))
		}
		if !last.isOpen() && (!first.isOpen() || first.Severity != last.Severity) {
			recovered = append(recovered, last.among(nil))
		}
	}
	slices.SortFunc(open, byWeight)
	slices.SortFunc(recovered, byWeight)
	return open, recovered
}

func (m *Monitor) keepsTexts(account string) bool {
	p := m.opts.Policy()
	return p != nil && slices.ContainsFunc(p.Accounts, func(a configs.Account) bool { return a.KeepUnmatched && a.SystemID == account })
}

// among returns the problem that f describes. Each further value of its rule's label enlarges it.
func (f finding) among(group []finding) adminapi.Problem {
	p := f.Problem
	p.Object = f.key().object
	values := map[string]bool{}
	for _, other := range group {
		if other.rule.Label != "" && other.isOpen() && !other.Pending {
			values[other.Object] = true
		}
	}
	p.Extent += max(len(values)-1, 0)
	return p
}

// byWeight sorts by severity. Within a severity, problems that affect more traffic come first.
func byWeight(a, b adminapi.Problem) int {
	kinds := []string{adminapi.KindCluster, adminapi.KindNode, adminapi.KindRoute, adminapi.KindTemplate, adminapi.KindAccount}
	return cmp.Or(cmp.Compare(a.Severity, b.Severity), slices.Index(kinds, a.Kind)-slices.Index(kinds, b.Kind),
		cmp.Compare(a.Name, b.Name), cmp.Compare(a.Object, b.Object), cmp.Compare(a.English, b.English))
}
