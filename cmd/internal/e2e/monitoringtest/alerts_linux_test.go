package monitoringtest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// speedup makes alerts fire sooner. The tests divide the durations in the Prometheus and
// Alertmanager configuration by this factor.
const speedup = 15

var (
	duration = regexp.MustCompile(`\b\d+[smh]\b`)
	maxAge   = regexp.MustCompile(`((?:oldest|heard)_seconds.*\) > )(\d+)`)
	// A busy machine raises these alerts without an injected fault, so the tests ignore them.
	machineAlerts = regexp.MustCompile(`Smppbridge(\w+Slow|ClockOff|LeadershipUnstable|ProposalsUnknown|SubmitsUnsettled)`)
)

// install copies a file from configs/ and shortens the durations in the copy. The argument
// pairs lists further replacements, in the format of strings.NewReplacer.
func (s *site) install(name string, pairs ...string) (path string) {
	shipped, err := os.ReadFile(configs + name)
	s.must(err)
	text := duration.ReplaceAllStringFunc(string(shipped), func(text string) string {
		d, err := time.ParseDuration(text)
		s.must(err)
		return fmt.Sprint(d.Milliseconds()/speedup, "ms")
	})
	text = maxAge.ReplaceAllString(text, "${1}${2} / "+strconv.Itoa(speedup))
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(text, pairs[i]) {
			s.t.Fatalf("%s does not contain %q", name, pairs[i])
		}
	}
	return s.write(name, strings.NewReplacer(pairs...).Replace(text))
}

func (s *site) startPrometheus() {
	// A Raft election still runs at normal speed and must not trigger an alert. So lengthen the
	// alert delays that speedup reduces to 2 s.
	s.install("alerts.yml", "for: 2000ms", "for: 15s")
	nodes := s.addr(adminPort) + ", " + s.addr(adminPort+1) + ", " + s.addr(adminPort+2)
	s.start("prometheus", "--web.listen-address", s.addr(prometheusPort), "--storage.tsdb.path=prometheus", "--rules.alert.resend-delay=4s",
		"--config.file", s.install("prometheus.yml", "127.0.0.1:9775", nodes, "127.0.0.1:9093", s.addr(alertmanagerPort)))
}

// startMonitoring starts Prometheus and then Alertmanager. Until its first scrape, Prometheus
// reports that the cluster has no leader. Alertmanager starts later so that it does not send
// this false alert.
func (s *site) startMonitoring() {
	s.startPrometheus()
	s.await("scrapes of three working nodes", func() bool {
		return s.holds(`sum(up) == 3 and sum(rate(smppbridge_bridge_results_total{state="delivered"}[1m])) > 0 unless on () ALERTS{cause!=""}`)
	})
	wecom := httptest.NewServer(http.HandlerFunc(s.serveWeCom))
	s.t.Cleanup(wecom.Close)
	s.start("prometheus-alertmanager", "--web.listen-address", s.addr(alertmanagerPort), "--cluster.listen-address=", "--storage.path=alertmanager",
		"--config.file", s.install("alertmanager.yml", "https://qyapi.weixin.qq.com", wecom.URL))
	s.await("readiness of Alertmanager", func() bool { return get(s.url(alertmanagerPort, "/-/ready")) == "OK" })
}

// serveWeCom simulates the chat service WeCom. It issues access tokens and records the messages
// from Alertmanager.
func (s *site) serveWeCom(w http.ResponseWriter, r *http.Request) {
	var message struct{ Text struct{ Content string } }
	if json.NewDecoder(r.Body).Decode(&message) == nil {
		s.t.Logf("WeCom received: %q", message.Text.Content)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.messages = append(s.messages, message.Text.Content)
	}
	_, _ = fmt.Fprint(w, `{"errcode": 0, "access_token": "token"}`)
}

// notifications returns the received messages that have the given status, which is "firing" or
// "resolved".
func (s *site) notifications(status string) (list []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range s.messages {
		if strings.HasPrefix(m, "["+status) && !machineAlerts.MatchString(m) {
			list = append(list, m)
		}
	}
	return list
}

func (s *site) query(expr string) string {
	return get(s.url(prometheusPort, "/api/v1/query?query="+url.QueryEscape(expr)))
}

// holds reports whether a query returns a series.
func (s *site) holds(expr string) bool { return strings.Contains(s.query(expr), `"value"`) }

// awaitEvaluations waits until Prometheus has evaluated the rules n more times.
func (s *site) awaitEvaluations(n int) {
	start := time.Now()
	s.await(fmt.Sprint(n, " evaluations"), func() bool {
		return s.holds(fmt.Sprintf("sum(count_over_time(smppbridge:manual[%dms])) >= %d", time.Since(start).Milliseconds()+1, n))
	})
}

// awaitInhibited waits until Alertmanager lists the given alerts as inhibited. It then waits
// for two group_wait periods, so that unwanted notifications have time to arrive.
func (s *site) awaitInhibited(alerts ...string) {
	for _, name := range alerts {
		s.await("inhibition of "+name, func() bool {
			return strings.Contains(get(s.url(alertmanagerPort, "/api/v2/alerts?active=false&unprocessed=false")), `"Smppbridge`+name+`"`)
		})
	}
	s.awaitEvaluations(8)
}

func (s *site) awaitResolved(alert string) {
	s.await("the end of "+alert, func() bool { return strings.Contains(fmt.Sprint(s.notifications("resolved")), alert) })
}

// wantOneNotification checks that only the expected notification arrived, and that its runbook
// link works.
func (s *site) wantOneNotification(alert, detail string) {
	s.t.Helper()
	s.checkRules()
	list := s.notifications("firing")
	if len(list) != 1 {
		s.t.Fatalf("notifications = %q, want only %s", list, alert)
	}
	text, link, _ := strings.Cut(list[0], "\nhttp://")
	if !strings.Contains(text, alert) || !strings.Contains(text, detail) {
		s.t.Errorf("notification = %q, want %s and %q", text, alert, detail)
	}
	if _, heading, _ := strings.Cut(link, "#"); !strings.Contains(get("http://"+link), `id="`+heading+`"`) {
		s.t.Errorf("the link %q does not lead to a heading of the runbook", link)
	}
}
