package console

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/access"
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

func TestFailedEditSaysIfItMayBeApplied(t *testing.T) {
	for status, want := range map[int]bool{409: false, 500: true, 503: true} {
		if got := (&request{words: english}).editFault(&statusError{Status: status}).Text; strings.Contains(got, "unknown whether") != want {
			t.Errorf("text for the status %d = %q; want a doubt: %t", status, got, want)
		}
	}
}
