package dispatch

// smallBatch is the largest batch that is not worth an extra call.
const smallBatch = 10

// splitReference reduces a batch to its first message if the route has accepted no call lately. The other members,
// whose places in q.ready are in taken, go in the next call. If the API refuses that one, package outcome needs an
// accepted call of the same time to resolve it quickly.
func (pl *planner) splitReference(c *call, q *backlog, taken []int) {
	class := &c.members[0].template.ClassRules
	if len(c.members) <= smallBatch || !class.ResendsRefusedBatch() || !pl.results.RequestReference(c.route.Name) {
		return
	}
	c.members = c.members[:1]
	for _, at := range taken[1:] {
		q.ready[at].state = notTried
	}
}
