// Package forgetful makes a simulator treat idle connections as the providers' gateways do. They
// forget such a connection without closing it, and reset the next request on it.
package forgetful

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"strings"
	"time"
)

const defaultAfter = 10 * time.Second

type idleSinceKey struct{}

// Install makes the server call reset, instead of its handler, for a request on a connection that
// was idle for longer than "after". Zero means 10 s, and a negative value means never. The
// simulator's control requests are exempt.
func Install(server *http.Server, after time.Duration, reset func(http.ResponseWriter)) {
	if after = cmp.Or(after, defaultAfter); after < 0 {
		return
	}
	server.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
		now := time.Now()
		return context.WithValue(ctx, idleSinceKey{}, &now)
	}
	next := server.Handler
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		since := r.Context().Value(idleSinceKey{}).(*time.Time) // HTTP/1 serves one request at a time
		if time.Since(*since) > after && !strings.HasPrefix(r.URL.Path, "/sim/") {
			reset(w)
			return
		}
		next.ServeHTTP(w, r)
		*since = time.Now()
	})
}
