package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/watchcmd"
)

func TestWhereAndStatus(t *testing.T) {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /v1/status", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"ready":"ready","cluster":{"CommitIndex":18446744073709551615}}`)
	})
	mux.HandleFunc("GET /v1/messages/{id}", func(w http.ResponseWriter, r *http.Request) {
		switch id := r.PathValue("id"); id {
		case "000000002a", "a/b":
			fmt.Fprintf(w, `{"message_id":%q}`, id)
		case "broken":
			fmt.Fprint(w, "<html>")
		case "busy":
			http.Error(w, "", http.StatusServiceUnavailable)
		default:
			http.Error(w, `{"error":"no such message"}`, http.StatusNotFound)
		}
	})
	srv := httptest.NewServer(mux)
	defer srv.Close()
	bare := strings.TrimPrefix(srv.URL, "http://")
	for _, tt := range []struct {
		name, addr string
		args       []string
		out, err   string
	}{
		{"known message", bare, []string{"where", "000000002a"}, "{\n  \"message_id\": \"000000002a\"\n}\n", ""},
		{"slash in the id is escaped", bare, []string{"where", "a/b"}, "{\n  \"message_id\": \"a/b\"\n}\n", ""},
		{"address with scheme", srv.URL + "/", []string{"where", "000000002a"}, "{\n  \"message_id\": \"000000002a\"\n}\n", ""},
		{"numbers are not rounded", bare, []string{"status"},
			"{\n  \"ready\": \"ready\",\n  \"cluster\": {\n    \"CommitIndex\": 18446744073709551615\n  }\n}\n", ""},
		{"unknown message", bare, []string{"where", "x"}, "", "the node answers 404 Not Found: no such message"},
		{"error response without a body", bare, []string{"where", "busy"}, "", "the node answers 503 Service Unavailable"},
		{"not JSON", bare, []string{"where", "broken"}, "", "read the node's response: invalid character"},
		{"node is down", "127.0.0.1:1", []string{"status"}, "", "contact the node: "},
	} {
		t.Run(tt.name, func(t *testing.T) {
			out, err := runCommand(t, "", append(tt.args, "--http", tt.addr)...)
			if out != tt.out {
				t.Errorf("output = %q, want %q", out, tt.out)
			}
			if (err == nil) != (tt.err == "") || err != nil && !strings.HasPrefix(err.Error(), tt.err) {
				t.Errorf("error = %v, want prefix %q", err, tt.err)
			}
		})
	}
}

func TestVersion(t *testing.T) {
	if out, err := runCommand(t, "", "version"); err != nil || !strings.HasPrefix(out, "smppctl ") || len(out) < len("smppctl x\n") {
		t.Errorf("unexpected result: output = %q, error = %v", out, err)
	}
}

func TestImageDefaultNeedsANodeOnTheVolume(t *testing.T) {
	unused, used := t.TempDir(), t.TempDir()
	cli.Must(os.Mkdir(used+"/data", 0o700))
	for _, c := range []struct {
		volume, addr string
		kept         bool
	}{
		{unused, unused + "/data/admin.sock", false},
		{used, used + "/data/admin.sock", true},
		{unused, unused + "/other/admin.sock", true},
		{"", "data/admin.sock", true},
	} {
		t.Setenv("SMPPBRIDGE_VOLUME", c.volume)
		t.Setenv(cli.HTTPEnv, c.addr)
		if got := watchcmd.NewStatus().Flag("http").DefValue; (got == c.addr) != c.kept {
			t.Errorf("%+v: the default of --http is %s", c, got)
		}
	}
}
