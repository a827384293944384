package monitoringtest

import "testing"

// These counters appear at their first event, so all events of a short incident can precede the first sample.
func TestTemplateBlockedCountsTheFirstSampleOfANewSeries(t *testing.T) {
	needPrograms(t)
	counters := []struct{ name, series string }{
		{"rejected", `smppbridge_bridge_template_results_total{instance="a",template="T",error="031"}`},
		{"unroutable", `smppbridge_bridge_unroutable_total{instance="a",template="T"}`},
	}
	for name, c := range map[string]struct {
		up, events string // until minute 20
		fires      bool
	}{
		"new series":                   {"1x20", "_x19 30 30", true},
		"soon after Prometheus starts": {"_x18 1x2", "_x19 30 30", true},
		"soon after the node starts":   {"0x17 1x2", "_x19 30 30", true},
		"soon after a failed scrape":   {"1x14 0 1x4", "_x19 30 30", true},
		"while Prometheus was down":    {"1x12 _x6 1 1", "_x19 30 30", true},
		"four minutes ago":             {"1x20", "_x16 30x4", true},
		"before a failed scrape":       {"1x14 0 1x4", "_x13 30 30 stale 30x4", false},
		"seven minutes ago":            {"1x20", "_x13 30x7", false},
		"old series, new Prometheus":   {"_x18 1x2", "_x18 30x2", false},
		"old series, failed scrape":    {"1x14 0 1x4", "30x14 stale 30x4", false},
		"old series that grew earlier": {"1x20", "1x12 31x7", false},
		"old series that grows":        {"1x20", "1x18 31 31", true},
	} {
		for _, counter := range counters {
			t.Run(counter.name+"/"+name, func(t *testing.T) {
				wantCondition(t, "TemplateBlocked", map[string]string{
					`up{job="smppbridge",instance="a"}`: c.up,
					`up{job="smppbridge",instance="b"}`: "1x20",
					`up{job="other",instance="a"}`:      "1x20",
					counter.series:                      c.events,
				}, "20m", c.fires)
			})
		}
	}
}

func TestNewSeriesOfRefusedAndAcceptedSubmits(t *testing.T) {
	needPrograms(t)
	for name, c := range map[string]struct {
		up, refused, accepted string // until minute 20
		fires                 bool
	}{
		"most are accepted":                         {"_x18 1x2", "_x19 30 30", "_x19 90 90", false},
		"most are accepted during failed scrapes":   {"1x12 0x5 1 1", "_x19 30 30", "5000x12 stale _x5 8000 8000", false},
		"most are accepted before the first scrape": {"0x17 1x2", "_x19 30 30", "_x18 3000 3010 3010", false},
		"an earlier batch was accepted":             {"1x14 0 1x4", "1x14 stale 1 1 101x2", "_x13 500 500 stale 500x4", true},
	} {
		t.Run(name, func(t *testing.T) {
			wantCondition(t, "AccountRefused", map[string]string{
				`up{job="smppbridge"}`: c.up,
				`smppbridge_bridge_invalid_submits_total{account="shop"}`:           c.refused,
				`smppbridge_bridge_submits_total{account="shop",status="ESME_ROK"}`: c.accepted,
			}, "20m", c.fires)
		})
	}
}

// After a change of a target label, two series of "up" match. That must not fail the evaluation.
func TestNewSeriesAfterALabelChanges(t *testing.T) {
	needPrograms(t)
	wantCondition(t, "TemplateBlocked", map[string]string{
		`up{job="smppbridge"}`:                                      "1 stale",
		`up{job="smppbridge",zone="z"}`:                             "_ 1x2",
		`smppbridge_bridge_unroutable_total{zone="z",template="T"}`: "_x2 3 3",
	}, "3m", true)
}
