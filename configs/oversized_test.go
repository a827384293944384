package configs

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Without its CRs, the part of this file that is read would be within the limit.
func TestOversizedPolicyIsNotReadInPart(t *testing.T) {
	path := filepath.Join(t.TempDir(), "policy.yaml")
	comment := "# " + strings.Repeat("a", 100) + "\r\n"
	if err := os.WriteFile(path, []byte(strings.Repeat(comment, maxDocument/len(comment)+1)), 0o600); err != nil {
		t.Fatal(err)
	}
	b, err := ReadPolicy(path)
	if !strings.Contains(fmt.Sprint(err), "the document is too large") {
		t.Errorf("read %d bytes, error = %v; want a refusal", len(b), err)
	}
}
