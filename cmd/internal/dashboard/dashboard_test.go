package dashboard

import (
	"bytes"
	"flag"
	"os"
	"regexp"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite configs/dashboard.json")

func TestGeneratedFileIsCurrent(t *testing.T) {
	const path = "../../../configs/dashboard.json"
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
var accountMetric = regexp.MustCompile(`smppbridge_bridge_(?:account_\w+|(?:kept_)?results_total|submits_total|unmatched_total|budget_\w+)(\{account=~"\$account")?`)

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
				for _, m := range accountMetric.FindAllStringSubmatch(q.expr, -1) {
					if m[1] == "" {
						t.Errorf("%q reads %s without the account filter", p.title, m[0])
					}
				}
			}
		}
	}
}
