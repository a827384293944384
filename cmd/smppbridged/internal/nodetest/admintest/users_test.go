package admintest

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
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
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/store"
)

func TestUsersRoles(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		guest := UserAt(t, s.HTTPAddr.String())
		guest.Expect(409, `POST /v1/users {"name":"v","role":"view"}`)
		admin := guest.As(guest.Add("a", "admin", true))
		admin.Expect(409, "DELETE /v1/users/a", `POST /v1/users/a {"role":"view"}`, `POST /v1/users {"name":"a","role":"admin"}`)
		admin.Expect(400, "DELETE /v1/users", `POST /v1/users {"name":"[root]","role":"view"}`, `POST /v1/users {"name":"x"}`)
		view, operate := guest.As(admin.Add("v", "view", true)), guest.As(admin.Add("o", "operate", true))
		guest.Expect(401, "GET /v1/status", "HEAD /v1/status", "GET /v1/cluster", "GET /debug/pprof/", "GET /other")
		guest.As(admin.Add(strings.Repeat("李", 64), "operate", true)).Expect(200, `POST /v1/brakes {"kind":"account","name":"otp"}`)
		admin.Expect(400, `POST /v1/users {"name":"`+strings.Repeat("x", 65)+`","role":"view"}`, `POST /v1/users/v {"role":"none"}`)
		admin.Expect(400, `POST /v1/users/v {"token":true,"password":true}`, `POST /v1/users/v {"expires":"1h"}`, `POST /v1/users/v {"token":true,"expires":"999ms"}`)
		admin.Expect(404, "DELETE /v1/users/x", `POST /v1/users/x {"role":"view"}`)
		admin.Expect(409, `POST /v1/users/v {"password":true}`)
		metrics := guest.Expect(200, "GET /metrics").Body
		Want(t, "the expiry metric is infinite", strings.Contains(metrics, "token_expiry_timestamp_seconds +Inf"), false)
		view.Expect(200, "POST /v1/logout") // A script's token stays valid.
		view.Expect(200, "GET /v1/status")
		admin.Expect(200, "DELETE /v1/users/v", `POST /v1/users {"name":"v","role":"view"}`)
		view.Expect(401, "GET /v1/status")
		file := "GET /v1/trace/file?file=" + admin.Expect(202, `POST /v1/trace {"system_id":"slow","unmasked":true}`).Field("file")
		admin.Expect(200, "DELETE /v1/trace", file)
		operate.Expect(202, `POST /v1/trace {"system_id":"slow"}`)
		operate.Expect(200, "DELETE /v1/trace", "GET /v1/trace/file")
		operate.Expect(403, file)
		pauses := operate.Expect(200, `POST /v1/brakes {"kind":"account","name":"slow","by":"x"}`, "GET /v1/brakes").Body
		Want(t, "this response names the logged-in user as the author: "+pauses, strings.Contains(pauses, `"by": "o"`), true)
		admin.Expect(200, `POST /v1/users/o {"role":"view"}`)
		operate.Expect(403, "POST /v1/resume")
		admin.Expect(200, "DELETE /v1/users/v", "DELETE /v1/users?all=true")
		guest.Expect(200, "POST /v1/resume")
		guest.Add("a", "admin", true)
		admin.Expect(401, "GET /v1/status") // The new user does not inherit the token.
	})
}

// The node asks for the body after it has checked the token.
func TestRemovedAdminCannotFinishARequest(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		root := RootOf(s)
		root.Add("stays", "admin", true)
		req, _ := http.NewRequest("POST", "http://"+s.HTTPAddr.String()+"/v1/users", strings.NewReader(`{"name":"new","role":"admin","token":true}`))
		req.Header = root.As(root.Add("leaves", "admin", true)).With("Expect", "100-continue").Headers
		trace := &httptrace.ClientTrace{Got100Continue: func() { root.Expect(200, "DELETE /v1/users/leaves") }}
		transport := &http.Transport{DialContext: DialContext, DisableKeepAlives: true, ExpectContinueTimeout: WaitTimeout}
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
		root, guest := RootOf(s), UserAt(t, "").With("Host", "sms.example.com")
		guest.URL, guest.Transport.TLSClientConfig = "https://"+s.HTTPAddr.String(), &tls.Config{RootCAs: roots}
		if info, err := os.Stat(filepath.Join(s.Opts.DataDir, adminapi.SocketName)); err != nil || info.Mode().Perm() != 0o600 {
			t.Fatalf("Stat of the admin socket = %v, %v; want mode 0600", info, err)
		}
		WantTexts(t, UserAt(t, s.HTTPAddr.String()).Expect(400, "GET /").Body, `href="`+guest.URL+`/"`)
		password := root.Add("duty", "admin", false)
		script := guest.As(root.Add("cron", "view", true))
		root.Expect(409, `POST /v1/users/duty {"token":true}`)
		root.Expect(400, `POST /v1/password {"new":"twelve chars"}`)
		guest.Expect(401, LoginLine("duty", ""), LoginLine("nobody", password))
		cookie, flags, _ := strings.Cut(guest.Expect(200, LoginLine("duty", password)).Cookie, "; ")
		Want(t, "cookie attributes", flags, "Path=/; Max-Age=43200; HttpOnly; Secure; SameSite=Lax")
		browser, second := guest.With("Cookie", cookie), guest.As(guest.Expect(200, LoginLine("duty", password)).Field("token"))
		second.Expect(401, `POST /v1/password {"old":"wrong","new":"twelve chars"}`)
		second.Expect(400, `POST /v1/password {"old":"`+password+`","new":"十一个汉字还是不够长的"}`)
		browser.Expect(200, `POST /v1/password {"old":"`+password+`","new":"twelve chars"}`, "GET /v1/status")
		second.Expect(401, "GET /v1/status")
		third := guest.As(guest.Expect(200, LoginLine("duty", "twelve chars")).Field("token"))
		Want(t, "the logout deletes the cookie", strings.Contains(browser.Expect(200, "POST /v1/logout").Cookie, "Max-Age=0"), true)
		browser.Expect(401, "GET /v1/status", LoginLine("duty", password))
		third.Expect(200, "GET /v1/status")
		password = root.Expect(200, `POST /v1/users/duty {"password":true}`).Field("secret")
		third.Expect(401, "GET /v1/status")
		script.Expect(200, "GET /v1/status")
		guest.Expect(200, LoginLine("duty", password))
		s.Eventually("the user is locked out", func() bool { return strings.Contains(guest.Expect(401, LoginLine("duty", "x")).Body, "too many") })
	})
}

func TestUsersNeedTLS(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		for insecure, code := range map[bool]int{false: 403, true: 200} {
			s := StartSystem(t, func(o *node.Options) {
				o.HTTP.Insecure, o.HTTP.Proxy = insecure, &configs.HTTPProxy{From: []string{"127.0.0.1"}}
			})
			password := RootOf(s).Add("duty", "admin", false)
			proxy := UserAt(t, s.HTTPAddr.String()).With("X-Forwarded-For", "192.0.2.7")
			token := proxy.With("X-Forwarded-Proto", "https").Expect(200, LoginLine("duty", password)).Field("token")
			proxy.With("X-Forwarded-Proto", "http").As(token).Expect(code, LoginLine("duty", password), "GET /v1/status")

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
func removeUser(c UserClient, name string) int {
	code := c.Try("DELETE /v1/users/" + name).Code
	for deadline := time.Now().Add(WaitTimeout); code == 503 && time.Now().Before(deadline); {
		if code = c.Try("DELETE /v1/users/" + name).Code; code == 404 {
			return 200
		}
	}
	return code
}

func TestUsersRace(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		for range 5 {
			root := RootOf(f.Nodes[0])
			root.Expect(200, "DELETE /v1/users?all=true")
			tokens, codes := make([]string, 3), make([]int, 3)
			for i := range tokens {
				tokens[i] = root.Add(fmt.Sprint(i), "admin", true)
			}
			var wg sync.WaitGroup
			for i, s := range f.Nodes {
				wg.Go(func() { codes[i] = removeUser(RootOf(s), fmt.Sprint(i)) })
				wg.Go(func() { RootOf(s).Try(fmt.Sprintf(`POST /v1/users/%d {"token":true}`, (i+1)%3)) })
			}
			wg.Wait()
			Want(t, fmt.Sprint("sum of the statuses ", codes), codes[0]+codes[1]+codes[2], 200+200+409)
			for i, token := range tokens {
				other := UserAt(t, f.Nodes[(i+1)%3].HTTPAddr.String()).As(token)
				other.Expect(map[int]int{200: 401, 409: 200}[codes[i]], "GET /v1/users")
			}
		}
	})
}

func TestUsersBeforeStore(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		addr, asked := FreeAddr(t), false
		beforeStore := func(*store.Options) {
			guest := UserAt(t, addr)
			guest.Expect(503, "GET /debug/pprof/", "GET /debug/pprof/heap", "POST /debug/pprof/symbol", "GET /v1/cluster/snapshot", LoginLine("duty", "x"))
			guest.Expect(404, "GET /other")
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
		started, guest := b.StartLater(), UserAt(t, b.Opts.HTTP.Listen)
		b.Eventually("the node has opened its store", func() bool { return guest.Try("GET /v1/cluster").Code == 200 })
		RootOf(b).Expect(200, "GET /debug/pprof/")
		guest.Expect(503, "GET /debug/pprof/", "GET /v1/cluster/snapshot")
		a.Join(b)
		f.AwaitStart(b, started)
		guest.Expect(200, "GET /debug/pprof/", "GET /v1/cluster/snapshot")
	})
}

func TestUsersInOutage(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		a, b, c := f.Nodes[0], f.Nodes[1], f.Nodes[2]
		// Stop c first, so that it misses the creation of the user.
		c.Stop()
		token := RootOf(a).Add("a", "admin", true)
		b.Stop()
		guest := UserAt(t, a.HTTPAddr.String())
		guest.Expect(401, "GET /v1/status")
		user, change := guest.As(token), fmt.Sprintf(`POST /v1/policy {"document":%q}`, string(a.Opts.Policy)+"# edited\n")
		var wg sync.WaitGroup
		wg.Go(func() { user.Expect(503, change) })
		wg.Go(func() { RootOf(a).Expect(503, change) })
		wg.Go(func() { user.Expect(503, "GET /v1/cluster/snapshot") }) // Its audit entry cannot be committed.
		wg.Go(func() { user.Expect(200, "GET /v1/status", `POST /v1/cancel {"account":"test","dry_run":true}`) })
		user.Expect(502, "POST /v1/pause")
		wg.Wait()
		Want(t, "the node is paused", a.Bridge.Paused(), true)
		Want(t, "policy version", a.Store.Policy().Version, uint64(1))
		a.Stop()

		started, late := c.StartLater(), UserAt(t, c.Opts.HTTP.Listen)
		c.Eventually("the node has opened its store", func() bool { return late.Try("GET /v1/cluster").Code == 200 })
		late.Expect(200, "GET /debug/pprof/")
		late.Expect(503, "GET /v1/users", "GET /v1/cluster/snapshot")
		RootOf(c).Expect(200, "GET /debug/pprof/")
		f.AwaitStart(a, a.StartLater())
		f.AwaitStart(c, started)
		late.Expect(401, "GET /debug/pprof/")
		late.As(token).Expect(200, "GET /v1/users")
	})
}
