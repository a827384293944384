package outcome

import (
	"errors"
	"testing"
	"time"

	"smppbridge/bridge/provider"
)

// Each route has a budget of status queries per second. The method take respects the budget,
// but spend can overdraw it. However large the overdraft, it must block take for at most one
// second.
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
		t.Errorf("allowed queries at the start = %d, want 10", got)
	}
	now = now.Add(500 * time.Millisecond)
	if got := taken(); got != 5 {
		t.Errorf("allowed queries after 500 ms = %d, want 5", got)
	}
	for range 1000 {
		q.spend("r", 10)
	}
	now = now.Add(900 * time.Millisecond)
	if got := taken(); got != 0 {
		t.Errorf("allowed queries after the budget was used up = %d, want 0", got)
	}
	now = now.Add(600 * time.Millisecond)
	if got := taken(); got != 5 {
		t.Errorf("allowed queries 1.5 s after the budget was used up = %d, want 5", got)
	}
	now = now.Add(time.Hour)
	if got := taken(); got != 10 {
		t.Errorf("allowed queries after an hour = %d, want 10", got)
	}
}

// After maxUnanswered unanswered queries in a row, a route is skipped for skipPeriod. Each
// further unanswered query restarts that period.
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
