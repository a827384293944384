package dispatch

import (
	"cmp"
	"slices"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// Lanes lists the priority levels (lanes) for sending, highest first. Priorities ensure that
// bulk notices do not delay one-time codes. To prevent starvation, a lower lane with due
// messages gets at least an eighth of the API calls. Within a lane, the accounts take turns
// with one call each. The last lane has the copies of an operator's resend.
var Lanes = [...]store.Action{store.ActionUrgent, store.ActionPrefer, store.ActionSend, store.ActionCopy}

// A lower lane gets at least 1/laneShare of the calls.
const laneShare = 8

// fairShare divides the API calls among lanes and accounts. Calls are planned in rounds, and
// this state is kept from one round to the next.
type fairShare struct {
	// The field "owed" holds each lane's deficit. The deficit is the number of calls that the
	// lane should still get, multiplied by laneShare. Calls for other lanes increase the
	// deficit. The lane's own calls reduce it.
	owed     [len(Lanes)]int
	backlogs [len(Lanes)]map[string]*backlog
	turn     uint64 // counter that increases each time a backlog is served
}

// A laneQueue holds the backlogs of one lane. A backlog is one account's due messages in that
// lane. The least recently served backlog is first.
type laneQueue struct {
	backlogs []*backlog
	next     int // index of the backlog whose turn it is
	waiting  int // number of backlogs that may still have sendable messages
}

// prepare queues the backlogs of all accounts that have due messages, and calls startRound on
// each backlog. It skips paused accounts, and copies that wait for their pace.
func (pl *planner) prepare(plan *roundPlan) {
	for i, lane := range Lanes {
		l := &plan.lanes[i]
		if pl.share.backlogs[i] == nil {
			pl.share.backlogs[i] = make(map[string]*backlog)
		}
		for _, a := range pl.node.Store.DueAccounts(lane) {
			if pl.pauses.Has(policy.PauseAccount, a.Account) {
				continue
			}
			q := pl.share.backlogs[i][a.Account]
			if q == nil {
				q = &backlog{
					name: a.Account, lane: lane, counted: pl.node.Steady(),
					waiting: make(map[group]store.DueCursor), passed: make(map[group]int), behind: make(map[lineKey]bool),
					searchedTo: make(map[string]store.DueCursor),
				}
				pl.share.backlogs[i][a.Account] = q
			}
			q.startRound(pl, plan.policy.Accounts[a.Account], plan.now)
			if !q.done {
				l.waiting++
			}
			l.backlogs = append(l.backlogs, q)
		}
		slices.SortStableFunc(l.backlogs, func(a, b *backlog) int { return cmp.Compare(a.lastTurn, b.lastTurn) })
	}
}

// planCalls adds API calls to the plan. It first serves the lower lanes that have received less
// than their share. Otherwise a higher lane could take all workers. It then serves all lanes in
// order of priority.
func (pl *planner) planCalls(plan *roundPlan) error {
	t := &pl.share
	for i := 1; i < len(Lanes); i++ {
		share := min(t.owed[i]/laneShare, max(1, plan.free/laneShare))
		if share <= 0 {
			continue
		}
		if err := pl.serveLane(plan, i, share); err != nil {
			return err
		}
		// A lane saves up no calls while its messages wait for a schedule, their hours, a pause or a circuit.
		if !slices.ContainsFunc(plan.lanes[i].backlogs, func(q *backlog) bool { return pl.mayNeedCalls(plan, q) }) {
			t.owed[i] = 0
		}
	}
	for i := range Lanes {
		if err := pl.serveLane(plan, i, plan.free); err != nil {
			return err
		}
	}
	return nil
}

// serveLane serves the backlogs of a lane in turn. It stops after the given number of calls, or
// when nothing more can be sent.
func (pl *planner) serveLane(plan *roundPlan, lane, maxCount int) error {
	l := &plan.lanes[lane]
	readsBefore := plan.reads
	for left := maxCount; left > 0 && l.waiting > 0 && !plan.full(); {
		// Each lane has its own limit on store reads, so that one lane cannot delay the others.
		if plan.reads-readsBefore >= laneReads {
			plan.more = true
			return nil
		}
		q := l.backlogs[l.next%len(l.backlogs)]
		l.next++
		if q.done {
			continue
		}
		c, err := pl.nextCall(plan, q, 1+(min(left, plan.free-len(plan.calls))-1)/l.waiting)
		if err != nil {
			return err
		}
		if q.done {
			l.waiting--
		}
		if c == nil && q.reads < backlogReads {
			continue
		}
		if c != nil {
			pl.add(plan, c)
			plan.served[lane]++
			left--
		}
		// The backlog has used its turn: it has either produced a call or reached its limit on
		// store reads.
		pl.share.turn++
		q.lastTurn = pl.share.turn
	}
	return nil
}

// add appends a call to the plan and reserves a worker of the call's route.
func (pl *planner) add(plan *roundPlan, c *call) {
	pl.routes.claim(c)
	c.turnBefore = c.members[0].from.lastTurn
	plan.calls = append(plan.calls, c)
	plan.members += len(c.members)
}

// returnTurn undoes the turn of a call that the route's rate has refused. Otherwise the same
// accounts could lose their turns to the rate in every round.
func (plan *roundPlan) returnTurn(c *call) {
	q := c.members[0].from
	q.lastTurn = min(q.lastTurn, c.turnBefore)
	plan.served[slices.Index(Lanes[:], q.lane)]--
}

// countCalls updates the deficits of the lower lanes after a round. served[i] is the number of
// API calls that lane i got.
func (t *fairShare) countCalls(served [len(Lanes)]int) {
	all := 0
	for _, n := range served {
		all += n
	}
	for i := 1; i < len(Lanes); i++ {
		t.owed[i] = min(max(t.owed[i]+all-laneShare*served[i], 0), laneShare*maxRoundCalls)
	}
}

// untilNextDue returns the time until the next message becomes due. The result is at most
// state.IdleScanInterval.
func (pl *planner) untilNextDue(now time.Time) (time.Duration, error) {
	wait := state.IdleScanInterval
	for _, lane := range Lanes {
		ms, has, err := pl.node.Store.NextDue(lane, now.UnixMilli())
		if err != nil {
			return 0, err
		}
		if has {
			wait = min(wait, max(store.FromMillis(ms).Sub(now), time.Millisecond))
		}
	}
	return wait, nil
}
