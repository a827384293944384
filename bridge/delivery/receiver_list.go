package delivery

import "smppbridge/bridge/session"

// A receiverList holds the receivers of a mailbox. Adding or removing a receiver takes constant
// time, because thousands of binds can close together. mailbox.mu guards the list.
type receiverList struct {
	// A running round reads this slice without the lock. So a removed receiver stays in the slice
	// until the next round begins.
	all       []*receiver
	removed   []*receiver
	bySession map[*session.Session]*receiver // excludes the removed receivers
}

func (l *receiverList) add(s *session.Session) {
	if l.bySession == nil {
		l.bySession = make(map[*session.Session]*receiver)
	}
	r := &receiver{Session: s, index: len(l.all)}
	l.all, l.bySession[s] = append(l.all, r), r
}

// remove does nothing if s is not in the list.
func (l *receiverList) remove(s *session.Session) {
	if r := l.bySession[s]; r != nil {
		delete(l.bySession, s)
		l.removed = append(l.removed, r)
	}
}

func (l *receiverList) empty() bool { return len(l.bySession) == 0 }

// beginRound returns the current receivers. The result is valid until the next call.
func (l *receiverList) beginRound() []*receiver {
	for _, r := range l.removed {
		end := len(l.all) - 1
		last := l.all[end]
		l.all[r.index], last.index = last, r.index
		l.all[end] = nil
		l.all = l.all[:end]
	}
	l.removed = nil
	return l.all
}
