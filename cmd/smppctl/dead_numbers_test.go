package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestDeadNumbers(t *testing.T) {
	answers := map[string]string{
		"account=shop&full=true":           `{"numbers":[{"phone":"13900000001"}],"next":"two"}`,
		"account=shop&after=two&full=true": `{"numbers":[{"phone":"13900000002"}]}`,

		`{"account":"shop","remove":["13900000001","13900000003"]}`: `{"removed":1}`,
	}
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		fmt.Fprint(w, answers[r.URL.RawQuery+strings.TrimSpace(string(body))])
	}))
	defer srv.Close()
	for args, want := range map[string]string{"list --unmasked": "13900000002", "remove 13900000001 13900000003": "1 of 2 removed"} {
		out, err := runCommand(t, "", strings.Fields("dead-numbers "+args+" --account shop --http "+srv.URL)...)
		if err != nil || !strings.Contains(out, want) {
			t.Errorf("dead-numbers %s: output = %q, error = %v; want the output to contain %q", args, out, err, want)
		}
	}
}
