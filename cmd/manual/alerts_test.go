package manual

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/alerts"
	"smppbridge/cmd/internal/wording"
)

var (
	// alertLines matches the runbook's paragraph that names the alerts of a section.
	alertLines = regexp.MustCompile("(?m)^(Alerts?: |告警：)`Smppbridge(.+\n)+\n")
	// alertHeading captures the anchor of a Chinese heading, and the title.
	alertHeading = regexp.MustCompile(`(?m)^### (?:<a id="(.+)"></a>)?(.+)\n\n`)
)

func TestGeneratedAlertsAreCurrent(t *testing.T) {
	const name = "../../configs/alerts.yml"
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	keepCurrent(t, name, string(text), alerts.RuleFile())
}

// nameAlerts begins each section of the runbook with the names of its alerts.
func nameAlerts(runbook string, l *wording.Language) string {
	names := map[string][]string{}
	for _, a := range alerts.All() {
		name := "`" + a.FullName() + "`"
		if a.OnlyInPrometheus() {
			name = l.Text("manual.only_prometheus", name)
		}
		names[a.Anchor()] = append(names[a.Anchor()], name)
	}
	return alertHeading.ReplaceAllStringFunc(alertLines.ReplaceAllString(runbook, ""), func(heading string) string {
		match := alertHeading.FindStringSubmatch(heading)
		anchor := match[1]
		if anchor == "" {
			anchor = strings.ReplaceAll(strings.ToLower(match[2]), " ", "-")
		}
		own := names[anchor]
		if len(own) == 0 {
			return heading
		}
		key := "manual.alert"
		if len(own) > 1 {
			key = "manual.alerts"
		}
		return heading + l.Text(key, strings.Join(own, l.Text("manual.comma"))) + "\n\n"
	})
}
