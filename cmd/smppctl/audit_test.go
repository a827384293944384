package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// `smppctl audit` must read all pages of the audit log. The command must also escape the
// "reason" field. Otherwise a crafted reason could inject a table row or a spreadsheet formula.
func TestAuditLogFormats(t *testing.T) {
	pages := map[string]string{
		"by=duty1&since=today":         `{"entries":[{"at":"2026-01-05T01:00:00Z"}],"next":1}`,
		"after=1&by=duty1&since=today": `{"entries":[{"reason":"=a\nb"}]}`,
	}
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, pages[r.URL.RawQuery])
	}))
	defer srv.Close()
	for format, want := range map[string]string{"table": `=a\`, "csv": `'=a`, "jsonl": `"=a\nb"`} {
		out, err := runCommand(t, "", "audit", "--http", srv.URL, "--by", "duty1", "--since", "today", "--format", format)
		if err != nil || !strings.Contains(out, want) || !strings.Contains(out, "09:00:00") {
			t.Errorf("format %s: error = %v, output:\n%s\nwant the output to contain 09:00:00 and %s", format, err, out, want)
		}
	}
}
