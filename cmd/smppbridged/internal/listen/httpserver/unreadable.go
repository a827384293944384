package httpserver

import (
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// LogUnreadable makes a server from [New] log the requests that package http refuses without calling
// the handler, in at most one line a minute. That package has no hook for them, but their connection
// closes while it is active. It does not report a short request on a reused connection as active.
func LogUnreadable(srv *http.Server, log *slog.Logger) {
	var unhandled sync.Map  // the connections whose request has not reached the handler
	var logged atomic.Int64 // the minute of the last line

	handler := srv.Handler
	srv.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		unhandled.Delete(r.Context().Value(connKey{}))
		handler.ServeHTTP(w, r)
	})

	track := srv.ConnState
	srv.ConnState = func(conn net.Conn, state http.ConnState) {
		track(conn, state)
		if state == http.StateActive {
			unhandled.Store(conn, nil)
			return
		}
		_, wasUnhandled := unhandled.LoadAndDelete(conn)
		if !wasUnhandled || state != http.StateClosed {
			return
		}
		minute := time.Now().Unix() / 60
		last := logged.Swap(minute)
		if last != minute {
			log.Info("HTTP request refused", "system_id", "", "remote", conn.RemoteAddr().String(), "reason", "header",
				"err", "the URL or a header is too long, incomplete or malformed, for example by an unescaped space")
		}
	}
}
