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
	sections := map[string][]*alerts.Alert{}
	for _, a := range alerts.All() {
		sections[a.Anchor()] = append(sections[a.Anchor()], a)
	}
	return alertHeading.ReplaceAllStringFunc(alertLines.ReplaceAllString(runbook, ""), func(heading string) string {
		match := alertHeading.FindStringSubmatch(heading)
		anchor := match[1]
		if anchor == "" {
			anchor = strings.ReplaceAll(strings.ToLower(match[2]), " ", "-")
		}
		own := sections[anchor]
		if len(own) == 0 {
			return heading
		}
		return heading + alertLine(own, l) + "\n\n"
	})
}

// alertLine names the alerts of one section. A bare mark after a list could mean the whole list, so
// that mark repeats the names.
func alertLine(section []*alerts.Alert, l *wording.Language) string {
	var names, marked []string
	for _, a := range section {
		name := "`" + a.FullName() + "`"
		names = append(names, name)
		if a.OnlyInPrometheus() {
			marked = append(marked, name)
		}
	}
	key, mark := "manual.alert", "manual.only_prometheus"
	if len(names) > 1 {
		key, mark = "manual.alerts", "manual.some_only_prometheus"
	}
	comma := l.Text("manual.comma")
	line := l.Text(key, strings.Join(names, comma))
	if len(marked) == 0 {
		return line
	}
	return l.Text(mark, line, strings.Join(marked, comma))
}
