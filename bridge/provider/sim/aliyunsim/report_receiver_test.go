package aliyunsim

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// An idleListener accepts no connections. It is for tests that call the Server's HTTP handler
// directly.
type idleListener struct {
	once sync.Once
	done chan struct{}
}

func (l *idleListener) Accept() (net.Conn, error) { <-l.done; return nil, net.ErrClosed }
func (l *idleListener) Close() error              { l.once.Do(func() { close(l.done) }); return nil }
func (l *idleListener) Addr() net.Addr            { return &net.TCPAddr{} }

// A push is one POST request with delivery reports.
type push struct {
	after   time.Duration // time since the start of the test
	reports []map[string]any
}

// A receiver is an http.RoundTripper that records pushes.
type receiver struct {
	t     *testing.T
	begin time.Time

	waiting atomic.Int32 // number of pushes that are blocked in RoundTrip

	mu     sync.Mutex
	pushes []push                                // guarded by mu
	answer func(try int) (*http.Response, error) // guarded by mu
	silent bool                                  // guarded by mu
}

func respond(status int, body string) (*http.Response, error) {
	return &http.Response{StatusCode: status, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body))}, nil
}

func (r *receiver) RoundTrip(req *http.Request) (*http.Response, error) {
	if req.Method == http.MethodGet {
		return respond(200, `{"code":0,"msg":"成功"}`)
	}
	if got := req.Header.Get("Content-Type"); got != "application/json;charset=UTF-8" || req.Method != http.MethodPost {
		r.t.Errorf("method = %s, Content-Type = %q; want POST and JSON", req.Method, got)
	}
	p := push{after: time.Since(r.begin)}
	if err := json.NewDecoder(req.Body).Decode(&p.reports); err != nil {
		r.t.Errorf("push: %v", err)
	}
	r.mu.Lock()
	if !r.silent {
		r.pushes = append(r.pushes, p)
	}
	try, answer, silent := len(r.pushes), r.answer, r.silent
	r.mu.Unlock()
	switch {
	case silent:
		r.waiting.Add(1)
		defer r.waiting.Add(-1)
		<-req.Context().Done()
		return nil, req.Context().Err()
	case answer == nil:
		return respond(200, `{"code":0,"msg":"接收成功"}`)
	}
	return answer(try)
}

// set changes how the receiver responds. If silent is true, it never responds.
func (r *receiver) set(answer func(try int) (*http.Response, error), silent bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.answer, r.silent = answer, silent
}

// received returns the pushes that have arrived so far.
func (r *receiver) received() []push {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.pushes)
}

// timeline lists each push with its time and the last digit of each phone number. Example:
// "350ms 1,2; 430ms 3".
func (r *receiver) timeline() string {
	var out []string
	for _, p := range r.received() {
		var phones []string
		for _, rep := range p.reports {
			phones = append(phones, strings.TrimPrefix(fmt.Sprint(rep["phone_number"]), "1390000000"))
		}
		out = append(out, p.after.String()+" "+strings.Join(phones, ","))
	}
	return strings.Join(out, "; ")
}

// withReceiver runs f under synctest, with a Server that pushes its delivery reports to a
// receiver.
func withReceiver(t *testing.T, change func(*Config), f func(t *testing.T, s *Server, r *receiver)) {
	synctest.Test(t, func(t *testing.T) {
		r := &receiver{t: t, begin: time.Now()}
		s := newServer(t, func(c *Config) {
			c.ReportURL, c.Transport = "http://bridge.test/callback/secret/smsreport", r
			if change != nil {
				change(c)
			}
		})
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- s.Run(ctx, &idleListener{done: make(chan struct{})}) }()
		synctest.Wait()
		f(t, s, r)
		cancel()
		if err := <-done; err != nil {
			t.Errorf("Run: %v", err)
		}
	})
}

// sendTo sends one message for each digit in n. For example, 3 sends to 13900000003.
func sendTo(t *testing.T, s *Server, n ...int) {
	t.Helper()
	for _, n := range n {
		q := sendSms(freeText(fmt.Sprintf("1390000000%d", n), fmt.Sprintf("text %d", n)))
		if a := do(t, s, q.v3()); a.Code != "OK" {
			t.Fatalf("SendSms code = %s, want OK", a.Code)
		}
	}
}

// advanceTime advances the synctest clock by d.
func advanceTime(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func states(s *Server) string {
	var out []string
	for _, e := range s.Ledger() {
		out = append(out, e.State.String())
	}
	return strings.Join(out, ",")
}
