package accept

import (
	"testing"
	"time"

	"smppbridge/bridge/session"
	"smppbridge/configs"
	"smppbridge/store"
)

// Three sessions have many submissions waiting. Then a fourth session adds a single one, which
// must be in the next batch that takeGroup returns. Each session's submissions must stay in
// order, without losses or duplicates.
func TestGroupsTakeTurns(t *testing.T) {
	var l fairQueue
	floods := []*session.Session{new(session.Session), new(session.Session), new(session.Session)}
	const each = 1000
	order := make(map[*submission]int)
	for i := range each {
		for _, s := range floods {
			sub := &submission{session: s}
			order[sub] = i
			l.add(sub)
		}
	}
	first, _ := l.takeGroup(time.Time{})
	single := &submission{session: new(session.Session)}
	l.add(single)
	second, _ := l.takeGroup(time.Time{})
	found := false
	for _, sub := range second {
		found = found || sub == single
	}
	if !found {
		t.Error("a session's only submission is not in the next group; it must not wait behind other sessions")
	}
	taken := append(first, second...)
	for l.length > 0 {
		group, _ := l.takeGroup(time.Time{})
		if len(group) == 0 {
			t.Fatalf("takeGroup returned an empty group although %d submissions are waiting", l.length)
		}
		taken = append(taken, group...)
	}
	next := make(map[*session.Session]int)
	for _, sub := range taken {
		if sub == single {
			continue
		}
		if order[sub] != next[sub.session] {
			t.Fatalf("got submission %d of a session, want submission %d", order[sub], next[sub.session])
		}
		next[sub.session]++
	}
	if len(taken) != 3*each+1 || l.ring != nil {
		t.Errorf("removed submissions = %d, want %d and no remaining session queues", len(taken), 3*each+1)
	}
}

// TestTakenSubmissionsAreForgotten checks that a queue keeps no reference to a removed
// submission.
func TestTakenSubmissionsAreForgotten(t *testing.T) {
	at := time.Unix(100, 0)
	s := new(session.Session)
	take := map[string]func(*fairQueue) int{
		"group":   func(l *fairQueue) int { g, late := l.takeGroup(at); return len(g) + len(late) },
		"overdue": func(l *fairQueue) int { return len(l.takeOverdue(at)) + len(l.takeOverdue(at.Add(time.Hour))) },
		"all":     func(l *fairQueue) int { return len(l.takeAll()) },
	}
	for name, f := range take {
		var l fairQueue
		for i := range 10 {
			l.add(&submission{session: s, at: at.Add(time.Duration(i-5) * time.Second)})
		}
		if got := f(&l); got != 10 || l.length != 0 || len(l.ring) != 0 || len(l.bySession) != 0 || len(l.free) != 1 && name != "all" {
			t.Errorf("%s: removed submissions = %d, remaining = %d; want 10 and 0", name, got, l.length)
		}
		for _, own := range l.free {
			for _, sub := range own.list[:cap(own.list)] {
				if sub != nil {
					t.Errorf("%s: the queue still references a removed submission", name)
				}
			}
		}
		l.add(&submission{session: s})
		if g, _ := l.takeGroup(time.Time{}); len(g) != 1 {
			t.Errorf("%s: the queue does not work after it was emptied", name)
		}
	}
}

func TestTimedOutSubmissionsAreNotGrouped(t *testing.T) {
	var l fairQueue
	now := time.Unix(100, 0)
	s := new(session.Session)
	for _, at := range []time.Time{now.Add(-time.Minute), now.Add(-time.Second), now} {
		l.add(&submission{session: s, at: at})
	}
	group, late := l.takeGroup(now.Add(-time.Second))
	if len(group) != 2 || len(late) != 1 || late[0].at != now.Add(-time.Minute) {
		t.Errorf("group size = %d, timed-out submissions = %d; want 2 and 1 (the oldest)", len(group), len(late))
	}
}

// TestBusyQueueDoesNotGrow checks that the memory of a queue stays bounded even if the queue is
// never empty.
func TestBusyQueueDoesNotGrow(t *testing.T) {
	var l fairQueue
	s := new(session.Session)
	for range 10 {
		l.add(&submission{session: s})
	}
	for range 2_000 {
		for range maxGroup {
			l.add(&submission{session: s})
		}
		if group, _ := l.takeGroup(time.Time{}); len(group) != maxGroup {
			t.Fatalf("got a group of %d submissions, want a full group", len(group))
		}
	}
	if l.length != 10 || cap(l.bySession[s].list) > 16*maxGroup {
		t.Errorf("got %d waiting submissions and capacity %d, want 10 and a bounded capacity", l.length, cap(l.bySession[s].list))
	}
}

// Groups can be committed in any order, so a session has parts in only one of them.
func TestOnlyPartsWaitForEarlierParts(t *testing.T) {
	s, other := new(session.Session), new(session.Session)
	part := store.Message{Segment: store.Segment{Total: 2}}
	for _, tt := range []struct {
		name string
		next *submission
		want bool
	}{
		{"a part of the same session", &submission{session: s, message: part}, false},
		{"a whole message of the same session", &submission{session: s}, true},
		{"a part of another session", &submission{session: other, message: part}, true},
	} {
		var l fairQueue
		l.begin([]*submission{{session: s, message: part}})
		l.add(tt.next)
		if got := l.anyReady(); got != tt.want {
			t.Errorf("%s: ready = %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestMessageWaitsForTheCommitOfAnEarlierOneToItsPhone(t *testing.T) {
	s, other := new(session.Session), new(session.Session)
	notice := store.Message{Phone: "13900000001"}
	elsewhere := store.Message{Phone: "13900000002"}
	code := store.Message{Phone: notice.Phone, Class: configs.ClassOTP}
	for _, tt := range []struct {
		name string
		next *submission
		want bool
	}{
		{"the same phone", &submission{session: s, message: notice}, false},
		{"a list with that phone", &submission{session: s, multi: &multi{messages: []store.Message{elsewhere, notice}}}, false},
		{"another phone", &submission{session: s, message: elsewhere}, true},
		{"another session", &submission{session: other, message: notice}, true},
		{"a code", &submission{session: s, message: code}, true},
	} {
		var l fairQueue
		group := []*submission{{session: s, message: notice}}
		l.begin(group)
		l.add(tt.next)
		if got := l.anyReady(); got != tt.want {
			t.Errorf("%s: ready = %t, want %t", tt.name, got, tt.want)
		}
		l.finish(group)
		if !l.anyReady() {
			t.Errorf("%s: not ready after the commit", tt.name)
		}
	}
}
