package resubmit

import "testing"

func TestStandsFor(t *testing.T) {
	const minute, hour = 60_000, 3600_000
	const start, now = 100 * hour, 102 * hour
	// These describe a client's message. The failed one is submitted at the start.
	atOnce := func(submittedAt int64) Timing { return Timing{SubmittedAt: submittedAt, DueAt: submittedAt} }
	reminder := func(submittedAt, dueAt int64) Timing {
		return Timing{SubmittedAt: submittedAt, DueAt: dueAt, IsScheduled: true}
	}
	failing := func(t Timing, at int64) Timing {
		t.FailedAt = at
		return t
	}
	kept := func(t Timing) Timing {
		t.FailedAt, t.WasKept = t.SubmittedAt, true
		return t
	}
	const later, tomorrow = start + 10*minute, start + 24*hour
	notice := failing(atOnce(start), start+5*minute)
	ahead := failing(reminder(start, tomorrow), start+5*minute)
	rescheduled := ahead
	rescheduled.RescheduledAt = later

	for name, c := range map[string]struct {
		other, failed Timing
		isEarlier     bool
		want          bool
	}{
		"a resubmit":                            {other: atOnce(later), failed: notice, want: true},
		"a retry before the failure":            {other: atOnce(start + minute), failed: notice, want: true},
		"a scheduled resubmit":                  {other: reminder(later, tomorrow), failed: notice, want: true},
		"tomorrow's reminder":                   {other: reminder(start, tomorrow), failed: notice},
		"a reminder that is due meanwhile":      {other: reminder(start, start+hour), failed: notice, want: true},
		"a reminder for the same time":          {other: reminder(start+5000, tomorrow+5000), failed: ahead, want: true},
		"a message before the reminder's time":  {other: atOnce(start + minute), failed: ahead},
		"a resubmit for another time":           {other: reminder(later, tomorrow+hour), failed: ahead, want: true},
		"a resubmit just before the copy":       {other: reminder(later, tomorrow+hour), failed: rescheduled, want: true},
		"another reminder after the copy":       {other: reminder(later+minute, tomorrow+hour), failed: rescheduled},
		"the same reminder after the copy":      {other: reminder(later+minute, tomorrow), failed: rescheduled, want: true},
		"the copy of what the client repeated":  {other: Timing{DueAt: tomorrow, IsScheduled: true, FailedAt: start - 1}, failed: notice, want: true},
		"the copy of another reminder":          {other: Timing{DueAt: tomorrow + hour, IsScheduled: true, FailedAt: later}, failed: ahead},
		"the copy of a purged reminder":         {other: Timing{DueAt: tomorrow, IsScheduled: true}, failed: notice},
		"kept, and repeated":                    {other: kept(atOnce(later)), failed: kept(atOnce(start)), want: true},
		"kept, and repeated without a time":     {other: atOnce(later), failed: kept(ahead), want: true},
		"kept, and repeated with its delay":     {other: kept(reminder(later, later+24*hour)), failed: kept(ahead), want: true},
		"kept, and another reminder":            {other: reminder(later, tomorrow+hour), failed: kept(ahead)},
		"kept, and a kept reminder":             {other: kept(reminder(later, tomorrow)), failed: kept(atOnce(start))},
		"kept, and a scheduled resubmit":        {other: reminder(later, tomorrow), failed: kept(atOnce(start)), want: true},
		"kept reminders that are both overdue":  {other: kept(reminder(later, later+minute)), failed: kept(reminder(start, start+hour)), want: true},
		"an earlier message":                    {other: atOnce(start - hour), failed: notice, isEarlier: true},
		"an earlier copy that was sent before":  {other: Timing{SecondChanceAt: start - 1}, failed: notice, isEarlier: true},
		"an earlier copy that is sent since":    {other: Timing{SecondChanceAt: later}, failed: notice, isEarlier: true, want: true},
		"an earlier copy for tomorrow":          {other: Timing{SecondChanceAt: tomorrow, IsScheduled: true}, failed: notice, isEarlier: true},
		"an earlier copy for nearly that time":  {other: Timing{SecondChanceAt: tomorrow - 5000, IsScheduled: true}, failed: ahead, isEarlier: true, want: true},
		"an earlier copy before the reminder's": {other: Timing{SecondChanceAt: now}, failed: ahead, isEarlier: true},
	} {
		c.failed.Number, c.other.Number = 2, 3
		if c.isEarlier {
			c.other.Number = 1
		}
		if got := StandsFor(c.other, c.failed, now); got != c.want {
			t.Errorf("%s: StandsFor(%+v, %+v) = %t, want %t", name, c.other, c.failed, got, c.want)
		}
	}
}
