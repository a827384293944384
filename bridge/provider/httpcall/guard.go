package httpcall

import (
	"net"
	"net/http/httptrace"
	"sync"
	"time"
)

// A writeGuard prevents an HTTP request to an SMS API from being written after its deadline.
// One check of the deadline is not enough, because the process can be suspended after the
// check. When the process resumes, another node may already have sent the same SMS.
type writeGuard struct {
	by  time.Time // deadline for writing the request, or zero
	now func() time.Time

	mu      sync.Mutex
	conn    net.Conn // guarded by mu
	begun   bool     // guarded by mu; writing began before the deadline
	refused bool     // guarded by mu; the connection was closed to prevent writing
	judged  bool     // guarded by mu; set by judge to forbid later writes
}

func (x *writeGuard) trace() *httptrace.ClientTrace {
	return &httptrace.ClientTrace{GotConn: x.gotConn, WroteHeaderField: x.wroteHeaderField, WroteRequest: x.wroteRequest}
}

// gotConn checks the deadline again, because dialling may have been slow. It also sets a write
// deadline, in case the process is suspended later. When the process resumes, the runtime runs
// expired timers first, so a late write fails.
func (x *writeGuard) gotConn(info httptrace.GotConnInfo) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.conn = info.Conn
	if x.admitLocked() && !x.by.IsZero() {
		_ = x.conn.SetWriteDeadline(x.by)
	}
}

// wroteHeaderField makes the final deadline check when the first header is written. This can
// happen long after gotConn. Aborting is still safe, because the API cannot execute a request
// with incomplete headers.
func (x *writeGuard) wroteHeaderField(string, []string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.begun = x.begun || x.admitLocked()
}

// admitLocked reports whether the request may still be written. If not, it closes the
// connection. The caller must hold x.mu.
func (x *writeGuard) admitLocked() bool {
	if x.refused || x.judged || !x.by.IsZero() && Past(x.by, x.now()) {
		x.refused = true
		_ = x.conn.Close() // the only way to stop the transport from writing
	}
	return !x.refused
}

// wroteRequest clears the write deadline, so that the connection can be reused.
func (x *writeGuard) wroteRequest(httptrace.WroteRequestInfo) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.conn != nil && !x.by.IsZero() {
		_ = x.conn.SetWriteDeadline(time.Time{})
	}
}

// judge returns the call's final result. The argument f is the transport's failure, or nil if a
// response was read. After a timeout or a lost connection, it is normally unknown whether the
// API executed the request. But if the request was never written, judge returns a failure that
// is safe to retry.
func (x *writeGuard) judge(f *Failure) *Failure {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.judged = true
	switch {
	case x.begun:
		return f
	case x.refused:
		return &Failure{Code: TooLate, Detail: "the connection took too long"}
	case f != nil && (f.Code == Timeout || f.Code == ConnectionLost):
		return &Failure{Code: Unreachable, Detail: "no connection"}
	}
	return f
}

// Past reports whether the deadline has been reached. The monotonic clock stops while the
// machine is suspended, so Past checks the wall clock too.
func Past(by, now time.Time) bool {
	return !now.Before(by) || now.Round(0).After(by.Round(0))
}
