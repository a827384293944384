package monitoringtest

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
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

// wantAbout checks that a query's only value is within a tenth of the given one.
func wantAbout(expr, at string, value float64) object {
	return wantSample(fmt.Sprintf("abs((sum(%s) or vector(0)) - %v) <= bool %v", expr, value, value/10), at, "{}", 1)
}

func resultsOf(node, state string) string {
	return fmt.Sprintf(`smppbridge_bridge_account_results_total{instance=%q,account="shop",state=%q}`, node, state)
}

// In each case, a node's counter tells a different story about the failures of the last 40 minutes.
// Another node has delivered nine messages.
func TestDashboardCountsEachFailureOnce(t *testing.T) {
	needPrograms(t)
	for name, c := range map[string]struct {
		failures string
		want     float64
	}{
		"first failure":                 {"0x10 1x30", 1},
		"series grows":                  {"7x10 8x30", 1},
		"node dies":                     {"0x10 1x8 stale", 1},
		"restart, then no failure":      {"0x10 1x4 0x25", 1},
		"restart, then a later failure": {"0x10 1x4 0x4 1x20", 2},
		"restart in an outage":          {"0x9 10+10x9 0 1x20", 101},
		"failed scrape":                 {"7x9 stale 7x30", 0},
		"new Prometheus":                {"_x10 7x30", 0},
	} {
		t.Run(name, func(t *testing.T) {
			s := &site{t: t, dir: t.TempDir()}
			rate := withVariables(s.panelQuery("Delivery rate"), ".*", time.Minute)
			checks := []object{wantAbout("1 - "+rate, "40m7s", c.want/(9+c.want))}
			for _, title := range []string{"Failures by err", "Failures by account"} {
				for _, interval := range []time.Duration{time.Minute, 4 * time.Minute} {
					bars := withVariables(s.panelQuery(title), ".*", interval)
					// A range's edge must not fall on a scrape, because Prometheus 2 would include that scrape.
					bars = strings.Replace(bars, "]", "] offset 7s", 1)
					checks = append(checks, wantAbout(fmt.Sprintf("sum_over_time((%s)[40m:%s])", bars, interval), "40m", c.want))
				}
			}
			s.promtool(nil, map[string]string{
				`smppbridge_bridge_failures_total{instance="a",error="101"}`: c.failures,
				`process_start_time_seconds{instance="a"}`:                   "-9999x24 -9998x15", // a step of the clock

				resultsOf("a", "failed"):    c.failures,
				resultsOf("b", "delivered"): "0+1x9 9x30",
			}, checks...)
		})
	}
}

func TestDeliveryRateWithoutDeliveries(t *testing.T) {
	needPrograms(t)
	s := &site{t: t, dir: t.TempDir()}
	rate := withVariables(s.panelQuery("Delivery rate"), ".*", time.Minute)
	s.promtool(nil, map[string]string{
		resultsOf("a", "failed"):    "0x5 1x80",
		resultsOf("a", "delivered"): "0x85",
	}, wantSample(rate, "10m", "{}", 0), wantSample("absent("+rate+")", "80m", "{}", 1))
}

// Ten messages are kept, and their copies are delivered. Five others are cancelled.
func TestDeliveryRateCountsKeptMessagesAsFailed(t *testing.T) {
	needPrograms(t)
	s := &site{t: t, dir: t.TempDir()}
	rate := withVariables(s.panelQuery("Delivery rate"), ".*", time.Minute)
	byAccount := withVariables(s.panelQuery("Lowest delivery rates"), ".*", time.Minute)
	s.promtool(nil, map[string]string{
		`smppbridge_bridge_kept_results_total{instance="a",account="shop"}`: "_x3 10x18",

		resultsOf("a", "failed"):    "0x2 10x18",
		resultsOf("a", "delivered"): "0x10 10x10",
		resultsOf("a", "cancelled"): "0x10 5x10",
	}, wantSample(rate, "5m", "{}", 0), wantSample(rate, "20m", "{}", 0.5), wantSample(byAccount, "20m", `{account="shop"}`, 0.5))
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
