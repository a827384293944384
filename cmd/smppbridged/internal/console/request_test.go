package console

import (
	"cmp"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/admin/access"
)

func TestSharedQueriesRespectRoles(t *testing.T) {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /v1/policy", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") })
	r := &request{words: english, Request: httptest.NewRequest("GET", "/", nil), console: &Console{cfg: Config{API: access.Authorize(mux, mux)}}}
	for _, c := range []struct {
		role adminapi.Role
		want int
	}{{adminapi.Operate, 200}, {adminapi.View, 403}} {
		r.caller.Role = c.role
		_, err := adminapi.GetPolicy.Call(r.Context(), shared{r, everyMinute}, adminapi.Empty{}, nil)
		if got := statusOf(err); got != c.want {
			t.Errorf("status for the role %v = %d, want %d", c.role, got, c.want)
		}
	}
}

// requestWith returns an operator's request. Its admin API gives the answers by path, and
// "{}" for other queries. All changes fail with the status.
func requestWith(t *testing.T, form string, answers map[string]string, status int) (*request, *httptest.ResponseRecorder) {
	t.Helper()
	c := New(Config{Log: slog.New(slog.DiscardHandler), API: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		answer := answers[r.URL.Path]
		if r.Method != "GET" && !strings.Contains(string(body), `"dry_run":true`) && !slices.Contains([]string{"count", "explain"}, path.Base(r.URL.Path)) {
			w.WriteHeader(status)
			answer = ""
		}
		fmt.Fprint(w, cmp.Or(answer, "{}"))
	})})
	out := httptest.NewRecorder()
	r := &request{words: english, console: c, w: out, now: time.Now(), caller: access.Caller{Role: adminapi.Operate},
		Request: httptest.NewRequest("POST", "/", strings.NewReader(form))}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.SetPathValue("id", "a")
	r.SetPathValue("code", "T")
	return r, out
}

func TestFailedFormSaysIfItMayBeApplied(t *testing.T) {
	answers := map[string]string{
		"/v1/accounts/a":        `{"accounts":[{"system_id":"a"}]}`,
		"/v1/templates":         `{"templates":[{"code":"T"}],"template":{}}`,
		"/v1/accounts/a/client": `{"templates":[{"code":"T"}]}`,
		"/v1/explain":           `{"messages":[{}]}`,
	}
	for i, c := range []struct {
		serve func(*request) error
		doubt string
	}{
		{addAccount, "unknown whether the change"},
		{changeSettings, "unknown whether the change"},
		{changePassword, "unknown whether the change"},
		{addTemplate, "unknown whether the change"},
		{submitPolicy, "unknown whether the change"},
		{testPage, "unknown whether the message"},
		{redeliverReceipts, "check whether it took effect"},
	} {
		for status, want := range map[int]bool{409: false, 500: true, 503: true} {
			r, out := requestWith(t, "account=a&template=T&ref=r&base=1&step=apply&ended_by=2026-01-05T10:00:00Z", answers, status)
			if err := c.serve(r); err != nil {
				r.showError(err)
			}
			if out.Code != status || strings.Contains(out.Body.String(), c.doubt) != want {
				t.Errorf("form %d: status = %d, want %d; want %q in the page: %t\n%s", i, out.Code, status, c.doubt, want, out.Body)
			}
		}
	}
}

func TestLongListsAreCut(t *testing.T) {
	list := func(n int, row string) string {
		var rows []string
		for i := range n {
			rows = append(rows, strings.ReplaceAll(row, "#", fmt.Sprint(i)))
		}
		return "[" + strings.Join(rows, ",") + "]"
	}
	answers := map[string]string{
		"/v1/accounts":       `{"accounts":` + list(101, `{"system_id":"a#"}`) + "}",
		"/v1/templates":      `{"templates":` + list(102, `{"code":"T#"}`) + "}",
		"/v1/templates/T":    `{"accounts":` + list(24, `"a#"`) + "}",
		"/v1/routes":         `{"routes":` + list(103, `{"route":"route#"}`) + `,"quality":` + list(104, `{"account":"q#"}`) + "}",
		"/v1/problems":       `{"problems":` + list(23, "{}") + `,"recovered":` + list(23, "{}") + "}",
		"/v1/messages/count": `{"groups":` + list(507, `{"key":{"account":"a#"}}`) + "}",
		"/v1/catalog": `{"accounts":[{"templates":` + list(105, `{"code":"U#","state":"passed"}`) +
			`,"signatures":` + list(106, `{"name":"sign#","state":"passed"}`) + "}]}",
	}
	for _, c := range []struct {
		serve func(*request) error
		want  map[string]int // number of matches of each regular expression
	}{
		{overviewPage, map[string]int{`>a\d+<`: 5, `>route\d+<`: 5, ">Runbook<": 20, "over dim": 20, "And 2 more": 1}},
		{accountsPage, map[string]int{`>a\d+<`: 100, "shows 100 of 101": 1}},
		{routesPage, map[string]int{`>route\d+<`: 100, `q\d+`: 100, "And 3 more. Use": 1, "And 4 more": 1}},
		{templatesPage, map[string]int{`>T\d+`: 100, "shows 100 of 102": 1, `>U\d+`: 100, "And 5 more": 1, `>sign\d+`: 100, "and 6 more": 1}},
		{templatePage, map[string]int{`>a\d+<`: 20, "and 4 more": 1}},
		{statisticsPage, map[string]int{`>a\d+<`: 500, "Further rows: 7": 1}},
	} {
		r, out := requestWith(t, "", answers, 0)
		err := c.serve(r)
		for pattern, want := range c.want {
			if got := len(regexp.MustCompile(pattern).FindAll(out.Body.Bytes(), -1)); err != nil || got != want {
				t.Errorf("page with %v: %s has %d matches (%v), want %d", c.want, pattern, got, err, want)
			}
		}
	}
}
