package httpserver

import (
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// A pipeListener accepts in-memory connections, so the tests can use fake time.
type pipeListener chan net.Conn

func (l pipeListener) Addr() net.Addr { return &net.TCPAddr{} }
func (l pipeListener) Close() error   { close(l); return nil }

func (l pipeListener) Accept() (net.Conn, error) {
	if conn, ok := <-l; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

// closeTimes starts a server that allows two connections. Each text is then sent on a new
// connection, one per second. The result says when the server closed each connection, in
// seconds since the start.
func closeTimes(texts []string) []int {
	l, began := make(pipeListener), time.Now()
	srv := New(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if _, _ = io.Copy(io.Discard, r.Body); r.URL.Path == "/busy" {
			time.Sleep(10 * time.Second)
		}
	}), Options{Name: "test", MaxConnections: 2, Log: slog.New(slog.DiscardHandler)})
	go srv.Serve(l)
	defer srv.Close()
	seconds := make([]int, len(texts))
	for i, text := range texts {
		client, server := net.Pipe()
		l <- server
		go io.WriteString(client, text)
		go func() {
			_, _ = io.Copy(io.Discard, client)
			seconds[i] = int(time.Since(began).Seconds())
		}()
		time.Sleep(time.Second)
	}
	time.Sleep(time.Hour)
	synctest.Wait()
	return slices.Clone(seconds)
}

func TestTimeoutsAndConnectionLimit(t *testing.T) {
	const (
		slowHeader = "POST / HTTP/1.1\r\nHost: a\r\n"
		slowBody   = slowHeader + "Content-Length: 9\r\n\r\n"
		busyGet    = "GET /busy HTTP/1.0\r\n\r\n"
		busyPost   = "POST /busy HTTP/1.0\r\nContent-Length: 1\r\n\r\na"
		complete   = slowHeader + "\r\n"
		closing    = slowHeader + "Connection: close\r\n\r\n"
	)
	for name, c := range map[string]struct {
		texts []string
		want  []int
	}{
		"slow header":                             {[]string{slowHeader}, []int{5}},
		"slow body":                               {[]string{slowBody}, []int{15}},
		"oldest idle connection is replaced":      {[]string{complete, complete, complete}, []int{2, 121, 122}},
		"busy connection is kept":                 {[]string{busyPost, slowHeader, complete}, []int{10, 2, 122}},
		"all connections are busy":                {[]string{busyPost, busyGet, complete}, []int{10, 11, 2}},
		"connection with a slow body is replaced": {[]string{slowBody, slowBody, complete}, []int{2, 16, 122}},
		"closed connections do not count":         {[]string{complete, closing, complete}, []int{120, 1, 122}},
	} {
		synctest.Test(t, func(t *testing.T) {
			if got := closeTimes(c.texts); !slices.Equal(got, c.want) {
				t.Errorf("%s: connections were closed at seconds %v, want %v", name, got, c.want)
			}
		})
	}
}

func TestRequestLimits(t *testing.T) {
	for operators, want := range map[bool]string{false: "16384 15s 30s", true: "65536 2m0s 0s"} {
		srv := New(http.NotFoundHandler(), Options{Name: "test", Operators: operators})
		if got := fmt.Sprint(srv.MaxHeaderBytes, srv.ReadTimeout, srv.WriteTimeout); got != want {
			t.Errorf("header bytes, read and write timeout = %s, want %s", got, want)
		}
	}
}

func TestLongBodyEndsOnlyWhenTheClientStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, read := make(pipeListener), make(chan int64, 1)
		srv := New(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			n, _ := io.Copy(io.Discard, LongBody(w, r.Body))
			read <- n
		}), Options{Name: "test", MaxConnections: 2, Operators: true})
		go srv.Serve(l)
		defer srv.Close()
		client, server := net.Pipe()
		l <- server
		fmt.Fprint(client, "PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n")
		for range 5 {
			time.Sleep(time.Minute)
			fmt.Fprint(client, "a")
		}
		if n := <-read; n != 5 {
			t.Errorf("read %d bytes, want 5", n)
		}
		time.Sleep(time.Hour)
	})
}
