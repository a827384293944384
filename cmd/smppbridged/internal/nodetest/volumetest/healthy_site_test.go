package volumetest

import (
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/cmd/internal/e2e/daemontest"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

var promtool = flag.String("promtool", "", "the program that evaluates the alert rules on a healthy site's metrics")

const healthyMinutes = 8 * 60

// diskAlerts depend on the free space of the machine that runs the test.
var diskAlerts = regexp.MustCompile(`Smppbridge(DiskNearlyFull|JournalOutgrowsDisk)`)

// A node from "smppctl init" sends a notification and a code each minute, through a realistic provider.
// Eight hours cost a minute of CPU time, so only "make healthy-test" plays them all.
func TestHealthySiteHasNoWarning(t *testing.T) {
	daemontest.SkipIfShort(t)
	minutes := 20
	if *promtool != "" {
		minutes = healthyMinutes
	}
	for name, reports := range map[string]ReportMethod{"polling": ByPolling, "queue": ByQueue, "push": ByPush} {
		t.Run(name, func(t *testing.T) {
			metrics := scrapes{}
			InFakeTime(t, func(t *testing.T) {
				s := VolumeSetup{Reports: reports}.Start(t)
				s.SendCodes(time.Minute)
				time.Sleep(30 * time.Second)
				for minute := range minutes {
					s.List.Submit(fmt.Sprintf("138%07d0", minute), ListText(minute))
					time.Sleep(time.Minute)
					wantNoProblem(s.System, minute)
					metrics.add(s.System, minute)
				}
				s.Within(time.Minute, "the receipts", func() bool { return s.List.Waiting()+s.Codes.Waiting() <= s.Unreported() })
			})
			if *promtool != "" {
				metrics.wantNoAlert(t)
			}
		})
	}
}

func wantNoProblem(s *System, minute int) {
	for _, p := range Decoded[adminapi.Problems](s, "/v1/problems").Problems {
		if !diskAlerts.MatchString(p.Name) {
			s.T.Fatalf("minute %d: got %+v, want no problem", minute, p)
		}
	}
}

// scrapes has the values of each series in promtool's notation, one for each minute.
type scrapes map[string][]string

// add scrapes the node as Prometheus does, with the series "up" and the target's labels.
func (all scrapes) add(s *System, minute int) {
	_, page := s.Admin(http.MethodGet, "/metrics")
	for line := range strings.Lines("up 1\n" + page) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		blank := strings.LastIndex(line, " ")
		value, err := strconv.ParseFloat(strings.TrimSpace(line[blank:]), 64)
		Want(s.T, "error in "+line, err, nil)
		name, labels, _ := strings.Cut(strings.TrimSuffix(line[:blank], "}"), "{")
		isTime := strings.HasSuffix(name, "_timestamp_seconds") && value > 0
		if isTime {
			value -= float64(FakeStart.Unix()) // The clock of promtool starts at 0.
		}
		series := fmt.Sprintf(`%s{job="smppbridge",instance="n1",%s}`, name, labels)
		if all[series] == nil {
			all[series] = slices.Repeat([]string{"stale"}, healthyMinutes)
		}
		all[series][minute] = strconv.FormatFloat(value, 'f', -1, 64)
	}
}

// wantNoAlert evaluates all rules at each scrape. Without any input, SmppbridgeNoLeader would fire.
func (all scrapes) wantNoAlert(t *testing.T) {
	type object = map[string]any
	var input []object
	for series, values := range all {
		input = append(input, object{"series": series, "values": strings.Join(values, " ")})
	}
	nothingFired := object{
		"expr":        fmt.Sprintf(`count_over_time(ALERTS{alertstate="firing",alertname!~%q}[1d])`, diskAlerts),
		"eval_time":   fmt.Sprint(healthyMinutes-1, "m"),
		"exp_samples": []object{},
	}
	test, err := json.Marshal(object{
		"rule_files": []string{"alerts.yml"},
		"tests":      []object{{"interval": "1m", "input_series": input, "promql_expr_test": []object{nothingFired}}},
	})
	Want(t, "error of Marshal", err, nil)
	dir := t.TempDir()
	for name, text := range map[string][]byte{"alerts.yml": []byte(alerts.RuleFile()), "test.yml": test} {
		Want(t, "error of writing "+name, os.WriteFile(filepath.Join(dir, name), text, 0o600), nil)
	}
	out, err := exec.Command(*promtool, "test", "rules", filepath.Join(dir, "test.yml")).CombinedOutput()
	if err != nil {
		t.Errorf("promtool: %v\n%s", err, out)
	}
}
