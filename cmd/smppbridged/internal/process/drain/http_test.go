package drain

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"smppbridge/cluster/clustertest"
)

func TestIdleHTTPConnectionIsClosed(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	c := WatchHTTP(server.Config)
	server.Start()
	defer server.Close()
	resp, err := server.Client().Get(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	c.move(t.Context())
	clustertest.Eventually(t, "the connection to end", func() bool { return c.connections.Load() == 0 })
	late := httptest.NewRecorder()
	if server.Config.Handler.ServeHTTP(late, resp.Request); late.Header().Get("Connection") != "close" {
		t.Errorf("headers during the move = %v, want Connection: close", late.Header())
	}
}
