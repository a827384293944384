package policy

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"smppbridge/bridge/provider/counterpart"
	"smppbridge/configs"
	"smppbridge/store"
)

// A Route is a way to send messages: one SMS API account or message centre. It can be
// restricted to certain templates and SMS signatures (sender names).
type Route struct {
	configs.Route
	templates, signatures map[string]bool   // allowed by the policy on this route (nil = all)
	missing               *Missing          // templates and signatures that the provider account lacks, or nil
	ownSignature          map[string]string // by template, if it has a provider-specific SMS signature
	queueOwners           []string          // see Policy.findQueueOwners
}

// HasQueries reports whether the route's provider can be asked about an earlier call.
func (r *Route) HasQueries() bool { return r.Kind != configs.KindSMPP }

// newRoute compiles a route of the policy.
func newRoute(c *configs.Route) *Route {
	return &Route{Route: *c, templates: setOf(c.Templates), signatures: setOf(c.Signatures)}
}

// useCounterparts limits the route to the templates that its provider can send. Some providers
// need their own version of each template, called a counterpart.
func (r *Route) useCounterparts(doc *configs.Policy) {
	usable, ownSignature := map[string]bool{}, map[string]string{}
	for i := range doc.Templates {
		t := &doc.Templates[i]
		c := t.Counterpart(r.Kind)
		if c == nil { // This provider can use all templates as they are.
			return
		}
		if (r.templates == nil || r.templates[t.Code]) && counterpart.Usable(doc, r.Kind, t) {
			usable[t.Code] = true
			if c.Signature != "" {
				ownSignature[t.Code] = c.Signature
			}
		}
	}
	r.templates, r.ownSignature = usable, ownSignature
}

// setOf returns names as a set; nil if there are none.
func setOf(names []string) map[string]bool {
	if len(names) == 0 {
		return nil
	}
	set := make(map[string]bool, len(names))
	for _, name := range names {
		set[name] = true
	}
	return set
}

// TakesTexts reports whether the route sends the submitted text directly, without a template.
func (r *Route) TakesTexts() bool { return counterpart.SendsOnlyText(r.Kind) }

// The method "offers" reports whether the policy allows the given template and SMS signature on
// the route.
func (r *Route) offers(code, sign string) bool {
	return (r.templates == nil || r.templates[code]) && (r.signatures == nil || r.signatures[sign])
}

// has reports whether the route can send a template with a signature. The policy must allow
// both, and the provider account must have both.
func (r *Route) has(code, sign string) bool {
	template, signature, offered := r.Lacks(code, sign)
	return offered && template == "" && signature == ""
}

// Reaches reports whether the route can send template t to the phone number of message m.
func (r *Route) Reaches(a *Account, t *Template, m *store.Message) bool {
	// If it is unclear which country the number belongs to, only Alibaba Cloud's Dysmsapi may
	// be used.
	if r.Kind != configs.KindDysmsapi && countryInDoubt(a, t, m) {
		return false
	}
	return !counterpart.DependsOnNumber(&r.Route) || counterpart.Reaches(&r.Route, &t.Template, a.InternationalNumber(m))
}

// routesOf returns the routes that an ESME account may use. By default, these are all routes
// without the option only_named. The account can list its own routes instead. The result is
// sorted by ascending priority value, then by position in the policy.
func (p *Policy) routesOf(c *configs.Account, doc *configs.Policy) []*Route {
	if c.DryRun {
		return []*Route{p.dryRoute}
	}
	var list []*Route
	for i := range doc.Routes {
		if r := p.Routes[doc.Routes[i].Name]; r.Serves(c) {
			list = append(list, r)
		}
	}
	slices.SortStableFunc(list, func(a, b *Route) int { return cmp.Compare(a.Priority, b.Priority) })
	return list[:min(len(list), configs.MaxRoutes)]
}

// A RouteChoice holds the routes and sending hours that a message may use. Messages with equal
// RouteChoices become sendable at the same time.
type RouteChoice struct {
	Account  *Account
	routes   uint64 // bit i stands for Account.AllowedRoutes[i]
	hours    configs.Hours
	paused   bool // whether the template or the phone number prefix is paused, or the opt-outs cannot be read
	budgeted bool // whether an exhausted budget stops the message
}

// MustWait reports whether the message must wait even though a route is available. A message
// waits while its template or phone number prefix is paused. It also waits outside the sending
// hours, and while the ESME account's budget is spent.
func (w RouteChoice) MustWait(now time.Time) bool {
	return w.paused || w.hours.Wait(now) > 0 || w.OverBudget(now)
}

// routesFor returns the routes that the ESME account can use for a message. A route must be
// allowed by the policy, and its provider must have the template and signature. The result
// "offered" is true if at least one route meets the first condition.
func (a *Account) routesFor(t *Template, m *store.Message) (w RouteChoice, offered bool) {
	w = RouteChoice{Account: a, hours: t.hours, budgeted: a.budgetStops(t)}
	for i, r := range a.AllowedRoutes {
		if !r.offers(t.Code, m.SignName) || !r.Reaches(a, t, m) {
			continue
		}
		offered = true
		if r.missing == nil || r.has(t.Code, m.SignName) {
			w.routes |= 1 << i
		}
	}
	return w, offered
}

// MainRoute returns the route that gets the largest share of such messages while all routes are healthy,
// or nil if there is none. Weights are ignored, so the first route of a priority stands for all of them.
func (a *Account) MainRoute(t *Template, m *store.Message) *Route {
	choice, _ := a.routesFor(t, m)
	var preferred, largest *Route // without and with a percentage
	rest := 100
	for r := range choice.All() {
		if r.Percent == nil {
			preferred = cmp.Or(preferred, r)
			continue
		}
		rest -= *r.Percent
		if largest == nil || *r.Percent > *largest.Percent {
			largest = r
		}
	}
	if largest != nil && *largest.Percent > rest {
		return largest
	}
	return cmp.Or(preferred, largest)
}

// All yields the routes by ascending priority value, so the preferred routes come first.
func (w RouteChoice) All() iter.Seq[*Route] {
	return func(yield func(*Route) bool) {
		for i, r := range w.Account.AllowedRoutes {
			if w.routes&(1<<i) != 0 && !yield(r) {
				return
			}
		}
	}
}

// Empty reports whether w contains no route.
func (w RouteChoice) Empty() bool { return w.routes == 0 }

// withoutCompany removes the routes of a provider. An empty name removes nothing.
func (w RouteChoice) withoutCompany(name string) RouteChoice {
	for i, r := range w.Account.AllowedRoutes {
		if name != "" && r.Company() == name {
			w.routes &^= 1 << i
		}
	}
	return w
}

// MayUseRoute reports whether the account may use the route with this name.
func (a *Account) MayUseRoute(name string) bool {
	return slices.ContainsFunc(a.AllowedRoutes, func(r *Route) bool { return r.Name == name })
}

// Includes reports whether w contains the named route.
func (w RouteChoice) Includes(name string) bool {
	for r := range w.All() {
		if r.Name == name {
			return true
		}
	}
	return false
}

// newDryRoute makes the route for accounts with dry_run. Nothing is sent on it.
func newDryRoute() *Route {
	return newRoute(&configs.Route{
		Name: configs.RouteDryRun, Kind: configs.RouteDryRun, Account: configs.RouteDryRun,
		QPS: 10_000, Workers: 64, Weight: 1, Timeout: configs.Duration(5 * time.Second),
	})
}
