package outcome

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// sentAgo records accepted calls whose first regular poll is as far away as after the given time.
func (r *rig) sentAgo(route string, age time.Duration, messages ...store.Message) {
	for batch := range slices.Chunk(messages, 100) {
		r.call(route, dueIn(store.OutcomeAccepted, NextPoll(0)-age), batch...)
	}
}

func rigCodes(n int) (codes []store.Message) {
	for i := range n {
		m := rigCode()
		m.Phone = fmt.Sprintf("137%08d", i)
		codes = append(codes, m)
	}
	return codes
}

// counts returns the number of queries about codes, and about other messages.
func (p *slowAPI) counts() (codes, others int) {
	for _, phone := range p.phones {
		if strings.HasPrefix(phone, "137") {
			codes++
		}
	}
	return codes, len(p.phones) - codes
}

func TestCodesAndNoticesShareTheBudget(t *testing.T) {
	young, old := time.Duration(0), NextPoll(0)
	for _, tt := range []struct {
		name                   string
		codes, notices         int
		codeAge, noticeAge     time.Duration
		wantCodes, wantNotices int // in two rounds
	}{
		{"young codes, overdue notices", 50, 50, young, old, 20, 20},
		{"overdue codes, young notices", 50, 50, old, young, 20, 20},
		{"notices behind pages of codes", 5 * pollPage, 50, old, old, 20, 20},
		{"codes get what is left", 50, 4, young, young, 36, 4},
		{"notices get what is left", 4, 50, young, young, 4, 36},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			r.sentAgo("api", tt.codeAge, rigCodes(tt.codes)...)
			r.sentAgo("api", tt.noticeAge, rigBatch(tt.notices)...)
			time.Sleep(askEarlyAfter[0])
			codes, notices := r.askSlowly(r.poll, 3*pollEvery/2, always(0)).counts()
			if codes != tt.wantCodes || notices != tt.wantNotices {
				t.Errorf("%d codes and %d notices were queried, want %d and %d", codes, notices, tt.wantCodes, tt.wantNotices)
			}
		})
	}
}

// A round of 200 queries takes 25 s here.
func TestCodeWaitsForNoSlowRound(t *testing.T) {
	inRig(t, "behind a list", func(t *testing.T, r *rig) {
		r.sentAgo("other", NextPoll(0), rigBatch(pollPage)...)
		r.sentAgo("other", 0, rigCode())
		if codes, _ := r.askSlowly(r.poll, 13*time.Second, always(4*time.Second)).counts(); codes != 1 {
			t.Errorf("%d queries about the code, want 1", codes)
		}
	})
}

// A slow round plans the queries of urgent messages more than once.
func TestSlowRoundRepeatsNoEarlyQuery(t *testing.T) {
	inRig(t, "more codes than their share", func(t *testing.T, r *rig) {
		r.sentAgo("other", 0, rigCodes(250)...)
		if codes, _ := r.askSlowly(r.poll, 25*time.Second, always(time.Second)).counts(); codes != 250 {
			t.Errorf("%d queries about 250 codes, want one each", codes)
		}
	})
}

func TestHangingRouteIsOnlyProbed(t *testing.T) {
	q := newQueries(func() time.Time { return time.Unix(0, 0) })
	for range maxUnanswered {
		q.spend("r", baseQPS)
		q.noteResult("r", errors.New("timeout"), slowQuery)
	}
	if got := q.rate("r", baseQPS); got != probeQPS {
		t.Errorf("rate = %d, want %d", got, probeQPS)
	}
}

func TestRoutesShareThePlacesOfPolls(t *testing.T) {
	inRig(t, "all queries hang", func(t *testing.T, r *rig) {
		r.sentAgo("api", NextPoll(0), rigCodes(100)...)
		r.sentAgo("other", NextPoll(0), rigBatch(100)...)
		if api := r.askSlowly(r.poll, 10*time.Second, always(time.Hour)); api.peak != 32 {
			t.Errorf("%d polls ran at once, want 32", api.peak)
		}
	})
}

// failQueries records failed queries of the route "other".
func (r *rig) failQueries(count int, took time.Duration) {
	for range count {
		r.queries.spend("other", baseQPS)
		r.queries.noteResult("other", rejectedQuery{}, took)
	}
}

func TestConcurrentPollsFollowTheRate(t *testing.T) {
	const fast = 400 * time.Millisecond
	for _, tt := range []struct {
		name     string
		routes   []string
		failures int
		takes    time.Duration
		want     int
	}{
		{"query_qps 20", []string{"api"}, 0, fast, 8},
		{"two routes with 20", []string{"api", "centre"}, 0, fast, 8},
		{"query_qps 200", []string{"other"}, 0, fast, 32},
		{"20 beside 200", []string{"api", "other"}, 0, fast, 32},
		{"200 is halved", []string{"other"}, maxFailures, fast, 16},
		{"slow polls step aside", []string{"api"}, 0, 3 * slowQuery / 2, 16},
		{"slow polls stay within the pool", []string{"api"}, 0, time.Hour, 32},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			r.failQueries(tt.failures, 0)
			for _, route := range tt.routes {
				r.sentAgo(route, NextPoll(0), rigBatch(100)...)
			}
			if api := r.askSlowly(r.poll, 10*time.Second, always(tt.takes)); api.peak != tt.want {
				t.Errorf("%d polls ran at once, want %d", api.peak, tt.want)
			}
		})
	}
}

func TestSkippedRouteIsNotPolled(t *testing.T) {
	inRig(t, "beside a route that answers", func(t *testing.T, r *rig) {
		r.sentAgo("other", 0, rigCode())
		r.sentAgo("api", 0, rigMessage())
		time.Sleep(NextPoll(0))
		r.failQueries(maxUnanswered, slowQuery)
		skipped, others := r.askSlowly(r.poll, skipPeriod-pollEvery, always(0)).counts()
		if skipped != 0 || others != 1 {
			t.Errorf("%d polls on the skipped route and %d on the other, want 0 and 1", skipped, others)
		}
		if resumed, _ := r.askSlowly(r.poll, 3*pollEvery, always(0)).counts(); resumed != 1 {
			t.Errorf("%d polls after the skip period, want 1", resumed)
		}
	})
}

func TestRouteWithPushesGetsNoEarlyQuery(t *testing.T) {
	inRig(t, "beside a route without", func(t *testing.T, r *rig) {
		r.sources.notePush("other")
		synctest.Wait()
		r.sentAgo("other", 0, rigCode())
		r.sentAgo("api", 0, rigMessage())
		pushed, others := r.askSlowly(r.poll, NextPoll(0)-pollEvery, always(0)).counts()
		if pushed != 0 || others != len(askEarlyAfter) {
			t.Errorf("%d early queries with pushes and %d without, want 0 and %d", pushed, others, len(askEarlyAfter))
		}
		if regular, _ := r.askSlowly(r.poll, 3*pollEvery, always(0)).counts(); regular != 1 {
			t.Errorf("%d regular polls with pushes, want 1", regular)
		}
	})
}

func TestScanReturnsToMessagesThatItHasPassed(t *testing.T) {
	inRig(t, "they are wanted later", func(t *testing.T, r *rig) {
		r.sentAgo("api", NextPoll(0), rigBatch(3*pollPage)...)
		var scan dueScan
		visitsOfOldest := func(wanted bool) (visits int) {
			search := dueSearch{store: r.node.Store, until: time.Now().UnixMilli(), page: pollPage}
			search.visit = func(it *store.DueItem) (bool, error) {
				if it.Message.Phone == "13900000000" {
					visits++
				}
				return wanted, nil
			}
			if err := scan.read(&search); err != nil {
				t.Fatal(err)
			}
			return visits
		}
		visitsOfOldest(false)
		for round := range 4 {
			if got := visitsOfOldest(true); got != 1 {
				t.Errorf("round %d visits the oldest message %d times, want once", round, got)
			}
		}
	})
}

func TestOnlyEarlyUrgentQueriesOverdraw(t *testing.T) {
	q := newQueries(func() time.Time { return time.Unix(0, 0) })
	q.spend("r", 1)
	got := []bool{q.takeUrgent("r", 1, false), q.takeUrgent("r", 1, true), q.takeUrgent("r", 1, true)}
	if want := []bool{false, true, false}; !slices.Equal(got, want) {
		t.Errorf("a regular query and two early ones are allowed = %v, want %v", got, want)
	}
}

func TestFailuresHalveTheRate(t *testing.T) {
	now := time.Unix(0, 0)
	q := newQueries(func() time.Time { return now })
	failure := errors.New("throttled")
	for _, step := range []struct {
		name             string
		after            time.Duration
		err              error
		count, qps, want int
	}{
		{"seven failures", 0, failure, 7, 200, 200},
		{"a success", 0, nil, 1, 200, 200},
		{"seven more", 0, failure, 7, 200, 200},
		{"the eighth", 0, failure, 1, 200, 100},
		{"in the same second", 999 * time.Millisecond, failure, 50, 200, 100},
		{"the second halving", time.Second, failure, 8, 200, 50},
		{"the third halving", time.Second, failure, 8, 200, 25},
		{"the minimum", time.Second, failure, 8, 200, 20},
		{"a lower query_qps", 0, nil, 0, 5, 5},
		{"within the minute", 59 * time.Second, nil, 1, 200, 20},
		{"after it", time.Second, nil, 0, 200, 200},
		{"seven again", 0, failure, 7, 200, 200},
		{"the eighth a minute later", time.Minute, failure, 1, 200, 200},
	} {
		now = now.Add(step.after)
		for range step.count {
			q.spend("r", step.qps)
			q.noteResult("r", step.err, 0)
		}
		if got := q.rate("r", step.qps); got != step.want {
			t.Errorf("%s: rate = %d, want %d", step.name, got, step.want)
		}
	}
}

type rejectedQuery struct{ throttled bool }

func (rejectedQuery) Error() string     { return "rejected" }
func (e rejectedQuery) Throttled() bool { return e.throttled }

func TestThrottledPollStaysDue(t *testing.T) {
	for _, tt := range []struct {
		name, route string
		err         error
		failures    int // earlier ones
		want        int
	}{
		{"the rate can be lowered", "other", rejectedQuery{true}, 0, 2},
		{"the rate is at its minimum", "api", rejectedQuery{true}, 0, 1},
		{"another failure", "other", rejectedQuery{}, 0, 1},
		{"another failure on a slowed route", "other", rejectedQuery{}, maxFailures, 2},
		{"no query is possible on a slowed route", "other", provider.ErrCannotAsk, maxFailures, 1},
		{"an answer on a slowed route", "other", nil, maxFailures, 1},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			r.api.errs = map[string]error{tt.route: tt.err}
			r.failQueries(tt.failures, 0)
			r.sentAgo(tt.route, NextPoll(0), rigMessage())
			p := newPoller(r.Outcomes)
			for range 2 {
				p.pollOnce(t.Context())
				p.wait()
			}
			if got := len(r.api.asked); got != tt.want {
				t.Errorf("%d queries in two rounds, want %d", got, tt.want)
			}
		})
	}
}
