package aliyunsim

import (
	"net/http"
	"sync/atomic"
	"testing"
	"time"
)

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) RoundTrip(req *http.Request) (*http.Response, error) { return f(req) }

// The simulator checks each callback URL with a GET request. It uses the URL only if the
// response has "code":0 and arrives within 700 ms.
func TestURLCheck(t *testing.T) {
	for _, tt := range []struct {
		after  time.Duration
		status int
		body   string
		passes bool
	}{
		{699 * time.Millisecond, 200, `{"code":0,"msg":"成功"}`, true},
		{701 * time.Millisecond, 200, `{"code":0,"msg":"成功"}`, false},
		{0, 405, `{"code":0}`, false},
		{0, 200, `{"code":1}`, false},
		{0, 200, `ok`, false},
	} {
		var posts atomic.Int32
		transport := transportFunc(func(req *http.Request) (*http.Response, error) {
			if req.Method == http.MethodPost {
				posts.Add(1)
				return respond(200, `{"code":0}`)
			}
			select {
			case <-time.After(tt.after):
				return respond(tt.status, tt.body)
			case <-req.Context().Done():
				return nil, req.Context().Err()
			}
		})
		withReceiver(t, func(c *Config) { c.Transport, c.IncomingURL = transport, c.ReportURL }, func(t *testing.T, s *Server, _ *receiver) {
			sendTo(t, s, 1)
			if _, err := s.Receive(SmsUp{Phone: "13900000001", DestCode: "1234"}); err != nil {
				t.Fatal(err)
			}
			advanceTime(time.Hour)
			wantPosts, wantStatus := int32(0), http.StatusBadRequest
			if tt.passes {
				wantPosts, wantStatus = 2, http.StatusNoContent
			}
			if posts.Load() != wantPosts {
				t.Errorf("%+v: %d pushes, want %d", tt, posts.Load(), wantPosts)
			}
			for _, request := range []string{"PUT /sim/reports/url", "PUT /sim/incoming/url"} {
				if got := controlRequest(t, s, request, `{"url":"http://bridge.test/new"}`, nil); got != wantStatus {
					t.Errorf("%+v: %s answered %d, want %d", tt, request, got, wantStatus)
				}
			}
		})
	}
}

// The simulator posts an incoming SMS to the callback URL. If no response arrives within 700
// ms, the simulator retries a minute later. The SMS in this test has no dest_code, so the
// simulator must assign one.
func TestIncomingTimeout(t *testing.T) {
	withIncomingReceiver(t, nil, func(t *testing.T, s *Server, r *receiver) {
		r.set(nil, true)
		if _, err := s.Receive(SmsUp{Phone: "13900000001", Content: "R"}); err != nil {
			t.Error(err)
		}
		advanceTime(time.Second)
		r.set(nil, false)
		advanceTime(time.Hour)
		if got, want := r.timeline(), "1m0.7s 1"; got != want || r.received()[0].reports[0]["dest_code"] == "" {
			t.Errorf("pushes = %s, want %s and a non-empty dest_code", got, want)
		}
	})
}
