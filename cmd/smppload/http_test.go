package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// serveAPI starts an HTTP server for the account "test" and returns its address.
func serveAPI(t *testing.T, send http.HandlerFunc) string {
	t.Setenv(passwordEnv, "secret")
	mux := http.NewServeMux()
	mux.Handle("POST /api/sms/send", send)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != "test" || password != "secret" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		mux.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func TestHTTPSendsDistinctMessagesAndCountsStatuses(t *testing.T) {
	var refs, texts sync.Map
	addr := serveAPI(t, func(w http.ResponseWriter, r *http.Request) {
		var m struct{ Phone, Ref, Content string }
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
			t.Error(err)
		}
		if _, seen := refs.LoadOrStore(m.Ref, true); seen {
			t.Errorf("ref %q was used twice", m.Ref)
		}
		texts.Store(m.Phone, m.Content)
		if strings.HasSuffix(m.Phone, "7") {
			http.Error(w, strings.Repeat("a chunked body ", 500), http.StatusTooManyRequests)
		}
	})
	for range 2 {
		out, err := execute(t, "http", "--addr", addr, "--connections", "3", "--messages", "50", "--duration", "0", "--text", `"码"{code} {n}`)
		if want := "HTTP_200 45 HTTP_429 5"; err != nil || !strings.Contains(out, want) {
			t.Errorf("error = %v, output = %s; want the statuses %s", err, out, want)
		}
	}
	want := fmt.Sprintf(`"码"%d 000000042`, codeOf(42))
	if got, _ := texts.Load("13800000042"); got != want {
		t.Errorf("text of message 42 = %q, want %q", got, want)
	}
}

func TestHTTPFailures(t *testing.T) {
	addr := serveAPI(t, func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	for flag, want := range map[string]string{
		"--duration=0": "1 requests unanswered", "--system-id=other": "HTTP 401", "--connections=0": "out of range",
	} {
		if _, err := execute(t, "http", "--addr", addr, "--connections=1", flag); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error = %v, want %q", flag, err, want)
		}
	}
}

func TestHTTPLatencyIncludesTheWaitForAConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		defer client.Close()
		go func() {
			for in := bufio.NewReader(server); ; {
				r, err := http.ReadRequest(in)
				if err != nil {
					return
				}
				io.Copy(io.Discard, r.Body)
				time.Sleep(30 * time.Millisecond)
				io.WriteString(server, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
			}
		}()
		conn := newHTTPConn(client, "node", &httpOptions{timeout: time.Minute})
		s := sendAll(t.Context(), []*httpConn{conn}, schedule{rate: 100, duration: 100 * time.Millisecond})
		// The tenth message is scheduled at 90 ms. Each request takes 30 ms, so the tenth
		// response arrives at 300 ms. The latency is therefore 210 ms.
		if s.OK != 10 || s.Max != 210 {
			t.Errorf("accepted = %d, maximum latency = %v ms; want 10 and 210", s.OK, s.Max)
		}
	})
}
