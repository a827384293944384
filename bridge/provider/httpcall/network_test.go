package httpcall

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/fault"
)

// stoppedClock moves only with pass, so a busy machine cannot age a connection.
func stoppedClock() (now func() time.Time, pass func(time.Duration)) {
	start, ahead := time.Now(), new(atomic.Int64)
	return func() time.Time { return start.Add(time.Duration(ahead.Load())) }, func(d time.Duration) { ahead.Add(int64(d)) }
}

func newClient(t *testing.T, cfg Config) *Client {
	if cfg.Timeout == 0 {
		cfg.Timeout = time.Minute
	}
	c := New(cfg)
	c.addresses.lookup = func(context.Context, string, string) ([]netip.Addr, error) { return nil, errors.New("no DNS") }
	t.Cleanup(c.CloseIdleConnections)
	return c
}

// echoPeer answers with the client's address, which identifies the connection.
func echoPeer(w http.ResponseWriter, r *http.Request) { _, _ = io.WriteString(w, r.RemoteAddr) }

func post(t *testing.T, c *Client, url string) string {
	t.Helper()
	got, f := c.Do(t.Context(), newRequest(t, "POST", url, ""), time.Time{})
	if f != nil {
		t.Errorf("POST %s: %+v", url, f)
	}
	return string(got.Body)
}

// listen serves each connection with its own goroutine, and then closes it.
func listen(t *testing.T, serve func(net.Conn)) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go func() { defer conn.Close(); serve(conn) }()
		}
	}()
	return l.Addr().String()
}

// serveTLS returns a server for 127.0.0.1 and example.com, and a configuration that trusts it.
func serveTLS(t *testing.T, cfg *tls.Config) (*httptest.Server, *tls.Config) {
	s := httptest.NewUnstartedServer(http.HandlerFunc(echoPeer))
	s.Config.ErrorLog, s.TLS = log.New(io.Discard, "", 0), cfg
	s.StartTLS()
	t.Cleanup(s.Close)
	roots := x509.NewCertPool()
	roots.AddCert(s.Certificate())
	return s, &tls.Config{RootCAs: roots}
}

func TestIdleConnectionIsNotReused(t *testing.T) {
	t.Parallel()
	now, pass := stoppedClock()
	c, url := newClient(t, Config{Now: now}), serve(t, echoPeer).URL
	first := post(t, c, url)
	if pass(3 * time.Second); post(t, c, url) != first {
		t.Error("the connection was not reused after 3 s")
	}
	if pass(5 * time.Second); post(t, c, url) == first {
		t.Error("the connection was reused after 5 s")
	}
}

// A busy connection is replaced within a minute, and no request waits for its successor.
func TestOldConnectionIsReplaced(t *testing.T) {
	t.Parallel()
	now, pass := stoppedClock()
	c, url := newClient(t, Config{Now: now}), serve(t, echoPeer).URL
	first, dial := post(t, c, url), c.addresses.dial
	dialling, open := make(chan bool, 9), make(chan struct{})
	c.addresses.dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		dialling <- true
		<-open
		return dial(ctx, network, address)
	}
	for range 19 {
		if pass(3 * time.Second); post(t, c, url) != first {
			t.Fatal("the connection was replaced before its successor was ready")
		}
	}
	<-dialling
	close(open)
	if pass(3 * time.Second); post(t, c, url) == first {
		t.Error("the connection was used after a minute")
	}
}

func TestFailureDiscardsIdleConnections(t *testing.T) {
	t.Parallel()
	var together sync.WaitGroup
	together.Add(4)
	finish := make(chan struct{})
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/drop":
			panic(http.ErrAbortHandler)
		case "/burst", "/slow":
			together.Done()
			together.Wait()
		}
		if r.URL.Path == "/slow" {
			<-finish
		}
		echoPeer(w, r)
	}).URL
	now, _ := stoppedClock()
	c, peers := newClient(t, Config{Now: now}), make(chan string)
	for _, path := range []string{"/burst", "/burst", "/burst", "/slow"} {
		go func() { peers <- post(t, c, url+path) }()
	}
	old := map[string]bool{<-peers: true, <-peers: true, <-peers: true}
	if _, f := c.Do(t.Context(), newRequest(t, "POST", url+"/drop", ""), time.Time{}); f == nil || f.NotSent() {
		t.Errorf("failure = %+v, want an uncertain one", f)
	}
	next := post(t, c, url)
	if old[next] {
		t.Error("an idle connection was used after a failure")
	}
	if c.CloseUsedConnections(); post(t, c, url) == next {
		t.Error("a connection was used after CloseUsedConnections")
	}
	close(finish)
	if <-peers == "" {
		t.Error("the call under way was interrupted")
	}
}

// After a reset, the kernel holds no data that it could retransmit. The server never responds, so
// the result does not depend on the machine's speed.
func TestTimedOutConnectionIsReset(t *testing.T) {
	t.Parallel()
	ended := make(chan error)
	address := listen(t, func(conn net.Conn) {
		_, err := io.Copy(io.Discard, conn)
		ended <- err
	})
	c := newClient(t, Config{Timeout: 200 * time.Millisecond})
	_, f := c.Do(t.Context(), newRequest(t, "POST", "http://"+address, ""), time.Time{})
	if err := <-ended; f == nil || !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("failure = %+v, and the server saw %v; want a reset", f, err)
	}
}

// The process is frozen after it has got a connection. It must not write when it resumes.
func TestFrozenWithAConnection(t *testing.T) {
	t.Parallel()
	var served atomic.Int32
	now, pass := stoppedClock()
	c := newClient(t, Config{Now: now})
	req := newRequest(t, "POST", serve(t, func(http.ResponseWriter, *http.Request) { served.Add(1) }).URL, "")
	ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{WroteHeaders: func() { pass(2 * time.Hour) }})
	if _, f := c.Do(ctx, req, time.Now().Add(time.Hour)); f == nil || f.Code != TooLate || served.Load() != 0 {
		t.Errorf("failure = %+v, requests = %d; want %s and 0", f, served.Load(), TooLate)
	}
}

// The call gives up, but the handshake goes on, and the next call gets its connection.
func TestLateConnectionIsKept(t *testing.T) {
	t.Parallel()
	var hellos atomic.Int32
	began, finish := make(chan struct{}), make(chan struct{})
	server, trust := serveTLS(t, &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		if hellos.Add(1) > 1 {
			<-t.Context().Done()
			return nil, errors.New("only the first connection works")
		}
		close(began)
		<-finish
		return nil, nil
	}})
	now, _ := stoppedClock()
	c := newClient(t, Config{TLS: trust, Now: now})
	_, f := c.Do(t.Context(), newRequest(t, "POST", server.URL, ""), time.Now().Add(time.Hour))
	var a provider.Answer
	if f.Explain(&a); a.Reconnector == nil || !f.NotSent() {
		t.Fatalf("failure = %+v, want one that was not sent and can reconnect", f)
	}
	<-began
	close(finish)
	if name, ok := a.Reconnector.Reconnect(t.Context()); !ok {
		t.Fatalf("Reconnect failed with %q", name)
	}
	c.CloseUsedConnections()
	post(t, c, server.URL)
}

// A gateway that allows one connection must not make the other calls fail.
func TestCallsShareTheOnlyConnection(t *testing.T) {
	t.Parallel()
	busy, refused := make(chan struct{}), make(chan struct{})
	now, _ := stoppedClock()
	c, url := newClient(t, Config{Now: now}), serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/slow" {
			close(busy)
			<-refused
			time.Sleep(20 * time.Millisecond) // lets a wrong failure reach the second call
		}
	}).URL
	post(t, c, url)
	c.addresses.dial = func(context.Context, string, string) (net.Conn, error) {
		close(refused)
		return nil, syscall.ECONNREFUSED
	}
	var first sync.WaitGroup
	first.Go(func() { post(t, c, url+"/slow") })
	<-busy
	post(t, c, url)
	first.Wait()
}

// A fakeNetwork has one name. Its addresses end in 1 (works), 2 (drops packets), 3 (refuses) or 4
// (accepts TCP and closes).
type fakeNetwork struct {
	mu      sync.Mutex
	answers map[string]string // by family: addresses, "silent" or "fails"
	reached []string          // addresses that accepted a connection
}

func (n *fakeNetwork) set(ip4, ip6 string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.answers, n.reached = map[string]string{"ip4": ip4, "ip6": ip6}, nil
}

func (n *fakeNetwork) connect(t *testing.T, c *Client, server string) {
	closes := listen(t, func(net.Conn) {})
	c.addresses.lookup = func(ctx context.Context, family, _ string) (list []netip.Addr, _ error) {
		n.mu.Lock()
		answer := n.answers[family]
		n.mu.Unlock()
		if answer == "silent" {
			<-ctx.Done()
		}
		if answer == "silent" || answer == "fails" {
			return nil, &net.DNSError{}
		}
		for text := range strings.FieldsSeq(answer) {
			list = append(list, netip.MustParseAddr(text))
		}
		return list, nil
	}
	c.addresses.dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		to, target := netip.MustParseAddrPort(address), server
		switch ip := to.Addr().String(); ip[len(ip)-1] {
		case '2':
			<-ctx.Done()
			return nil, ctx.Err()
		case '3':
			return nil, syscall.ECONNREFUSED
		case '4':
			target = closes
		}
		n.mu.Lock()
		n.reached = append(n.reached, to.Addr().String())
		n.mu.Unlock()
		conn, err := new(net.Dialer).DialContext(ctx, network, target)
		return renamedConn{conn, net.TCPAddrFromAddrPort(to)}, err
	}
}

type renamedConn struct {
	net.Conn
	remote net.Addr
}

func (c renamedConn) RemoteAddr() net.Addr { return c.remote }

func TestAddresses(t *testing.T) {
	t.Parallel()
	type step struct{ ip4, ip6, want string } // want is the address that is used, or the fault
	for name, steps := range map[string][]step{
		"AAAA is not answered":   {{"192.0.2.1", "silent", "192.0.2.1"}},
		"A is not answered":      {{"silent", "2001:db8::1", "2001:db8::1"}},
		"first ones are blocked": {{"192.0.2.2 192.0.2.3 192.0.2.12 192.0.2.1", "2001:db8::2", "192.0.2.1"}},
		"first one blocks TLS":   {{"192.0.2.4 192.0.2.1", "", fault.Handshake}, {"192.0.2.4 192.0.2.1", "", "192.0.2.1"}},
		"the good one is first":  {{"192.0.2.1", "", "192.0.2.1"}, {"192.0.2.4 192.0.2.1", "", "192.0.2.1"}},
		"DNS fails":              {{"fails", "fails", fault.DNS}, {"192.0.2.1", "", "192.0.2.1"}, {"fails", "fails", "192.0.2.1"}},
		"DNS falls silent":       {{"192.0.2.1", "", "192.0.2.1"}, {"silent", "silent", "192.0.2.1"}},
		"the address moves":      {{"192.0.2.3", "", fault.Refused}, {"192.0.2.11", "", "192.0.2.11"}},
	} {
		t.Run(name, func(t *testing.T) {
			// If two addresses accept TCP, a stall longer than stagger lets the second one win.
			twoAccept := steps[len(steps)-1].ip4 == "192.0.2.4 192.0.2.1"
			if testing.Short() && twoAccept {
				t.Skip("depends on real time; runs with LONG=1")
			}
			t.Parallel()
			server, trust := serveTLS(t, nil)
			c, n := newClient(t, Config{TLS: trust}), new(fakeNetwork)
			n.connect(t, c, server.Listener.Addr().String())
			for _, s := range steps {
				n.set(s.ip4, s.ip6)
				c.CloseUsedConnections()
				_, f := c.Do(t.Context(), newRequest(t, "POST", "https://example.com", ""), time.Time{})
				if f != nil && f.fault != s.want || f == nil && n.reached[len(n.reached)-1] != s.want {
					t.Errorf("%+v: failure = %+v, reached = %v", s, f, n.reached)
				}
			}
		})
	}
}

func TestFaultsAreNamed(t *testing.T) {
	t.Parallel()
	server, trust := serveTLS(t, nil)
	future, otherName := trust.Clone(), trust.Clone()
	future.Time, otherName.ServerName = func() time.Time { return time.Now().AddDate(200, 0, 0) }, "other.test"
	answers := func(status string) string {
		return listen(t, func(conn net.Conn) {
			_, _ = http.ReadRequest(bufio.NewReader(conn))
			_, _ = io.WriteString(conn, "HTTP/1.1 "+status+"\r\n\r\n")
		})
	}
	socks := func(replies ...string) string {
		return listen(t, func(conn net.Conn) {
			for _, reply := range replies {
				_, _ = conn.Read(make([]byte, 512))
				_, _ = io.WriteString(conn, reply)
			}
		})
	}
	silent := listen(t, func(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) })
	for _, tt := range []struct {
		want, url, proxy string
		tls              *tls.Config
	}{
		{fault.UnknownCA, server.URL, "", &tls.Config{RootCAs: x509.NewCertPool()}},
		{fault.CertificateTime, server.URL, "", future},
		{fault.CertificateName, server.URL, "", otherName},
		{fault.NotTLS, "https" + serve(t, echoPeer).URL[4:], "", nil},
		{fault.Handshake, "https://" + silent, "", nil},
		{fault.Proxy, server.URL, "http://sms:Winter@proxy.test", nil},
		{fault.ProxyLogin, server.URL, "http://sms:Winter@" + answers("407 Winter is wrong"), nil},
		{fault.ProxyDenied, server.URL, "http://" + answers("403 Forbidden"), nil},
		{fault.ProxyTunnel, server.URL, "http://" + answers("503 No route"), nil},
		{fault.ProxyTunnel, server.URL, "http://" + silent, nil},
		{fault.ProxyLogin, server.URL, "socks5://sms:Winter@" + socks("\x05\x02", "\x01\x01"), nil},
		{fault.ProxyLogin, server.URL, "socks5://" + socks("\x05\xff"), nil},
		{fault.ProxyDenied, server.URL, "socks5://" + socks("\x05\x00", "\x05\x02\x00\x01\x00\x00\x00\x00\x00\x00"), nil},
	} {
		t.Run(tt.want, func(t *testing.T) {
			t.Parallel()
			cfg := Config{TLS: tt.tls}
			if strings.Contains(tt.url+tt.proxy, silent) {
				if testing.Short() {
					t.Skip("depends on real time; runs with LONG=1")
				}
				cfg.ConnectTimeout = 2 * time.Second
			}
			cfg.Proxy, _ = parseProxy(tt.proxy)
			_, err := newClient(t, cfg).RoundTrip(newRequest(t, "GET", tt.url, ""))
			e, _ := errors.AsType[failureError](err)
			if e.Failure == nil || !e.NotSent() || !strings.Contains(err.Error(), fault.Advice(tt.want)) || strings.Contains(err.Error(), "Winter") {
				t.Errorf("%+v: error = %v", tt, err)
			}
		})
	}
}

func TestProxyFor(t *testing.T) {
	for _, name := range []string{"HTTP_PROXY", "http_proxy", "https_proxy", "no_proxy"} {
		t.Setenv(name, "")
	}
	t.Setenv("NO_PROXY", "direct.test")
	for value, want := range map[string]string{
		"http://sms:p@ss#w@proxy:8080":      "http proxy:8080 sms p@ss#w",
		"sms:1/2?3://4@proxy:8080/":         "http proxy:8080 sms 1/2?3://4",
		"http://sms:p%40ss@proxy":           "http proxy sms p@ss",
		`socks5h://CORP\sms:100% 密@[::1]:1`: `socks5h [::1]:1 CORP\sms 100% 密`,
		" HTTP://proxy:8080\r":              "http proxy:8080  ",
		"ftp://sms:Winter@proxy":            "",
		"http://sms:Winter":                 "",
		"http://sms:Winter@":                "",
	} {
		t.Setenv("HTTPS_PROXY", value)
		u, err := ProxyFor(&url.URL{Scheme: "https", Host: "api.test"})
		if want == "" {
			if err == nil || !strings.Contains(err.Error(), "HTTPS_PROXY") || strings.Contains(err.Error(), "Winter") {
				t.Errorf("%q: error = %v, want one that names only the variable", value, err)
			}
			continue
		}
		if err != nil {
			t.Fatalf("%q: %v", value, err)
		}
		password, _ := u.User.Password()
		if got := strings.Join([]string{u.Scheme, u.Host, u.User.Username(), password}, " "); got != want {
			t.Errorf("%q: got %q, want %q", value, got, want)
		}
		if u, _ := ProxyFor(&url.URL{Scheme: "https", Host: "direct.test"}); u != nil {
			t.Errorf("%q: NO_PROXY is ignored", value)
		}
	}
}

// A name server that is always slower than the kept address must still be able to replace it.
func TestSlowLookupOutlivesTheConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old, moved := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")
		a := &addresses{
			kept: map[question][]netip.Addr{{"ip4", "api.test"}: {old}},
			lookup: func(ctx context.Context, _, _ string) ([]netip.Addr, error) {
				time.Sleep(2 * stagger)
				return []netip.Addr{moved}, ctx.Err()
			},
			dial: func(context.Context, string, string) (net.Conn, error) { return new(net.TCPConn), nil },
		}
		if _, err := a.connect(t.Context(), "api.test:443", func() {}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * stagger)
		if got := a.last("api.test"); got[0] != moved {
			t.Errorf("kept addresses = %v, want %v", got, moved)
		}
	})
}
