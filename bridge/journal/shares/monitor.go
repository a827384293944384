// Package shares detects a drop in a template's delivered share, which is the fraction of its
// messages that are delivered. It compares recent messages with the last seven days.
//
// Messages are grouped by their time of acceptance. A recent message without a final state counts
// as delivered, so slow delivery reports cannot cause an alarm.
//
// # Files of this package
//
//	monitor.go  repeats the comparison and exports its result
//	read.go     counts messages in the journal
//	compare.go  decides whether a share has fallen
package shares

import (
	"context"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/state"
)

// interval is the time between comparisons. The journal imports new data at the same interval.
const interval = time.Minute

// A Monitor exports the templates whose delivered share has fallen.
type Monitor struct {
	journal *journal.Journal
	log     *slog.Logger
	gauge   *prometheus.GaugeVec
	latest  *prometheus.GaugeVec
	fallen  map[string]bool // the templates that the gauge currently exports
}

// NewMonitor returns a Monitor for j and registers its gauge.
func NewMonitor(j *journal.Journal, log *slog.Logger, reg prometheus.Registerer) *Monitor {
	m := &Monitor{journal: j, log: log, gauge: prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "smppbridge_journal_template_delivered_drop_ratio",
		Help: "The template's delivered share of the last seven days minus its recent share. Absent unless the drop is significant.",
	}, []string{"template"})}
	m.latest = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "smppbridge_journal_template_latest_drop_ratio",
		Help: "The template's delivered share of the last seven days minus that of its last 50 final messages. Absent if six hours have fewer.",
	}, []string{"template"})
	reg.MustRegister(m.gauge, m.latest)
	return m
}

// Run repeats the comparison until ctx ends.
func (m *Monitor) Run(ctx context.Context) error {
	for {
		if err := m.update(ctx, time.Now()); err != nil && ctx.Err() == nil {
			m.log.WarnContext(ctx, "delivered shares are incomplete", "err", err)
		}
		if !state.Sleep(ctx, interval) {
			return nil
		}
	}
}

// update sets the gauge. The journal has one file per day. If a file is unreadable, update uses
// the other files and returns the read error.
func (m *Monitor) update(ctx context.Context, now time.Time) error {
	templates, err := read(ctx, m.journal, now)
	fallen := map[string]bool{}
	for _, d := range largestDrops(templates) {
		fallen[d.template] = true
		m.gauge.WithLabelValues(d.template).Set(d.size)
		if !m.fallen[d.template] {
			usual := templates[d.template].week.share()
			m.log.WarnContext(ctx, "delivered share has fallen", "template", d.template,
				"usual_percent", int(100*usual), "recent_percent", int(100*(usual-d.size)))
		}
	}
	for template := range m.fallen {
		if !fallen[template] {
			m.gauge.DeleteLabelValues(template)
		}
	}
	m.fallen = fallen
	m.exportLatest(templates)
	return err
}

// exportLatest exports the evidence of a recovery. The drop is none, because it also vanishes when a
// template is not used.
func (m *Monitor) exportLatest(templates map[string]*samples) {
	m.latest.Reset()
	for template, s := range templates {
		if s.latest.messages == minRecent && s.week.messages >= minWeek {
			m.latest.WithLabelValues(template).Set(s.week.share() - s.latest.share())
		}
	}
}
