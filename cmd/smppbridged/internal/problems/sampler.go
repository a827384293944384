package problems

import (
	"cmp"
	"context"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
)

const (
	// Gathering all Prometheus metrics is expensive on a node with thousands of accounts. So
	// each sample is reused for a time that grows with the number of series.
	reusePer1000Series = 2 * time.Second
	maxReuse           = 30 * time.Second
	// These gauges exist also for idle accounts. They do not count, or such accounts would delay problems.
	accountGauges = "smppbridge_bridge_account_"

	maxObjects = 500 // maximum number of problems that a node reports for one rule
)

// A reading holds one node's metric values for one alert rule and one object. An object is, for
// example, an account or a route.
type reading struct {
	Rule   string  `json:"rule"`
	Object string  `json:"object"`
	Value  float64 `json:"value"`
	Base   float64 `json:"base"`
}

// Key implements gather.Item.
func (r reading) Key() string { return r.Rule + "/" + r.Object }

// A query maps a rule's id to the objects whose readings are wanted. An empty query selects all
// readings that indicate a problem on the queried node.
type query map[string][]string

// A series holds the current and past values of one metric, for each object.
type series struct {
	filters []filter
	current map[string]float64
	past    []sample // oldest first (past[0] is the baseline for increases)
}

type filter struct {
	alerts.Filter
	pattern *regexp.Regexp
}

type sample struct {
	at     time.Time
	values map[string]float64
}

// A sampler computes this node's readings.
type sampler struct {
	node    string
	metrics prometheus.Gatherer

	mu      sync.Mutex // guards the fields below
	expires time.Time
	series  map[*alerts.Measure]*series
}

func (s *sampler) readings(_ context.Context, q query) (list []reading, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.refresh(); err != nil {
		return nil, err
	}
	for _, r := range sampledRules {
		id, value, base := r.ID(), s.series[&r.Value], s.series[&r.Base]
		objects := q[id]
		if len(q) == 0 && !slices.Contains(witnesses, r) {
			objects = slices.DeleteFunc(slices.Collect(maps.Keys(value.current)), func(o string) bool { return !r.Holds(value.of(o), base.of(o)) })
			slices.Sort(objects)
			objects = objects[:min(len(objects), maxObjects)]
		}
		for _, object := range objects {
			if _, measured := value.current[object]; measured || base.of(object) > 0 {
				list = append(list, reading{id, object, s.withoutRepeats(r, object), base.of(object)})
			}
		}
	}
	return list, nil
}

// withoutRepeats returns a rule's value, or the number of different failures in it if they are too few.
func (s *sampler) withoutRepeats(r *alerts.Condition, object string) float64 {
	value := s.series[&r.Value].of(object)
	if different, counted := s.series[&r.Different].current[object]; counted && different < min(r.AtLeast, alerts.EnoughDifferent) {
		return min(value, different)
	}
	return value
}

// refresh samples the metrics if the last sample has expired.
func (s *sampler) refresh() error {
	now := time.Now()
	if now.Before(s.expires) {
		return nil
	}
	families, err := s.metrics.Gather()
	if err != nil {
		return err
	}
	byName, count := map[string][]*dto.Metric{}, 0
	for _, f := range families {
		byName[strings.TrimPrefix(f.GetName(), "smppbridge_")] = f.GetMetric()
		if !strings.HasPrefix(f.GetName(), accountGauges) {
			count += len(f.GetMetric())
		}
	}
	for _, r := range sampledRules {
		for _, m := range []*alerts.Measure{&r.Value, &r.Base, &r.Different} {
			if s.series[m] == nil {
				s.series[m] = newSeries(m.Filters)
			}
			if m.Metric == "" {
				continue
			}
			values := s.sumByObject(byName[m.Metric], m, cmp.Or(r.Label, r.About))
			if m.Until {
				countDown(values, now)
			}
			s.series[m].add(sample{now, values}, m.Window)
		}
	}
	s.expires = now.Add(min(time.Duration(count/1000)*reusePer1000Series, maxReuse))
	return nil
}

func (s *sampler) sumByObject(metrics []*dto.Metric, of *alerts.Measure, kind string) map[string]float64 {
	sums := map[string]float64{}
	for _, m := range metrics {
		if !s.series[of].selects(m) {
			continue
		}
		object := label(m, kind)
		if kind == adminapi.KindNode {
			object = s.node
		}
		if value := m.GetGauge().GetValue() + m.GetCounter().GetValue(); of.Latest {
			sums[object] = max(sums[object], value)
		} else {
			sums[object] += value
		}
	}
	return sums
}

// countDown replaces Unix times with the seconds until then. It drops 0 and infinity, which mean never.
func countDown(times map[string]float64, now time.Time) {
	maps.DeleteFunc(times, func(_ string, at float64) bool { return at == 0 || math.IsInf(at, 1) })
	for object := range times {
		times[object] -= float64(now.Unix())
	}
}

func label(m *dto.Metric, name string) string {
	for _, l := range m.GetLabel() {
		if l.GetName() == name {
			return l.GetValue()
		}
	}
	return ""
}

func newSeries(filters []alerts.Filter) *series {
	s := &series{past: []sample{{}}} // counters start at 0
	for _, f := range filters {
		s.filters = append(s.filters, filter{f, regexp.MustCompile("^(?:" + f.Pattern + ")$")})
	}
	return s
}

func (s *series) selects(m *dto.Metric) bool {
	return !slices.ContainsFunc(s.filters, func(f filter) bool { return f.pattern.MatchString(label(m, f.Label)) != f.Matches })
}

// add stores a sample. The window is the period over which a counter's increase is measured.
// Only about six samples are kept per window, so the real period can be up to one third longer.
func (s *series) add(x sample, window time.Duration) {
	s.current = x.values
	if window == 0 {
		return
	}
	if x.at.Sub(s.past[len(s.past)-1].at) >= window/6 {
		s.past = append(s.past, x)
	}
	for len(s.past) > 1 && x.at.Sub(s.past[1].at) >= window {
		s.past = slices.Delete(s.past, 0, 1)
	}
}

func (s *series) of(object string) float64 {
	return max(s.current[object]-s.past[0].values[object], 0)
}
