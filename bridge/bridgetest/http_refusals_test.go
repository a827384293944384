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
	const jsonLogin, damaged = `"account":"any","password":"` + rigPassword + `"`, "\"content\":\"private\n\""
	const refused = "submit bad_field"
	list := func(n int) string { return strings.Repeat(",13800138000", n)[1:] }
	// cut returns a body whose readable beginning ends with the numbers.
	cut := func(start, numbers string) string {
		return strings.Repeat(" ", httpapi.MaxBody-len(start+numbers)) + start + numbers + "0"
	}
	bearer := func(q *http.Request) { q.Header.Set("Authorization", "Bearer private") }
	for name, tt := range map[string]struct {
		line, login, body string
		change            func(*http.Request)
		windowFull        bool
		status            int
		numbers           int // refused submits for each request, if more than one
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

		"damage after the login":  {line: "POST /a", body: "{" + jsonLogin + "," + damaged + "}", status: 400, recorded: refused},
		"damage before the login": {line: "POST /a", body: "{" + damaged + `,"phone":[1,2],` + jsonLogin + "}", status: 400, numbers: 2, recorded: refused},
		"damaged account":         {line: "POST /a", body: `{"account":"a"y","password":"private"}`, status: 400, logged: "valid JSON"},
		"damaged password":        {line: "POST /a", body: `{"account":"any","password":"private"x"}`, status: 400, recorded: "http dialect", logged: "valid JSON"},
		"damage and Basic":        {line: "POST /a", login: login, body: `{"content":"{"a":1,"password":2,"b":3}"}`, status: 400, recorded: refused},
		"damaged multipart":       {line: "POST /a", body: "--private", status: 400, logged: "multipart"},
		"damaged native JSON":     {line: send, login: login, body: "{" + damaged + `,"phone":[1,2]}`, status: 400, numbers: 2, recorded: refused},
		"damaged native form":     {line: send, login: login, body: "private&phone=1,2", status: 400, numbers: 2, recorded: refused},
		"empty body":              {line: send, login: login, status: 400, recorded: refused},
		"unknown field":           {line: send, login: login, body: helloForm + "&private=1", status: 400, recorded: refused},
		"field in the URL":        {line: send + "?ttl=1", login: login, body: helloForm, status: 400, recorded: refused},
		"dialect's field":         {line: "POST /a", body: "content=private" + formLogin, status: 400, recorded: "submit bad_number"},
		"unlisted dialect":        {line: "POST /k", login: login, status: 403, recorded: "http dialect, " + refused, logged: "does not list"},

		"long list":           {line: send, login: login, body: "content=a&phone=" + list(800), status: 400, numbers: 800, recorded: refused},
		"dialect's long list": {line: "POST /a", body: "content=a&phone=" + list(800) + formLogin, status: 400, numbers: 800, recorded: refused},
		"endless list":        {line: send, login: login, body: "phone=" + strings.Repeat("1,", 7000), status: 400, numbers: 6000, recorded: refused},
		"cut form":            {line: send, login: login, body: cut("phone=", list(3)), status: 413, numbers: 3, recorded: "http body, " + refused, logged: "64 KiB"},
		"cut list":            {line: send, login: login, body: cut(`{"phone":[`, `"1","2`), status: 413, numbers: 2, recorded: "http body, " + refused, logged: "64 KiB"},
		"list cut at a comma": {line: send, login: login, body: cut(`{"phone":[`, `"1","2",`), status: 413, numbers: 2, recorded: "http body, " + refused, logged: "64 KiB"},
		"cut string": {line: "POST /a", body: cut(`{"content":"&",`+jsonLogin+`,"phone":"`, list(3)), status: 413, numbers: 3,
			recorded: "http body, " + refused, logged: "64 KiB"},

		"anonymous POST":         {line: "POST /private?private", status: 404, logged: "has the path"},
		"anonymous GET":          {line: "GET /private?private", status: 404},
		"anonymous HEAD":         {line: "HEAD /", status: 404},
		"anonymous method":       {line: "GET " + httpapi.PathSend, status: 405, logged: "only POST"},
		"anonymous OPTIONS":      {line: "OPTIONS /a", status: 405},
		"method, login in body":  {line: "PUT /a", body: formLogin, status: 405, recorded: "http method", logged: "only GET"},
		"unknown name alone":     {line: send, login: "private:", status: 401, logged: "no password"},
		"bearer":                 {line: send, change: bearer, status: 401, logged: "no password"},
		"dialect's bearer":       {line: "POST /a", body: helloForm, change: bearer, status: 401, logged: "no login"},
		"before a dialect's 401": {line: "POST /a", body: helloForm, status: 401},
		"dialect without a 401":  {line: "GET /k?to=1&text=private", status: 403, logged: "no login"},
		"dialect's health check": {line: "GET /k", status: 403},
		"XML":                    {line: "POST /a", body: "<private/>", status: 401, logged: "no login"},
		"signature alone": {line: send, status: 401, logged: "no password",
			change: func(q *http.Request) { q.Header.Set("Webhook-Signature", "v1,x") }},
		"anonymous other site": {line: send, status: 403, logged: "another site",
			change: func(q *http.Request) { q.Header.Set("Origin", "http://other.example") }},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.putPolicy(strings.Replace(dialectPolicy, "system_id: any,", "system_id: any, session: {window: 1},", 1) + "  - {name: k, like: kannel, path: /k}\n")
				pass(time.Second)
				guard := bridge.NewHTTPGuard(r.Bridge, configs.API{})
				handler := bridge.NewHTTPHandler(r.Bridge, httpapi.Config{Authenticate: guard.Authenticate})
				for i, pause := range []time.Duration{0, 0, time.Minute} {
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
					if tt.windowFull && i == 0 {
						_, _ = guard.Authenticate(q, nil) // This call takes the only place.
					}
					handler.ServeHTTP(w, q)
					wantValue(t, "status", w.Code, tt.status)
				}

				var recorded []string
				totals, log := r.problems(""), r.logs.String()
				for _, total := range totals {
					recorded = append(recorded, total.Operation+" "+total.Reason)
					want := 3
					if total.Operation == "submit" {
						want *= max(tt.numbers, 1)
					}
					wantValue(t, "count of "+total.Reason, total.Count, want)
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
