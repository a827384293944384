package httpcall

import (
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"testing"
	"time"
)

// An HTTP call can time out after it connects, but before it writes the request. The writeGuard
// must then prevent the write, so that a retry is safe.
func TestFrozenWithAConnection(t *testing.T) {
	for name, timedOut := range map[string]bool{"the deadline has passed": false, "the call has timed out": true} {
		t.Run(name, func(t *testing.T) {
			var served, ahead atomic.Int64
			server := serve(t, func(http.ResponseWriter, *http.Request) { served.Add(1) })
			x := &writeGuard{by: time.Now().Add(time.Hour), now: func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }}
			var got *Failure
			ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{
				// When this hook runs, the writeGuard already has the connection, but nothing
				// is written yet.
				GotConn: func(httptrace.GotConnInfo) {
					if timedOut {
						got = x.judge(&Failure{Code: Timeout})
					} else {
						ahead.Store(int64(2 * time.Hour))
					}
				},
			})
			req, err := http.NewRequestWithContext(httptrace.WithClientTrace(ctx, x.trace()), http.MethodPost, server.URL, nil)
			if err != nil {
				t.Fatal(err)
			}
			if resp, err := server.Client().Do(req); err == nil {
				resp.Body.Close()
			}
			want := Unreachable
			if !timedOut {
				got, want = x.judge(&Failure{Code: ConnectionLost}), TooLate
			}
			if got.Code != want || served.Load() != 0 {
				t.Errorf("Failure.Code = %s, and the server got %d requests; want %s and 0", got.Code, served.Load(), want)
			}
		})
	}
}
