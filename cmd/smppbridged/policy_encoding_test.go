package main

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"smppbridge/configs"
)

// A node normalizes a policy file before storing it, for the sake of older releases in the same
// cluster. Those releases refuse a byte order mark and read 020 as an octal number. So the node
// removes the byte order mark and leading zeros. See configs.PolicyDocument.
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
