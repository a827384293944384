package resubmit

import (
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/store"
)

// TimeSlack is how much two times may differ, in ms, if they come from the same relative time of a client.
const TimeSlack = 30_000

// A Timing has the times that tell equal messages to one phone apart. They are in Unix ms, or 0 if they do not apply.
type Timing struct {
	Number      store.Number
	SubmittedAt int64 // 0 for a copy
	DueAt       int64
	IsScheduled bool
	FailedAt    int64 // A copy that has not failed has the time of its original.
	WasKept     bool  // that failure was for want of a template, and the text was kept
	// SecondChanceAt is when a copy that can arrive was sent. If it waits, that is the earliest time still
	// possible. For a failed message, it is the time of a late report of its delivery.
	SecondChanceAt int64
	// RescheduledAt is when a copy with the message's schedule was accepted. The reminder is then in place again.
	RescheduledAt int64
}

// StandsFor reports whether an equal message takes the place of a failed one, whose copy would be sent at its
// time or else now. It does if it is due between the two, or if one of them is the client's resubmit of the other.
// An earlier message does only if its second chance lies between them.
func StandsFor(other, failed Timing, now int64) bool {
	from, until := failed.DueAt-TimeSlack, max(failed.DueAt, now)+TimeSlack
	if other.Number <= failed.Number {
		isSince := other.SecondChanceAt > failed.DueAt || other.IsScheduled && other.SecondChanceAt >= from
		return isSince && other.SecondChanceAt <= until
	}
	isInTime := from <= other.DueAt && other.DueAt <= until
	return isInTime || isResubmit(other, failed, now) || isResubmit(failed, other, now)
}

// isResubmit reports whether the client has submitted "later" because "first" had failed. Its schedule
// may then be any.
func isResubmit(later, first Timing, now int64) bool {
	followsFailure := first.FailedAt != 0 && later.SubmittedAt >= first.FailedAt
	wasInPlace := first.RescheduledAt != 0 && later.SubmittedAt > first.RescheduledAt
	if !followsFailure || wasInPlace {
		return false
	}
	if !first.WasKept || !later.IsScheduled {
		return true
	}
	// A kept text fails at its submit, so each further reminder follows that failure too.
	shift := (later.DueAt - later.SubmittedAt) - (first.DueAt - first.SubmittedAt)
	hasSameDelay := first.IsScheduled && max(shift, -shift) <= TimeSlack
	isReminderAhead := first.DueAt > now || later.WasKept && later.DueAt > now
	return hasSameDelay || !isReminderAhead
}

// TimingOf returns the Timing of a stored message.
func TimingOf(st *store.Store, p *policy.Policy, it *store.DueItem, now time.Time) Timing {
	m, s := &it.Message, &it.Status
	t := Timing{Number: it.Number, DueAt: max(m.SendAt, s.AcceptedAt), IsScheduled: m.SendAt != 0, SecondChanceAt: s.LateReportAt}
	if m.Resends == 0 {
		t.SubmittedAt = s.AcceptedAt
	}
	switch {
	case s.Ending.HasFailed():
		t.noteFailure(p, m, s)
	case m.Resends != 0:
		if original, status, err := st.Lookup(m.Resends); err == nil {
			t.noteFailure(p, &original, &status)
		}
		t.SecondChanceAt = sentAt(st, it, now)
	}
	return t
}

func (t *Timing) noteFailure(p *policy.Policy, m *store.Message, s *store.Status) {
	a := p.Accounts[m.Account]
	t.FailedAt = s.ChangedAt
	t.WasKept = a != nil && a.IsUnmatched(m, s)
}

// sentAt returns 0 if the message was cancelled or has ended without a call, or if its call is purged.
func sentAt(st *store.Store, it *store.DueItem, now time.Time) int64 {
	if it.Status.Action.Sends() {
		return max(it.Message.SendAt, now.UnixMilli())
	}
	a, err := st.Attempt(it.Status.Attempt)
	if err != nil || it.Status.Ending == store.EndDeleted {
		return 0
	}
	return a.Begun
}
