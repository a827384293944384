package dispatch

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/store"
)

// The search for a message to probe a half-open route with. It may become late or uncertain, so the least important one
// is taken.
const (
	probeReads    = 64               // messages of one backlog that are read
	probeBacklogs = 32               // backlogs of one lane in a search
	probePatience = 10 * time.Second // for so long after the circuit became half-open, an urgent message that has another route is not taken
)

// planProbes adds a call with one message for each half-open route that has no probe under way.
func (pl *planner) planProbes(dr *draft) error {
	for _, name := range slices.Sorted(maps.Keys(dr.policy.Routes)) {
		r := dr.policy.Routes[name]
		if !pl.routes.wantsProbe(r, dr.now) {
			continue
		}
		p, err := pl.probeCandidate(dr, r)
		if err != nil {
			return err
		}
		if p == nil {
			continue
		}
		dr.seen[p.Number] = true
		c := newCall(p, r)
		c.probe = true
		pl.add(dr, c)
		dr.served[slices.Index(Lanes[:], p.from.lane)]++
	}
	return nil
}

// wantsProbe reports whether a route is half-open, has no probe under way, and has room for one.
func (s *routeStates) wantsProbe(r *policy.Route, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.get(r)
	return x.circuit.wantsProbe() && !x.paused && x.room(r, now) > 0
}

// probeCandidate returns the message to probe a route with, or nil if there is none. It prefers a message of a
// class with batches, then any that is not urgent. An urgent one, such as a one-time code, comes last, and not at
// all for some time if it has another route.
//
// If only refused messages wait, one of them is retried in place of a probe, or they would wait for ever. Another
// refusal of it does not count against the route.
func (pl *planner) probeCandidate(dr *draft, r *policy.Route) (*plannedMessage, error) {
	var second, retry *plannedMessage
	turn := pl.routes.searchTurn(r)
	for i := len(Lanes) - 1; i >= 0; i-- {
		for _, q := range dr.using(i, r, turn) {
			items, _, err := pl.node.Store.DueOf(q.lane, q.name, q.waitsFor(r), dr.now.UnixMilli(), probeReads)
			if err != nil {
				return nil, err
			}
			for j := range items {
				p, _, ok := examine(pl.current, dr.policy, &items[j], dr.now)
				if !ok || dr.seen[p.Number] || !p.routes.Includes(r.Name) || p.routes.MustWait(dr.now) {
					continue
				}
				p.from, p.refused = q, pl.routes.wasRefused(&p.Status)
				switch urgent := q.lane == store.ActionUrgent; {
				case p.refused:
					if retry == nil && pl.routes.mayProbe(&p, r) {
						retry = &p
					}
				case !urgent && p.batchSize() > 1:
					return &p, nil
				case second == nil && (!urgent || pl.routes.mayProbe(&p, r)):
					second = &p
				}
			}
		}
	}
	return cmp.Or(second, retry), nil
}

// searchTurn returns how many searches for a probe of r there were. Each search begins with the backlogs after
// those of the one before, so a message is found in whichever backlog it is.
func (s *routeStates) searchTurn(r *policy.Route) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.get(r)
	x.searches++
	return x.searches - 1
}

// using returns the backlogs of a lane whose accounts may use a route, at most as many as one search reads.
func (dr *draft) using(lane int, r *policy.Route, turn int) []*backlog {
	var list []*backlog
	for _, q := range dr.lanes[lane].backlogs {
		if acct := dr.policy.Accounts[q.name]; acct != nil && slices.Contains(acct.AllowedRoutes, r) {
			list = append(list, q)
		}
	}
	if len(list) <= probeBacklogs {
		return list
	}
	first := turn * probeBacklogs % len(list)
	return slices.Concat(list[first:], list[:first])[:probeBacklogs]
}

// waitsFor returns the place from which to read for messages that may go by a route.
func (q *backlog) waitsFor(r *policy.Route) store.DueCursor {
	first, found := q.readTo, false // messages after readTo were not read yet
	consider := func(w group, at store.DueCursor) {
		if w.Includes(r.Name) && (!found || less(at, first)) {
			first, found = at, true
		}
	}
	for w, at := range q.waiting {
		consider(w, at)
	}
	for i := range q.sources {
		if s := &q.sources[i]; s.routes != nil {
			consider(*s.routes, s.at)
		}
	}
	return first
}

// mayProbe reports whether an urgent or refused message may try a half-open route: it has no route with a closed
// circuit, or the circuit has been half-open for long because no other message was found.
func (s *routeStates) mayProbe(p *plannedMessage, r *policy.Route) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.paced(s.get(r), p.group()) {
		return false
	}
	for _, x := range s.healthy(p.group(), nil) {
		return !x.usable() || s.node.Steady().Sub(s.get(r).circuit.since) >= probePatience
	}
	return true
}
