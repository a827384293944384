package monitoringtest

import (
	"flag"
	"os/exec"
	"regexp"
	"testing"

	"smppbridge/bridge/provider/sim/aliyunsim"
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

// The node learns in two ways that the provider has blocked a template. First, the provider
// rejects messages. Later, the provider's template list shows the new status. The operator must
// get only one notification.
func TestBlockedTemplate(t *testing.T) {
	s := startSite(t, 12000)
	s.must(s.sim.SetAudit(aliyunsim.Audit{Account: "dev", Template: template, Status: aliyunsim.StatusNotPass}))
	s.awaitInhibited("TemplateWithdrawn", "MessagesWait")
	// The alert rule looks back five minutes. Wait until the rejections are older than that.
	s.awaitEvaluations(12)
	s.wantOneNotification("TemplateBlocked", template)
}

// The test fills the disk of node 0, the initial leader, until that node stops.
func TestFullDisk(t *testing.T) {
	s := startSite(t, 13000)
	s.leaveFree(0, 100<<20)
	s.await("Prometheus to see that the disk is nearly full", func() bool { return s.holds("smppbridge_cluster_disk_free_bytes < 2e8") })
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

// checkRules fails the test if Prometheus cannot evaluate one of the rules.
func (s *site) checkRules() {
	failures := regexp.MustCompile(`prometheus_rule_evaluation_failures_total{.*} [1-9].*`)
	if line := failures.FindString(get(s.url(prometheusPort, "/metrics"))); line != "" {
		s.t.Errorf("a rule could not be evaluated: %s", line)
	}
}
