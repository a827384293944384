package notify

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/state"
	"smppbridge/bridge/state/statetest"
	"smppbridge/cluster/testdata/lowport"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/configs"
	"smppbridge/store"
)

// A site is a cluster that posts at 09:00. Its clock begins at 08:00.
type site struct {
	t       *testing.T
	cluster *statetest.Cluster
	list    adminapi.Problems
	posts   int
	answer  error
}

func newSite(t *testing.T) *site {
	s := &site{t: t, cluster: statetest.NewNode(t).Cluster.(*statetest.Cluster)}
	s.cluster.Ahead.Store(int64(time.Until(journal.DayOf(time.Now()).End().Add(8 * time.Hour))))
	return s
}

// member starts a process.
func (s *site) member(leads bool) *Daily {
	leader := "another"
	if leads {
		leader = "self"
	}
	n := New(Options{
		Node:   "self",
		Config: configs.Notify{Language: "en", DailyAt: "09:00"}, Cluster: s.cluster, Store: s.cluster.Store,
		Problems: func(context.Context) (adminapi.Problems, error) { return s.list, nil },
	})
	n.post = func(context.Context, string) error {
		s.posts++
		return s.answer
	}
	return &Daily{Notifier: n, Ready: func() bool { return true }, LeaderID: func() string { return leader }, Now: s.cluster.Now}
}

// expect advances the clock, gives each member a round, and counts the posts.
func (s *site) expect(after time.Duration, posts int, members ...*Daily) {
	s.t.Helper()
	s.cluster.Ahead.Add(int64(after))
	s.posts = 0
	var err error
	for _, d := range members {
		err = errors.Join(err, d.round(s.t.Context()))
	}
	if s.posts != posts {
		s.t.Fatalf("posts = %d, want %d; error: %v", s.posts, posts, err)
	}
}

func TestDailyPostComesOnce(t *testing.T) {
	s := newSite(t)
	leader, follower := s.member(true), s.member(false)
	s.expect(0, 0, leader, follower)
	s.expect(time.Hour, 0, follower)
	s.expect(0, 1, leader, leader)
	s.expect(time.Hour, 0, leader, follower, s.member(true))
	s.expect(24*time.Hour, 1, follower, follower) // The leader has an older program.
	s.expect(72*time.Hour, 1, s.member(true), leader)
	if n := s.cluster.Store.RecordCount(dailySpace); n != 1 {
		t.Errorf("records = %d, want 1", n)
	}

	// Another member claims the post while the leader counts.
	leader.opts.Problems = func(ctx context.Context) (adminapi.Problems, error) { return s.list, follower.round(ctx) }
	s.expect(24*time.Hour, 1, leader, leader)
}

func TestDailyPostIsRepeatedOnlyIfItHasFailed(t *testing.T) {
	s := newSite(t)
	d := s.member(true)
	expectFailing := func(want float64) {
		t.Helper()
		if got := testutil.ToFloat64(d.failing); got != want {
			t.Errorf("metric = %v, want %v", got, want)
		}
		if got := s.member(true).newTerm().failed; got != (want == 1) {
			t.Errorf("a new leader warns = %t, with the metric %v", got, want)
		}
	}
	s.answer = errors.New("refused")
	s.expect(time.Hour, 1, d, d)
	s.expect(retryStep, 1, d)
	s.expect(retryStep, 0, d)
	expectFailing(1)
	s.answer = nil
	s.expect(retryStep, 1, s.member(true), d)
	expectFailing(0)

	s.answer = uncertainError{errors.New("no answer")}
	s.expect(24*time.Hour, 1, d)
	s.expect(time.Hour, 0, d, s.member(true))
	expectFailing(0)
}

func TestLateDailyPostCanCrossMidnight(t *testing.T) {
	s := newSite(t)
	d := s.member(false)
	d.opts.Config.DailyAt = "23:59"
	s.answer = errors.New("refused")
	s.expect(16*time.Hour, 1, d, d)
	s.answer = nil
	s.expect(retryStep+followerDelay, 1, d, d)
	s.expect(23*time.Hour, 0, d)
	s.expect(time.Hour, 1, d, d)
}

func TestDailyPostSurvivesFailedCommits(t *testing.T) {
	for _, fate := range []statetest.Fate{statetest.Refused, statetest.Lost, statetest.Hidden} {
		s := newSite(t)
		d, commits := s.member(true), 0
		s.cluster.Decide(func(store.Command) statetest.Fate {
			if commits++; commits == 1 || commits == 3 { // the claim, and the record of its failure
				return fate
			}
			return statetest.Applied
		})
		s.answer = errors.New("refused")
		s.expect(time.Hour, 0, d)
		s.expect(0, 1, d, d)
		s.answer = nil
		s.expect(time.Hour, 1, d, d)
	}
}

func TestDailyPostListsTheProblemsThatFit(t *testing.T) {
	s := newSite(t)
	warning := serious("account", "13800138000")
	warning.Severity = adminapi.SeverityWarning
	s.list = adminapi.Problems{Problems: []adminapi.Problem{serious("node", "n2"), warning}, Unanswered: []string{"n2"}}
	for i := range 200 {
		s.list.Problems = append(s.list.Problems, serious("account", fmt.Sprint("账号", i)))
	}
	text := s.member(true).report(t.Context(), 0)
	for _, want := range []string{"no figures", "answered: n2", "problems: 202", "[Serious] n2", "[Warning] 138****8000", "lists the other"} {
		if !strings.Contains(text, want) || len(text) > maxText {
			t.Errorf("post of %d bytes = %q, want %q in it", len(text), text, want)
		}
	}
}

func TestDailyPostDoesNotBlameItself(t *testing.T) {
	s := newSite(t)
	for _, node := range []string{"self", "another", "third"} {
		s.list.Problems = append(s.list.Problems, alerts.NotifyFails.Conditions[0].Problem(node, 1, time.Time{}))
	}
	for leads, want := range map[bool]string{true: "problems: 0", false: "problems: 1\n[Warning] Node another cannot post"} {
		if text := s.member(leads).report(t.Context(), 0); !strings.Contains(text, want) {
			t.Errorf("post = %q, want %q in it", text, want)
		}
	}
}

func TestPostKnowsWhetherItMayHaveArrived(t *testing.T) {
	const closed, dropped = -1, 0
	for status, want := range map[int]bool{closed: false, dropped: true, 200: true, 503: false, 504: true} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if status == dropped {
				panic(http.ErrAbortHandler)
			}
			w.WriteHeader(status)
		}))
		defer server.Close()
		url := server.URL
		if status == closed {
			url = "http://" + lowport.FreeAddr(t)
		}
		file := filepath.Join(t.TempDir(), "robot")
		if err := os.WriteFile(file, []byte(url+"/robot/send?access_token="+token), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := post(t.Context(), Options{Robot: robotIn(file)}, "text"); err == nil || errors.As(err, new(uncertainError)) != want {
			t.Errorf("status %d: error = %#v, want uncertain = %t", status, err, want)
		}
	}
}

func TestDailyPostTellsTheDowntime(t *testing.T) {
	day := journal.DayOf(time.Date(2026, 1, 5, 0, 0, 0, 0, configs.ChinaTime))
	at := func(hour float64) int64 { return day.Start().UnixMilli() + int64(hour*3600_000) }
	d := newSite(t).member(true)
	d.Now = func() time.Time { return time.UnixMilli(at(33)) }
	for _, tc := range []struct {
		installed, until float64
		outages          [][2]float64
		want             string
	}{
		{12, 33, nil, ""},
		{-99, 32.98, [][2]float64{{-5, 0}, {1, 1.03}}, ""},
		{-99, 33, [][2]float64{{-30, 32}}, "62 hours, between 01-03 18:00 and 01-06 08:00."},
		{-99, 20, nil, "13 hours, between 01-05 20:00 and 01-06 09:00."},
		{-99, 33, [][2]float64{{1, 1.5}, {3, 4}, {24, 27}},
			"90 minutes, between 01-05 01:00 and 01-05 04:00. 3 hours, between 01-06 00:00 and 01-06 03:00."},
	} {
		uptime := state.Uptime{Until: at(tc.until), Outages: []state.Outage{{To: at(tc.installed)}}}
		for _, o := range tc.outages {
			uptime.Outages = append(uptime.Outages, state.Outage{From: at(o[0]), To: at(o[1])})
		}
		value, _ := json.Marshal(uptime)
		err := d.record(t.Context(), store.PutItem{Space: "uptime", Key: "cluster", Value: value})
		got := strings.ReplaceAll(strings.Join(d.downtime(day), " "), "The gateway did not run for about ", "")
		if got != tc.want || err != nil {
			t.Errorf("downtime = %q, error = %v; want %+v", got, err, tc)
		}
	}
}
