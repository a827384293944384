package outcome

import (
	"errors"
	"testing"
	"time"

	"smppbridge/bridge/provider"
)

// Each route has a budget of status queries per second. q.take fails when the budget is used
// up, but q.spend can overdraw the budget. Even a large overdraft must not make q.take fail for
// more than one second.
func TestQueries(t *testing.T) {
	now := time.Unix(0, 0)
	q := newQueries(func() time.Time { return now })
	taken := func() (n int) {
		for q.take("r", 10) {
			n++
		}
		return n
	}
	if got := taken(); got != 10 {
		t.Errorf("at the start: %d queries were allowed, want 10", got)
	}
	now = now.Add(500 * time.Millisecond)
	if got := taken(); got != 5 {
		t.Errorf("after 500 ms: %d queries were allowed, want 5", got)
	}
	for range 1000 {
		q.spend("r", 10)
	}
	now = now.Add(900 * time.Millisecond)
	if got := taken(); got != 0 {
		t.Errorf("0.9 s after the overdraft: %d queries were allowed, want 0", got)
	}
	now = now.Add(600 * time.Millisecond)
	if got := taken(); got != 5 {
		t.Errorf("1.5 s after the overdraft: %d queries were allowed, want 5", got)
	}
	now = now.Add(time.Hour)
	if got := taken(); got != 10 {
		t.Errorf("after an hour: %d queries were allowed, want 10", got)
	}
}

// When maxUnanswered status queries in a row get no answer, the route counts as unresponsive
// for skipPeriod. Each further unanswered query restarts that period.
func TestSilentRoute(t *testing.T) {
	now := time.Unix(0, 0)
	q := newQueries(func() time.Time { return now })
	asks := func(err error, n int) {
		for range n {
			q.spend("r", 10)
			q.noteResult("r", err, slowQuery)
		}
	}
	silence := errors.New("timeout")
	responsive := func(want bool) {
		t.Helper()
		if got := q.responsive("r"); got != want || !q.responsive("other") {
			t.Errorf("responsive(r) = %v, want %v; responsive(other) = %v, want true", got, want, q.responsive("other"))
		}
	}
	responsive(true)
	asks(silence, maxUnanswered-1)
	responsive(true)
	asks(nil, 1)
	asks(silence, maxUnanswered-1)
	responsive(true)
	asks(provider.ErrCannotAsk, 1)
	asks(silence, maxUnanswered-1)
	q.noteResult("r", errors.New("refused at once"), slowQuery-1)
	asks(silence, maxUnanswered-1)
	responsive(true)
	asks(silence, 1)
	responsive(false)
	now = now.Add(skipPeriod - time.Millisecond)
	responsive(false)
	now = now.Add(time.Millisecond)
	responsive(true)
	asks(silence, 1)
	responsive(false)
	asks(nil, 1)
	responsive(true)
}

func TestNextPoll(t *testing.T) {
	for _, tt := range []struct{ age, next, again time.Duration }{
		{0, 2 * time.Minute, time.Minute},
		{2 * time.Minute, 8 * time.Minute, time.Minute},
		{11 * time.Minute, 49 * time.Minute, 11 * time.Minute / 8},
		{6 * time.Hour, 18 * time.Hour, 45 * time.Minute},
		{50 * time.Hour, 22 * time.Hour, time.Hour},
		{73 * time.Hour, 0, time.Hour},
	} {
		if next, again := NextPoll(tt.age), retryPoll(tt.age); next != tt.next || again != tt.again {
			t.Errorf("age %v: NextPoll = %v, retryPoll = %v; want %v and %v", tt.age, next, again, tt.next, tt.again)
		}
	}
	for age, want := range map[time.Duration]string{0: "2m", 5 * time.Minute: "2m", time.Hour: "1h", 80 * time.Hour: "72h"} {
		if got := ageLabel(age); got != want {
			t.Errorf("label of %v is %s, want %s", age, got, want)
		}
	}
}
