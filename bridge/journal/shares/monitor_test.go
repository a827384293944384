package shares

import (
	"fmt"
	"log/slog"
	"math"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/journal"
	"smppbridge/configs"
	"smppbridge/store"
)

// A traffic value describes a group of messages. They share one template and one acceptance
// time.
type traffic struct {
	age                     time.Duration
	delivered, failed, open int
	route                   string
}

// onePhone is a route whose messages all go to the same phone.
const onePhone = "one-phone"

// journalWith returns a journal that contains the given messages. The list must be sorted
// oldest first.
func journalWith(t *testing.T, now time.Time, list []traffic) *journal.Journal {
	j, err := journal.Open(journal.Config{Dir: t.TempDir(), Now: func() time.Time { return now }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { j.Close() })
	batch := &store.StepBatch{First: 1, Last: 1, From: now.Add(-list[0].age).UnixMilli(), Until: now.UnixMilli()}
	var number store.Number
	for _, x := range list {
		at := now.Add(-x.age).UnixMilli()
		for i := range x.delivered + x.failed + x.open {
			number++
			s := store.Step{Kind: store.StepAccepted, State: store.StateAccepted, Index: 1, Number: number,
				At: at, AcceptedAt: at, Account: "shop", TemplateCode: "SMS_1", Phone: fmt.Sprint("139", number)}
			if x.route == onePhone {
				s.Phone = "139"
			}
			batch.Add(&s)
			if s.Kind, s.State, s.Route = store.StepCall, store.StateSending, x.route; x.route != "" {
				s.Attempt = 1
				batch.Add(&s)
			}
			if s.Kind, s.State, s.Ending = store.StepEnded, store.StateFinal, store.EndDelivered; i >= x.delivered {
				s.Ending = store.EndUndeliverable
			}
			if i < x.delivered+x.failed {
				batch.Add(&s)
			}
		}
	}
	if err := j.Append(batch); err != nil {
		t.Fatal(err)
	}
	if err := j.Sync(t.Context()); err != nil {
		t.Fatal(err)
	}
	return j
}

func TestDropOfTheDeliveredShare(t *testing.T) {
	const minute, hour, day = time.Minute, time.Hour, 24 * time.Hour
	usual, poor := traffic{7 * day, 900, 100, 0, "main"}, traffic{day, 500, 500, 0, "main"}
	for _, tt := range []struct {
		name    string
		hour    int // hour of the day in UTC+8
		traffic []traffic
		want    float64
	}{
		{"afternoon", 15, []traffic{usual, {30 * minute, 1800, 200, 0, "main"}, {5 * minute, 60, 0, 0, "main"}, {minute, 0, 40, 0, "main"}}, 0.3},
		{"midnight", 0, []traffic{usual, {minute, 0, 125, 0, "main"}}, 0.8},
		{"late failures", 15, []traffic{usual, {30 * minute, 0, 100, 0, "main"}, {minute, 0, 0, 100, "main"}}, 0.4},
		{"rare template", 15, []traffic{usual, {5 * hour, 0, 60, 0, "main"}}, 0.9},
		{"recovered", 15, []traffic{usual, {2 * hour, 0, 100, 0, "main"}, {minute, 60, 0, 0, "main"}}, 0},
		{"delivery reports are pending", 15, []traffic{usual, {minute, 0, 60, 540, "main"}}, 0},
		{"one phone is off", 15, []traffic{usual, {5 * minute, 60, 0, 0, "main"}, {minute, 0, 60, 0, onePhone}}, 0},
		{"one phone gets its messages", 15, []traffic{usual, {5 * minute, 60, 0, 0, onePhone}, {minute, 0, 40, 0, "main"}}, 0.3},
		{"few messages", 15, []traffic{usual, {minute, 0, 30, 0, "main"}}, 0},
		{"chance", 15, []traffic{poor, {minute, 17, 43, 0, "main"}}, 0},
		{"too few messages in the last week", 15, []traffic{{8 * day, 900, 0, 0, "main"}, {day, 20, 0, 0, "main"}, {minute, 0, 100, 0, "main"}}, 0},
		{"cancelled", 15, []traffic{usual, {minute, 0, 100, 0, ""}}, 0},
		{"dry runs", 15, []traffic{{2 * day, 2000, 0, 0, configs.RouteDryRun}, poor, {minute, 100, 100, 0, "main"}}, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			now, reg := time.Date(2026, 1, 20, tt.hour-8, 0, 0, 0, time.UTC), prometheus.NewRegistry()
			m := NewMonitor(journalWith(t, now, tt.traffic), slog.New(slog.DiscardHandler), reg)
			for i, want := range []float64{tt.want, 0} {
				if err := m.update(t.Context(), now.Add(time.Duration(7*i)*hour)); err != nil {
					t.Fatal(err)
				}
				got, _ := gathered(reg, "smppbridge_journal_template_delivered_drop_ratio")
				if math.Abs(got-want) > 0.001 {
					t.Errorf("after %d hours, the metric shows a drop of %.3f in the delivery rate, want %.3f", 7*i, got, want)
				}
			}
		})
	}
}

func gathered(reg *prometheus.Registry, name string) (value float64, ok bool) {
	families, _ := reg.Gather()
	for _, f := range families {
		if f.GetName() == name {
			return f.GetMetric()[0].GetGauge().GetValue(), true
		}
	}
	return 0, false
}

func TestOnlyTheLatestResultsShowARecovery(t *testing.T) {
	const minute, hour = time.Minute, time.Hour
	usual, failed := traffic{7 * 24 * hour, 900, 100, 0, "main"}, traffic{2 * hour, 0, 60, 0, "main"}
	for _, tt := range []struct {
		name    string
		hour    int
		traffic []traffic
		want    float64 // 0 for no value
	}{
		{"silence after good hours", 15, []traffic{usual, {5 * hour, 2000, 0, 0, "main"}, failed}, 0.9},
		{"no results yet", 15, []traffic{usual, failed, {minute, 0, 0, 100, "main"}}, 0.9},
		{"deliveries after midnight", 1, []traffic{usual, {2 * hour, 90, 10, 0, "main"}, {minute, 50, 0, 0, "main"}}, -0.1},
		{"too few", 15, []traffic{usual, {minute, 49, 0, 0, "main"}}, 0},
	} {
		now, reg := time.Date(2026, 1, 20, tt.hour, 0, 0, 0, configs.ChinaTime), prometheus.NewRegistry()
		if err := NewMonitor(journalWith(t, now, tt.traffic), slog.New(slog.DiscardHandler), reg).update(t.Context(), now); err != nil {
			t.Fatal(err)
		}
		if got, ok := gathered(reg, "smppbridge_journal_template_latest_drop_ratio"); ok != (tt.want != 0) || math.Abs(got-tt.want) > 0.001 {
			t.Errorf("%s: drop = %.3f, %v; want %.3f", tt.name, got, ok, tt.want)
		}
	}
}

func TestOnlyTheLargestDropsAreExported(t *testing.T) {
	templates := map[string]*samples{}
	for lost := int64(500); lost <= 1000; lost++ {
		templates[fmt.Sprint("SMS_", lost)] = &samples{week: sample{1000, 0}, hour: sample{1000, lost}}
	}
	if got := largestDrops(templates); len(got) != maxSeries || got[0].template != "SMS_1000" {
		t.Errorf("largestDrops = %v, want %d templates with SMS_1000 first", got, maxSeries)
	}
}
