package forgetful

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestIdleConnectionIsForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got []string
		server := &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { got = append(got, "served") })}
		Install(server, 0, func(http.ResponseWriter) { got = append(got, "reset") })
		conn := server.ConnContext(t.Context(), nil)
		request := func(idle time.Duration, path string) {
			time.Sleep(idle)
			server.Handler.ServeHTTP(nil, httptest.NewRequestWithContext(conn, "POST", path, nil))
		}
		request(9*time.Second, "/")
		request(9*time.Second, "/")
		request(time.Hour, "/sim/ledger")
		request(11*time.Second, "/")
		if want := []string{"served", "served", "served", "reset"}; !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}
