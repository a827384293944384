package simulation

import "slices"

// This file has the rules of "A leader whose sends fail" in cluster/README.md.

// handoverWithin covers 2 s of failures, the tries of the voters and of the leader, and its last calls.
const handoverWithin = 12 * sec

func (j *judge) apiCuts() []*fault {
	return filter(j.faults, func(f *fault) bool { return f.kind == apiCut })
}

// checkHandovers checks that a leader which is cut off from the API hands over in time, and only once.
func (j *judge) checkHandovers() {
	for _, f := range j.apiCuts() {
		terms := filter(j.terms, func(t *term) bool { return t.overlaps(f.span) })
		first := terms[0]
		usesTencent := slices.ContainsFunc(j.callsIn(first, tencentRoute), func(c *call) bool { return c.answer == answerOK })
		if by := j.stuckAt(first, f) + handoverWithin; !usesTencent && by < min(first.to, f.to-sec) {
			j.errorf("%s since %v, but has not handed over until %v", f.what, f.from, by)
		}
		if len(terms) > 2 {
			j.errorf("%s since %v, and the leader changes %d times", f.what, f.from, len(terms)-1)
		}
	}
}

// stuckAt returns by when a notice has failed on each of its routes, or never. All accounts have the same
// routes for notices.
func (j *judge) stuckAt(t *term, cut *fault) (by moment) {
	for _, route := range j.routesFor(&message{class: notice}) {
		lost := filter(j.callsIn(t, route), func(c *call) bool {
			return c.at > cut.from+slowestAnswer && c.members[0].class == notice
		})
		if len(lost) == 0 {
			return never
		}
		by = max(by, lost[0].ended)
	}
	return by
}

// successorSends reports whether a new leader has sent on the main route during the cut.
func (j *judge) successorSends(cut *fault) bool {
	return slices.ContainsFunc(j.terms, func(t *term) bool {
		accepted := func(c *call) bool { return c.answer == answerOK && c.at < cut.to }
		return t.from > cut.from && slices.ContainsFunc(j.callsIn(t, mainRoute), accepted)
	})
}
