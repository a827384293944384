package releasedtest

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	metricName  = regexp.MustCompile(`smppbridge_\w+`)
	metricLabel = regexp.MustCompile(`[{,](\w+)="(?:[^"\\]|\\.)*"`)
	metricType  = regexp.MustCompile(`^# TYPE (smppbridge_\w+) (\w+)`)
	scrapeCall  = regexp.MustCompile(`out\.\w+\("`) // Package scrape adds the prefix.
)

// removedMetrics lists the metrics of the newest release whose removal upgrade.md announces.
var removedMetrics []string

// scraped maps the name of each metric to its type and the names of its labels.
type scraped map[string]map[string]bool

func (n *node) metrics() scraped {
	found := scraped{}
	var traits map[string]bool
	for line := range strings.Lines(n.admin("GET", "/metrics", "")) {
		if m := metricType.FindStringSubmatch(line); m != nil {
			traits = map[string]bool{"type " + m[2]: true}
			found[m[1]] = traits
		} else if strings.HasPrefix(line, "smppbridge_") {
			for _, m := range metricLabel.FindAllStringSubmatch(line, -1) {
				traits["label "+m[1]] = true
			}
		}
	}
	return found
}

// declaredMetrics returns the names that a build's sources spell out, and those that its list of
// optional metrics has. A node exports many of them only with other providers, or after a fault.
func (b build) declaredMetrics(t *testing.T) []string {
	t.Helper()
	where := cmp.Or(b.commit, "--untracked")
	sources := output(t, git("grep", "-hoE", "-e", `((Name: +|NewDesc\()"smppbridge_|out\.(Gauge|Counter|Summary)\(")[a-z0-9_]*[a-z0-9]"`, where, "--", "*.go", ":!*_test.go"))
	sources = scrapeCall.ReplaceAllString(sources, "smppbridge_")
	return metricName.FindAllString(sources+b.file(t, "configs/testdata/metrics_of_policies.txt"), -1)
}

// compareMetrics fails the test if the working tree lacks a metric or a label of the release.
func compareMetrics(t *testing.T, old build, before scraped, now *node) {
	t.Helper()
	released := slices.Concat(old.declaredMetrics(t), slices.Collect(maps.Keys(before)))
	slices.Sort(released)
	released = slices.DeleteFunc(slices.Compact(released), func(name string) bool { return slices.Contains(removedMetrics, name) })
	declared := now.build.declaredMetrics(t)
	var gone []string
	complete := func() bool { // Some metrics appear after the first round of a background task.
		after := now.metrics()
		gone = nil
		for _, name := range released {
			if after[name] == nil && !slices.Contains(declared, name) {
				gone = append(gone, name)
			}
			for trait := range before[name] {
				if after[name] != nil && !after[name][trait] {
					gone = append(gone, name+" with the "+trait)
				}
			}
		}
		return len(gone) == 0
	}
	if !await(complete) {
		t.Errorf("metrics of %s are gone: %s", old.commit, strings.Join(gone, ", "))
	}
}
