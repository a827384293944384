package problems

import (
	"slices"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
)

// toldAtTheFirst has the serious alerts and variants whose value is no count of phones, texts or calls,
// or whose first failure already shows that the next attempt will fail.
var toldAtTheFirst = strings.Fields(`NodeDown NoLeader LinkMissing OutOfTouch StatesDiffer LeaderTooSlow DiskNearlyFull DiskFull
	ClusterCertificateExpires CertificateExpires AdminCertificateExpires HTTPCertificateExpires QueueFails UpstreamUnbound
	MessagesWait NumbersAmbiguous Pumping LoginsFail RouteFails/circuit TemplateDeliversLess
	RouteStopped TemplateBlocked TemplateWithdrawn TemplateVariablesDiffer CapReached BudgetSpent RestartBlocked`)

// countsOnce reports whether a gauge of package streak leaves out the repeats among successes.
func countsOnce(m alerts.Measure) bool {
	if m.Metric == "bridge_recent_failures" {
		return slices.Contains(strings.Fields("new_submit overload text long_text new_message message_row phone lost lost_row row_phones window"), m.Filters[0].Pattern)
	}
	isOfKeptTexts := strings.HasPrefix(m.Metric, "bridge_kept_texts") // They leave out duplicates.
	return isOfKeptTexts || m.Metric == "bridge_route_failed_calls" || m.Metric == "bridge_unreported_phones"
}

func TestOneFailureIsNoOutage(t *testing.T) {
	for _, a := range alerts.All() {
		for _, c := range a.Conditions {
			isState := c.Value.Metric == "bridge_route_disconnected"
			if !a.Serious || isState || slices.Contains(toldAtTheFirst, a.Name) || slices.Contains(toldAtTheFirst, c.ID()) {
				continue
			}
			if c.AtLeast < 3 || c.Different.Metric == "" && !countsOnce(c.Value) {
				t.Errorf("one phone, text or call can raise %s: it needs AtLeast and Different", c.ID())
			}
		}
	}
}

func TestRepeatsDoNotReachALimit(t *testing.T) {
	for _, c := range metricRules {
		if c.Different.Metric == "" {
			continue
		}
		object := "x"
		if c.About == adminapi.KindCluster {
			object = ""
		}
		enough := min(c.AtLeast, 10)
		for different, want := range map[float64]float64{1: 1, enough - 1: enough - 1, enough: 50} {
			s := sampler{series: map[*alerts.Measure]*series{&c.Value: newSeries(nil), &c.Different: newSeries(nil)}}
			s.series[&c.Value].current = map[string]float64{object: 50}
			s.series[&c.Different].current = map[string]float64{object: different}
			if got := s.withoutRepeats(c, object); got != want {
				t.Errorf("%s: value of 50 failures, %v of them different = %v, want %v", c.ID(), different, got, want)
			}
		}
	}
}
