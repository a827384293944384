package access

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alexedwards/argon2id"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/feature/accountkey"
	"smppbridge/bridge/httpapi"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/session"
	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

const testPolicy = `
signatures: [测试]
templates: [{code: SMS_2, class: notice, text: "${content}", vars: {content: {kind: free}}}]
routes: [{name: main, endpoint: "127.0.0.1:1"}]
accounts:
  - {system_id: any, password_hash: "HASH"}
  - {system_id: two, password_hash: "HASH", bind: {types: [http]}, session: {window: 2}}
  - {system_id: smpp, password_hash: "HASH", bind: {types: [transmitter]}}
  - {system_id: near, password_hash: "HASH", bind: {from: [192.0.2.0/24]}}
  - {system_id: tls, password_hash: "HASH", bind: {tls: required}}
  - {system_id: cert, password_hash: "HASH", bind: {tls: certificate}}
`

// These are the peer addresses of the tests' requests.
const local, proxy, remote = "127.0.0.1:1", "198.51.100.1:1", "192.0.2.1:1"

func newGuard(t testing.TB, insecure bool) *Guard { return newGuardIn(t, insecure, nil) }

func newGuardIn(t testing.TB, insecure bool, reg prometheus.Registerer) *Guard {
	t.Helper()
	node := statetest.NewNode(t)
	hash, hashErr := argon2id.CreateHash("secret", &argon2id.Params{Memory: 8, Iterations: 1, Parallelism: 1, SaltLength: 16, KeyLength: 32})
	_, putErr := node.Commit(t.Context(), &store.PutPolicy{Doc: []byte(strings.ReplaceAll(testPolicy, "HASH", hash))})
	current := policy.NewCurrent(node, policy.Hooks{
		Missing: func(*configs.Policy) map[string]*policy.Missing { return nil }, After: func(*policy.Policy) {}}, nil)
	_, pauseErr := current.LoadPauses()
	if err := errors.Join(hashErr, putErr, pauseErr, current.Reload()); err != nil {
		t.Fatal(err)
	}
	cfg := configs.API{Insecure: insecure, Proxy: configs.HTTPProxy{From: []string{"198.51.100.0/24"}}}
	return NewGuard(node, session.NewRegistry(node, current, smpp.Options{}, reg), nil, cfg, reg)
}

// request returns a GET request. The argument "login" has the form "account:password". The
// argument "headers" has one header per line.
func request(scheme, from, login, headers string) *http.Request {
	r := httptest.NewRequest(http.MethodGet, scheme+"://sms.example.com/path", nil)
	r.RemoteAddr = from
	if account, password, ok := strings.Cut(login, ":"); ok {
		r.SetBasicAuth(account, password)
	}
	for line := range strings.Lines(headers) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		r.Header.Add(name, value)
	}
	return r
}

func wantStatus(t testing.TB, g *Guard, r *http.Request, want int) httpapi.Caller {
	t.Helper()
	w := httptest.NewRecorder()
	caller, err := g.Authenticate(r, nil)
	if err != nil {
		httpapi.WriteError(w, err)
	}
	if account, _, _ := r.BasicAuth(); w.Code != want {
		t.Fatalf("account %q from %s with %v: HTTP status = %d (%v), want %d", account, r.RemoteAddr, r.Header, w.Code, err, want)
	}
	return caller
}

func TestAccessRules(t *testing.T) {
	g := newGuard(t, false)
	for _, c := range []struct {
		scheme, from, login, headers string
		want                         int
	}{
		{"http", local, "any:secret", "", 200},
		{"http", "[::1]:1", "any:secret", "", 200},
		{"http", local, "any:wrong", "", 401},
		{"http", local, "nobody:secret", "", 401},
		{"http", local, "any:", "", 401},
		{"http", local, "", "", 401},
		{"http", remote, "", "", 403}, // a 401 would make the client send its password unencrypted
		{"http", remote, "any:secret", "X-Forwarded-Proto: https", 403},
		{"https", remote, "tls:secret", "", 200},
		{"https", remote, "cert:secret", "", 403},
		{"http", local, "smpp:secret", "", 403},
		{"http", local, "tls:secret", "X-Forwarded-Proto: https", 403},
		{"http", proxy, "tls:secret", "X-Forwarded-Proto: HTTPS", 200},
		{"https", proxy, "tls:secret", "X-Forwarded-Proto: https, http", 403},
		{"http", local, "near:secret", "X-Forwarded-For: 192.0.2.1", 403},
		{"http", proxy, "any:secret", "", 200},
		{"http", proxy, "tls:secret", "", 403},
		{"https", proxy, "tls:secret", "", 200},
		{"http", local, "any:secret", "Webhook-Id: n-1", 401},
		{"http", proxy, "near:secret", "X-Forwarded-For: 203.0.113.1, 192.0.2.1:80,198.51.100.2", 200},
		{"http", proxy, "near:secret", "X-Forwarded-For: ::ffff:192.0.2.1", 200},
		{"http", proxy, "near:secret", "X-Forwarded-For: 192.0.2.1\nX-Forwarded-For: 203.0.113.1", 403},
		{"http", proxy, "near:secret", "X-Forwarded-For: 192.0.2.1, unknown", 403},
		{"http", local, "any:secret", "Sec-Fetch-Site: cross-site", 403},
		{"http", local, "any:secret", "Origin: https://other.example.com", 403},
		{"http", local, "any:secret", "Sec-Fetch-Site: none", 200},
		{"http", local, "any:secret", "Origin: http://sms.example.com", 200},
	} {
		wantStatus(t, g, request(c.scheme, c.from, c.login, c.headers), c.want)
	}
	wantStatus(t, newGuard(t, true), request("http", remote, "any:secret", ""), 200)
	for reason, want := range map[string]float64{"plain_http": 2, "cross_site": 2, "no_credentials": 2, "password": 1} {
		if got := testutil.ToFloat64(g.refused.WithLabelValues(reason)); got != want {
			t.Errorf("refusals with the reason %s = %v, want %v", reason, got, want)
		}
	}
}

func TestPlainHTTPIsLoggedOnceAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, log := newGuard(t, false), new(strings.Builder)
		g.node.Log = slog.New(slog.NewTextHandler(log, nil))
		for range 5 {
			wantStatus(t, g, request("http", remote, "any:secret", ""), 403)
			time.Sleep(30 * time.Second)
		}
		if got := strings.Count(log.String(), "remote=192.0.2.1"); got != 3 {
			t.Errorf("log = %s, want 3 warnings", log)
		}
	})
}

func TestWindowIsPerAccount(t *testing.T) {
	g, r := newGuard(t, false), request("http", local, "two:secret", "")
	first := wantStatus(t, g, r, 200)
	wantStatus(t, g, r, 200)
	wantStatus(t, g, r, 429)
	wantStatus(t, g, request("http", local, "any:secret", ""), 200)
	first.Done()
	wantStatus(t, g, r, 200)
	wantStatus(t, g, r, 429)
}

func TestSignedRequests(t *testing.T) {
	g := newGuard(t, false)
	key, err := accountkey.New(t.Context(), g.node, "near")
	if err != nil {
		t.Fatal(err)
	}
	now := fmt.Sprint(time.Now().Unix())
	signed := func(from, login, nonce string) *http.Request {
		return request("https", from, login, fmt.Sprintf("webhook-id: %s\nwebhook-timestamp: %s\nwebhook-signature: v1,other %s",
			nonce, now, key.Sign(nonce, now, []byte("GET /path\n"))))
	}
	for _, login := range []string{"near:", "near:secret"} {
		if got := wantStatus(t, g, signed(remote, login, "n-1"), 200); got.Nonce != "n-1" || fmt.Sprint(got.SignedAt.Unix()) != now || got.From.String() != remote {
			t.Errorf("%s: caller = %+v, want n-1 at %s from %s", login, got, now, remote)
		}
	}
	wantStatus(t, g, signed(local, "near:", "n-1"), 403)
	wantStatus(t, g, signed(remote, "any:", "n-1"), 401)
	wantStatus(t, g, signed(remote, "near:wrong", "n-1"), 401)
	wantStatus(t, g, signed(remote, "near:", ""), 401)
	wantStatus(t, g, signed(remote, "near:", "n.1"), 401)
	if _, err := accountkey.New(t.Context(), g.node, "near"); err != nil {
		t.Fatal(err)
	}
	wantStatus(t, g, signed(remote, "near:", "n-1"), 200)
	g.node.Cluster.(*statetest.Cluster).Ahead.Store(int64(25 * time.Hour))
	now = fmt.Sprint(g.node.Now().Unix())
	wantStatus(t, g, signed(remote, "near:", "n-1"), 401) // The replaced key has expired.
}

func TestSignatureCoversRequestAndTime(t *testing.T) {
	const path, body = httpapi.PathSend, `{"phone":"13800138000","content":"hello"}`
	sig := signature{"n-7f3a", "1767578400", "v1,fV+u9A6eNVnvxhlWVLPvnv9Ko6CQVdqQU5iEi7Xwfaw="}
	keys := []accountkey.Key{[]byte("a newer key"), []byte("sms-bridge-example-key-0001")}
	for _, c := range []struct {
		method, path, body string
		late               int64 // age of the signature in seconds
		want               error
	}{
		{"POST", path, body, 300, nil},
		{"POST", path, body, -300, nil},
		{"POST", path, body, 301, policy.RefusedTimestamp},
		{"POST", path, body, -301, policy.RefusedTimestamp},
		{"POST", path, body + " ", 0, policy.RefusedSignature},
		{"POST", path + "?a", body, 0, policy.RefusedSignature},
		{"DELETE", path, body, 0, policy.RefusedSignature},
	} {
		if err := sig.verify(httptest.NewRequest(c.method, c.path, nil), []byte(c.body), keys, time.Unix(1767578400+c.late, 0)); !errors.Is(err, c.want) {
			t.Errorf("case %+v: verify returned the unexpected result %v", c, err)
		}
	}
}

func BenchmarkKnownPassword(b *testing.B) {
	g, r := newGuard(b, false), request("http", local, "any:secret", "")
	wantStatus(b, g, r, 200)
	for b.Loop() {
		caller, err := g.Authenticate(r, nil)
		if err != nil {
			b.Fatal(err)
		}
		caller.Done()
	}
}

func TestPlainHTTPCountsAsARefusedLogin(t *testing.T) {
	reg := prometheus.NewRegistry()
	g := newGuardIn(t, false, reg)
	wantStatus(t, g, request("https", remote, "any:secret", ""), http.StatusOK)
	wantStatus(t, g, request("http", remote, "any:secret", ""), http.StatusForbidden)
	wantStatus(t, g, request("http", remote, "unknown:secret", ""), http.StatusForbidden)
	if n, err := testutil.GatherAndCount(reg, "smppbridge_bridge_recent_failures"); n != 2 {
		t.Errorf("series = %d, %v; want the kinds login and any_login of one account", n, err)
	}
}
