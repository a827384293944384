package monitoringtest

import (
	"encoding/json"
	"fmt"
	"math"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

const codesPolicy = routes + `signatures: [阿里云测试]
templates: [{code: SMS_1, class: otp, text: "code ${code}"}]
accounts:
  - {system_id: shop, password_hash: HASH, sign_name: 阿里云测试, session: {enquire_link: 10m}}
  - {system_id: idle, password_hash: HASH, sign_name: 阿里云测试}
`

type panel struct {
	Title   string
	Targets []struct{ Expr, LegendFormat string }
	Panels  []panel // of a collapsed row
}

// panels returns all panels of the shipped dashboard.
func (s *site) panels() []panel {
	var dashboard panel
	text, err := os.ReadFile(configs + "dashboard.json")
	s.must(err)
	s.must(json.Unmarshal(text, &dashboard))
	all := dashboard.Panels
	for _, row := range dashboard.Panels {
		all = append(all, row.Panels...)
	}
	return all
}

// panelQuery returns the query of a panel. The name is "title" or "title/legend".
func (s *site) panelQuery(name string) string {
	for _, p := range s.panels() {
		for _, target := range p.Targets {
			if name == p.Title || name == p.Title+"/"+target.LegendFormat {
				return target.Expr
			}
		}
	}
	s.t.Fatalf("the dashboard has no query %q", name)
	return ""
}

// withVariables replaces the variables as Grafana does for a minimum step of one minute.
func withVariables(expr, account string, interval time.Duration) string {
	ms := fmt.Sprint(interval.Milliseconds())
	rateInterval := max(interval+time.Minute, 4*time.Minute)
	return strings.NewReplacer("$account", account, "$__interval_ms", ms, "$__rate_interval", rateInterval.String()).Replace(expr)
}

// value returns the only value of a query, or NaN.
func (s *site) value(expr string) float64 {
	var answer struct {
		Data struct{ Result []struct{ Value [2]any } }
	}
	if json.Unmarshal([]byte(s.query(expr)), &answer) != nil || len(answer.Data.Result) != 1 {
		return math.NaN()
	}
	value, err := strconv.ParseFloat(fmt.Sprint(answer.Data.Result[0].Value[1]), 64)
	s.must(err)
	return value
}

// A span is the range of values that a panel may show.
type span struct{ from, to float64 }

func exactly(value float64) span { return span{value, value} }

// about allows for the extrapolation of rate and increase.
func about(value float64) span { return span{0.85 * value, 1.15 * value} }

// awaitPanels waits until each panel shows its value.
func (s *site) awaitPanels(account string, want map[string]span) {
	s.t.Helper()
	for name, want := range want {
		expr := withVariables(s.panelQuery(name), account, time.Minute)
		logged := ""
		s.await(fmt.Sprint(name, " shows ", want), func() bool {
			got := s.value(expr)
			if line := fmt.Sprint(name, " = ", got); line != logged {
				s.t.Log(line)
				logged = line
			}
			return got >= want.from && got <= want.to
		})
	}
}

// TestDashboard sends ten codes, of which one fails after a change of leader. Then the API and the
// quorum are lost. The queries run unchanged.
func TestDashboard(t *testing.T) {
	needPrograms(t)
	s := &site{t: t, dir: t.TempDir(), firstPort: 19000, policy: codesPolicy}
	cloud := aliyunsim.DevConfig()
	cloud.Accounts[0].Templates = []aliyunsim.Template{{Code: "SMS_1", Type: aliyunsim.TypeCode, Content: "code ${code}"}}
	cloud.Faults = aliyunsim.Faults{{Kind: aliyunsim.FaultReportFail, Suffix: "09"}}
	s.startCluster(cloud)
	s.startPrometheus()
	start := time.Now()
	s.await("15 s of scrapes, which keep the extrapolation small", func() bool { return s.holds("sum(up offset 15s) == 3") })
	s.awaitPanels(".*", map[string]span{"Nodes/up": exactly(3), "Clients bound": exactly(0), "Throughput/last hour": exactly(0)})
	client := smpptest.Dial(t, s.addr(smppPort+1))
	client.MustBind(smpp.Transmitter, "shop", secret)
	send := func(phones ...int) {
		for _, phone := range phones {
			client.Send(&smpp.SubmitSM{DestinationAddr: fmt.Sprint(13800138000 + phone), RegisteredDelivery: 1, ShortMessage: "code 471153"})
			if h, _ := client.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusOK {
				t.Fatalf("submit_sm_resp has %v, want ESME_ROK", h.Status)
			}
		}
	}

	send(0, 1, 2, 3, 4)
	s.await("five results", func() bool { return s.holds("sum(smppbridge_bridge_results_total) == 5") })
	s.awaitPanels(".*", map[string]span{
		"Nodes/up": exactly(3), "Nodes/down": exactly(0), "Leader": exactly(1), "Clients bound": exactly(1),
		"Throughput/last hour": about(5), "Throughput/per second": about(5.0 / 300), "Delivery rate": exactly(1),
		"OTP to handset, p95": {0.1, 60}, "Oldest waiting": exactly(0),
	})
	s.await("no alerts but those of a busy machine", func() bool {
		return s.holds(fmt.Sprintf(`(%s) == (count(ALERTS{alertstate="firing",alertname=~%q}) or vector(0))`, s.panelQuery("Firing alerts"), machineAlerts))
	})

	s.must(s.nodes[0].Kill())
	s.await("a new leader", func() bool { return s.holds("sum(up) == 2 and max(smppbridge_cluster_leader) == 1") })
	send(5, 6, 7, 8, 9)
	nineOfTen := span{0.89, 0.91}
	for title, labels := range map[string]string{"Results": `"state":"failed"`, "Failures by err": `"error":"1`, "Failures by account": `"shop"`} {
		bars := withVariables(s.panelQuery(title), ".*", time.Minute)
		s.await("the failure in "+title, func() bool { return strings.Contains(s.query(bars), labels) })
	}
	s.awaitPanels("shop", map[string]span{"Delivery rate": nineOfTen, "Lowest delivery rates": nineOfTen, "Receipts waiting": exactly(10)})
	s.awaitPanels("idle", map[string]span{"Clients bound": exactly(0), "Throughput/last hour": exactly(0), "Accounts without a bind": exactly(0)})
	for _, expr := range s.manual("monitoring.md", "(?m)^\\|.*\\? \\| `(.*)` \\|$") {
		s.await("a result of the manual's query "+expr, func() bool { return s.holds(expr) })
	}

	s.must(s.sim.BeginOutage(aliyunsim.Outage{Kind: aliyunsim.OutageRefuse}))
	send(10)
	s.awaitPanels(".*", map[string]span{"Oldest waiting": {3, math.MaxInt}})
	s.must(s.nodes[2].Kill())
	s.awaitPanels(".*", map[string]span{
		"Nodes/up": exactly(1), "Nodes/down": exactly(2), "Leader": exactly(0), "Firing alerts": {2, math.MaxInt},
		"Throughput/last hour": about(11), "Delivery rate": nineOfTen,
	})
	s.wantSeriesInEveryPanel(start)
}

// wantSeriesInEveryPanel runs each query over the time since start, as a graph does.
func (s *site) wantSeriesInEveryPanel(start time.Time) {
	// TestDashboard causes none of these events. Its queries must only be valid.
	mayBeEmpty := []string{
		"Refused submits", "Unmatched texts", "Budget spent", "Error responses", "Closed sessions", "Receipts",
		"Requests by status", "Access refused", "Webhook requests",
		"Failures by template", // misses the only failure, as its description says
	}
	const step = 2 * time.Second
	for _, p := range s.panels() {
		for _, target := range p.Targets {
			answer := get(s.url(prometheusPort, "/api/v1/query_range?") + url.Values{
				"query": {withVariables(target.Expr, ".*", step)}, "step": {step.String()},
				"start": {fmt.Sprint(start.Unix())}, "end": {fmt.Sprint(time.Now().Unix())},
			}.Encode())
			want := `"values"`
			if slices.Contains(mayBeEmpty, p.Title) {
				want = `"status":"success"`
			}
			if !strings.Contains(answer, want) {
				s.t.Errorf("panel %q, query %s: %s", p.Title, target.Expr, answer)
			}
		}
	}
}
