package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestJournalCommand(t *testing.T) {
	const doc = `{"days":[{"day":"2026-01-04","bytes":1500000,"messages":5},{"day":"2026-01-05","bytes":1000000,"messages":2}],
		"missing":[{"from":"2026-01-04T16:00:00Z","until":"2026-01-05T01:30:00Z"}],"damaged":["2026-01-05"],
		"members":[{"node":"b","same":1},{"node":"c","different":["2026-01-04"]},{"node":"d","error":"timeout"}]}`
	addr, requests := startFakeNode(t, "GET /v1/journal", doc)
	want := `days      2, from 2026-01-04 to 2026-01-05
messages  7
size      2.5 MB, and 0.0 MB wait for the import
gap       2026-01-05 00:00:00 to 2026-01-05 09:30:00 (UTC+8)
damaged   2026-01-05
node b    agrees; days compared: 1, gaps: 0
node c    DIFFERS on [2026-01-04]
node d    not compared: timeout
`
	if out, err := runCommand(t, "", "journal", "--http", addr); err != nil || out != want {
		t.Errorf("error = %v, output:\n%s\nwant output:\n%s", err, out, want)
	}
	out, err := runCommand(t, "", "journal", "backup", t.TempDir(), "--http", addr)
	wantParts(t, fmt.Sprint(*requests, out), "/v1/journal?check=true", "has a gap from 2026-01-05 00:00:00 to")
	if err == nil || strings.Count(err.Error(), "404") != 2 {
		t.Errorf("backup error = %v, want a 404 error for each of the two days", err)
	}
}
