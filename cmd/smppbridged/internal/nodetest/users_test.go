package nodetest

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/store"
)

// A userClient sends requests to a node's admin API.
type userClient struct {
	t         *testing.T
	url       string
	transport *http.Transport
	header    http.Header
}

type userAnswer struct {
	code                int
	body, cookie, stale string
}

func (a userAnswer) field(name string) string {
	var fields map[string]any
	_ = json.Unmarshal([]byte(a.body), &fields)
	return fmt.Sprint(fields[name])
}

func userAt(t *testing.T, addr string) userClient {
	return userClient{t, "http://" + addr, &http.Transport{DialContext: dialContext, DisableKeepAlives: true}, http.Header{}}
}

func rootOf(s *System) userClient {
	c := userAt(s.T, "socket")
	c.transport.DialContext = func(context.Context, string, string) (net.Conn, error) {
		return dial("unix", filepath.Join(s.Opts.DataDir, adminapi.SocketName))
	}
	return c
}

func (c userClient) with(key, value string) userClient {
	c.header = c.header.Clone()
	c.header.Set(key, value)
	return c
}

func (c userClient) as(token string) userClient { return c.with("Authorization", "Bearer "+token) }

// The method "try" sends a request of the form "METHOD PATH BODY". The returned status code is
// 0 if there is no response.
func (c userClient) try(line string) userAnswer {
	parts := strings.SplitN(line+" ", " ", 3)
	req, _ := http.NewRequest(parts[0], c.url+parts[1], strings.NewReader(parts[2]))
	req.Header, req.Host = c.header, c.header.Get("Host")
	resp, err := c.transport.RoundTrip(req)
	if err != nil {
		return userAnswer{body: err.Error()}
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return userAnswer{resp.StatusCode, string(body), resp.Header.Get("Set-Cookie"), resp.Header.Get("Smppbridge-Stale")}
}

func (c userClient) expect(code int, lines ...string) (last userAnswer) {
	c.t.Helper()
	for _, line := range lines {
		if last = c.try(line); last.code != code {
			c.t.Errorf("%s: response = %d %.300q, want status %d", line, last.code, last.body, code)
		}
	}
	return last
}

func (c userClient) add(name, role string, token bool) (secret string) {
	c.t.Helper()
	return c.expect(200, fmt.Sprintf(`POST /v1/users {"name":%q,"role":%q,"token":%t}`, name, role, token)).field("secret")
}

func loginLine(name, password string) string {
	return fmt.Sprintf(`POST /v1/login {"name":%q,"password":%q}`, name, password)
}

func TestUsersRoles(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		guest := userAt(t, s.HTTPAddr.String())
		guest.expect(409, `POST /v1/users {"name":"v","role":"view"}`)
		admin := guest.as(guest.add("a", "admin", true))
		admin.expect(409, "DELETE /v1/users/a", `POST /v1/users/a {"role":"view"}`, `POST /v1/users {"name":"a","role":"admin"}`)
		admin.expect(400, "DELETE /v1/users", `POST /v1/users {"name":"[root]","role":"view"}`, `POST /v1/users {"name":"x"}`)
		view, operate := guest.as(admin.add("v", "view", true)), guest.as(admin.add("o", "operate", true))
		guest.expect(401, "GET /v1/status", "HEAD /v1/status", "GET /v1/cluster", "GET /debug/pprof/", "GET /other")
		guest.as(admin.add(strings.Repeat("李", 64), "operate", true)).expect(200, `POST /v1/brakes {"kind":"account","name":"otp"}`)
		admin.expect(400, `POST /v1/users {"name":"`+strings.Repeat("x", 65)+`","role":"view"}`, `POST /v1/users/v {"role":"none"}`)
		admin.expect(400, `POST /v1/users/v {"token":true,"password":true}`, `POST /v1/users/v {"expires":"1h"}`, `POST /v1/users/v {"token":true,"expires":"999ms"}`)
		admin.expect(404, "DELETE /v1/users/x", `POST /v1/users/x {"role":"view"}`)
		admin.expect(409, `POST /v1/users/v {"password":true}`)
		metrics := guest.expect(200, "GET /metrics").body
		Want(t, "the expiry metric is infinite", strings.Contains(metrics, "token_expiry_timestamp_seconds +Inf"), false)
		view.expect(200, "POST /v1/logout") // A script's token stays valid.
		view.expect(200, "GET /v1/status")
		admin.expect(200, "DELETE /v1/users/v", `POST /v1/users {"name":"v","role":"view"}`)
		view.expect(401, "GET /v1/status")
		file := "GET /v1/trace/file?file=" + admin.expect(202, `POST /v1/trace {"system_id":"slow","unmasked":true}`).field("file")
		admin.expect(200, "DELETE /v1/trace", file)
		operate.expect(202, `POST /v1/trace {"system_id":"slow"}`)
		operate.expect(200, "DELETE /v1/trace", "GET /v1/trace/file")
		operate.expect(403, file)
		pauses := operate.expect(200, `POST /v1/brakes {"kind":"account","name":"slow","by":"x"}`, "GET /v1/brakes").body
		Want(t, "this response names the logged-in user as the author: "+pauses, strings.Contains(pauses, `"by": "o"`), true)
		admin.expect(200, `POST /v1/users/o {"role":"view"}`)
		operate.expect(403, "POST /v1/resume")
		admin.expect(200, "DELETE /v1/users/v", "DELETE /v1/users?all=true")
		guest.expect(200, "POST /v1/resume")
		guest.add("a", "admin", true)
		admin.expect(401, "GET /v1/status") // The new user does not inherit the token.
	})
}

// The node asks for the body after it has checked the token.
func TestRemovedAdminCannotFinishARequest(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		root := rootOf(s)
		root.add("stays", "admin", true)
		req, _ := http.NewRequest("POST", "http://"+s.HTTPAddr.String()+"/v1/users", strings.NewReader(`{"name":"new","role":"admin","token":true}`))
		req.Header = root.as(root.add("leaves", "admin", true)).with("Expect", "100-continue").header
		trace := &httptrace.ClientTrace{Got100Continue: func() { root.expect(200, "DELETE /v1/users/leaves") }}
		transport := &http.Transport{DialContext: dialContext, DisableKeepAlives: true, ExpectContinueTimeout: WaitTimeout}
		resp, err := transport.RoundTrip(req.WithContext(httptrace.WithClientTrace(t.Context(), trace)))
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		Want(t, "status", resp.StatusCode, 401)
	})
}

func TestUsersLogIn(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		files := configs.HTTPTLS{CertFile: filepath.Join(t.TempDir(), "cert"), KeyFile: filepath.Join(t.TempDir(), "key")}
		roots := x509.NewCertPool()
		roots.AddCert(WritePair(t, files.CertFile, files.KeyFile))
		s := StartSystem(t, func(o *node.Options) { o.HTTP.TLS, o.HTTP.Names = files, &[]string{"sms.example.com"} })
		root, guest := rootOf(s), userAt(t, "").with("Host", "sms.example.com")
		guest.url, guest.transport.TLSClientConfig = "https://"+s.HTTPAddr.String(), &tls.Config{RootCAs: roots}
		if info, err := os.Stat(filepath.Join(s.Opts.DataDir, adminapi.SocketName)); err != nil || info.Mode().Perm() != 0o600 {
			t.Fatalf("Stat of the admin socket = %v, %v; want mode 0600", info, err)
		}
		password := root.add("duty", "admin", false)
		script := guest.as(root.add("cron", "view", true))
		root.expect(409, `POST /v1/users/duty {"token":true}`)
		root.expect(400, `POST /v1/password {"new":"twelve chars"}`)
		guest.expect(401, loginLine("duty", ""), loginLine("nobody", password))
		cookie, flags, _ := strings.Cut(guest.expect(200, loginLine("duty", password)).cookie, "; ")
		Want(t, "cookie attributes", flags, "Path=/; Max-Age=43200; HttpOnly; Secure; SameSite=Lax")
		browser, second := guest.with("Cookie", cookie), guest.as(guest.expect(200, loginLine("duty", password)).field("token"))
		second.expect(401, `POST /v1/password {"old":"wrong","new":"twelve chars"}`)
		second.expect(400, `POST /v1/password {"old":"`+password+`","new":"十一个汉字还是不够长的"}`)
		browser.expect(200, `POST /v1/password {"old":"`+password+`","new":"twelve chars"}`, "GET /v1/status")
		second.expect(401, "GET /v1/status")
		third := guest.as(guest.expect(200, loginLine("duty", "twelve chars")).field("token"))
		Want(t, "the logout deletes the cookie", strings.Contains(browser.expect(200, "POST /v1/logout").cookie, "Max-Age=0"), true)
		browser.expect(401, "GET /v1/status", loginLine("duty", password))
		third.expect(200, "GET /v1/status")
		password = root.expect(200, `POST /v1/users/duty {"password":true}`).field("secret")
		third.expect(401, "GET /v1/status")
		script.expect(200, "GET /v1/status")
		guest.expect(200, loginLine("duty", password))
		s.Eventually("the user is locked out", func() bool { return strings.Contains(guest.expect(401, loginLine("duty", "x")).body, "too many") })
	})
}

func TestUsersNeedTLS(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		for insecure, code := range map[bool]int{false: 403, true: 200} {
			s := StartSystem(t, func(o *node.Options) {
				o.HTTP.Insecure, o.HTTP.Proxy = insecure, &configs.HTTPProxy{From: []string{"127.0.0.1"}}
			})
			password := rootOf(s).add("duty", "admin", false)
			proxy := userAt(t, s.HTTPAddr.String()).with("X-Forwarded-For", "192.0.2.7")
			token := proxy.with("X-Forwarded-Proto", "https").expect(200, loginLine("duty", password)).field("token")
			proxy.with("X-Forwarded-Proto", "http").as(token).expect(code, loginLine("duty", password), "GET /v1/status")

			// httptest gives this request a remote address that is neither loopback nor the proxy.
			req := httptest.NewRequest("POST", "http://localhost/v1/login", strings.NewReader(`{"name":"duty","password":"`+password+`"}`))
			req.Header.Set("X-Forwarded-Proto", "https")
			answer := httptest.NewRecorder()
			s.AdminHandler().ServeHTTP(answer, req)
			Want(t, "status of a login from another host", answer.Code, code)
		}
	})
}

// removeUser removes a user and returns the HTTP status. It retries after a timeout (status
// 503). A request can remove the user and still time out. So if a retry gets 404, removeUser
// returns 200.
func removeUser(c userClient, name string) int {
	code := c.try("DELETE /v1/users/" + name).code
	for deadline := time.Now().Add(WaitTimeout); code == 503 && time.Now().Before(deadline); {
		if code = c.try("DELETE /v1/users/" + name).code; code == 404 {
			return 200
		}
	}
	return code
}

func TestUsersRace(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		for range 5 {
			root := rootOf(f.Nodes[0])
			root.expect(200, "DELETE /v1/users?all=true")
			tokens, codes := make([]string, 3), make([]int, 3)
			for i := range tokens {
				tokens[i] = root.add(fmt.Sprint(i), "admin", true)
			}
			var wg sync.WaitGroup
			for i, s := range f.Nodes {
				wg.Go(func() { codes[i] = removeUser(rootOf(s), fmt.Sprint(i)) })
				wg.Go(func() { rootOf(s).try(fmt.Sprintf(`POST /v1/users/%d {"token":true}`, (i+1)%3)) })
			}
			wg.Wait()
			Want(t, fmt.Sprint("sum of the statuses ", codes), codes[0]+codes[1]+codes[2], 200+200+409)
			for i, token := range tokens {
				other := userAt(t, f.Nodes[(i+1)%3].HTTPAddr.String()).as(token)
				other.expect(map[int]int{200: 401, 409: 200}[codes[i]], "GET /v1/users")
			}
		}
	})
}

func TestUsersBeforeStore(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		addr, asked := FreeAddr(t), false
		beforeStore := func(*store.Options) {
			guest := userAt(t, addr)
			guest.expect(503, "GET /debug/pprof/", "GET /debug/pprof/heap", "POST /debug/pprof/symbol", "GET /v1/cluster/snapshot", loginLine("duty", "x"))
			guest.expect(404, "GET /other")
			asked = true
		}
		StartSystem(t, func(o *node.Options) { o.HTTP.Listen, o.Host.Store = addr, beforeStore })
		Want(t, "the requests were made", asked, true)
	})
}

func TestUsersOnJoin(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := PrepareThree(t)
		a, b := f.Nodes[0], f.Nodes[1]
		a.Start()
		started, guest := b.StartLater(), userAt(t, b.Opts.HTTP.Listen)
		b.Eventually("the node has opened its store", func() bool { return guest.try("GET /v1/cluster").code == 200 })
		rootOf(b).expect(200, "GET /debug/pprof/")
		guest.expect(503, "GET /debug/pprof/", "GET /v1/cluster/snapshot")
		a.Join(b)
		f.AwaitStart(b, started)
		guest.expect(200, "GET /debug/pprof/", "GET /v1/cluster/snapshot")
	})
}

func TestUsersInOutage(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		a, b, c := f.Nodes[0], f.Nodes[1], f.Nodes[2]
		// Stop c first, so that it misses the creation of the user.
		c.Stop()
		token := rootOf(a).add("a", "admin", true)
		b.Stop()
		guest := userAt(t, a.HTTPAddr.String())
		guest.expect(401, "GET /v1/status")
		user, change := guest.as(token), fmt.Sprintf(`POST /v1/policy {"document":%q}`, string(a.Opts.Policy)+"# edited\n")
		var wg sync.WaitGroup
		wg.Go(func() { user.expect(503, change) })
		wg.Go(func() { rootOf(a).expect(503, change) })
		wg.Go(func() { user.expect(503, "GET /v1/cluster/snapshot") }) // Its audit entry cannot be committed.
		wg.Go(func() { user.expect(200, "GET /v1/status", `POST /v1/cancel {"account":"test","dry_run":true}`) })
		user.expect(502, "POST /v1/pause")
		wg.Wait()
		Want(t, "the node is paused", a.Bridge.Paused(), true)
		Want(t, "policy version", a.Store.Policy().Version, uint64(1))
		a.Stop()

		started, late := c.StartLater(), userAt(t, c.Opts.HTTP.Listen)
		c.Eventually("the node has opened its store", func() bool { return late.try("GET /v1/cluster").code == 200 })
		late.expect(200, "GET /debug/pprof/")
		late.expect(503, "GET /v1/users", "GET /v1/cluster/snapshot")
		rootOf(c).expect(200, "GET /debug/pprof/")
		f.AwaitStart(a, a.StartLater())
		f.AwaitStart(c, started)
		late.expect(401, "GET /debug/pprof/")
		late.as(token).expect(200, "GET /v1/users")
	})
}
