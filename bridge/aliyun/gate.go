package aliyun

import (
	"net"
	"net/http"
	"net/http/httptrace"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/alibabacloud-go/tea/tea"
)

// hookDo is the SDK's own seam around the http.Client that makes its requests. It is not exported, and there is no other
// place from which to learn what becomes of a request between our last look at the clock and the socket: the SDK
// takes neither a context nor a transport. A version of the SDK without it does not link.
//
//go:linkname hookDo github.com/alibabacloud-go/tea/tea.hookDo
var hookDo func(func(*http.Request) (*http.Response, error)) func(*http.Request) (*http.Response, error)

// crossingHeader carries the number of a call's crossing through the SDK. It is not signed and not sent.
const crossingHeader = "Smppbridge-Crossing"

// crossings are the calls under way by number, and the number given last. They are the process's, as hookDo is.
var (
	crossings    sync.Map // string -> *crossing
	lastCrossing atomic.Uint64
)

// watchCrossings puts watch behind hookDo. It comes before the first call.
var watchCrossings = sync.OnceFunc(func() {
	inner := hookDo
	hookDo = func(do func(*http.Request) (*http.Response, error)) func(*http.Request) (*http.Response, error) {
		return inner(func(req *http.Request) (*http.Response, error) {
			req, x := watch(req)
			resp, err := do(req)
			x.noteDate(resp)
			return resp, err
		})
	}
})

// watch returns req with its crossing's trace, without the header that named it, and the crossing or nil.
func watch(req *http.Request) (*http.Request, *crossing) {
	number := req.Header[crossingHeader]
	if len(number) != 1 {
		return req, nil
	}
	delete(req.Header, crossingHeader)
	x, ok := crossings.Load(number[0])
	if !ok {
		return req, nil
	}
	return req.WithContext(httptrace.WithClientTrace(req.Context(), x.(*crossing).trace())), x.(*crossing)
}

// A crossing is a call between our last look at the clock and the socket. A process that is frozen there, while it
// dials for example, must not write its request when it is woken: the message may have been sent again by then.
type crossing struct {
	number string
	by     time.Time // when it must have been written; zero = whenever
	now    func() time.Time
	dated  func(time.Time) // Config.Dated

	mu      sync.Mutex
	conn    net.Conn // guarded by mu
	begun   bool     // guarded by mu; the headers were begun in time, so the API may get the request
	refused bool     // guarded by mu; the connection was closed because it was too late
	judged  bool     // guarded by mu; the call has its result, so the request must not begin any more
}

// cross begins a crossing, which end ends.
func cross(by time.Time, now func() time.Time) *crossing {
	x := &crossing{number: strconv.FormatUint(lastCrossing.Add(1), 10), by: by, now: now}
	crossings.Store(x.number, x)
	return x
}

func (x *crossing) end() { crossings.Delete(x.number) }

func (x *crossing) headers() map[string]*string {
	return map[string]*string{crossingHeader: tea.String(x.number)}
}

func (x *crossing) trace() *httptrace.ClientTrace {
	return &httptrace.ClientTrace{GotConn: x.gotConn, WroteHeaderField: x.wroteHeaderField, WroteRequest: x.wroteRequest}
}

// gotConn looks at the clock again: dialling may have taken long. The write deadline is for a process that is frozen
// after this: its timers are looked at before its goroutines.
func (x *crossing) gotConn(info httptrace.GotConnInfo) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.conn = info.Conn
	if x.admitLocked() && !x.by.IsZero() {
		_ = x.conn.SetWriteDeadline(x.by)
	}
}

// wroteHeaderField makes the last check, at the first header. It runs in the goroutine that writes the request, which
// may start long after gotConn. The API cannot execute a request whose headers are incomplete.
func (x *crossing) wroteHeaderField(string, []string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.begun = x.begun || x.admitLocked()
}

// admitLocked reports whether the request may still be written. If not, it closes the connection. x.mu is held.
func (x *crossing) admitLocked() bool {
	if x.refused || x.judged || !x.by.IsZero() && past(x.by, x.now()) {
		x.refused = true
		_ = x.conn.Close() // nothing else keeps the transport from writing
	}
	return !x.refused
}

// wroteRequest leaves the connection as it was for the next call.
func (x *crossing) wroteRequest(httptrace.WroteRequestInfo) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.conn != nil && !x.by.IsZero() {
		_ = x.conn.SetWriteDeadline(time.Time{})
	}
}

// judge corrects what the SDK made of a call that surely was not written.
func (x *crossing) judge(f failure) failure {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.judged = true
	switch {
	case x.begun:
		return f
	case x.refused:
		return failure{code: codeTooLate, detail: "the connection took too long"}
	case f.code == codeTimeout || f.code == codeConnectionLost:
		return failure{code: codeUnreachable, detail: "no connection"}
	}
	return f
}

// past reports whether now is not before by, by the monotonic clock or by the wall clock: the former stands
// still with a machine that is suspended.
func past(by, now time.Time) bool {
	return !now.Before(by) || now.Round(0).After(by.Round(0))
}
