package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestReconcile(t *testing.T) {
	asked := ""
	mux := http.NewServeMux()
	mux.HandleFunc("POST /v1/reconcile", func(w http.ResponseWriter, r *http.Request) {
		asked = r.URL.Query().Get("day")
		fmt.Fprint(w, `{"accounts":[{"day":"20261120","account":"default","route":"main","at":"2026-11-21T02:00:00Z","kinds":[
			{"kind":"all","ours":{"sent":30,"segments":41,"delivered":28,"failed":1,"open":1,"uncertain":2},"theirs":{"sent":31,"delivered":28,"failed":1,"open":2}},
			{"kind":"otp","ours":{"sent":30,"segments":30,"delivered":28,"failed":1,"open":1},"theirs":{"sent":29,"delivered":28,"failed":1,"open":0}}]}]}`)
	})
	srv := httptest.NewServer(mux)
	defer srv.Close()
	want := `ACCOUNT  DAY       KIND  OURS  SEGMENTS  UNCERTAIN  THEIRS  DIFFERENCE  DELIVERED  FAILED  OPEN
default  20261120  all   30    41        2          31      -10         28/28      1/1     1/2
default  20261120  otp   30    30        0          29      -1          28/28      1/1     1/0
`
	for _, args := range [][]string{{"reconcile"}, {"reconcile", "20261120"}} {
		if out, err := runCommand(t, "", append(args, "--http", srv.URL)...); err != nil || out != want {
			t.Errorf("error = %v, output:\n%s\nwant output:\n%s", err, out, want)
		}
		if len(args) > 1 && asked != args[1] || len(args) == 1 && asked != "" {
			t.Errorf("%v requested the wrong day %q", args, asked)
		}
	}
	if _, err := runCommand(t, "", "reconcile", "1", "2", "--http", srv.URL); err == nil {
		t.Error("reconcile accepted two arguments, want an error")
	}
}

func TestReconcileMonth(t *testing.T) {
	day := func(account, day string, ours, theirs int) string {
		return fmt.Sprintf(`{"day":"202611%s","account":%q,"kinds":[{"kind":"all","ours":{"segments":%d},"theirs":{"sent":%d}},{"kind":"otp"}]}`, day, account, ours, theirs)
	}
	days := `"accounts":[` + day("a", "01", 9, 4) + "," + day("a", "02", 1, 6) + "," + day("b", "01", 2, 2) + "]"
	for _, tt := range []struct {
		further, want string
		fails         bool
	}{
		{"", "a: the differences from 20261101 to 20261102 cancel out", false},
		{`,"removed_routes":{"old":7}`, "the route old is no longer in the policy, so its segments (7)", false},
		{`,"missing":[{"from":"2026-11-01T03:00:00Z","until":"2026-11-01T04:00:00Z"}]`, "the journal has a gap in that period", true},
		{`,"kept_from":"2026-11-02T00:00:00Z"`, "begins before journal.retention", true},
	} {
		addr, _ := startFakeNode(t, "POST /v1/reconcile", "{"+days+tt.further+"}")
		out, err := runCommand(t, "", "reconcile", "--month", "2026年11月", "--http", addr)
		if (err != nil) != tt.fails {
			t.Errorf("%s: error = %v, want one: %t", tt.further, err, tt.fails)
		}
		wantParts(t, strings.Join(strings.Fields(fmt.Sprint(out, err)), " "), tt.want, "a (total) all 0 10 0 10 +0", "b (total) all 0 2 0 2 +0")
	}
}
