package simulation

import (
	"cmp"
	"slices"
	"time"
)

// This file tells what a fault of the nodes excuses. It concerns only its victims, and the other
// nodes only while they have no leader.

const (
	commitWithin   = 400 * ms // undisturbed nodes need no longer for a commit and a connection
	electionWithin = 6 * sec  // several split votes
	stepDownWithin = 3 * sec  // a stopping leader goes on for so long while it looks for a successor
	firstChecks    = 5 * sec  // a restarted leader tries its keys for 2 s, and looks for signs of an old copy for 3 s
)

// In these faults, the victim's process ends, or runs without contact to other nodes.
var (
	exits      = []feature{kills, restarts, newMember, blackout}
	isolations = []feature{freezes, cuts}
	absences   = slices.Concat(exits, isolations)
)

func (f *fault) hits(node string) bool   { return slices.Contains(f.victims, node) }
func (f *fault) is(kinds []feature) bool { return slices.Contains(kinds, f.kind) }

// suffers reports whether the node is the victim of such a fault in the period.
func (j *judge) suffers(node string, kinds []feature, period span) bool {
	return slices.ContainsFunc(j.faults, func(f *fault) bool { return f.hits(node) && f.is(kinds) && f.overlaps(period) })
}

// findLeaderless returns the periods in which faults have left the cluster without a sound leader.
func (j *judge) findLeaderless() (list spans) {
	var led spans
	for _, t := range j.terms {
		led = append(led, t.span)
	}
	for _, f := range j.faults {
		switch f.kind {
		case outages:
			continue
		case blackout, transfers:
			list = append(list, f.span)
			continue
		}
		for _, election := range led.gaps(f.span) {
			list = append(list, span{election.from, min(election.to, election.from+electionWithin)})
		}
		for _, t := range j.terms {
			handsOver := f.contains(at(t.to))
			if f.hits(t.node) && f.overlaps(t.span) {
				list = append(list, span{max(f.from, t.from), min(f.to, t.to)})
			} else if handsOver && f.kind == apiCut { // The leader first awaits its calls.
				list = append(list, span{t.to - callTimeout - commitWithin, t.to})
			} else if handsOver {
				list = append(list, span{t.to - commitWithin, t.to})
			}
		}
	}
	return list
}

// mayAwaitChecks returns the periods in which a leader that is younger than the message can have
// waited in vain for the answers to its first queries.
func (j *judge) mayAwaitChecks(m *message) (list spans) {
	for _, t := range j.terms {
		checks := span{t.from, t.from + firstChecks}
		unanswered := func(q query) bool { return q.node == t.node && !q.answered && checks.contains(at(q.at)) }
		isYounger := m.submitted() < t.from && j.suffers(t.node, exits, span{m.submitted(), t.from})
		if isYounger && slices.ContainsFunc(j.queries, unanswered) {
			list = append(list, checks)
		}
	}
	return list
}

// mayLag reports whether the node can have had an old state or slow commits in the period.
func (j *judge) mayLag(node string, period span) bool {
	isVictim := slices.ContainsFunc(j.faults, func(f *fault) bool { return f.hits(node) && f.overlaps(period) })
	return isVictim || j.leaderless.overlap(period)
}

// A fall is the end of a leader by its exit or isolation. Only then can a committed call stay
// unmade, or its answer be forgotten (promise 3, the first limit).
type fall struct {
	span  // when the leader can have begun such calls
	fault *fault
}

func (j *judge) findFalls() (list []fall) {
	for _, f := range j.faults {
		for _, t := range j.terms {
			if f.is(absences) && f.hits(t.node) && f.contains(at(t.to)) {
				end := t.to
				if f.kind == blackout { // The term's record ends with the stop, but no node takes over.
					end = min(end+stepDownWithin, f.to)
				}
				list = append(list, fall{span{max(f.from-commitWithin, t.from-commitWithin), end}, f})
			}
		}
	}
	return list
}

func (j *judge) fallsIn(period span) []fall {
	return filter(j.falls, func(f fall) bool { return f.overlaps(period) })
}

// mayLoseAnswer reports whether the call's node can have failed to commit the answer in time.
func (j *judge) mayLoseAnswer(c *call) bool {
	return j.suffers(c.node, absences, span{c.at, c.ended + commitWithin})
}

// mayForget reports whether the fallen leader can have failed to tell the next one about its calls:
// it has exited, was unreachable for about resend_after, or has caught up by a snapshot.
func (j *judge) mayForget(m *message, f fall) bool {
	return f.fault.is(exits) || f.fault.length() > j.classOf(m).resendAfter-sec || j.has(shortLog)
}

// callLag returns how long before its arrival a call can have been decided. The manual allows 3 s.
func (j *judge) callLag(c *call) time.Duration {
	slows := func(f *fault) bool {
		return (f.hits(c.node) || f.kind == transfers) && f.overlaps(span{c.at - 3*sec, c.at})
	}
	if slices.ContainsFunc(j.faults, slows) {
		return 3 * sec
	}
	return commitWithin
}

// committedBy returns the latest moment at which a request can have taken effect.
func (j *judge) committedBy(x *exchange) moment {
	by := x.sent + commitWithin
	if j.mayLag(x.node, span{x.sent, by}) {
		for _, f := range j.faults {
			if f.kind != outages && f.overlaps(span{x.sent, by}) {
				by = max(by, f.to)
			}
		}
	}
	return min(by, cmp.Or(x.answered, never))
}

// recordedBy returns by when a push has taken effect. If the cluster is slow, the provider gets its answer
// once the push is on the nodes' disks (callback.spool). The push then waits for a leader.
func (j *judge) recordedBy(p *push) moment {
	if p.taken == 0 {
		return never
	}
	if j.leaderless.overlap(span{p.taken - commitWithin, p.taken + commitWithin}) {
		return deadline(p.taken, j.leaderless)
	}
	return p.taken + sec
}
