package main

import (
	"strings"
	"testing"
)

func TestDraftSummaryUsesTheSingular(t *testing.T) {
	t.Chdir(t.TempDir())
	_, addr := newClusterNode(t, nil)
	texts := strings.Repeat("【青禾书店】您预订的图书已到店。\n", 30)
	wantTemplateOutput(t, "draft - -o d.yaml --http "+addr, texts, "30 texts, 1 signature\n", "1 draft matches 100.0%")
}

func TestStatusUsesTheSingularInPipes(t *testing.T) {
	_, addr := newClusterNode(t, map[string][]string{"/v1/status": {`200 {"outbox":1}`}})
	if out, err := runCommand(t, "", "status", "--text", "--http", addr); err != nil || !strings.Contains(out, "1 receipt,") {
		t.Errorf("output = %s, error = %v; want the words \"1 receipt\"", out, err)
	}
}
