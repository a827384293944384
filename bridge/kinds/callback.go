package kinds

import (
	"crypto/sha256"
	"crypto/subtle"
	"net/http"
	"strings"

	"smppbridge/bridge/provider"
)

const maxCallbackBody = 4 << 20

// Callbacks serves /callback/SECRET/KIND for each kind that has a Callback. All other requests,
// including those with a wrong secret, go to the fallback handler. An empty secret matches nothing.
func (t *Table) Callbacks(sink provider.Sink, secret string, fallback http.Handler) http.Handler {
	handlers := map[string]http.Handler{}
	for _, k := range t.kinds {
		if k.Callback != nil && secret != "" {
			handlers[k.Name] = http.MaxBytesHandler(k.Callback(sink), maxCallbackBody)
		}
	}
	want := sha256.Sum256([]byte(secret)) // Comparing hashes takes the same time for any length.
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
