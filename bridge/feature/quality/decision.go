package quality

import (
	"math"
	"slices"
	"time"

	"smppbridge/bridge/policy"
)

const (
	maxStep    = 10.0 // maximum percentage of the traffic that one update moves
	minPercent = 2.0  // percentage of the traffic that a poor route keeps
)

// These are the values of Share.Verdict.
const (
	Better       = "better"
	Equal        = "equal" // The route does not differ significantly from the others.
	DeliversLess = "delivers_less"
	Slower       = "slower"
	FewReports   = "few_reports"
)

// A Scope identifies the messages that one Decision applies to.
type Scope struct {
	Account  string `json:"account"`
	Template string `json:"template"`
	Carrier  string `json:"carrier"`
}

// A Decision divides the messages of a Scope among routes of equal priority.
type Decision struct {
	Scope
	Since   time.Time `json:"since,omitzero"` // when the decision was stored
	Minutes int       `json:"minutes"`        // length of the period that the statistics in Shares cover
	Shares  []Share   `json:"shares"`
}

// A Share holds one route's percentage of the traffic and the route's delivery statistics.
type Share struct {
	Route      string  `json:"route"`
	Percent    float64 `json:"percent"`
	Verdict    string  `json:"verdict"` // better, equal, delivers_less, slower or few_reports
	Delivered  int64   `json:"delivered"`
	Results    int64   `json:"results"`    // number of messages that were delivered or have failed
	Unreported int64   `json:"unreported"` // sent messages without a known outcome
	Seconds    float64 `json:"seconds"`    // mean time until delivery
}

func (s Share) isWorse() bool { return s.Verdict == DeliversLess || s.Verdict == Slower }

// share returns the Share of a route, or nil.
func (d *Decision) share(route string) *Share {
	if i := slices.IndexFunc(d.Shares, func(s Share) bool { return s.Route == route }); i >= 0 {
		return &d.Shares[i]
	}
	return nil
}

// decide computes the next decision from the old decision and the measured results. The result
// has no shares if the traffic need not be divided, for example with a single route. The
// allowed routes must be sorted by priority.
func decide(old Decision, allowed []*policy.Route, results map[string]*series) Decision {
	var routes []*policy.Route
	for _, r := range allowed {
		used := results[r.Name] != nil || old.share(r.Name) != nil
		if used && r.Percent == nil && (len(routes) == 0 || r.Priority == routes[0].Priority) {
			routes = append(routes, r)
		}
	}
	next := Decision{Scope: old.Scope}
	if len(routes) < 2 {
		return next
	}
	next.judge(routes, results)
	weights := weightPercents(routes)
	next.continueFrom(old, weights)
	if moved := next.moveTowards(next.targets(weights)); !moved && len(results) == 0 {
		next.Shares = nil
	}
	return next
}

// judge compares each route with the others, and adds one Share per route to d. It sets all
// fields of the Share except Percent.
func (d *Decision) judge(routes []*policy.Route, results map[string]*series) {
	all := make([]series, len(routes))
	for i, r := range routes {
		if s := results[r.Name]; s != nil {
			all[i] = *s
		}
		d.Shares = append(d.Shares, Share{Route: r.Name, Verdict: Equal})
	}
	window := 0
	for i := range all {
		for j := range all {
			verdict, n := compare(&all[i], &all[j])
			if n == 0 {
				continue
			}
			d.Shares[i].Verdict, window = verdict, max(window, n)
			if !d.Shares[j].isWorse() {
				d.Shares[j].Verdict = Better
			}
		}
	}
	if window == 0 {
		window = periodCount
	}
	d.Minutes = window * int(period/time.Minute)
	for i := range all {
		s, t := &d.Shares[i], sum(all[i][:window])
		s.Delivered, s.Results, s.Unreported, s.Seconds = t.delivered, t.results(), t.unreported, math.Round(t.meanSeconds()*10)/10
		if s.Verdict == Equal && s.Results < max(minResults, s.Unreported) {
			s.Verdict = FewReports
		}
	}
}

func weightPercents(routes []*policy.Route) (percents []float64) {
	total := 0
	for _, r := range routes {
		total += r.Weight
	}
	for _, r := range routes {
		percents = append(percents, 100*float64(r.Weight)/float64(total))
	}
	return percents
}

// continueFrom copies each route's percentage from the old decision, as a starting point. A new
// route's percentage comes from its weight in the policy. The share of a removed route goes to
// the remaining routes, in proportion to their shares.
func (d *Decision) continueFrom(old Decision, weights []float64) {
	var keptWeight, keptPercent float64
	for i, s := range d.Shares {
		if was := old.share(s.Route); was != nil {
			keptWeight, keptPercent = keptWeight+weights[i], keptPercent+was.Percent
		}
	}
	for i := range d.Shares {
		s := &d.Shares[i]
		s.Percent = weights[i]
		if was := old.share(s.Route); was != nil {
			s.Percent = was.Percent * keptWeight / keptPercent
		}
	}
}

// targets returns the percentage that each route should eventually reach. Routes that are
// slower or deliver less lose traffic. That traffic goes only to routes with the verdict
// Better.
func (d *Decision) targets(weights []float64) []float64 {
	targets := slices.Clone(weights)
	var freed, betterWeight float64
	for i, s := range d.Shares {
		if s.isWorse() {
			targets[i] = min(minPercent, weights[i])
			freed += weights[i] - targets[i]
		} else if s.Verdict == Better {
			betterWeight += weights[i]
		}
	}
	// It is possible that no route has the verdict Better. All routes can be equal, or each can
	// be worse than some other route.
	if betterWeight == 0 {
		return weights
	}
	for i, s := range d.Shares {
		if s.Verdict == Better {
			targets[i] += freed * weights[i] / betterWeight
		}
	}
	return targets
}

// moveTowards brings the shares closer to the targets. It moves at most maxStep percent of the
// traffic, and reports whether any traffic moved.
func (d *Decision) moveTowards(targets []float64) bool {
	distance := 0.0
	for i, s := range d.Shares {
		distance += max(targets[i]-s.Percent, 0)
	}
	remaining := 1 - maxStep/max(distance, maxStep)
	for i := range d.Shares {
		s := &d.Shares[i]
		s.Percent = math.Round((targets[i]+(s.Percent-targets[i])*remaining)*1e6) / 1e6
	}
	return distance > 1e-3 // A smaller distance is a rounding error.
}
