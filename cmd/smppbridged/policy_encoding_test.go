package main

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"smppbridge/configs"
)

// Before a node stores a policy file, it removes the byte order mark and the leading zeros of
// numbers. Older nodes in the same cluster would refuse a byte order mark, and would read 020
// as an octal number. See configs.PolicyDocument.
func TestPolicyFileIsStoredInPlainForm(t *testing.T) {
	cfg := configs.DefaultNode()
	cfg.Callback.Listen, cfg.Credentials = "", nil
	cfg.Policy.File = filepath.Join(t.TempDir(), "policy.yaml")
	if err := os.WriteFile(cfg.Policy.File, []byte("\uFEFFclasses: {notice: {batch: 020}}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	opts, err := nodeOptions(&cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	want(t, "document", string(opts.Policy), "classes: {notice: {batch: 20}}\n")
}
