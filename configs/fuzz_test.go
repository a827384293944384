package configs

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// ParseNode must not panic, and every configuration that it accepts must pass Validate.
func FuzzParseNode(f *testing.F) {
	seed(f, "smppbridged.yaml", "testdata/bad/node-*.yaml")
	f.Fuzz(func(t *testing.T, b []byte) {
		n, err := ParseNode("n", b)
		if err == nil {
			if err := n.Validate(); err != nil {
				t.Errorf("parsing succeeded, but Validate = %v", err)
			}
			return
		}
		checkFaults(t, err)
	})
}

// PolicyDocument must not panic, and every policy that it accepts must pass Validate. Parsing
// the returned document must give the same policy again.
func FuzzParsePolicy(f *testing.F) {
	seed(f, "policy.yaml", "testdata/bad/policy-*.yaml")
	f.Fuzz(func(t *testing.T, b []byte) {
		p, doc, err := PolicyDocument("p", b)
		if err == nil {
			if stored, err := ParseStoredPolicy("p", doc); err != nil || asYAML(t, stored) != asYAML(t, p) {
				t.Errorf("the stored document %q does not give the same policy; error = %v", doc, err)
			}
			if err := p.Validate(); err != nil {
				t.Errorf("parsing succeeded, but Validate = %v", err)
			}
			return
		}
		checkFaults(t, err)
	})
}

func checkFaults(t *testing.T, err error) {
	t.Helper()
	var faults Faults
	if !errors.As(err, &faults) || len(faults) == 0 || faults.Error() == "" {
		t.Errorf("error = %v, want type Faults with at least one entry", err)
	}
}

func seed(f *testing.F, patterns ...string) {
	f.Helper()
	for _, pattern := range patterns {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			f.Fatalf("%s: no files (%v)", pattern, err)
		}
		for _, file := range files {
			b, err := os.ReadFile(file)
			if err != nil {
				f.Fatal(err)
			}
			f.Add(b)
		}
	}
}
