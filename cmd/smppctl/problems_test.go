package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestProblemsCommand(t *testing.T) {
	for _, c := range []struct{ answer, want string }{
		{`{"problems":[]}`, "No problems found.\n"},
		{`{"at":"2026-01-05T10:00:20Z","unanswered":["c"],"problems":[{"name":"SmppbridgeNodeDown","severity":"serious",
			"since":"2026-01-05T10:00:00Z","pending":true,"en":"Node c does not answer"}]}`,
			`The list may be incomplete. These nodes sent no metrics: c
SEVERITY  FOR            ALERT               PROBLEM
serious   20s (pending)  SmppbridgeNodeDown  Node c does not answer
`},
	} {
		mux := http.NewServeMux()
		mux.HandleFunc("GET /v1/problems", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, c.answer) })
		srv := httptest.NewServer(mux)
		t.Cleanup(srv.Close)
		if out, err := runCommand(t, "", "problems", "--http", srv.URL); err != nil || out != c.want {
			t.Errorf("error = %v, output:\n%s\nwant output:\n%s", err, out, c.want)
		}
	}
}
