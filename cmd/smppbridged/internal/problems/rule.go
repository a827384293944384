package problems

import (
	"cmp"
	"slices"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
)

// metricRules are the catalogue's conditions on metrics. Their witnesses raise no problem.
var metricRules, witnesses = func() (rules, witnesses []*alerts.Condition) {
	for _, a := range alerts.All() {
		for _, r := range a.Conditions {
			if r.Value.Metric != "" {
				rules = append(rules, r)
			}
			for _, w := range r.Witnesses() {
				if !slices.ContainsFunc(witnesses, func(known *alerts.Condition) bool { return known.ID() == w.ID() }) {
					witnesses = append(witnesses, w)
				}
			}
		}
	}
	return rules, witnesses
}()

var sampledRules = slices.Concat(metricRules, witnesses)

// ruleByID returns the condition of a stored problem, or nil if only another release knows it.
func ruleByID(id string) *alerts.Condition {
	for _, r := range metricRules {
		if r.ID() == id {
			return r
		}
		if r.Afterwards != nil && r.Afterwards.ID() == id {
			return r.Afterwards
		}
	}
	return nil
}

// A finding is what one rule says about one object. The findings of an alert's rules make one problem.
type finding struct {
	adminapi.Problem
	id   findingID
	rule *alerts.Condition // that of the id, or its warning Partly
	seen time.Time         // time of the last evaluation in which the condition was true
	// hidden is true if another problem is the cause of this one.
	hidden bool
	// raised is true once the finding has been neither pending nor hidden.
	raised bool

	// These fields matter for a lasting problem.
	failed    time.Time // time of the last failure, or an estimate
	attempted time.Time // the latest time that the streak's LastFailure has shown
	searched  time.Time // when the journal was last searched for deliveries
	withdrawn bool      // the leader has just removed its record
}

type findingID struct {
	rule   *alerts.Condition
	object string
}

// newFinding returns the finding for an object that meets a condition. The start is zero if it is
// unknown.
func newFinding(r *alerts.Condition, object string, value float64, start time.Time) finding {
	return finding{Problem: r.Problem(object, value, start), id: findingID{r, object}, rule: r}
}

func (f finding) isOpen() bool { return f.RecoveredAt.IsZero() }

type problemKey struct{ name, kind, object string }

// key returns the problem that f belongs to.
func (f finding) key() problemKey {
	key := problemKey{f.rule.Name, f.Kind, f.Object}
	if f.rule.Separate {
		key.name = f.rule.ID()
	}
	if f.rule.Label != "" {
		key.object = ""
	}
	return key
}

// byProblem groups findings. In each group, the one that describes the problem is the first.
func byProblem(findings map[findingID]finding) map[problemKey][]finding {
	groups := map[problemKey][]finding{}
	for _, f := range findings {
		groups[f.key()] = append(groups[f.key()], f)
	}
	for _, group := range groups {
		slices.SortFunc(group, func(a, b finding) int {
			return cmp.Or(
				a.RecoveredAt.Compare(b.RecoveredAt), cmp.Compare(a.Severity, b.Severity), falseFirst(a.Pending, b.Pending),
				b.Extent-a.Extent, b.seen.Compare(a.seen), a.position()-b.position(), cmp.Compare(a.Object, b.Object))
		})
	}
	return groups
}

func (f finding) position() int { return slices.Index(f.id.rule.Conditions, f.id.rule) }

func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}
