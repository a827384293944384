package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
)

func TestPolicyApply(t *testing.T) {
	for _, tt := range []struct {
		flags, answer, diff string
		// status is the HTTP status for the apply request. Zero means that smppctl must not
		// send that request.
		status int
		nodeB  string // state of the new policy on node b
		exit   int
		want   string
	}{
		{"", "yes\r\n", "+x\n", 200, "in force", 0, "+x\nsmppctl: warning: w\nApply to all nodes? Type yes to confirm: version 15 is in force on a, b\n"},
		{"", "y\n", "+x\n", 0, "", 1, "nothing was applied"},
		{"", "", "+x\n", 0, "", 1, "--yes"},
		{"--dry-run --yes", "", "+x\n", 0, "", 0, "+x"},
		{"--yes", "", "", 0, "", 0, "nothing to change"},
		{"--yes --end-waiting", "", "+x\n", 200, "not reached", 0, "b was not reached"},
		{"--yes", "", "+x\n", 200, "not in force", 1, "not in force on b"},
		{"--yes", "", "+x\n", 409, "", 3, "not based on the version in force"},
		{"--yes", "", "+x\n", 503, "", 1, "may have been applied"},
	} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var req adminapi.PolicyRequest
			switch err := json.NewDecoder(r.Body).Decode(&req); {
			case r.Method == http.MethodGet:
				fmt.Fprint(w, `{"versions":[{"version":15}]}`)
			case req.DryRun:
				fmt.Fprintf(w, `{"version":14,"diff":%q,"warnings":["w"]}`, tt.diff)
			case err != nil || tt.status == 0 || req.Base == nil || *req.Base != 14 || req.EndWaiting != strings.Contains(tt.flags, "--end-waiting"):
				t.Errorf("case %+v: unexpected request (decoding error: %v)", tt, err)
			default:
				w.WriteHeader(tt.status)
				fmt.Fprintf(w, `{"version":15,"nodes":{"a":"in force","b":%q}}`, tt.nodeB)
			}
		}))
		out, err := runCommand(t, tt.answer, strings.Fields("policy apply ../../configs/policy.yaml --http "+node.URL+" "+tt.flags)...)
		node.Close()
		if exitCode(err) != tt.exit || !strings.Contains(fmt.Sprint(out, err), tt.want) {
			t.Errorf("case %+v: wrong output or exit code: output = %q, error = %v", tt, out, err)
		}
	}
}

func TestPolicyApplyWithoutQuorumIsNotUncertain(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var req adminapi.PolicyRequest
		if err := json.NewDecoder(r.Body).Decode(&req); err != nil || req.DryRun {
			fmt.Fprint(w, `{"version":14,"diff":"+x\n"}`)
			return
		}
		adminapi.WriteError(w, adminapi.NoQuorum(errors.New("no leader")))
	}))
	defer node.Close()
	_, err := runCommand(t, "", "policy", "apply", "../../configs/policy.yaml", "--yes", "--lang", "zh", "--http", node.URL)
	if text := fmt.Sprint(err); !strings.Contains(text, "未做任何修改") || strings.Contains(text, "policy history") {
		t.Errorf("got %q, want only that nothing was changed", text)
	}
}
