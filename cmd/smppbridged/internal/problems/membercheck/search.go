package membercheck

import (
	"slices"
	"time"
)

// searchLasts is how long a Search is valid after its last handover.
const searchLasts = time.Hour

// A Search is the cluster's search for a leader that can send. Only a real send shows whether a
// member can, so the members get the leadership in turn. They pass the Search on in their reports.
// Its slices are shared, and never modified.
type Search struct {
	Revision int       // the highest one is the current Search
	At       time.Time // the last handover, by the cluster's clock
	Route    string    // the route that caused it

	// GaveUp lists the members that have handed over. They get no second turn.
	GaveUp []string
	// Failed lists those since the last accepted call. The leadership returns to the first one.
	Failed []string
	// Cleared lists the members that were refused like all the others.
	Cleared []string
}

// validAt returns s, or an empty Search if s is too old.
func (s Search) validAt(now time.Time) Search {
	if now.Sub(s.At).Abs() >= searchLasts {
		return Search{Revision: s.Revision}
	}
	return s
}

// passedOn returns the Search after the leader has handed over to a member.
func (s Search) passedOn(leader, member, route string, now time.Time) Search {
	next := Search{At: now, Route: route, GaveUp: with(s.GaveUp, leader), Failed: with(s.Failed, leader)}
	if s.beganWith(member) {
		next.Failed, next.Cleared = nil, next.Failed
	}
	return next
}

func (s Search) beganWith(member string) bool { return len(s.Failed) > 0 && s.Failed[0] == member }

// sentBy returns the Search after the provider has accepted a call of the leader.
func (s Search) sentBy(leader string) (next Search, changed bool) {
	changed = len(s.Failed) > 0 || slices.Contains(s.GaveUp, leader)
	s.Failed = nil
	s.GaveUp = slices.DeleteFunc(slices.Clone(s.GaveUp), func(id string) bool { return id == leader })
	return s, changed
}

// refusedToo returns the Search after the leader was refused and has found no successor. That happens
// if the first member is drained or down.
func (s Search) refusedToo(leader string) (next Search, changed bool) {
	changed = len(s.Failed) > 0 && !slices.Contains(s.Failed, leader) && !slices.Equal(s.Cleared, s.Failed)
	s.Cleared = s.Failed
	return s, changed
}

// successors returns those of the fit members that may get the leadership, the best one first.
func (s Search) successors(fit []string) []string {
	list := slices.DeleteFunc(slices.Clone(fit), func(id string) bool { return slices.Contains(s.GaveUp, id) })
	if i := slices.IndexFunc(fit, s.beganWith); i >= 0 {
		list = append(list, fit[i])
	}
	return list
}

func with(list []string, id string) []string {
	if slices.Contains(list, id) {
		return list
	}
	return append(slices.Clone(list), id)
}

func (m *Monitor) currentSearch() Search {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.search
}

// revise makes s the current Search.
func (m *Monitor) revise(s Search) {
	s.Revision = m.currentSearch().Revision + 1
	m.adopt(s)
}

// adopt takes a Search if it is newer than this node's.
func (m *Monitor) adopt(s Search) {
	defer m.publishFaults()
	m.mu.Lock()
	defer m.mu.Unlock()
	if s.Revision <= m.search.Revision {
		return
	}
	m.search = s
	if slices.Contains(s.Cleared, m.Cluster.ID()) {
		m.forgetRefusals()
	}
}
