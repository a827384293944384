package kinds

import (
	"crypto/sha256"
	"crypto/subtle"
	"net/http"
	"strings"

	"smppbridge/bridge/provider"
)

const maxCallbackBody = 4 << 20

// Callbacks returns a handler for the delivery reports that providers push over HTTP. It serves
// /callback/SECRET/KIND for each kind of provider that has a Callback. All other requests go to
// the fallback handler, including requests with a wrong secret. If the configured secret is
// empty, every request goes to the fallback handler.
func (t *Table) Callbacks(sink provider.Sink, secret string, fallback http.Handler) http.Handler {
	handlers := map[string]http.Handler{}
	for _, k := range t.kinds {
		if k.Callback != nil && secret != "" {
			handlers[k.Name] = http.MaxBytesHandler(k.Callback(sink), maxCallbackBody)
		}
	}
	want := sha256.Sum256([]byte(secret)) // Hashing keeps the comparison time independent of the secret's length.
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rest, isCallback := strings.CutPrefix(r.URL.Path, "/callback/")
		given, rest, _ := strings.Cut(rest, "/")
		kind, _, _ := strings.Cut(rest, "/")
		got := sha256.Sum256([]byte(given))
		if h := handlers[kind]; isCallback && h != nil && subtle.ConstantTimeCompare(got[:], want[:]) == 1 {
			h.ServeHTTP(w, r)
			return
		}
		fallback.ServeHTTP(w, r)
	})
}
