package access

import "net/http"

// Identify returns the sender of a request for a page of the web console. On error, the
// returned Caller has an address but no role. [StatusOf] returns the HTTP status of the error.
func (g *Guard) Identify(r *http.Request) (Caller, error) {
	return g.identify(r, "GET /v1/status")
}

// Visitor returns the sender of a request that needs no login. The role is None.
func (g *Guard) Visitor(r *http.Request) Caller {
	client := g.proxies.ClientOf(r)
	return Caller{Name: NameAnonymous, Address: client.Addr.Addr().String(), Encrypted: client.Encrypted}
}

// Exposed reports whether the connection is too insecure for passwords and tokens.
func (g *Guard) Exposed(r *http.Request) bool {
	c := g.proxies.ClientOf(r)
	plainToProxy := r.Header.Get("X-Forwarded-Proto") != "" && !c.Encrypted && !c.Addr.Addr().IsLoopback()
	return !g.insecure && !OnSocket(r) && (c.Exposed || plainToProxy)
}

// Authorize is like [Guard.Wrap] for in-process requests, whose context already has the [Caller].
func Authorize(mux *http.ServeMux, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, pattern := mux.Handler(r); pattern == "" || Permit(w, r, RoleOf(pattern)) {
			next.ServeHTTP(w, r)
		}
	})
}
