package kinds

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/store"
)

// namedClient is a fake provider client that accepts every SMS. It returns its own name as the
// provider's message id (BizID). A test can thus see which client was used.
type namedClient string

func (c namedClient) Send(context.Context, provider.Call) provider.Answer {
	return provider.Answer{Kind: store.OutcomeAccepted, BizID: string(c)}
}

func newKind(name string) Kind {
	return Kind{
		Name: name, Client: namedClient(name),
		HasCredentials: func(credentials string) bool { return credentials != "missing" },
		SetRoutes:      func([]configs.Route) error { return nil },
		Callback: func(provider.Sink) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Kind", name) })
		},
	}
}

func TestCallsReachOnlyTheirKind(t *testing.T) {
	table := NewTable(newKind("a"), newKind("b"))
	if err := table.SetRoutes([]configs.Route{{Name: "r", Kind: "b"}}); err != nil {
		t.Fatal(err)
	}
	for _, r := range []configs.Route{{Name: "r", Kind: "c"}, {Name: "r", Kind: "a", Credentials: "missing"}} {
		if table.SetRoutes([]configs.Route{r}) == nil {
			t.Errorf("SetRoutes accepted kind %q with credentials %q", r.Kind, r.Credentials)
		}
	}
	if a := table.Send(t.Context(), provider.Call{Route: "r", Kind: "b"}); a.BizID != "b" {
		t.Errorf("the call reached client %q, want \"b\"", a.BizID)
	}
	if a := table.Send(t.Context(), provider.Call{Route: "r", Kind: "a"}); a.Kind != store.OutcomeRetry {
		t.Errorf("Call.Kind differs from Route.Kind: outcome = %v, want a retry", a.Kind)
	}
	_, findErr := table.Find(t.Context(), "r", "", "", time.Time{})
	_, sentErr := table.Sent(t.Context(), "r", "", time.Time{}, time.Time{})
	if !errors.Is(findErr, provider.ErrCannotAsk) || !errors.Is(sentErr, provider.ErrCannotAsk) {
		t.Errorf("Find error = %v, Sent error = %v; want ErrCannotAsk for both", findErr, sentErr)
	}
}

func TestCallbacksNeedTheSecret(t *testing.T) {
	for _, tt := range []struct{ secret, path, want string }{
		{"s", "/callback/s/a", "a"}, {"s", "/callback/s/b/replies", "b"}, {"s", "/callback/s/smsreport", "fallback"},
		{"s", "/callback/wrong/a", "fallback"}, {"", "/callback//a", "fallback"},
	} {
		w := httptest.NewRecorder()
		h := NewTable(newKind("a"), newKind("b")).Callbacks(nil, tt.secret, newKind("fallback").Callback(nil))
		h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, tt.path, nil))
		if got := w.Header().Get("Kind"); got != tt.want {
			t.Errorf("%s: handler = %q, want %q", tt.path, got, tt.want)
		}
	}
}
