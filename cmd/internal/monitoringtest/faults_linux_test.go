package monitoringtest

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"smppbridge/bridge/aliyun/aliyunsim"
)

var bin = flag.String("bin", "", "folder with the built programs")

func needPrograms(t *testing.T) {
	if *bin == "" {
		t.Skip("run make monitoring-test")
	}
	t.Parallel()
}

func TestAPIOutage(t *testing.T) {
	s := startSite(t, 11000)
	s.must(s.sim.BeginOutage(aliyunsim.Outage{Kind: aliyunsim.OutageRefuse}))
	s.awaitInhibited("MessagesWait")
	s.must(s.sim.EndOutages())
	s.awaitResolved("RouteFails")
	s.wantOneNotification("RouteFails", "route main")
}

// The node notices a blocked template twice: the API rejects its messages, and later the
// provider's template list shows it as blocked. The operator must get only one notification.
func TestBlockedTemplate(t *testing.T) {
	s := startSite(t, 12000)
	s.must(s.sim.SetAudit(aliyunsim.Audit{Account: "dev", Template: template, Status: aliyunsim.StatusNotPass}))
	s.awaitInhibited("TemplateWithdrawn", "MessagesWait")
	s.awaitEvaluations(12) // wait until the rejected messages have left the alert rule's five-minute window
	s.wantOneNotification("TemplateBlocked", template)
}

// The disk of node 0, the initial leader, fills up until the node stops.
func TestFullDisk(t *testing.T) {
	s := startSite(t, 13000)
	s.leaveFree(0, 100<<20)
	s.await("a scrape of the low free space", func() bool { return s.holds("smppbridge_cluster_disk_free_bytes < 2e8") })
	s.leaveFree(0, 0)
	s.awaitInhibited("NodeDown", "MemberMissing", "DiskNearlyFull")
	s.leaveFree(0, 8<<30)
	s.startNode(0)
	s.awaitResolved("DiskFull")
	s.wantOneNotification("DiskFull", s.addr(adminPort))
}

// TestShippedFiles validates the unmodified Prometheus and Alertmanager files. The other tests
// use copies with shorter durations.
func TestShippedFiles(t *testing.T) {
	needPrograms(t)
	for _, args := range [][]string{
		{"promtool", "check", "config", configs + "prometheus.yml"},
		{"amtool", "check-config", configs + "alertmanager.yml"},
		{"promtool", "test", "rules", "testdata/rules.yml"},
	} {
		if out, err := exec.Command(args[0], args[1:]...).CombinedOutput(); err != nil {
			t.Errorf("%v: %v\n%s", args, err, out)
		}
	}
}

// checkQueries fails if Prometheus cannot evaluate a rule or a query of the dashboard.
func (s *site) checkQueries() {
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	text, err := os.ReadFile(configs + "dashboard.json")
	s.must(err)
	s.must(json.Unmarshal(text, &dashboard))
	for _, p := range dashboard.Panels {
		for _, target := range p.Targets {
			if answer := s.query(strings.ReplaceAll(target.Expr, "$__rate_interval", "1m")); !strings.Contains(answer, `"status":"success"`) {
				s.t.Errorf("dashboard query %s: %s", target.Expr, answer)
			}
		}
	}
	failures := regexp.MustCompile(`prometheus_rule_evaluation_failures_total{.*} [1-9].*`)
	if line := failures.FindString(get(s.url(prometheusPort, "/metrics"))); line != "" {
		s.t.Errorf("a rule could not be evaluated: %s", line)
	}
}
