package quality

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/policy"
	"smppbridge/store"
)

// maxCached is the maximum number of decisions that a Chooser caches.
const maxCached = 10_000

// A Chooser selects a route for each message by following a stored Decision. A Decision gives
// each route a share (a percentage of the traffic). The shares depend on the measured delivery
// quality.
type Chooser struct {
	Store *store.Store

	mu      sync.Mutex
	version uint64             // the cache's Store.RegistryVersion, guarded by mu
	cache   map[Scope]Decision // guarded by mu
}

// Prefer returns the preferred route for a message, or nil if there is no preference. The
// caller should use that route only if it is healthy and has free capacity.
func (c *Chooser) Prefer(routes policy.RouteChoice, t *policy.Template, n store.Number, phone string) *policy.Route {
	if !enabled(routes.Account) {
		return nil
	}
	d := c.decision(Scope{routes.Account.SystemID, t.Code, journal.Carrier(phone, t.Class)})
	candidates := d.candidates(routes)
	point, _ := points(n)
	for i, percent := range weightPercents(candidates) {
		// A route that has not been measured yet has no share in d. Such a route gets traffic
		// according to its configured weight.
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
	return d.substitute(candidates, n)
}

// substitute chooses a route for a message that its assigned route cannot send, for example
// because the template is not approved there. It follows the shares of the candidates. The
// configured weights would give a poor route too much traffic. The result is nil if no
// candidate has a share.
func (d *Decision) substitute(candidates []*policy.Route, n store.Number) (chosen *policy.Route) {
	random, total := rand.New(rand.NewPCG(uint64(n), 0)), 0.0
	for _, r := range candidates {
		if s := d.share(r.Name); s != nil {
			if total += s.Percent; random.Float64()*total < s.Percent {
				chosen = r
			}
		}
	}
	return chosen
}

// candidates returns the routes that compete for a message. Routes with a fixed Percent never
// compete. All candidates have the same priority as the first route with a share in d. If no
// route has a share, the best priority is used.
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
// message number, so Explain can later compute which route was preferred.
func points(n store.Number) (forWeights, forShares float64) {
	bits := rand.NewPCG(uint64(n), uint64(n)).Uint64()
	return float64(uint32(bits)) * 100 / (1 << 32), float64(bits>>32) * 100 / (1 << 32)
}

// routeOf returns the route to which d assigns message n, or "" if d has no shares.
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
	ByShare     = "share"        // The decision assigned the message to this route.
	Substitute  = "substitute"   // The decision preferred another route, but this route was used.
	SecondSMS   = "second_sms"   // Like Substitute, but the message had to avoid the provider of the first SMS.
	NotCompared = "not_compared" // The route was not part of the decision.
)

// A Choice explains why a route was chosen for one attempt to send a message.
type Choice struct {
	At        time.Time `json:"at"`
	Route     string    `json:"route"`
	Why       string    `json:"why"`       // share, substitute, second_sms or not_compared
	Preferred string    `json:"preferred"` // the route to which the decision assigned the message
	Decision  Decision  `json:"decision"`  // the decision in force during the attempt
}

// Explain returns a Choice for each attempt to send a message. It skips an attempt if no
// decision is stored for the time of that attempt.
func Explain(st *store.Store, t journal.Timeline) (choices []Choice, err error) {
	second := slices.ContainsFunc(t.Steps, func(e journal.Event) bool { return e.Why == store.ReasonSecondOf.String() })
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
		case second:
			c.Why = SecondSMS
		}
		choices = append(choices, c)
	}
	return choices, nil
}
