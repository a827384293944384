package quality

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/store"
	"smppbridge/store/journal"
)

// maxCached is the maximum number of decisions in a Chooser.
const maxCached = 10_000

// A Chooser applies the decisions in its Store to messages.
type Chooser struct {
	Store *store.Store

	mu      sync.Mutex
	version uint64             // guarded by mu; registry version of the cache
	cache   map[Scope]Decision // guarded by mu
}

// Prefer returns the route that a message should use if that route is healthy and has room. It
// returns nil if there is no preference.
func (c *Chooser) Prefer(routes policy.RouteChoice, t *policy.Template, n store.Number, phone string) *policy.Route {
	if !enabled(routes.Account) {
		return nil
	}
	d := c.decision(Scope{routes.Account.SystemID, t.Code, journal.Carrier(phone, t.Class)})
	candidates := d.candidates(routes)
	point, _ := points(n)
	for i, percent := range weightPercents(candidates) {
		// A route that is not measured yet gets the share of its weight.
		if d.share(candidates[i].Name) == nil {
			if point -= percent; point < 0 {
				return candidates[i]
			}
		}
	}
	name := d.routeOf(n)
	if i := slices.IndexFunc(candidates, func(r *policy.Route) bool { return r.Name == name }); i >= 0 {
		return candidates[i]
	}
	return nil
}

// candidates returns a message's routes that have the same priority as the routes of d. If the
// message can use no route of d, it returns the routes with the lowest priority value.
func (d *Decision) candidates(routes policy.RouteChoice) []*policy.Route {
	list := slices.DeleteFunc(slices.Collect(routes.All()), func(r *policy.Route) bool { return r.Percent != nil })
	if len(list) == 0 {
		return nil
	}
	measured := slices.IndexFunc(list, func(r *policy.Route) bool { return d.share(r.Name) != nil })
	priority := list[max(measured, 0)].Priority
	return slices.DeleteFunc(list, func(r *policy.Route) bool { return r.Priority != priority })
}

func (c *Chooser) decision(s Scope) Decision {
	c.mu.Lock()
	defer c.mu.Unlock()
	if v := c.Store.RegistryVersion(); c.cache == nil || v != c.version || len(c.cache) >= maxCached {
		c.version, c.cache = v, map[Scope]Decision{}
	}
	d, ok := c.cache[s]
	if !ok {
		d = current(c.Store, s)
		c.cache[s] = d
	}
	return d
}

// points returns two independent pseudo-random values from 0 to 100. They depend only on the
// message number, so Explain can repeat the choice.
func points(n store.Number) (forWeights, forShares float64) {
	bits := rand.NewPCG(uint64(n), uint64(n)).Uint64()
	return float64(uint32(bits)) * 100 / (1 << 32), float64(bits>>32) * 100 / (1 << 32)
}

// routeOf returns the route whose share includes message n, or "" if d has no shares.
func (d *Decision) routeOf(n store.Number) (route string) {
	_, point := points(n)
	for _, s := range d.Shares {
		if route, point = s.Route, point-s.Percent; point < 0 {
			break
		}
	}
	return route
}

// These are the values of Choice.Why.
const (
	ByShare     = "share"        // the message was in the route's share
	Substitute  = "substitute"   // the message was in the share of another route
	NotCompared = "not_compared" // the route was not part of the decision
)

// A Choice explains the route of one call.
type Choice struct {
	At        time.Time `json:"at"`
	Route     string    `json:"route"`
	Why       string    `json:"why"`       // share, substitute or not_compared
	Preferred string    `json:"preferred"` // the route whose share included the message
	Decision  Decision  `json:"decision"`  // the decision that was in force at the time of the call
}

// Explain returns a Choice for each call of a message that was made under a stored decision.
func Explain(st *store.Store, t journal.Timeline) (choices []Choice, err error) {
	for _, e := range t.Steps {
		if e.Step != store.StepCall.String() {
			continue
		}
		d, err := decisionAt(st, Scope{t.Account, t.Template, t.Carrier}, e.At)
		if err != nil {
			return nil, err
		}
		c := Choice{At: e.At, Route: e.Route, Why: Substitute, Preferred: d.routeOf(t.Number), Decision: d}
		switch {
		case len(d.Shares) == 0:
			continue
		case c.Route == c.Preferred:
			c.Why = ByShare
		case d.share(c.Route) == nil:
			c.Why = NotCompared
		}
		choices = append(choices, c)
	}
	return choices, nil
}
