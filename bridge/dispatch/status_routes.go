package dispatch

import (
	"cmp"
	"slices"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider/fault"
	"smppbridge/bridge/state/scrape"
)

// Routes returns the state of the policy's routes. Only the leader has this state, so ok is
// false on other nodes.
func (d *Dispatcher) Routes() (list []operator.RouteStatus, ok bool) {
	sending := d.leading.Load()
	if sending == nil {
		return nil, false
	}
	states := sending.routes
	states.mu.Lock()
	defer states.mu.Unlock()
	now, steady := d.node.Now(), d.node.Steady()
	list = []operator.RouteStatus{}
	pol := d.policy.Load()
	for name, r := range pol.Routes {
		x := states.get(r)
		s := operator.RouteStatus{
			Name: name, Account: r.Account, Priority: r.Priority, Weight: r.Weight, Percent: r.Percent,
			Circuit: x.circuit.state.String(), Since: now.Add(x.circuit.since.Sub(steady)), Code: x.circuit.code,
			QPS: r.QPS, Rate: x.rate.now(r.QPS, steady), Workers: r.Workers, Running: x.running,
			Stopped: x.paused, Fault: x.fault, Advice: fault.Advice(x.fault),
			Calls: states.recentCalls(r, pol, d.Paused()), Offline: x.circuit.offline, Tested: x.standing.known(),
		}
		stillRefused := x.standing.mainland > 0 && steady.Sub(x.refusedSince) >= loneRefusalWait
		s.Refused = stillRefused || x.standing.refused(x.circuit.state == circuitClosed)
		if x.circuit.state == circuitOpen || x.circuit.rests(steady) {
			s.Until = now.Add(x.circuit.until.Sub(steady))
		}
		list = append(list, s)
	}
	slices.SortFunc(list, func(a, b operator.RouteStatus) int {
		return cmp.Or(cmp.Compare(a.Priority, b.Priority), cmp.Compare(a.Name, b.Name))
	})
	return list, true
}

// collect exports the state of the routes while this node is the leader.
func (d *Dispatcher) collect(out scrape.Output) {
	circuit := out.Gauge("bridge_route_circuit", "1 for the current state of a route's circuit, 0 for other states. Leader only.", "route", "state")
	rate := out.Gauge("bridge_route_rate", "Calls per second that a route may make now. Leader only.", "route")
	running := out.Gauge("bridge_route_calls", "API calls in flight. Leader only.", "route")
	offline := out.Gauge("bridge_route_disconnected", "1 while a route cannot connect, by the name of the fault. Leader only.", "route", "fault")
	refused := out.Gauge("bridge_route_refused", "1 while the provider refuses the route's account, 0 while it accepts calls. Leader only.", "route")
	stranded := out.Gauge("bridge_stranded_messages",
		"Waiting messages whose account has no usable route. A route is unusable if it is paused or its circuit is not closed. Leader only.")
	routes, ok := d.Routes()
	if !ok {
		return
	}
	for i := range routes {
		r := &routes[i]
		for _, state := range circuitNames {
			circuit(scrape.Bit(r.Circuit == state), r.Name, state)
		}
		if r.Offline {
			offline(1, r.Name, r.Fault)
		}
		if r.Refused {
			refused(1, r.Name)
		} else if r.Tested {
			refused(0, r.Name)
		}
		rate(r.Rate, r.Name)
		running(float64(r.Running), r.Name)
	}
	stranded(float64(d.stranded()))
}

// stranded counts the queued messages of ESME accounts that have no usable route. A route is
// usable if it is not paused and its circuit breaker is closed.
func (d *Dispatcher) stranded() (count int) {
	sending, pol := d.leading.Load(), d.policy.Load()
	if sending == nil {
		return 0
	}
	states := sending.routes
	states.mu.Lock()
	defer states.mu.Unlock()
	for _, lane := range Lanes {
		for _, a := range d.node.Store.DueAccounts(lane) {
			acct := pol.Accounts[a.Account]
			if acct == nil || slices.ContainsFunc(acct.AllowedRoutes, func(r *policy.Route) bool { return states.get(r).usable() }) {
				continue
			}
			count += a.Count
		}
	}
	return count
}
