package httpserver

import (
	"bufio"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestPlainHTTPIsExplained(t *testing.T) {
	t.Parallel()
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.TLS == nil {
			t.Error("a plain request has reached the handler")
		}
	}))
	server.Listener = ExplainPlainHTTP(server.Listener, "/v1/")
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	addr := server.Listener.Addr().String()
	const released = "Client sent an HTTP request to an HTTPS server."
	for request, link := range map[string]string{
		"GET /accounts/a?phone=private HTTP/1.1\r\nHost: sms.example:9775\r\n\r\n":               "https://sms.example:9775/accounts/a",
		"POST /login HTTP/1.1\r\nHost: [::1]:9775\r\nContent-Length: 16\r\n\r\npassword=private": "https://[::1]:9775/login",
		"GET / HTTP/1.1\r\nHost: a:1\r\nCookie: " + strings.Repeat("private", 5000) + "\r\n\r\n": "https://a:1/",
		"GET /\"><script> HTTP/1.1\r\nHost: \"><script>\r\n\r\n":                                 "https://",
		"GET / HTTP/1.0\r\n\r\n":                       "https://" + addr + "/",
		"GET /v1/status HTTP/1.1\r\nHost: a:1\r\n\r\n": "",
		"GET / nonsense\r\n\r\n":                       "",
	} {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		_, _ = io.WriteString(conn, request) // Reading the response fails too.
		received := bufio.NewReader(conn)
		response, err := http.ReadResponse(received, nil)
		if err != nil {
			t.Fatalf("%.40q: %v", request, err)
		}
		body, _ := io.ReadAll(response.Body)
		rest, _ := io.ReadAll(received)
		page := string(body)
		if response.StatusCode != http.StatusBadRequest || len(rest) > 0 {
			t.Errorf("%.40q: status %d, followed by %q; want one response with 400", request, response.StatusCode, rest)
		}
		isExplained := strings.Contains(page, "此端口只接受 HTTPS") && strings.Contains(page, ">"+link) && strings.Contains(page, released)
		leaks := strings.Contains(page, "private") || strings.Contains(page, "<script")
		if link == "" && page != released+"\n" || link != "" && !isExplained || leaks {
			t.Errorf("%.40q gets:\n%s\nwant the link %q", request, page, link)
		}
	}
	response, err := server.Client().Get(server.URL)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("HTTPS: %v, %v", response, err)
	}
	response.Body.Close()
}
