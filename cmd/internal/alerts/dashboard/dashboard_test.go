package dashboard

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite configs/dashboard.json")

func TestGeneratedFileIsCurrent(t *testing.T) {
	const path = "../../../../configs/dashboard.json"
	want, err := JSON()
	if err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile(path, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, want) {
		t.Errorf("configs/dashboard.json is out of date (error: %v); run `make manual`", err)
	}
}

// accountMetric matches a metric that has the label account, and the beginning of its selector.
var accountMetric = regexp.MustCompile(`smppbridge_bridge_(?:account_\w+|results_total|submits_total|unmatched_total|budget_\w+)(\{account=~"\$account")?`)

// lateCounter matches a counter by account or template. Its series may not start at 0.
var lateCounter = regexp.MustCompile(`_total\{account|_template_\w+_total`)

func TestEveryPanelIsComplete(t *testing.T) {
	titles := map[string]bool{}
	for _, r := range rows() {
		for _, p := range r.panels {
			if titles[p.title] || p.unit == "" || p.description == "" {
				t.Errorf("%q repeats a title, or lacks a unit or a description", p.title)
			}
			titles[p.title] = true
			isStat := p.style == headline || p.style == list
			if isStat && (len(p.colors) == 0 || p.noValue == "") {
				t.Errorf("%q lacks thresholds, or a text for a missing value", p.title)
			}
			for _, q := range p.queries {
				if q.legend == "" || strings.Contains(q.legend, "instance") {
					t.Errorf("%q has the legend %q; use perNode for nodes", p.title, q.legend)
				}
				if len(q.expr) > 400 {
					t.Errorf("%q has a query of %d characters, want at most 400", p.title, len(q.expr))
				}
				if lateCounter.MatchString(q.expr) && !strings.Contains(p.description, "first burst") {
					t.Errorf("%q does not say that it can miss a first burst", p.title)
				}
				for _, m := range accountMetric.FindAllStringSubmatch(q.expr, -1) {
					if m[1] == "" {
						t.Errorf("%q reads %s without the account filter", p.title, m[0])
					}
				}
			}
		}
	}
}

func TestResultsHaveFixedColors(t *testing.T) {
	colors := map[any]any{}
	for _, override := range results()[0].object()["fieldConfig"].(object)["overrides"].([]object) {
		state := override["matcher"].(object)["options"]
		colors[state] = override["properties"].([]object)[0]["value"].(object)["fixedColor"]
	}
	if got, want := fmt.Sprint(colors), "map[cancelled:blue delivered:green failed:red unknown:orange]"; got != want {
		t.Errorf("colors = %s, want %s", got, want)
	}
}
