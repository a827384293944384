package bridgetest

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/httpapi"
	"smppbridge/configs"
)

func TestEarlyHTTPRefusalsAreRecorded(t *testing.T) {
	const send, login = "POST " + httpapi.PathSend, "any:" + rigPassword
	const formLogin = "&account=any&password=" + rigPassword
	large := "content=" + strings.Repeat("o", httpapi.MaxBody)
	for name, tt := range map[string]struct {
		line, login, body string
		change            func(*http.Request)
		windowFull        bool
		status            int
		recorded, logged  string
	}{
		"large":          {line: send, login: login, body: large, status: 413, recorded: "http body, submit bad_field", logged: "64 KiB"},
		"alert storm":    {line: "POST /alertmanager", login: login, body: large, status: 413, recorded: "http body, submit bad_field", logged: "max_alerts"},
		"login in form":  {line: "POST /a", body: "account=any&password=" + rigPassword + "&" + large, status: 413, recorded: "http body, submit bad_field", logged: "64 KiB"},
		"password last":  {line: "POST /a", body: "account=any&" + large + "&password=x", status: 413, recorded: "http body", logged: "64 KiB"},
		"password cut":   {line: "POST /a", body: large[:httpapi.MaxBody-len(formLogin)+1] + formLogin, status: 413, recorded: "http body", logged: "64 KiB"},
		"account last":   {line: "POST /a", body: "password=" + rigPassword + "&" + large + "&account=any", status: 413, logged: "64 KiB"},
		"wrong password": {line: send, login: "any:private", body: large, status: 413, recorded: "http body, http password", logged: "64 KiB"},
		"no account":     {line: send, login: "private:", body: large, status: 413, logged: "64 KiB"},
		"signed": {line: send, login: login, body: large, status: 413, recorded: "http body", logged: "64 KiB",
			change: func(q *http.Request) { q.Header.Set("Webhook-Signature", "v1,x") }},
		"incomplete": {line: "POST /a", body: "account=any&password=s", status: 400, recorded: "http body", logged: "incomplete",
			change: func(q *http.Request) { q.Body = io.NopCloser(iotest.TimeoutReader(q.Body)) }},
		"plain": {line: send, login: login, status: 403, recorded: "http plain_http", logged: "see api.tls",
			change: func(q *http.Request) { q.RemoteAddr = "192.0.2.1:1" }},
		"other site": {line: send, login: login, status: 403, recorded: "http cross_site", logged: "another site",
			change: func(q *http.Request) { q.Header.Set("Origin", "http://other.example") }},
		"window":           {line: send, login: login, windowFull: true, status: 429, recorded: "http session_window", logged: "session.window"},
		"no password":      {line: "GET /a?account=any&pwd=private", status: 401, recorded: "http no_credentials", logged: "no password"},
		"path":             {line: "POST /private", login: login, status: 404, recorded: "http path", logged: "has the path"},
		"missing dialect":  {line: "GET /send?username=any&password=private", status: 404, recorded: "http path", logged: "has the path"},
		"method":           {line: "PUT " + httpapi.PathSend, login: login, status: 405, recorded: "http method", logged: "only POST"},
		"dialect's method": {line: "GET /alertmanager", login: login, status: 405, recorded: "http method", logged: "only POST"},
		"scanner":          {line: "GET /admin", login: "private:x", status: 404},
		"before a 401":     {line: send, status: 401},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.putPolicy(strings.Replace(dialectPolicy, "system_id: any,", "system_id: any, session: {window: 1},", 1))
				pass(time.Second)
				guard := bridge.NewHTTPGuard(r.Bridge, configs.API{})
				handler := bridge.NewHTTPHandler(r.Bridge, httpapi.Config{Authenticate: guard.Authenticate})
				for _, pause := range []time.Duration{0, 0, time.Minute} {
					pass(pause)
					method, target, _ := strings.Cut(tt.line, " ")
					w, q := httptest.NewRecorder(), httptest.NewRequest(method, target, strings.NewReader(tt.body))
					q.RemoteAddr = "127.0.0.1:1"
					if account, password, ok := strings.Cut(tt.login, ":"); ok {
						q.SetBasicAuth(account, password)
					}
					if tt.change != nil {
						tt.change(q)
					}
					if tt.windowFull {
						_, _ = guard.Authenticate(q, nil) // The first call takes the only place.
					}
					handler.ServeHTTP(w, q)
					wantValue(t, "status", w.Code, tt.status)
				}

				var recorded []string
				totals, log := r.problems(""), r.logs.String()
				for _, total := range totals {
					recorded = append(recorded, total.Operation+" "+total.Reason)
					wantValue(t, "count of "+total.Reason, total.Count, 3)
				}
				slices.Sort(recorded)
				wantValue(t, "recorded", strings.Join(recorded, ", "), tt.recorded)
				if tt.logged == "" {
					wantValue(t, "log lines", strings.Count(log, "request refused"), 0)
				} else {
					wantValue(t, "log lines in two minutes", strings.Count(log, tt.logged), 2)
				}
				wantValue(t, "a login counts against the address", strings.Contains(log, "unknown account"), false)
				wantValue(t, "the request is quoted", strings.Contains(fmt.Sprint(log, totals, r.problems("any")), "private"), false)
			})
		})
	}
}
