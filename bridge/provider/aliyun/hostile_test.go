package aliyun

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"smppbridge/store"
)

// The test server echoes each request in its response, including the phone number and access
// key id. This private data must not appear in the Answer, the metrics or the log. An
// unreadable response must give OutcomeUncertain.
func TestHostileAnswers(t *testing.T) {
	echo := func(format string, status int, contentType string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			dump, _ := httputil.DumpRequest(r, true)
			all := fmt.Sprintf("%s %s %s %s %s", testPhone, "482913", testKeyID, r.URL.Query().Get("SignName"), dump)
			w.Header().Set("Content-Type", contentType)
			w.Header().Set("X-Acs-Request-Id", testPhone)
			w.WriteHeader(status)
			_, _ = io.WriteString(w, strings.ReplaceAll(format, "$", quoteJSON(all)))
		}
	}
	const jsonType, xmlType = "application/json;charset=utf-8", "text/xml;charset=utf-8"
	tests := []struct {
		name   string
		handle http.HandlerFunc
		kind   store.OutcomeKind
	}{
		{"request echoed in Code", echo(`{"Code":"$","Message":"$"}`, 200, jsonType), rejected},
		{"request echoed in an isv code", echo(`{"Code":"isv.$","Message":"$"}`, 200, jsonType), rejected},
		{"request echoed in an isp code", echo(`{"Code":"isp.$","Message":"$"}`, 200, jsonType), uncertain},
		{"request echoed in a rate limit message", echo(`{"Code":"isv.BUSINESS_LIMIT_CONTROL","Message":"$"}`, 200, jsonType), rejected},
		{"request echoed in a gateway error", echo(`{"Code":"$","Message":"$","Recommend":"$","AccessDeniedDetail":{"$":"$"}}`, 400, jsonType), retry},
		{"request echoed in a signature error", echo(`{"Code":"SignatureDoesNotMatch","Message":"$","HostId":"$"}`, 400, jsonType), retry},
		{"request echoed with HTTP 500", echo(`{"Code":"$","Message":"$"}`, 500, jsonType), uncertain},
		{"4xx without a code", echo(`{"error":"$"}`, 404, jsonType), uncertain},
		{"4xx null code", echo(`{"Code":null,"Message":"$"}`, 400, jsonType), uncertain},
		{"4xx code of another type", echo(`{"Code":{"a":"$"},"Message":["$"]}`, 400, jsonType), retry},
		{"XML error", echo(`<Error><Code>$</Code><Message>$</Message></Error>`, 403, xmlType), retry},
		{"XML without an Error element", echo(`<a>$</a>`, 403, xmlType), retry},
		{"broken XML", echo(`<a`, 403, xmlType), retry},
		{"JSON string", echo(`"$"`, 200, jsonType), uncertain},
		{"JSON array", echo(`["$"]`, 200, jsonType), uncertain},
		{"JSON number", echo(`13800001111`, 200, jsonType), uncertain},
		{"JSON null", echo(`null`, 200, jsonType), uncertain},
		{"empty object", echo(`{}`, 200, jsonType), uncertain},
		{"code missing", echo(`{"Message":"$"}`, 200, jsonType), uncertain},
		{"code null", echo(`{"Code":null}`, 200, jsonType), uncertain},
		{"Code is an object", echo(`{"Code":{"$":1}}`, 200, jsonType), uncertain},
		{"Code is a number", echo(`{"Code":13800001111}`, 200, jsonType), rejected},
		{"empty", echo(``, 200, jsonType), uncertain},
		{"garbage", echo(`$ { ] `, 200, jsonType), uncertain},
		{"truncated", echo(`{"Code":"OK","BizId":"1`, 200, jsonType), uncertain},
		{"204", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(204) }, uncertain},
		{"202 OK", echo(`{"Code":"OK","BizId":"1^0"}`, 202, jsonType), uncertain},
		{"304 OK", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(304) }, uncertain},
		{"HTML 502", echo(`<html>$</html>`, 502, "text/html"), uncertain},
		{"HTML 403", echo(`<html>$</html>`, 403, "text/html"), retry},
		{"empty 503", echo(``, 503, ""), uncertain},
		{"empty 400", echo(``, 400, ""), uncertain},
		{"deep", echo(strings.Repeat(`[`, 20000), 200, jsonType), uncertain},
		{"redirect with the request", func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "http://127.0.0.1:1/"+testPhone+"?"+r.URL.RawQuery, http.StatusFound)
		}, uncertain},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var logged bytes.Buffer
			reg := prometheus.NewRegistry()
			route := plainRoute(t, serve(t, tt.handle).URL)
			c, err := New(Config{Routes: []Route{route}, Registerer: reg, Log: slog.New(slog.NewJSONHandler(&logged, nil))})
			if err != nil {
				t.Fatal(err)
			}
			a := send(t, c, testCall())
			if a.Kind != tt.kind {
				t.Errorf("got %+v, want kind %d", a, tt.kind)
			}
			checkNoSecret(t, fmt.Sprintf("%+v", a)+logged.String())
			checkNoSecret(t, exposition(t, reg))
		})
	}
}

// quoteJSON escapes s for use inside a JSON string.
func quoteJSON(s string) string {
	return strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\r", `\r`, "\n", `\n`).Replace(s)
}

// exposition returns all metrics of reg as text.
func exposition(t *testing.T, reg *prometheus.Registry) string {
	t.Helper()
	w := httptest.NewRecorder()
	promhttp.HandlerFor(reg, promhttp.HandlerOpts{}).ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	if w.Code != http.StatusOK {
		t.Fatalf("metrics: HTTP %d", w.Code)
	}
	return w.Body.String()
}

// BizId is Alibaba Cloud's id for a send request. The Client drops an invalid BizId from a
// successful response, but still treats the message as accepted.
func TestOddBizID(t *testing.T) {
	for id, want := range map[string]string{
		"1^0": "1^0", strings.Repeat("9", 65): "", "a b": "", "a\nb": "", "号": "",
	} {
		srv := serve(t, respond(200, fmt.Sprintf(`{"Code":"OK","BizId":"%s"}`, quoteJSON(id))))
		if a := send(t, newClient(t, nil, plainRoute(t, srv.URL)), testCall()); a.Kind != accepted || a.BizID != want {
			t.Errorf("response with BizId %q: answer = %+v, want it accepted with BizID %q", id, a, want)
		}
	}
}

// A page of a proxy is retried only if its status says that the request was not passed on.
func TestPagesOfProxies(t *testing.T) {
	for status, want := range map[int]string{403: "blocked", 407: "proxy_login", 429: "proxy_limit", 408: "", 502: ""} {
		for _, body := range []string{"", "<html>no</html>", fmt.Sprintf(`{"code":%d}`, status), `{"Code":"Forbidden"}`} {
			if want == "" && strings.Contains(body, "Forbidden") {
				continue
			}
			a := send(t, newClient(t, nil, plainRoute(t, serve(t, respond(status, body)).URL)), testCall())
			if want == "" && a.Kind != uncertain || want != "" && (a.Kind != retry || a.Code != want || !a.Outage || !a.Whole) {
				t.Errorf("HTTP %d %s: answer = %+v, want a retry with the code %q, or uncertain for none", status, body, a, want)
			}
		}
	}
}

func TestQueryErrorNamesARateLimit(t *testing.T) {
	for _, tt := range []struct {
		status int
		body   string
		want   bool
	}{
		{400, `{"Code":"Throttling.User","RequestId":"1"}`, true},
		{429, "<html>no</html>", true},
		{403, "<html>no</html>", false},
	} {
		c := newClient(t, nil, plainRoute(t, serve(t, respond(tt.status, tt.body)).URL))
		_, err := c.Find(t.Context(), "main", "x", testPhone, time.Now())
		var rejection *callError
		if !errors.As(err, &rejection) || rejection.Throttled() != tt.want {
			t.Errorf("HTTP %d %s: err = %v, want throttled = %v", tt.status, tt.body, err, tt.want)
		}
	}
}
