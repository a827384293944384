package aliyun

import (
	"context"
	"errors"
	"io"
	"net/http"
	"testing"
	"time"
)

func TestCancellingInterruptsAQuery(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	srv := serve(t, func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	})
	route := plainRoute(t, srv.URL)
	route.Timeout = time.Hour
	if _, err := newClient(t, nil, route).Find(ctx, "main", "x", testPhone, time.Now()); !errors.Is(err, context.Canceled) {
		t.Errorf("error = %v, want context.Canceled", err)
	}
}

func TestSetRoutesKeepsConnections(t *testing.T) {
	remotes := make(chan string, 2)
	route := plainRoute(t, serve(t, func(w http.ResponseWriter, r *http.Request) {
		remotes <- r.RemoteAddr
		respond(200, okBody)(w, r)
	}).URL)
	c := newClient(t, nil, route)
	// On a busy machine, net/http can discard a connection by itself. The test therefore makes
	// several attempts.
	for range 10 {
		send(t, c, testCall())
		route.Workers++
		if err := c.SetRoutes([]Route{route}); err != nil {
			t.Fatal(err)
		}
		send(t, c, testCall())
		if first, second := <-remotes, <-remotes; first == second {
			return
		}
	}
	t.Error("every API call after SetRoutes opened a new connection")
}

func TestFormatsOfAnswers(t *testing.T) {
	for _, tt := range []struct {
		status                  int
		contentType, body, code string
	}{
		{400, xmlContentType, `<Error><Code>Throttling.User</Code></Error>`, "Throttling.User"},
		{400, "application/json", `{"code":"Throttling.User"}`, "Throttling.User"},
		{400, "application/json", `{"Code":"OK"}`, codeBadAnswer},
		{200, "application/json", `{"code":"OK"}`, codeBadAnswer},
	} {
		srv := serve(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", tt.contentType)
			w.WriteHeader(tt.status)
			_, _ = io.WriteString(w, tt.body)
		})
		if a := send(t, newClient(t, nil, plainRoute(t, srv.URL)), testCall()); a.Code != tt.code {
			t.Errorf("HTTP %d %s: code = %s, want %s", tt.status, tt.body, a.Code, tt.code)
		}
	}
}
