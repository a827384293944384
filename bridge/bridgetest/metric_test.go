package bridgetest

import "github.com/prometheus/client_golang/prometheus"

// metric reads a counter, a gauge or a histogram's count. It adds up all series that have the given
// labels. Each label has the form "name=value".
func (r *rig) metric(name string, labels ...string) (value float64) {
	families, err := r.cfg.Registerer.(prometheus.Gatherer).Gather()
	if err != nil {
		panic(err)
	}
	for _, f := range families {
		if f.GetName() != "smppbridge_bridge_"+name {
			continue
		}
		for _, m := range f.GetMetric() {
			has := make(map[string]bool)
			for _, p := range m.GetLabel() {
				has[p.GetName()+"="+p.GetValue()] = true
			}
			all := true
			for _, label := range labels {
				all = all && has[label]
			}
			if all {
				value += m.GetCounter().GetValue() + m.GetGauge().GetValue() + float64(m.GetHistogram().GetSampleCount())
			}
		}
	}
	return value
}
