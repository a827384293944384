package outcome

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/tencent"
	"smppbridge/configs"
	"smppbridge/store"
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

func TestSlowRefusalToAskIsNoSilence(t *testing.T) {
	q := newQueries(func() time.Time { return time.Unix(0, 0) })
	for range maxUnanswered {
		q.spend("r", 10)
		q.noteResult("r", provider.ErrCannotAsk, slowQuery)
	}
	if !q.responsive("r") {
		t.Error("the route counts as unresponsive")
	}
}

// Two pages of messages wait for a route without a query budget. The second round must reach the
// message behind them.
func TestStuckRouteBlocksNoPoll(t *testing.T) {
	for name, dueIn := range map[string][3]int64{ // ms, for each page
		"all are due together":      {1, 1, 1},
		"a newer page is due first": {2, 1, 3},
	} {
		inRig(t, name, func(t *testing.T, r *rig) {
			sent := func(page int) store.Outcome {
				return store.Outcome{Kind: store.OutcomeAccepted, DueAt: time.Now().UnixMilli() + dueIn[page]}
			}
			page := rigBatch(pollPage)
			r.call("api", sent(0), page...)
			r.call("api", sent(1), page...)
			r.call("other", sent(2), rigMessage())
			time.Sleep(time.Second)
			for range defaultQueryQPS {
				r.queries.spend("api", defaultQueryQPS)
			}
			p := newPoller(r.Outcomes)
			for range 2 {
				p.pollOnce(t.Context())
				p.wait()
			}
			if !slices.Equal(r.api.asked, []string{"other"}) {
				t.Errorf("queries went to %v, want one to the other route", r.api.asked)
			}
		})
	}
}

func TestMessagesToOnePhoneShareAQuery(t *testing.T) {
	for _, tt := range []struct {
		name, route string
		change      func(*rig)
		want        int
	}{
		{"the provider lists a day", "api", func(*rig) {}, 1},
		{"a dry run", configs.RouteDryRun, func(*rig) {}, 2},
		{"the provider is asked by id", "api", func(r *rig) {
			r.querierOf = func(string) provider.Querier { return tencent.New(tencent.Config{}) }
		}, 2},
		{"the day is unknown after a jump of the clock", "api", func(r *rig) {
			time.Sleep(time.Hour)
			r.apply(&store.Rewind{To: time.Now().Add(-time.Minute).UnixMilli()})
		}, 2},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			calls := []store.Attempt{
				r.call(tt.route, acceptedAs("7^0"), rigMessage()),
				r.call(tt.route, acceptedAs("8^0"), rigMessage()),
			}
			tt.change(r)
			p, round := poller{outcomes: r.Outcomes}, pollRound{findings: findings{policy: r.pol}, groups: map[queryKey]*pollGroup{}}
			for _, a := range calls {
				p.addToGroup(&round, &unreported{DueItem: r.item(a.Members[0].Number), attempt: &a})
			}
			if got := len(round.order); got != tt.want {
				t.Errorf("queries = %d, want %d", got, tt.want)
			}
		})
	}
}

func TestPollTakesOnlyAFinalResult(t *testing.T) {
	final := provider.Found{Known: true, Final: true, Ending: store.EndDelivered}
	for _, tt := range []struct {
		name             string
		early            bool
		found            provider.Found
		err              error
		reports, overdue int
	}{
		{name: "an early result", early: true, found: final, reports: 1},
		{name: "an early answer without a result", early: true, found: provider.Found{Known: true}},
		{name: "an early query that has failed in part", early: true, found: final, err: errors.New("timeout")},
		{name: "a regular result", found: final, reports: 1, overdue: 1},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			p, round := newPoller(r.Outcomes), findings{}
			p.decide(&round, &unreported{DueItem: new(store.DueItem), early: tt.early, attempt: &store.Attempt{Route: "api"}}, tt.found, tt.err)
			overdue := int(testutil.ToFloat64(r.metrics.ages.WithLabelValues(ageLabel(0))))
			if len(round.reports) != tt.reports || overdue != tt.overdue {
				t.Errorf("reports = %d, counted as overdue = %d; want %d and %d", len(round.reports), overdue, tt.reports, tt.overdue)
			}
		})
	}
}
