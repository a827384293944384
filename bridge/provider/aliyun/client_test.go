package aliyun

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"unsafe"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

func TestSendWritesTheCall(t *testing.T) {
	got := make(chan url.Values, 1)
	headers := make(chan http.Header, 1)
	srv := serve(t, func(w http.ResponseWriter, r *http.Request) {
		got <- r.URL.Query()
		headers <- r.Header
		respond(200, okBody)(w, r)
	})
	route := plainRoute(t, srv.URL)
	a := send(t, newClient(t, nil, route), testCall())
	if a.Kind != store.OutcomeAccepted || a.BizID != "166810747624160111^0" {
		t.Errorf("answer = %+v, want it accepted with the server's BizId", a)
	}
	query, header := <-got, <-headers
	for name, want := range map[string]string{
		"PhoneNumbers": testPhone, "SignName": "速通银行", "TemplateCode": "SMS_100000001",
		"TemplateParam": testParams, "OutId": "sb-1-77",
	} {
		if query.Get(name) != want {
			t.Errorf("%s = %q, want %q", name, query.Get(name), want)
		}
	}
	if got := header.Get("Authorization"); !strings.HasPrefix(got, "ACS3-HMAC-SHA256 Credential="+testKeyID) {
		t.Errorf("Authorization = %q, want the algorithm ACS3", got)
	}
}

func TestSendWithToken(t *testing.T) {
	got := make(chan string, 1)
	srv := serve(t, func(w http.ResponseWriter, r *http.Request) {
		got <- r.Header.Get("x-acs-security-token")
		respond(200, okBody)(w, r)
	})
	route := plainRoute(t, srv.URL)
	var err error
	if route.Credentials, err = Static(testKeyID, testSecret, "token0123"); err != nil {
		t.Fatal(err)
	}
	send(t, newClient(t, nil, route), testCall())
	if token := <-got; token != "token0123" {
		t.Errorf("x-acs-security-token = %q, want token0123", token)
	}
}

func TestSendNotCalled(t *testing.T) {
	var calls atomic.Int32
	srv := serve(t, func(w http.ResponseWriter, r *http.Request) {
		calls.Add(1)
		respond(200, okBody)(w, r)
	})
	broken := plainRoute(t, srv.URL)
	broken.Name, broken.Credentials = "keyless", noKeys{}
	zero := plainRoute(t, srv.URL)
	zero.Name, zero.Credentials = "zero", static{}
	c := newClient(t, nil, plainRoute(t, srv.URL), broken, zero)
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	tests := []struct {
		name    string
		ctx     context.Context
		change  func(*provider.Call)
		kind    store.OutcomeKind
		code    string
		account bool
	}{
		{"too late", nil, func(c *provider.Call) { c.Before = time.Now() }, store.OutcomeRetry, "too_late", false},
		{"the machine was suspended for an hour", nil, func(c *provider.Call) { c.Before = shiftWallClock(time.Now().Add(time.Minute), -time.Hour) },
			store.OutcomeRetry, "too_late", false},
		{"context ended", ended, func(*provider.Call) {}, store.OutcomeRetry, "canceled", false},
		{"unknown route", nil, func(c *provider.Call) { c.Route = "gone" }, store.OutcomeRetry, "no_route", false},
		{"no keys", nil, func(c *provider.Call) { c.Route = "keyless" }, store.OutcomeRetry, "no_credentials", true},
		{"Keys has its zero value", nil, func(c *provider.Call) { c.Route = "zero" }, store.OutcomeRetry, "no_credentials", true},
		{"no recipient", nil, func(c *provider.Call) { c.Recipients = nil }, store.OutcomeRejected, "unsupported", false},
		{"the same recipient twice", nil, func(c *provider.Call) { c.Recipients = append(c.Recipients, c.Recipients[0]) },
			store.OutcomeRejected, "unsupported", false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			call := testCall()
			tt.change(&call)
			if tt.ctx == nil {
				tt.ctx = context.Background()
			}
			a := c.Send(tt.ctx, call)
			checkAnswer(t, a)
			if a.Kind != tt.kind || a.Code != tt.code || a.Account != tt.account {
				t.Errorf("answer = %+v, want Kind=%d Code=%s Account=%v", a, tt.kind, tt.code, tt.account)
			}
		})
	}
	if n := calls.Load(); n != 0 {
		t.Errorf("%d calls reached the server, want none", n)
	}
}

// shiftWallClock adds d to the wall clock reading of t, but not to the monotonic reading. This
// simulates a clock jump or a suspended machine. Package time cannot create such a value, so
// the function uses package unsafe.
func shiftWallClock(t time.Time, d time.Duration) time.Time {
	type layout struct {
		wall uint64 // 1 flag bit, 33 bits of seconds, 30 bits of nanoseconds
		ext  int64
		loc  *time.Location
	}
	(*layout)(unsafe.Pointer(&t)).wall += uint64(int64(d/time.Second)) << 30
	return t
}

// noKeys implements Credentials and always returns an error.
type noKeys struct{}

func (noKeys) Keys() (Keys, error) { return Keys{}, errKeys }

// If all workers of a route are busy, Send waits for a free worker. If the deadline passes or
// the context ends first, Send returns without calling the API.
func TestSendWaitsForAWorker(t *testing.T) {
	arrived, release := make(chan struct{}), make(chan struct{})
	var calls atomic.Int32
	srv := serve(t, func(w http.ResponseWriter, r *http.Request) {
		calls.Add(1)
		arrived <- struct{}{}
		<-release
		respond(200, okBody)(w, r)
	})
	route := plainRoute(t, srv.URL)
	route.Workers = 1
	c := newClient(t, nil, route)
	first := make(chan provider.Answer)
	go func() { first <- c.Send(context.Background(), testCall()) }()
	<-arrived

	late := testCall()
	late.Before = time.Now().Add(20 * time.Millisecond)
	if a := send(t, c, late); a.Code != "too_late" {
		t.Errorf("no free worker before the deadline: answer = %+v, want too_late", a)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Millisecond)
	defer cancel()
	if a := c.Send(ctx, testCall()); a.Code != "canceled" {
		t.Errorf("no free worker until ctx ended: %+v, want canceled", a)
	}
	close(release)
	if a := <-first; a.Kind != store.OutcomeAccepted {
		t.Errorf("first call: answer = %+v, want accepted", a)
	}
	if n := calls.Load(); n != 1 {
		t.Errorf("%d calls reached the server, want 1", n)
	}
}

// After the request is sent, Send waits for the response even if the context is cancelled.
func TestSendOutlivesContext(t *testing.T) {
	arrived, release := make(chan struct{}), make(chan struct{})
	srv := serve(t, func(w http.ResponseWriter, r *http.Request) {
		close(arrived)
		<-release
		respond(200, okBody)(w, r)
	})
	c := newClient(t, nil, plainRoute(t, srv.URL))
	ctx, cancel := context.WithCancel(context.Background())
	got := make(chan provider.Answer)
	go func() { got <- c.Send(ctx, testCall()) }()
	<-arrived
	cancel()
	close(release)
	if a := <-got; a.Kind != store.OutcomeAccepted {
		t.Errorf("answer after cancellation = %+v, want accepted", a)
	}
}

// 64 goroutines send through one Client while the test keeps replacing the routes. Run with
// -race.
func TestSendConcurrently(t *testing.T) {
	srv := serve(t, respond(200, okBody))
	route := plainRoute(t, srv.URL)
	route.Workers = 64
	c := newClient(t, nil, route)
	var group sync.WaitGroup
	var accepted atomic.Int32
	for range 64 {
		group.Go(func() {
			for range 10 {
				if c.Send(context.Background(), testCall()).Kind == store.OutcomeAccepted {
					accepted.Add(1)
				}
			}
		})
	}
	for i := range 20 {
		route.Workers = 64 + i
		if err := c.SetRoutes([]Route{route}); err != nil {
			t.Error(err)
		}
	}
	group.Wait()
	if n := accepted.Load(); n != 640 {
		t.Errorf("%d calls accepted, want 640", n)
	}
}

// The server holds back its responses until 32 requests have arrived, so each request needs its
// own connection. Later requests must reuse these connections.
func TestConnectionsAreKept(t *testing.T) {
	if testing.Short() {
		t.Skip("depends on real time; runs with LONG=1")
	}
	var opened atomic.Int32
	const workers = 32
	var arrived atomic.Int32
	all := make(chan struct{})
	srv := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if arrived.Add(1) == workers {
			close(all)
		}
		select {
		case <-all:
			respond(200, okBody)(w, r)
		case <-r.Context().Done(): // the client disconnected
		}
	}))
	srv.TLS = trustedTLS()
	srv.Config.ConnState = func(_ net.Conn, s http.ConnState) {
		if s == http.StateNew {
			opened.Add(1)
		}
	}
	srv.StartTLS()
	defer srv.Close()
	route := tlsRoute(t, srv.URL)
	route.Workers = workers
	route.Timeout, route.ConnectTimeout = testTimeout, testTimeout
	c := newClient(t, nil, route)
	sendMany := func(n int) {
		var group sync.WaitGroup
		for range n {
			group.Go(func() {
				if a := c.Send(context.Background(), testCall()); a.Kind != store.OutcomeAccepted {
					t.Errorf("Send = %+v, want OutcomeAccepted", a)
				}
			})
		}
		group.Wait()
	}
	sendMany(workers)
	if first := opened.Load(); first != workers {
		t.Errorf("%d concurrent calls opened %d connections, want one per call", workers, first)
	}
	// net/http discards a connection whose writer goroutine is 50 ms late. That can happen on a
	// busy machine. So the test tries up to ten rounds, and one round without a new connection
	// is enough.
	for range 10 {
		before := opened.Load()
		if sendMany(400); opened.Load() == before {
			return
		}
	}
	t.Errorf("all 10 rounds opened new connections (%d in total), want a round that opens none", opened.Load()-workers)
}

func TestSetRoutes(t *testing.T) {
	srv := serve(t, respond(200, okBody))
	c := newClient(t, nil, plainRoute(t, srv.URL))
	good := plainRoute(t, srv.URL)
	tests := []struct {
		name   string
		change func(*Route)
		want   string
	}{
		{"no name", func(r *Route) { r.Name = "" }, "name must be"},
		{"reserved name", func(r *Route) { r.Name = "other" }, "name must be"},
		{"no endpoint", func(r *Route) { r.Endpoint = "" }, "endpoint must be"},
		{"endpoint with scheme", func(r *Route) { r.Endpoint = "https://dysmsapi.aliyuncs.com" }, "endpoint must be"},
		{"endpoint with path", func(r *Route) { r.Endpoint = "dysmsapi.aliyuncs.com/x" }, "endpoint must be"},
		{"endpoint with user", func(r *Route) { r.Endpoint = "u:p@dysmsapi.aliyuncs.com" }, "endpoint must be"},
		{"port only", func(r *Route) { r.Endpoint = ":80" }, "endpoint must be"},
		{"no credentials", func(r *Route) { r.Credentials = nil }, "no credentials"},
		{"negative workers", func(r *Route) { r.Workers = -1 }, "workers must be"},
		{"too many workers", func(r *Route) { r.Workers = MaxWorkers + 1 }, "workers must be"},
		{"negative timeout", func(r *Route) { r.Timeout = -1 }, "timeouts must be"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			bad := good
			tt.change(&bad)
			err := c.SetRoutes([]Route{bad})
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("error %v, want %q", err, tt.want)
			}
		})
	}
	if err := c.SetRoutes([]Route{good, good}); err == nil || !strings.Contains(err.Error(), "named twice") {
		t.Errorf("duplicate route name: unexpected error %v", err)
	}
	if a := send(t, c, testCall()); a.Kind != store.OutcomeAccepted {
		t.Errorf("after failed SetRoutes calls: answer = %+v, want accepted", a)
	}
	if err := c.SetRoutes(nil); err != nil {
		t.Errorf("SetRoutes(nil) failed: %v", err)
	}
	if a := send(t, c, testCall()); a.Code != "no_route" {
		t.Errorf("removed route: answer = %+v, want no_route", a)
	}
}

func TestRouteDefaults(t *testing.T) {
	r, err := newRoute(Route{Name: "main", Endpoint: "dysmsapi.aliyuncs.com", Credentials: testKeys(t)}, time.Now, nil)
	if err != nil {
		t.Fatal(err)
	}
	if r.Timeout != 5*time.Second || cap(r.busy) != 64 {
		t.Errorf("Timeout = %v, workers = %d; want 5s and 64", r.Timeout, cap(r.busy))
	}
}

// New must fail if an environment variable such as HTTPS_PROXY holds an invalid URL. Ignoring
// the variable would make API calls bypass the proxy.
func TestNewRefusesEnvironment(t *testing.T) {
	for name, value := range map[string]string{
		"HTTPS_PROXY": "http://user:" + testSecret + "@[::1", "http_proxy": "ftp://proxy.invalid", "HTTP_PROXY": "%zz",
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, value)
			_, err := New(Config{Routes: []Route{plainRoute(t, "http://127.0.0.1:1")}})
			if err == nil || !strings.Contains(err.Error(), name) {
				t.Fatalf("%s=%q: error = %v, want an error that names the variable", name, value, err)
			}
			checkNoSecret(t, err.Error())
		})
	}
}
