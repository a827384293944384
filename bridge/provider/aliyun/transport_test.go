package aliyun

import (
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider/httpcall"
	"smppbridge/store"
)

func trustedTLS() *tls.Config { return &tls.Config{Certificates: []tls.Certificate{trusted}} }

// listen serves raw connections, one at a time, until the test ends.
func listen(t *testing.T, serve func(net.Conn)) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			serve(conn)
		}
	}()
	t.Cleanup(func() {
		_ = l.Close()
		<-ended
	})
	return l.Addr().String()
}

// readRequest reads a request that has no body.
func readRequest(conn net.Conn) {
	var seen strings.Builder
	buffer := make([]byte, 4096)
	for !strings.Contains(seen.String(), "\r\n\r\n") {
		n, err := conn.Read(buffer)
		if err != nil {
			return
		}
		seen.Write(buffer[:n])
	}
}

// closedAddress returns an address that refuses connections. It uses port 1, because another
// process could take a freshly closed random port.
func closedAddress(t *testing.T) string {
	t.Helper()
	return "127.0.0.1:1"
}

// After a network error, an API call may be retried only if nothing was sent. Otherwise the
// outcome is uncertain.
func TestTransportFailures(t *testing.T) {
	reset := func(conn net.Conn) {
		_ = conn.(*net.TCPConn).SetLinger(0)
		_ = conn.Close()
	}
	write := func(text string) func(net.Conn) {
		return func(conn net.Conn) {
			readRequest(conn)
			_, _ = io.WriteString(conn, text)
			_ = conn.Close()
		}
	}
	tests := []struct {
		name  string
		route func(t *testing.T) Route
		kind  store.OutcomeKind
		code  string
	}{
		{"dial refused", overHTTP(closedAddress), store.OutcomeRetry, "unreachable"},
		{"dial refused, TLS", overTLS(closedAddress), store.OutcomeRetry, "unreachable"},
		{"unknown host name", func(t *testing.T) Route { return plainRoute(t, "http://does-not-exist.invalid") }, store.OutcomeRetry, "unreachable"},
		{"untrusted certificate", func(t *testing.T) Route { return tlsRoute(t, serveTLS(t, nil, respond(200, okBody)).URL) },
			store.OutcomeRetry, "tls"},
		{"wrong name in certificate", func(t *testing.T) Route {
			_, port, _ := net.SplitHostPort(serveTLS(t, trustedTLS(), respond(200, okBody)).Listener.Addr().String())
			return tlsRoute(t, "https://localhost:"+port)
		}, store.OutcomeRetry, "tls"},
		{"old TLS only", func(t *testing.T) Route {
			cfg := trustedTLS()
			cfg.MinVersion, cfg.MaxVersion = tls.VersionTLS10, tls.VersionTLS11
			return tlsRoute(t, serveTLS(t, cfg, respond(200, okBody)).URL)
		}, store.OutcomeRetry, "tls"},
		{"plain HTTP where TLS is expected", func(t *testing.T) Route {
			return tlsRoute(t, "https://"+serve(t, respond(200, okBody)).Listener.Addr().String())
		}, store.OutcomeRetry, "tls"},
		{"garbage where TLS is expected", overTLS(raw(func(conn net.Conn) {
			_, _ = io.WriteString(conn, "220 mail.invalid ESMTP\r\n")
			_, _ = io.Copy(io.Discard, conn)
			_ = conn.Close()
		})), store.OutcomeRetry, "tls"},
		{"closed during the TLS handshake", overTLS(raw(func(conn net.Conn) { _ = conn.Close() })), store.OutcomeRetry, "unreachable"},

		// The server reads one byte before it closes the connection. This ensures that the
		// client has started to send the request.
		{"closed after the first byte", overHTTP(raw(func(conn net.Conn) { _, _ = conn.Read(make([]byte, 1)); _ = conn.Close() })),
			store.OutcomeUncertain, "connection_lost"},
		{"reset after the first byte", overHTTP(raw(func(conn net.Conn) { _, _ = conn.Read(make([]byte, 1)); reset(conn) })),
			store.OutcomeUncertain, "connection_lost"},
		{"closed after reading", overHTTP(raw(write(""))), store.OutcomeUncertain, "connection_lost"},
		{"reset after reading", overHTTP(raw(func(conn net.Conn) { readRequest(conn); reset(conn) })), store.OutcomeUncertain, "connection_lost"},
		{"closed in the header", overHTTP(raw(write("HTTP/1.1 200 OK\r\nContent-Le"))), store.OutcomeUncertain, "connection_lost"},
		{"not HTTP", overHTTP(raw(write("hello\r\n\r\n"))), store.OutcomeUncertain, "connection_lost"},
		{"closed in the body", overHTTP(raw(write("HTTP/1.1 200 OK\r\nContent-Length: 900\r\n\r\n" + okBody))), store.OutcomeUncertain, "bad_answer"},
		{"TLS alert after the request", func(t *testing.T) Route { return tlsRoute(t, "https://"+alertAfterRequest(t)) },
			store.OutcomeUncertain, "connection_lost"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := newClient(t, nil, tt.route(t))
			// Send twice, because the second request may reuse the first request's connection.
			for range 2 {
				a := send(t, c, testCall())
				if a.Kind != tt.kind || a.Code != tt.code || a.Account {
					t.Errorf("outcome kind = %d, code = %s (cause: %v); want %d and %s", a.Kind, a.Code, a.Cause, tt.kind, tt.code)
				}
			}
		})
	}
}

// overHTTP returns a function that builds a plain HTTP route to an address.
func overHTTP(address func(*testing.T) string) func(*testing.T) Route {
	return func(t *testing.T) Route { return plainRoute(t, "http://"+address(t)) }
}

func overTLS(address func(*testing.T) string) func(*testing.T) Route {
	return func(t *testing.T) Route { return tlsRoute(t, "https://"+address(t)) }
}

func raw(serve func(net.Conn)) func(*testing.T) string {
	return func(t *testing.T) string { return listen(t, serve) }
}

// alertAfterRequest starts a TLS server that answers a request with an unencrypted alert.
// Middleboxes do this when they drop a connection.
func alertAfterRequest(t *testing.T) string {
	return listen(t, func(conn net.Conn) {
		session := tls.Server(conn, trustedTLS())
		readRequest(session)
		_, _ = conn.Write([]byte{21, 3, 3, 0, 2, 2, 80})
		_ = conn.Close()
	})
}

// If the response header or body times out, the outcome is uncertain: the SMS may have been
// sent.
func TestTransportTimeout(t *testing.T) {
	if testing.Short() {
		t.Skip("depends on real time; runs with LONG=1")
	}
	release := make(chan struct{})
	defer close(release)
	tests := []struct {
		name   string
		handle http.HandlerFunc
	}{
		{"no answer", func(http.ResponseWriter, *http.Request) { <-release }},
		{"half an answer", func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(200)
			_, _ = io.WriteString(w, okBody[:20])
			_ = http.NewResponseController(w).Flush()
			<-release
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			route := plainRoute(t, serveWithoutDrain(t, tt.handle))
			route.Timeout = time.Second // Leave enough time to connect on a busy machine.
			a := send(t, newClient(t, nil, route), testCall())
			if a.Kind != store.OutcomeUncertain || a.Code != "timeout" {
				t.Errorf("answer = %+v, want OutcomeUncertain with the code timeout", a)
			}
		})
	}
}

// serveWithoutDrain starts a server whose cleanup does not wait for running handlers.
func serveWithoutDrain(t *testing.T, h http.HandlerFunc) (url string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &http.Server{Handler: h}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = s.Serve(l)
	}()
	t.Cleanup(func() {
		_ = s.Close()
		<-ended
	})
	return "http://" + l.Addr().String()
}

// The client does not follow redirects. The outcome is uncertain, because the redirecting
// server may have sent the SMS.
func TestRedirects(t *testing.T) {
	var second atomic.Int32
	other := serve(t, func(w http.ResponseWriter, r *http.Request) {
		second.Add(1)
		respond(200, "<html>portal</html>")(w, r)
	})
	tests := []struct {
		name     string
		status   int
		location string
		code     string
	}{
		{"302 to a page", 302, other.URL + "/portal", "redirected"},
		{"307 to a page", 307, other.URL + "/portal", "redirected"},
		{"302 to a closed port", 302, "http://" + closedAddress(t) + "/?OutId=sb-1-77", "redirected"},
		{"307 to a closed port", 307, "http://" + closedAddress(t) + "/?OutId=sb-1-77", "redirected"},
		{"302 to another scheme", 302, "https://" + closedAddress(t) + "/", "redirected"},
		{"302 to itself", 302, "/", "redirected"},
		{"302 without Location", 302, "", "bad_answer"},
		{"302 to an invalid URL", 302, "http://%zz/", "redirected"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			srv := serve(t, func(w http.ResponseWriter, _ *http.Request) {
				if tt.location != "" {
					w.Header().Set("Location", tt.location)
				}
				w.WriteHeader(tt.status)
				_, _ = io.WriteString(w, okBody)
			})
			a := send(t, newClient(t, nil, plainRoute(t, srv.URL)), testCall())
			if a.Kind != store.OutcomeUncertain || a.Code != tt.code {
				t.Errorf("outcome kind = %d, cause = %v; want OutcomeUncertain with the code %s", a.Kind, a.Cause, tt.code)
			}
		})
	}
	if second.Load() != 0 {
		t.Error("a redirect was followed")
	}
}

// API calls must use the configured proxy. If the proxy is unreachable or rejects CONNECT, the
// request cannot have reached the API. The result must then be OutcomeRetry.
func TestProxy(t *testing.T) {
	forwarding := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodConnect {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		if r.URL.Host != "dysmsapi.invalid" || r.URL.Query().Get("OutId") != "sb-1-77" {
			t.Errorf("the proxy received an unexpected request for host %q", r.URL.Host)
		}
		respond(200, okBody)(w, r)
	})
	tests := []struct {
		name  string
		plain bool
		proxy string
		kind  store.OutcomeKind
		code  string
	}{
		{"plain", true, forwarding.URL, store.OutcomeAccepted, "OK"},
		{"CONNECT refused", false, forwarding.URL, store.OutcomeRetry, "unreachable"},
		{"proxy unreachable", false, "http://" + closedAddress(t), store.OutcomeRetry, "unreachable"},
		{"proxy unreachable, plain HTTP", true, "http://" + closedAddress(t), store.OutcomeRetry, "unreachable"},
		{"SOCKS proxy unreachable", false, "socks5://" + closedAddress(t), store.OutcomeRetry, "unreachable"},
		{"proxy does not speak SOCKS", false, "socks5://" + listen(t, func(conn net.Conn) {
			_, _ = io.WriteString(conn, "HTTP/1.1 400 Bad Request\r\n\r\n")
			_, _ = conn.Read(make([]byte, 16))
			_ = conn.Close()
		}), store.OutcomeRetry, "unreachable"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			route := plainRoute(t, "http://dysmsapi.invalid")
			route.Plain = tt.plain
			c := newClient(t, nil, route)
			proxy, err := url.Parse(tt.proxy)
			if err != nil {
				t.Fatal(err)
			}
			// Set the proxy directly, because Go reads environment variables such as HTTP_PROXY
			// only once per process.
			c.route("main").http = httpcall.New(httpcall.Config{Proxy: proxy, Timeout: route.Timeout})
			if a := send(t, c, testCall()); a.Kind != tt.kind || a.Code != tt.code {
				t.Errorf("answer = %+v, want kind %d and code %s", a, tt.kind, tt.code)
			}
		})
	}
}
