package monitoringtest

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"testing"
	"time"
)

type object = map[string]any

// promtool runs one case of "promtool test rules". Each series has one value per minute.
func (s *site) promtool(ruleFiles []string, series map[string]string, checks ...object) {
	s.t.Helper()
	var input []object
	for name, values := range series {
		input = append(input, object{"series": name, "values": values})
	}
	text, err := json.Marshal(object{
		"rule_files": ruleFiles,
		"tests":      []object{{"interval": "1m", "input_series": input, "promql_expr_test": checks}},
	})
	s.must(err)
	if out, err := exec.Command("promtool", "test", "rules", s.write("test.yml", string(text))).CombinedOutput(); err != nil {
		s.t.Errorf("promtool: %v\n%s", err, out)
	}
}

func wantSample(expr, at, labels string, value float64) object {
	return object{"expr": expr, "eval_time": at, "exp_samples": []object{{"labels": labels, "value": value}}}
}

// In each case, the node's counters tell a different story about the failures of the last 20 minutes.
// Another node has delivered nine messages.
func TestDashboardCountsEachFailureOnce(t *testing.T) {
	needPrograms(t)
	const always, longAgo = "1x20", "-9999x20"
	for name, c := range map[string]struct {
		failures, up, started string
		want                  float64
	}{
		"new series":                    {"_x10 1x10", always, longAgo, 1},
		"series grows":                  {"7x10 8x9", always, longAgo, 1},
		"node dies":                     {"_x10 1 stale", "1x10 0x9", "-9999x10 stale", 1},
		"restart, then same value":      {"_x5 1x15", always, "-9999x9 570x10", 2},
		"restart, then no failure":      {"_x5 1x4 stale", always, "-9999x9 570x10", 1},
		"failure before the scrapes":    {"_x10 1x10", "0x9 1x10", "_x10 570x10", 1},
		"failed scrape":                 {"7x9 stale 7x9", "1x9 0 1x9", "-9999x9 stale -9999x9", 0},
		"failed scrape after a start":   {"_x6 1 stale 1x12", "0x4 1x1 0 1x12", "_x5 290x1 stale 290x12", 1},
		"new in a failed scrape":        {"_x11 1x9", "1x9 0 1x9", "-9999x9 stale -9999x9", 1},
		"grows in a failed scrape":      {"7x9 stale 8x9", "1x9 0 1x9", "-9999x9 stale -9999x9", 1},
		"restart with a failed scrape":  {"_x5 1x4 stale 1x9", "1x9 0 1x9", "-9999x9 stale 630x9", 2},
		"restart, then a later failure": {"_x5 1x4 stale _ 1x8", always, "-9999x9 570x10", 2},
		"new Prometheus":                {"_x10 7x10", "_x10 1x10", "_x10 -9999x10", 0},
	} {
		t.Run(name, func(t *testing.T) {
			s := &site{t: t, dir: t.TempDir()}
			checks := []object{wantSample(withVariables(s.panelQuery("Delivery rate"), ".*", time.Minute), "20m", "{}", 9/(9+c.want))}
			for _, interval := range []time.Duration{time.Minute, 4 * time.Minute} {
				bars := withVariables(s.panelQuery("Failures by err"), ".*", interval)
				total := fmt.Sprintf("sum(sum_over_time((%s)[20m:%dm])) or vector(0)", bars, interval/time.Minute)
				checks = append(checks, wantSample(total, "20m", "{}", c.want))
			}
			s.promtool(nil, map[string]string{
				`smppbridge_bridge_results_total{instance="a",account="shop",state="failed",error="101"}`: c.failures,
				`up{instance="a"}`:                         c.up,
				`process_start_time_seconds{instance="a"}`: c.started,

				`smppbridge_bridge_results_total{instance="b",account="shop",state="delivered",error="000"}`: "_x2 1+1x8 9x9",
				`up{instance="b"}`: always,
			}, checks...)
		})
	}
}

func TestDeliveryRateWithoutDeliveries(t *testing.T) {
	needPrograms(t)
	s := &site{t: t, dir: t.TempDir()}
	rate := withVariables(s.panelQuery("Delivery rate"), ".*", time.Minute)
	s.promtool(nil, map[string]string{
		`smppbridge_bridge_results_total{instance="a",account="shop",state="failed"}`: "_x5 1x80",
		`up{instance="a"}`: "1x85",
	}, wantSample(rate, "10m", "{}", 0), wantSample("absent("+rate+")", "80m", "{}", 1))
}

// Of eleven results with err 031, ten are kept texts. Their copies are among the nine deliveries.
func TestDeliveryRateLeavesOutKeptTexts(t *testing.T) {
	needPrograms(t)
	s := &site{t: t, dir: t.TempDir()}
	rate := withVariables(s.panelQuery("Delivery rate"), ".*", time.Minute)
	byAccount := withVariables(s.panelQuery("Lowest delivery rates"), ".*", time.Minute)
	s.promtool(nil, map[string]string{
		`smppbridge_bridge_results_total{instance="a",account="shop",state="failed",error="031"}`:    "_x2 10x5 11x12",
		`smppbridge_bridge_kept_results_total{instance="a",account="shop"}`:                          "_x2 10x18",
		`smppbridge_bridge_results_total{instance="a",account="shop",state="delivered",error="000"}`: "_x10 9x10",
		`up{instance="a"}`: "1x20",
	}, wantSample("absent("+rate+")", "5m", "{}", 1), wantSample(rate, "20m", "{}", 0.9), wantSample(byAccount, "20m", `{account="shop"}`, 0.9))
}

func TestLegendsPreferNodeNames(t *testing.T) {
	needPrograms(t)
	s := &site{t: t, dir: t.TempDir()}
	size := s.panelQuery("Size/{{node}}")
	s.promtool(nil, map[string]string{
		`smppbridge_journal_size_bytes{instance="10.0.0.1:9775",node="n1"}`: "1",
		`smppbridge_journal_size_bytes{instance="10.0.0.2:9775"}`:           "2",
	},
		wantSample("sum by (node) ("+size+") == 1", "0m", `{node="n1"}`, 1),
		wantSample("sum by (node) ("+size+") == 2", "0m", `{node="10.0.0.2:9775"}`, 2))
}

func TestRuleForAnUnboundClient(t *testing.T) {
	needPrograms(t)
	s := &site{t: t, dir: t.TempDir()}
	rules := s.write("clients.yml", s.manual("monitoring.md", "(?s)```yml\n(groups:.*?)```")[0])
	firing := func(at string, want float64) object {
		return wantSample(`count(ALERTS{alertstate="firing"}) or vector(0)`, at, "{}", want)
	}
	s.promtool([]string{rules}, map[string]string{
		`smppbridge_bridge_account_binds{account="shop"}`: "1x9 0x9 1x4 stale",
		`smppbridge_bridge_account_binds{account="idle"}`: "0x40",
	}, firing("9m", 0), firing("13m", 0), firing("16m", 1), firing("22m", 0), firing("35m", 1))
}
