package manualtest

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
)

func TestDemoFitsAScreenAndMatchesTheREADME(t *testing.T) {
	daemontest.SkipIfShort(t)
	daemontest.Program(t, "smppbridged")
	bin := filepath.Dir(daemontest.Program(t, "smppctl"))
	demo := exec.Command("cmd/demo.sh", bin)
	demo.Dir = root
	output, err := demo.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	out := strings.ReplaceAll(string(output), bin, "bin")

	quoted := matches(regexp.MustCompile("(?s)\nThe demo .*?```\n(.+?)```"), readFiles(t, ".md")["README.md"])
	if len(quoted) != 1 || !strings.Contains(out, quoted[0]) {
		t.Errorf("README.md quotes %q, but the demo prints:\n%s", quoted, out)
	}
	if n := strings.Count(out, "\n"); n > 30 {
		t.Errorf("the demo prints %d lines, want at most 30:\n%s", n, out)
	}
	wide := regexp.MustCompile(`[^[:ascii:]]`)
	for line := range strings.SplitSeq(out, "\n") {
		if columns := len(wide.ReplaceAllString(line, "xx")); columns > 100 {
			t.Errorf("%q has %d columns, want at most 100", line, columns)
		}
	}
}
