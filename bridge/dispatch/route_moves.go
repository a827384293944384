package dispatch

import (
	"cmp"
	"slices"
	"strings"

	"smppbridge/bridge/policy"
)

// maxMoves bounds the memory for messages that have ended without a further call. A message that is
// forgotten tries its primary route once more.
const maxMoves = 100_000

// A move holds the routes that a waiting message has left. The names are sorted and separated by
// blanks, so that messages with the same history have equal moves and can share a call.
type move struct {
	failed     string // the routes on which it has failed since its last backoff
	givenUp    bool   // whether its last route gave it up after retries; see rank
	rejectedBy string
	excluded   string // those of rejectedBy that are unusable while the message has a better route
	origin     string // the first route that gave it up; later calls keep this
	detourFrom string // the route whose rejection stands unless another cloud account accepts it at once
}

func listed(names string, r *policy.Route) bool {
	return names != "" && slices.Contains(strings.Fields(names), r.Name)
}

// withRoutes adds route names to a list of a move.
func withRoutes(names string, more ...string) string {
	all := append(strings.Fields(names), more...)
	slices.Sort(all)
	return strings.Join(slices.Compact(all), " ")
}

// after returns the move with the verdict of a retried call.
func (m move) after(c *call, rejected bool) move {
	if rejected {
		m.rejectedBy = withRoutes(m.rejectedBy, c.route.Name)
	}
	if c.excludes {
		m.excluded = withRoutes(m.excluded, c.route.Name)
	}
	if c.detours {
		m.detourFrom = cmp.Or(m.detourFrom, c.route.Name)
	}
	isGivenUp := c.moves && !rejected
	if isGivenUp {
		m.origin = cmp.Or(m.origin, c.route.Name)
	}
	m.givenUp = isGivenUp && m.failed != ""
	return m
}

// isDetour reports whether a call on r was the message's one try at another cloud account.
func (m move) isDetour(r *policy.Route) bool { return m.detourFrom != "" && m.detourFrom != r.Name }

// afterDetour returns the move that leads from r back to the route that has rejected the message.
// A second rejection there ends the message, because r then counts as having rejected it.
func (m move) afterDetour(r *policy.Route) move {
	others := slices.DeleteFunc(strings.Fields(m.rejectedBy), func(name string) bool { return name == m.detourFrom })
	m.rejectedBy = withRoutes(r.Name, others...)
	m.failed = r.Name
	m.detourFrom = ""
	return m
}

// setMove records the move of each message of a call. The caller must hold s.mu.
func (s *routeStates) setMove(c *call, m move) {
	if m == (move{}) {
		for i := range c.members {
			delete(s.moves, c.members[i].Number)
		}
		return
	}
	if len(s.moves) >= maxMoves {
		clear(s.moves)
	}
	for i := range c.members {
		s.moves[c.members[i].Number] = m
	}
}

// forgetMoves clears the move of each message of a call that is not retried.
func (s *routeStates) forgetMoves(c *call) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.setMove(c, move{})
}

// recall tells p what this leader knows of its earlier calls.
func (s *routeStates) recall(p *plannedMessage) {
	if p.Status.Attempt == 0 {
		return
	}
	p.refused = s.wasRefused(&p.Status)
	s.mu.Lock()
	defer s.mu.Unlock()
	p.move = s.moves[p.Number]
}
