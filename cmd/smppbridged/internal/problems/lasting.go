package problems

import (
	"slices"
	"strings"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

const (
	lapseAfter   = 24 * time.Hour   // without a failure
	recoveredFor = 10 * time.Minute // how long a lasting problem is listed as recovered
)

// NeedsProof reports whether an alert is about refusals, which also stop when nobody tries. Only an
// entry in Problems.Recovered shows that its cause is over.
func NeedsProof(alert string) bool {
	switch strings.TrimPrefix(alert, "Smppbridge") {
	case "RouteStopped", "TemplateBlocked", "AccountRefused", "LoginsFail", "MessagesFail":
		return true
	}
	return false
}

// lasts reports whether f stays listed after its condition has become false.
func (f finding) lasts() bool {
	return NeedsProof(f.Name) && f.rule.serious && !f.Pending || f.rule == refusedEarlier
}

// witnesses returns the rules whose readings decide when a problem of r ends.
func (r *rule) witnesses() []*rule {
	switch {
	case r.streak != nil:
		return []*rule{r.streak.lastFailure, r.streak.lastSuccess}
	case r.over == accountAccepted:
		return []*rule{accountAccepted, routeSends}
	case r.over != nil:
		return []*rule{r.over}
	}
	return nil
}

// inPolicy reports whether the route or template of f still exists. It is true for other objects.
func inPolicy(f finding, p *configs.Policy) bool {
	switch {
	case p == nil:
	case f.Kind == adminapi.KindRoute:
		return slices.ContainsFunc(p.Routes, func(r configs.Route) bool { return r.Name == f.Object })
	case f.Kind == adminapi.KindTemplate:
		return slices.ContainsFunc(p.Templates, func(t configs.Template) bool { return t.Code == f.Object })
	}
	return true
}

// outlast returns what becomes of a lasting problem if its condition is false now.
func (e evidence) outlast(f finding, now time.Time) (_ finding, listed bool) {
	if !f.RecoveredAt.IsZero() {
		return f, now.Sub(f.RecoveredAt).Abs() < max(f.rule.keep, recoveredFor)
	}
	over := f.rule.over != nil && e.isOver(f)
	if s := f.rule.streak; s != nil {
		failure, success := e.latest(s.lastFailure, f.Object), e.latest(s.lastSuccess, f.Object)
		f.failed = later(f.failed, failure)
		over = success.After(f.Since) && !success.Before(failure)
	}
	switch {
	case over && f.rule.afterwards == nil:
		f.RecoveredAt = now
		return f, true
	case over && now.Sub(f.seen) >= f.rule.keep:
		warning := f.rule.afterwards.found(f.Object, f.Value, f.Since)
		warning.failed = f.failed
		return warning, true
	case f.withdrawn:
		return f, false
	}
	// A route that sends has refused only some messages, such as those abroad.
	mayLapse := f.Kind != adminapi.KindRoute || len(routeSends.combine(e.of(routeSends, f.Object), e.nodes)) > 0
	return f, !mayLapse || now.Sub(f.failed) < lapseAfter
}

// latest returns the latest of the Unix times that the nodes have read for a rule.
func (e evidence) latest(r *rule, object string) (at time.Time) {
	for _, x := range e.of(r, object) {
		at = later(at, time.UnixMilli(int64(1000*x.Value)))
	}
	return at
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
