package dispatch

import (
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/store"
)

const (
	// orderPatience is how long a message that could be sent waits for all the earlier ones of its line together.
	// The delay of the first retry that it meets does not count. Otherwise each outage that lets a backoff grow
	// beyond this time would end in disorder.
	orderPatience = 10 * time.Second

	// These bound the time that one countWaits adds. A longer gap means that the backlog was busy.
	minCountGap = state.IdleScanInterval / 2
	maxCountGap = 3 * state.IdleScanInterval / 2

	maxLines   = 100_000 // bounds the memory for messages that have ended without a call
	maxReviews = 1024    // maximum number of a backlog's skipped messages that are checked per second
)

// lines lists each phone's messages that the planner has read and no provider has taken yet, oldest first.
// An entry can be stale, so the store decides whether it holds up later ones.
type lines struct {
	seed maphash.Seed

	mu    sync.Mutex
	byKey map[lineKey][]place // guarded by mu, as are the places
}

// A lineKey is the hash of a lane, an account and a phone. Unlike their strings, it is cheap to look up,
// and keeps no message in memory.
type lineKey uint64

// A place is one message in a line.
type place struct {
	firstDue store.DueCursor // unlike the due time, a retry does not change it
	behind   store.Number    // the message for which the backlog has skipped it, so that only giveTurn returns to it
	group    *group          // set together with behind
	waited   time.Duration   // since its last call (see countWaits); negative while it waits for the first retry
	metRetry bool            // whether waited has been reduced by a retry's delay
}

func newLines() *lines {
	return &lines{seed: maphash.MakeSeed(), byKey: make(map[lineKey][]place)}
}

// keyOf returns the key of a message that waits to be sent.
func (all *lines) keyOf(it *store.DueItem) lineKey {
	type recipient struct {
		lane           store.Action
		account, phone string
	}
	return lineKey(maphash.Comparable(all.seed, recipient{it.Status.Action, it.Message.Account, provider.BareNumber(it.Message.Phone)}))
}

func (all *lines) set(key lineKey, line []place) {
	if len(line) == 0 {
		delete(all.byKey, key)
		return
	}
	if len(all.byKey) >= maxLines {
		clear(all.byKey)
	}
	all.byKey[key] = line
}

func firstDue(it *store.DueItem) store.DueCursor {
	return store.DueCursor{At: max(it.Status.AcceptedAt, it.Message.SendAt), Number: it.Number}
}

// placeOf returns the index that a message has in its line, or would have.
func placeOf(line []place, it *store.DueItem) (at int, found bool) {
	return slices.BinarySearchFunc(line, firstDue(it), func(e place, c store.DueCursor) int { return compare(e.firstDue, c) })
}

// without removes line[i]. It moves the shorter side, because most messages leave near the head of their line.
func without(line []place, i int) []place {
	if i >= len(line)/2 {
		return slices.Delete(line, i, i+1)
	}
	copy(line[1:], line[:i])
	return line[1:]
}

// waitsInLine reports whether the backlog skips p, because an earlier message goes first.
func (pl *planner) waitsInLine(plan *roundPlan, q *backlog, p *plannedMessage) bool {
	if p.template.Class == configs.ClassOTP || p.routes.MustWait(plan.now) {
		return false
	}
	pl.lines.mu.Lock()
	defer pl.lines.mu.Unlock()
	own, earlier, isOverdue := pl.join(plan, p)
	if earlier == 0 || !pl.hasRoute(p) {
		q.giveTurn(own) // The caller may be reading another group.
		return false
	}
	w := p.group()
	own.behind = earlier
	own.group = &w
	q.behind[p.line] = true
	if isOverdue { // A retry is due after the whole backlog, for which p must not wait.
		q.turns = append(q.turns, earlier)
	}
	pl.newest.notePlanned(p)
	return true
}

// probeWaitsInLine is like waitsInLine for a probe of r.
func (pl *planner) probeWaitsInLine(plan *roundPlan, p *plannedMessage, r *policy.Route) bool {
	if p.template.Class == configs.ClassOTP {
		return false
	}
	pl.lines.mu.Lock()
	defer pl.lines.mu.Unlock()
	_, earlier, _ := pl.join(plan, p)
	return earlier != 0 && pl.routes.probesInOrder(r)
}

// join gives p a place in its phone's line, and returns the message that goes first, or 0. The result isOverdue is true
// if that message is due, but this round has not read it. The caller must hold lines.mu.
func (pl *planner) join(plan *roundPlan, p *plannedMessage) (own *place, earlier store.Number, isOverdue bool) {
	p.line = pl.lines.keyOf(&p.DueItem)
	line := pl.lines.byKey[p.line]
	at, found := placeOf(line, &p.DueItem)
	if !found {
		line = slices.Insert(line, at, place{firstDue: firstDue(&p.DueItem)})
	}
	var untilDue time.Duration
	for at > 0 && line[at].waited < orderPatience {
		wait, isInLine := pl.untilDue(plan, &line[at-1], p)
		if isInLine {
			earlier = line[at-1].firstDue.Number
			untilDue = wait
			break
		}
		line = without(line, at-1)
		at--
	}
	pl.lines.set(p.line, line)
	own = &line[at]
	if earlier == 0 || pl.wouldStallClient(earlier, p, plan.now) {
		return own, 0, false
	}
	if untilDue > 0 && at > 1 { // That retry in turn waits for the head of the line, whose backoff is the longest.
		if wait, isInLine := pl.untilDue(plan, &line[0], p); isInLine {
			untilDue = max(untilDue, wait)
		}
	}
	if untilDue > 0 && !own.metRetry {
		own.metRetry = true
		own.waited -= untilDue
	}
	left := orderPatience - own.waited
	wouldWaitInVain := untilDue >= left || p.validity().Over(plan.now.Add(left+state.IdleScanInterval))
	if wouldWaitInVain {
		return own, 0, false
	}
	return own, earlier, untilDue < 0
}

// untilDue returns the time until the retry for which e, the predecessor of p, waits. The result isInLine is false
// if e has ended, waits for a reason of its own, or is superseded.
func (pl *planner) untilDue(plan *roundPlan, e *place, p *plannedMessage) (wait time.Duration, isInLine bool) {
	if e.behind != 0 {
		return max(-e.waited, 0), true
	}
	n := e.firstDue.Number
	newestOnly := p.template.ClassRules.NewestOnly
	if plan.seen[n] && !newestOnly { // That spares a backlog most lookups.
		return 0, true
	}
	it, err := pl.lookup(n)
	isStale := err != nil || firstDue(&it) != e.firstDue
	isSuperseded := newestOnly && it.Message.TemplateCode == p.template.Code && it.Status.State != store.StateSending
	switch {
	case isStale || isSuperseded || pl.newest.holds(n):
		return 0, false
	case it.Status.Action != p.Status.Action:
		return 0, pl.isUnderWay(&it.Status, plan.now)
	}
	earlier, _, ok := examine(pl.current, plan.policy, &it, plan.now)
	if !ok || earlier.routes.MustWait(plan.now) {
		return 0, false
	}
	pl.routes.recall(&earlier)
	wait = store.FromMillis(it.DueAt).Sub(plan.now)
	isDueSoon := wait <= 0 || it.Status.State == store.StateRetry && wait <= maxBackoff
	hasOwnOutage := !pl.hasRoute(&earlier) && pl.hasRoute(p)
	return wait, isDueSoon && !hasOwnOutage
}

// wouldStallClient reports whether the response to p would wait for a failed message that already has its own.
// A client with a window of 1 submits nothing meanwhile, not even a code.
func (pl *planner) wouldStallClient(earlier store.Number, p *plannedMessage, now time.Time) bool {
	if !awaitsResponse(&p.Message, now) {
		return false
	}
	it, err := pl.lookup(earlier)
	hasFailed := it.Status.State == store.StateRetry || it.Status.State == store.StateUncertain
	return err == nil && hasFailed && !awaitsResponse(&it.Message, now)
}

// awaitsResponse reports whether the submit_sm_resp of an unsent message still waits for its call ("ack: submitted").
func awaitsResponse(m *store.Message, now time.Time) bool { return now.UnixMilli() < m.AnswerBy }

func (pl *planner) hasRoute(p *plannedMessage) bool {
	return pl.routes.anyWorks(p.routes.All(), p.group())
}

// isUnderWay reports whether a message is in a call, or was in a failed batch that a query should soon resolve.
// A batch can stay uncertain for hours, and must not cost each new message its whole patience.
func (pl *planner) isUnderWay(s *store.Status, now time.Time) bool {
	if s.State != store.StateUncertain || !s.Alone {
		return s.State == store.StateSending
	}
	a, err := pl.node.Store.Attempt(s.Attempt)
	return err == nil && now.Sub(store.FromMillis(a.Begun)) < maxBackoff
}

func (pl *planner) lookup(n store.Number) (store.DueItem, error) {
	m, st, err := pl.node.Store.Lookup(n)
	return store.DueItem{Number: n, DueAt: st.DueAt, Message: m, Status: st}, err
}

// countWaits ends the waits that have used up their patience. It is called when q has its turn, and nothing else to send.
// Only then could a skipped message have been sent, so no time counts in a pause, in an outage, or while a backlog
// fills its route.
func (pl *planner) countWaits(plan *roundPlan, q *backlog) {
	now := pl.node.Steady()
	if len(q.behind) == 0 {
		q.counted = now
		return
	}
	elapsed := min(now.Sub(q.counted), maxCountGap)
	if elapsed < minCountGap {
		return
	}
	q.counted = now
	pl.lines.mu.Lock()
	defer pl.lines.mu.Unlock()
	for key := range q.behind {
		line := pl.lines.byKey[key]
		for i := range line {
			e := &line[i]
			if e.behind == 0 || !pl.routes.hasRoom(*e.group, plan.now) {
				continue
			}
			e.waited += elapsed
			if e.waited >= orderPatience {
				q.giveTurn(e)
				plan.more = true
			}
		}
	}
}

// endTurn lets the next message of the phone follow p, which has had a call or needs none now. A retry keeps its place.
// q is nil if usePolicy has discarded the backlog, whose successor reads all messages again.
func (all *lines) endTurn(p *plannedMessage, q *backlog, keepsPlace bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	line := all.byKey[p.line]
	next, found := placeOf(line, &p.DueItem)
	switch {
	case found && keepsPlace:
		line[next].waited = 0
		line[next].metRetry = false
		next++
	case found:
		line = without(line, next)
		all.set(p.line, line)
	}
	if next < len(line) && q != nil {
		q.giveTurn(&line[next])
	}
}

// giveTurn makes the backlog read a skipped message again.
func (q *backlog) giveTurn(e *place) {
	if e.behind != 0 {
		e.behind = 0
		e.group = nil // It would keep its policy in memory if the message ends without a call.
		q.turns = append(q.turns, e.firstDue.Number)
	}
}

// review gives skipped messages a turn, because the earlier one can leave without a call, as by a cancel.
func (all *lines) review(q *backlog) {
	all.mu.Lock()
	defer all.mu.Unlock()
	for key := range q.behind {
		line := all.byKey[key]
		for i := range line {
			if len(q.turns) >= maxReviews {
				return
			}
			q.giveTurn(&line[i])
		}
		delete(q.behind, key)
	}
}

// readTurns is like planner.read for the messages in q.turns.
func (pl *planner) readTurns(plan *roundPlan, q *backlog, limit int) (found bool, err error) {
	all := &source{}
	isGone := func(it store.DueItem) bool { return it.Status.Action != q.lane || it.DueAt > plan.now.UnixMilli() }
	for !found && len(q.turns) > 0 && pl.canSend(all, plan.policy.Accounts[q.name], plan.now) {
		if q.reads >= backlogReads {
			plan.more = true
			break
		}
		count := min(limit, maxRead, len(q.turns))
		items, err := pl.node.Store.LookupAll(q.turns[:count])
		if err != nil {
			return false, err
		}
		q.turns = q.turns[count:]
		q.reads += count
		plan.reads += count
		found = pl.classify(plan, q, all, slices.DeleteFunc(items, isGone))
	}
	return found, nil
}

// Earlier returns the message to the same phone that n waits for, or 0. Only the leader knows it.
func (d *Dispatcher) Earlier(n store.Number) store.Number {
	sending := d.leading.Load()
	if sending == nil {
		return 0
	}
	pl := sending.planner
	it, err := pl.lookup(n)
	if err != nil {
		return 0
	}
	pl.lines.mu.Lock()
	defer pl.lines.mu.Unlock()
	line := pl.lines.byKey[pl.lines.keyOf(&it)]
	at, found := placeOf(line, &it)
	if !found {
		return 0
	}
	// The place is stale during a pause, and until the review after a cancel.
	earlier, err := pl.lookup(line[at].behind)
	if err != nil || !earlier.Status.Action.Sends() && !pl.isUnderWay(&earlier.Status, d.node.Clock()) {
		return 0
	}
	return earlier.Number
}
