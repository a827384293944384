package access

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

func TestUserInfoCompletesTheIDToken(t *testing.T) {
	t.Parallel()
	const li = `{"sub":"7","preferred_username":"li","groups":["ops"]}`
	for _, tt := range []struct {
		token          claims
		userInfo, want string
	}{
		{claims{"sub": "7"}, li, "oidc:li [ops]"},
		{claims{"sub": "7", "groups": "all"}, li, "oidc:li all"},
		{claims{"sub": "7", "email": "li@bank.example"}, li, "oidc:li@bank.example [ops]"},
		{claims{"sub": "7", "email": "wu@bank.example", "email_verified": false}, li, "oidc:li [ops]"},
		{claims{"sub": "7"}, `{"sub":"7","email":"li@bank.example"}`, "oidc:li@bank.example <nil>"},
		{claims{"sub": "7"}, `{"sub":"7","email":"wu@bank.example","email_verified":false}`, "oidc:7 <nil>"},
		{claims{"sub": "8"}, li, "oidc:8 <nil>"},
		{claims{"sub": "7", "groups": "all"}, "not JSON", "oidc:7 all"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, tt.userInfo) }))
		h := &OIDCLogin{Log: slog.New(slog.DiscardHandler)}
		h.Config.OIDC.Claim = "groups"
		h.provider.Store((&oidc.ProviderConfig{UserInfoURL: server.URL}).NewProvider(t.Context()))
		h.addUserInfo(httptest.NewRequest(http.MethodGet, "/", nil), &oauth2.Token{AccessToken: "t"}, tt.token)
		server.Close()
		if got := fmt.Sprintf("%s %v", tt.token.name(), tt.token["groups"]); got != tt.want {
			t.Errorf("with UserInfo %s: got %s, want %s", tt.userInfo, got, tt.want)
		}
	}
}

func TestAtMost32OIDCRequestsRunAtOnce(t *testing.T) {
	h := &OIDCLogin{Failed: func(*http.Request, string) {}}
	h.Config.Insecure, h.Config.OIDC.Issuer = true, "unused"
	for others, want := range map[int32]int{31: http.StatusBadRequest, 32: http.StatusServiceUnavailable} {
		h.requests.Store(others)
		w := httptest.NewRecorder()
		if h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/?error=x", nil)); w.Code != want || h.requests.Load() != others {
			t.Errorf("beside %d requests: status = %d, and %d remain; want status %d", others, w.Code, h.requests.Load(), want)
		}
	}
}
