package wording

import (
	"os"
	"regexp"
	"testing"
)

// The node's log and the console must give the same advice.
func TestEachFaultHasItsWords(t *testing.T) {
	source, err := os.ReadFile("../../../bridge/provider/fault/fault.go")
	if err != nil {
		t.Fatal(err)
	}
	faults := regexp.MustCompile(`(?m)^\t(\w+) += "(\w+)"$`).FindAllSubmatch(source, -1)
	if len(faults) == 0 {
		t.Fatal("found no faults")
	}
	for _, f := range faults {
		advice := Languages()[English].Text("fault." + string(f[2]))
		if !regexp.MustCompile(string(f[1]) + `: +"` + regexp.QuoteMeta(advice) + `"`).Match(source) {
			t.Errorf("fault %s: the node's advice is not %q", f[2], advice)
		}
	}
}
