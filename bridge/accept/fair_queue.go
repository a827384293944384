package accept

import (
	"cmp"
	"slices"
	"time"

	"smppbridge/bridge/session"
)

// fairQueue holds the submissions that wait to be committed, in one queue per session.
// Submissions are committed in batches, called groups. Groups are filled round robin. So a
// session with one submission gets into the next group, even if another session has a thousand
// waiting.
//
// The store must receive each sequence in the order in which its session sent it. But concurrent
// groups can be committed in any order, so only one group at a time has submissions of a sequence.
// If a session's next submission belongs to it too, its queue waits until that group has been answered.
type fairQueue struct {
	ring      []*sessionQueue       // non-empty queues; the first is served next
	bySession map[any]*sessionQueue // the same queues as in fairQueue.ring, by session
	free      []*sessionQueue       // empty queues for reuse
	length    int                   // total number of queued submissions
	added     uint64                // number of calls of fairQueue.add

	inFlight []groupInFlight
}

// A sequence is a session's messages to one phone, or its parts of long messages if phone is empty.
type sequence struct {
	session *session.Session
	phone   string
}

// A groupInFlight holds the sequences of an unfinished group.
type groupInFlight struct {
	first     *submission
	sequences map[sequence]bool
}

// sessionQueue holds the submissions of one session, the oldest first.
type sessionQueue struct {
	session any // the key that submission.sender returns
	list    []*submission
	head    int // index of the oldest remaining submission
}

// Limits for the memory that is kept for reuse.
const (
	maxKeptCapacity = 1024 // maximum capacity of an empty queue
	maxKeptQueues   = 64   // maximum number of empty queues
)

// add appends s to the queue of its session.
func (l *fairQueue) add(s *submission) {
	l.added++
	s.order = l.added
	own := l.queueOf(s.sender())
	if own.head > len(own.list)/2 && len(own.list) == cap(own.list) { // Reuse the popped slots. Otherwise a queue that never empties would grow forever.
		n := copy(own.list, own.list[own.head:])
		clear(own.list[n:])
		own.list, own.head = own.list[:n], 0
	}
	own.list = append(own.list, s)
	l.length++
}

// putBack returns s to its session's queue, at its original position in the order of arrival.
func (l *fairQueue) putBack(s *submission) {
	own := l.queueOf(s.sender())
	i, _ := slices.BinarySearchFunc(own.list[own.head:], s, func(a, b *submission) int { return cmp.Compare(a.order, b.order) })
	own.list = slices.Insert(own.list, own.head+i, s)
	l.length++
}

// queueOf returns a session's queue. If the session has none, a new queue is added at the end
// of l.ring.
func (l *fairQueue) queueOf(s any) *sessionQueue {
	if own := l.bySession[s]; own != nil {
		return own
	}
	own := new(sessionQueue)
	if n := len(l.free); n > 0 {
		own, l.free = l.free[n-1], l.free[:n-1]
	}
	own.session = s
	if l.bySession == nil {
		l.bySession = make(map[any]*sessionQueue)
	}
	l.bySession[s] = own
	l.ring = append(l.ring, own)
	return own
}

// removeSession removes an empty queue, and keeps its memory for reuse.
func (l *fairQueue) removeSession(own *sessionQueue) {
	delete(l.bySession, own.session)
	own.session = nil
	if own.reset(); len(l.free) < maxKeptQueues {
		l.free = append(l.free, own)
	}
}

func (n *sessionQueue) empty() bool { return n.head == len(n.list) }

// pop removes the oldest submission. It clears the slot so that the submission can be garbage
// collected.
func (n *sessionQueue) pop() *submission {
	s := n.list[n.head]
	n.list[n.head] = nil
	n.head++
	return s
}

func (n *sessionQueue) reset() {
	n.list, n.head = n.list[:0], 0
	if cap(n.list) > maxKeptCapacity {
		n.list = nil
	}
}

// takeGroup removes and returns as many submissions as fit into one store.Accept command. A
// submission that arrived before cutoff has timed out. It goes into the result "late" instead
// of the group. A submit_multi is never split between groups.
func (l *fairQueue) takeGroup(cutoff time.Time) (group, late []*submission) {
	turn := max(1, maxGroup/max(1, len(l.ring)))
	group = make([]*submission, 0, min(l.length, maxGroup))
	messages, size := 0, 0
	room := func() bool { return messages < maxGroup && size < maxGroupBytes }
	var skipped []*sessionQueue
	for len(l.ring) > 0 && room() {
		own := l.ring[0]
		if !l.ready(own) {
			skipped, l.ring = append(skipped, own), l.ring[1:]
			continue
		}
		for n := 0; n < turn && l.ready(own) && room(); n++ {
			s := own.pop()
			l.length--
			if s.at.Before(cutoff) {
				late = append(late, s)
				continue
			}
			messages += s.messages()
			size += s.encodedSize()
			group = append(group, s)
		}
		l.endTurn()
	}
	l.ring = append(l.ring, skipped...)
	return group, late
}

// ready reports whether a session has a submission that can join the next group.
func (l *fairQueue) ready(own *sessionQueue) bool {
	if own.empty() {
		return false
	}
	for _, g := range l.inFlight {
		for seq := range own.list[own.head].sequences {
			if g.sequences[seq] {
				return false
			}
		}
	}
	return true
}

// anyReady reports whether any submission can join the next group.
func (l *fairQueue) anyReady() bool { return slices.ContainsFunc(l.ring, l.ready) }

// begin records the sequences of a new group.
func (l *fairQueue) begin(group []*submission) {
	g := groupInFlight{first: group[0], sequences: make(map[sequence]bool, len(group))}
	for _, s := range group {
		for seq := range s.sequences {
			g.sequences[seq] = true
		}
	}
	l.inFlight = append(l.inFlight, g)
}

// finish records that the submissions of a group have been answered. Their sequences can then
// continue in another group.
func (l *fairQueue) finish(group []*submission) {
	l.inFlight = slices.DeleteFunc(l.inFlight, func(g groupInFlight) bool { return g.first == group[0] })
}

// endTurn advances the round robin to the next session.
func (l *fairQueue) endTurn() {
	own := l.ring[0]
	l.ring[0] = nil
	l.ring = l.ring[1:]
	if own.empty() {
		l.removeSession(own)
	} else {
		l.ring = append(l.ring, own)
	}
	if len(l.ring) == 0 {
		l.ring = nil
	}
}

// takeOverdue removes and returns the submissions that arrived before cutoff.
func (l *fairQueue) takeOverdue(cutoff time.Time) (late []*submission) {
	for _, own := range l.ring {
		own.list = slices.DeleteFunc(own.list[own.head:], func(s *submission) bool {
			if s.at.Before(cutoff) {
				late = append(late, s)
				return true
			}
			return false
		})
		own.head = 0
	}
	l.ring = slices.DeleteFunc(l.ring, func(own *sessionQueue) bool {
		if own.empty() {
			l.removeSession(own)
			return true
		}
		return false
	})
	l.length -= len(late)
	return late
}

// takeAll removes all submissions.
func (l *fairQueue) takeAll() (list []*submission) {
	for _, own := range l.ring {
		list = append(list, own.list[own.head:]...)
	}
	*l = fairQueue{}
	return list
}
