package problems

import (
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

// A finding is a problem and the rule that found it.
type finding struct {
	adminapi.Problem
	rule *alerts.Condition
	seen time.Time // time of the last evaluation in which the condition was true
	// hidden is true if another problem is the cause of this one.
	hidden bool

	// These fields matter for a lasting problem.
	failed    time.Time // time of the last failure
	withdrawn bool      // the leader has just removed its record
}

// newFinding returns the finding for an object that meets a condition. The start is zero if it is
// unknown.
func newFinding(r *alerts.Condition, object string, value float64, start time.Time) finding {
	return finding{Problem: r.Problem(object, value, start), rule: r}
}

func (f finding) key() problemKey {
	if f.rule.Separate {
		return problemKey{f.rule.ID(), f.Kind, f.Object}
	}
	return problemKey{f.rule.Name, f.Kind, f.Object}
}
