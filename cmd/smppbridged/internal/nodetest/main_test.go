package nodetest

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestMain(m *testing.M) { Main(m) }

// serveHTTP serves h until the test ends.
func serveHTTP(t *testing.T, h http.Handler) *httptest.Server {
	t.Helper()
	server := &httptest.Server{Listener: listenAnywhere(t), Config: &http.Server{Handler: h}}
	server.Start()
	t.Cleanup(server.Close)
	return server
}
