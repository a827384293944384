package backups

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

type site struct {
	*statetest.Cluster
	t *testing.T
}

func newSite(t *testing.T) site { return site{statetest.NewNode(t).Cluster.(*statetest.Cluster), t} }

func (s site) apply(cmd store.Command) {
	s.t.Helper()
	if _, err := s.Apply(cmd); err != nil {
		s.t.Fatal(err)
	}
}

func (s site) put(items ...store.PutItem) { s.apply(&store.Put{Items: items}) }

// expect advances the clock, and checks for how many hours a backup has been awaited.
func (s site) expect(what string, after time.Duration, hours int) {
	s.t.Helper()
	s.Ahead.Add(int64(after))
	if got := int(testutil.ToFloat64(Metric(s.Store, s.Now)) / 3600); got != hours {
		s.t.Errorf("%s: awaited for %d hours, want %d", what, got, hours)
	}
}

func TestOnlyAScheduleAwaitsBackups(t *testing.T) {
	s := newSite(t)
	s.expect("no backup", 100*time.Hour, 0)
	s.put(Saved(s.Now())...)
	s.expect("a manual backup", 100*time.Hour, 0)
	s.put(Scheduled("n1"))
	s.expect("a new schedule", 5*time.Hour, 5)
	s.put(Scheduled("n1"), Scheduled("n2"))
	s.expect("a repeated and a second schedule", 5*time.Hour, 10)
	s.put(Saved(s.Now())...)
	s.expect("the second backup", 40*time.Hour, 40)
	last := Read(s.Store).Last
	s.apply(&store.Recover{Leap: 1, Lineage: store.Lineage{9}})
	s.expect("a restore", 2*time.Hour, 2)
	if got := Read(s.Store); got.Last != last || !got.Scheduled {
		t.Errorf("after a restore: %+v, want a schedule and the backup of %v", got, last)
	}
}

func TestEndingAScheduleKeepsThoseOfOtherMembers(t *testing.T) {
	s := newSite(t)
	s.put(Scheduled("n1"), Scheduled("n2"), Scheduled("removed"))
	for _, step := range []struct {
		node      string
		scheduled bool
	}{{"n3", true}, {"n1", true}, {"n2", false}} {
		items, err := Unscheduled(s.Store, step.node, []string{"n1", "n2", "n3"})
		if err != nil {
			t.Fatal(err)
		}
		s.put(items...)
		if got := Read(s.Store).Scheduled; got != step.scheduled {
			t.Errorf("after the end on %s: scheduled = %t, want %t", step.node, got, step.scheduled)
		}
	}
}
