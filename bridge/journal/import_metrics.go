package journal

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type importMetrics struct {
	seconds, errors prometheus.Counter
	size, shortfall prometheus.Gauge
}

func newImportMetrics(j *Journal) *importMetrics {
	with := promauto.With(j.cfg.Registerer)
	opts := func(name, help string) prometheus.GaugeOpts {
		return prometheus.GaugeOpts{Name: "smppbridge_journal_" + name, Help: help}
	}
	with.NewGaugeFunc(opts("backlog_bytes", "Size of the message events that wait to be imported into the journal."), func() float64 { return float64(j.Backlog()) })
	with.NewGaugeFunc(opts("unwritable_files", "Day files whose last import failed."), func() float64 { return float64(len(j.Faults())) })
	return &importMetrics{
		seconds:   with.NewCounter(prometheus.CounterOpts(opts("import_seconds_total", "Time spent importing message events into the journal."))),
		errors:    with.NewCounter(prometheus.CounterOpts(opts("import_errors_total", "Failures to import message events or to remove old days."))),
		size:      with.NewGauge(opts("size_bytes", "Size of the day files.")),
		shortfall: with.NewGauge(opts("disk_shortfall_bytes", "Additional disk space needed for the whole retention period, estimated from recent traffic.")),
	}
}
