package nodefiles

import (
	"crypto/sha256"
	"encoding/hex"
	"os"
	"path/filepath"
	"testing"
)

func TestConfigHashDependsOnlyOnTheDocument(t *testing.T) {
	// Other versions must compute the same hash, so this form must never change.
	sum := sha256.Sum256([]byte(`"" ""
".http" ""
".http.names" ""
".http.names.0" "a"
".node_id" "a"`))
	want := hex.EncodeToString(sum[:8])
	const base = "node_id: a\nhttp: {names: [a]}\n"
	for text, isSame := range map[string]bool{
		base: true,
		"\ufeff# A comment.\r\nhttp:\r\n  names:\r\n  - &n 'a'\r\nnode_id: \"a\"\r\n": true,
		base + "cluster: {bootstrap: false}":                                          true,
		base + "callback: {secret: 0123456789abcdefghij}":                             true,
		base + "callback: {secret_file: other}":                                       false,
		base + "cluster: {listen: '127.0.0.1:7000'}":                                  false,
		"node_id: a\nhttp: {names: [b]}":                                              false,
	} {
		file := filepath.Join(t.TempDir(), "smppbridged.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := ReadConfigHash(file); got == "" || (got == want) != isSame {
			t.Errorf("hash of %q = %q; want a hash, and equal to %s: %t", text, got, want, isSame)
		}
	}
}
