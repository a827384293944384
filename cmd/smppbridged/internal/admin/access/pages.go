package access

import (
	"net/http"

	"smppbridge/cmd/internal/adminapi"
)

// Identify authenticates a request for a page of the web console. On error, the returned Caller
// has the client's IP address but no role. Pass the error to [adminapi.StatusOf] to get the HTTP status.
func (g *Guard) Identify(r *http.Request, need adminapi.Role) (Caller, error) {
	return g.identify(r, &adminapi.Spec{Pattern: r.URL.Path, Role: need})
}

// Visitor returns an anonymous Caller with the role None, for a request that needs no login.
func (g *Guard) Visitor(r *http.Request) Caller {
	if OnSocket(r) {
		return Caller{Name: NameAnonymous, Address: adminapi.SocketName}
	}
	client := g.proxies.ClientOf(r)
	return Caller{Name: NameAnonymous, Address: client.Addr.Addr().String(), Encrypted: client.Encrypted}
}

// LoginOf returns a value that tells a request's login from the same user's other logins.
func LoginOf(r *http.Request) string { return hashToken(tokenOf(r)) }

// DeleteLoginCookie ends the login in one browser. It does not revoke the login's token.
func (g *Guard) DeleteLoginCookie(w http.ResponseWriter, r *http.Request) {
	setCookie(w, r.WithContext(WithCaller(r.Context(), g.Visitor(r))), "", -1)
}

// Exposed reports whether the connection is too insecure for passwords and tokens.
func (g *Guard) Exposed(r *http.Request) bool {
	c := g.proxies.ClientOf(r)
	plainToProxy := r.Header.Get("X-Forwarded-Proto") != "" && !c.Encrypted && !c.Addr.Addr().IsLoopback()
	return !g.insecure && !OnSocket(r) && (c.Exposed || plainToProxy)
}

// Authorize checks the caller's role like [Guard.Wrap], but does not authenticate. Use it for
// requests made within the process. The context of such a request already holds the [Caller].
func Authorize(mux *http.ServeMux, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, pattern := mux.Handler(r)
		if err := CallerOf(r.Context()).Permit(adminapi.SpecOf(pattern)); err != nil && pattern != "" {
			adminapi.WriteError(w, err)
			return
		}
		next.ServeHTTP(w, r)
	})
}
