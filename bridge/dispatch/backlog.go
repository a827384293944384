package dispatch

import (
	"math"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// How much of a backlog is read.
const (
	readMost     = 128              // messages in one read
	backlogReads = 1024             // messages of one backlog in a round; the next round goes on from there
	rewindAge    = 2 * time.Second  // once a second, messages that became due within this time are read again
	rewindAll    = 30 * time.Second // after this time all are read again: an overlooked message waits no longer
)

// A backlog holds the due messages of one account in one lane, as far as the planner has read them. A message that
// cannot be sent now stays in the store. It is not read again until one of its routes has room. So a hundred
// thousand messages for a route with an open circuit cost nothing, and do not delay messages for other routes.
//
// The backlog remembers two kinds of places in the order of due times: readTo, up to which everything was read
// once, and for each group the first message that waits for its routes.
//
// A message may become due at a time before readTo: its command was stamped earlier and applied later than those
// of messages that were read, or its call has failed and it goes by another route at once. Therefore readTo moves
// back: once a second over the last moments, to the time of each recorded retry, and from time to time to the
// beginning.
type backlog struct {
	name     string // the account's
	lane     store.Action
	lastTurn uint64 // see fairShare.turn

	readTo    store.DueCursor
	waiting   map[group]store.DueCursor // the place before the first message that waits for these routes
	rewound   time.Time                 // when the last moments were read again
	refreshed time.Time                 // when all was read again

	// During one round:
	ready   []plannedMessage // messages that may be sent
	tried   int              // how many of ready were tried, from the front
	reads   int              // messages read
	sources []source
	done    bool // nothing more can be sent
}

// A source is a place from which a round reads a backlog.
type source struct {
	routes *group // only messages for these routes, read before and waiting; nil = new messages, from readTo on
	at     store.DueCursor
}

// before returns the place directly before a message.
func before(it *store.DueItem) store.DueCursor {
	return store.DueCursor{At: it.DueAt, Number: it.Number - 1}
}

// less reports whether a is before b.
func less(a, b store.DueCursor) bool { return a.At < b.At || a.At == b.At && a.Number < b.Number }

// putBack notes that a message that was read still waits for its routes.
func (q *backlog) putBack(p *plannedMessage) {
	at := before(&p.DueItem)
	if old, waits := q.waiting[p.group()]; !waits || less(at, old) {
		q.waiting[p.group()] = at
	}
}

// rewind makes the backlog read all messages again that are due at the time at or later.
func (q *backlog) rewind(at int64) {
	if to := (store.DueCursor{At: at - 1, Number: math.MaxUint64}); less(to, q.readTo) {
		q.readTo = to
	}
}

// startRound chooses the sources from which this round reads the backlog. acct is nil if the policy no longer has
// the account.
func (q *backlog) startRound(pl *planner, acct *policy.Account, now time.Time) {
	q.ready, q.tried, q.reads, q.sources, q.done = q.ready[:0], 0, 0, q.sources[:0], false
	switch {
	case len(q.waiting) == 0 || now.Sub(q.refreshed) >= rewindAll:
		clear(q.waiting)
		q.readTo, q.refreshed, q.rewound = store.DueCursor{}, now, now
	case now.Sub(q.rewound) >= state.IdleScanInterval:
		q.rewind(now.Add(-rewindAge).UnixMilli())
		q.rewound = now
	}
	for w, at := range q.waiting {
		if pl.routes.hasRoom(w, now) {
			q.sources = append(q.sources, source{routes: &w, at: at})
			delete(q.waiting, w) // endRound puts it back unless it was read to its end
		}
	}
	if all := (source{at: q.readTo}); pl.mayGo(&all, acct, now) {
		q.sources = append(q.sources, all)
	}
	q.done = len(q.sources) == 0
}

// mayGo reports whether messages from a source can be sent now. It is asked before each read, because the calls of
// a round use up the room of routes, and messages for a full route need not be searched. Messages of a removed
// account are always read: they end.
func (pl *planner) mayGo(s *source, acct *policy.Account, now time.Time) bool {
	if s.routes != nil {
		return pl.routes.hasRoom(*s.routes, now)
	}
	return acct == nil || pl.routes.accountHasRoom(acct, now)
}

// endRound keeps the places of messages that were read and not sent.
func (q *backlog) endRound() {
	for i := range q.sources {
		s := &q.sources[i]
		if s.routes == nil {
			q.readTo = s.at
			continue
		}
		if old, waits := q.waiting[*s.routes]; !waits || less(s.at, old) {
			q.waiting[*s.routes] = s.at
		}
	}
	for i := range q.ready {
		if p := &q.ready[i]; p.state != inCall {
			q.putBack(p)
		}
	}
}

// read reads up to limit more messages into q.ready, and reports whether it found any that may be sent. Messages
// that must end go into the draft.
func (pl *planner) read(dr *draft, q *backlog, limit int) (bool, error) {
	for i := 0; i < len(q.sources); {
		s := &q.sources[i]
		if !pl.mayGo(s, dr.policy.Accounts[q.name], dr.now) {
			i++
			continue
		}
		if q.reads >= backlogReads {
			dr.more = true
			return false, nil
		}
		limit = min(limit, readMost, backlogReads-q.reads)
		if s.at.At < pl.unchecked { // new messages must not wait until the unchecked ones are read
			s.at = store.DueCursor{At: pl.unchecked}
		}
		items, next, err := pl.node.Store.DueOf(q.lane, q.name, s.at, dr.now.UnixMilli(), limit)
		if err != nil {
			return false, err
		}
		s.at = next
		q.reads += len(items)
		dr.reads += len(items)
		found := pl.classify(dr, q, s, items)
		switch end := len(items) < limit; {
		case s.routes == nil && end:
			q.readTo = s.at
			fallthrough
		case s.routes != nil && (end || !less(s.at, q.readTo)):
			q.sources = append(q.sources[:i], q.sources[i+1:]...)
		}
		if found {
			return true, nil
		}
	}
	return false, nil
}

// classify puts messages that may be sent into q.ready, and the ends of all others into the draft. It reports
// whether any may be sent.
func (pl *planner) classify(dr *draft, q *backlog, s *source, items []store.DueItem) (found bool) {
	for i := range items {
		it := &items[i]
		if dr.seen[it.Number] || it.Status.AcceptedAt < pl.unchecked {
			continue
		}
		p, end, ok := examine(pl.current, dr.policy, it, dr.now)
		p.refused = pl.routes.wasRefused(&it.Status)
		switch {
		case !ok:
			dr.seen[it.Number] = true
			dr.closing = append(dr.closing, end)
		case s.routes == nil || *s.routes == p.group(): // messages for other routes have a source of their own, or no room
			dr.seen[it.Number] = true
			p.from = q
			q.ready = append(q.ready, p)
			found = true
		}
	}
	return found
}
