package access

import (
	"context"
	"encoding/base64"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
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
		complete(t, "groups", tt.token, tt.userInfo)
		if got := fmt.Sprintf("%s %v", tt.token.name(), tt.token["groups"]); got != tt.want {
			t.Errorf("with UserInfo %s: got %s, want %s", tt.userInfo, got, tt.want)
		}
	}
}

// complete adds a response of the UserInfo endpoint to the claims of an ID token.
func complete(t *testing.T, claim string, token claims, userInfo string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, userInfo) }))
	defer server.Close()
	h := &OIDCLogin{log: slog.New(slog.DiscardHandler)}
	h.config.OIDC.Claim = claim
	h.provider.Store((&oidc.ProviderConfig{UserInfoURL: server.URL}).NewProvider(t.Context()))
	h.addUserInfo(httptest.NewRequest(http.MethodGet, "/", nil), &oauth2.Token{AccessToken: "t"}, token)
}

func TestOnlyAVerifiedAddressGivesARole(t *testing.T) {
	t.Parallel()
	const boss = "boss@bank.example"
	cfg := configs.OIDC{Claim: "email", Roles: &map[string]string{boss: "admin"}}
	for _, tt := range []struct {
		token    claims
		userInfo string
		want     adminapi.Role
	}{
		{claims{"email": boss, "email_verified": true}, `"email":"` + boss + `"`, adminapi.Admin},
		{claims{"email": boss, "email_verified": "true"}, `"x":1`, adminapi.Admin},
		{claims{"email": boss, "email_verified": false}, `"x":1`, adminapi.None},
		{claims{"email": boss, "email_verified": "false"}, `"x":1`, adminapi.None},
		{claims{"email": boss}, `"x":1`, adminapi.None},
		{claims{}, `"email":"` + boss + `","email_verified":true`, adminapi.Admin},
		{claims{"email": boss}, `"email":"` + boss + `","email_verified":true`, adminapi.Admin},
		{claims{"email": boss}, `"email":"wu@bank.example","email_verified":true`, adminapi.None},
		{claims{"email_verified": true}, `"email":"` + boss + `"`, adminapi.None},
		{claims{"email_verified": true}, `"email":["` + boss + `"]`, adminapi.None},
	} {
		input := fmt.Sprint(tt.token, " and UserInfo ", tt.userInfo)
		maps.Copy(tt.token, claims{"sub": "7", "preferred_username": "wu"})
		complete(t, cfg.Claim, tt.token, `{"sub":"7",`+tt.userInfo+"}")
		if got := tt.token.role(cfg); got != tt.want {
			t.Errorf("with %s: role = %v, want %v", input, got, tt.want)
		}
	}
}

func TestClaimsOfUserInfoAreListed(t *testing.T) {
	t.Parallel()
	token := claims{"sub": "7"}
	complete(t, "groups", token, `{"sub":"7","group":"ops"}`)
	if got := fmt.Sprint(token.keys()); got != "[group sub]" {
		t.Errorf("claims = %s, want [group sub]", got)
	}
}

func TestUserInfoRenamesNobody(t *testing.T) {
	t.Parallel()
	token := claims{"sub": "7", "email": "li@bank.example"}
	complete(t, "groups", token, `{"sub":"7","email":"li@bank.example","email_verified":false}`)
	if got := token.name(); got != "oidc:li@bank.example" {
		t.Errorf("name = %s, want the address, as in earlier audit entries", got)
	}
}

func TestLoginsReadTheProxyAsProvidersDo(t *testing.T) {
	logins := make(chan string, 1)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		logins <- r.Host + " " + r.Header.Get("Proxy-Authorization")
		w.WriteHeader(http.StatusForbidden)
	}))
	defer proxy.Close()
	const login = "sms:p@ss#word"
	t.Setenv("HTTPS_PROXY", "http://"+login+"@"+proxy.Listener.Addr().String())
	t.Setenv("NO_PROXY", "other.test")
	onlyToProxy := func(ctx context.Context, network, addr string) (net.Conn, error) {
		if addr != proxy.Listener.Addr().String() {
			return nil, fmt.Errorf("%s is not the proxy", addr)
		}
		return new(net.Dialer).DialContext(ctx, network, addr)
	}
	h := NewOIDCLogin(configs.HTTP{Insecure: true, OIDC: configs.OIDC{Issuer: "https://id.example.test"}}, nil, slog.New(slog.DiscardHandler), onlyToProxy)
	h.ServeHTTP(httptest.NewRecorder(), plainRequest("/"))
	close(logins)
	if got, want := <-logins, "id.example.test:443 Basic "+base64.StdEncoding.EncodeToString([]byte(login)); got != want {
		t.Errorf("the proxy got %q, want %q", got, want)
	}
}

// plainRequest returns a request whose errors need no console.
func plainRequest(target string) *http.Request {
	r := httptest.NewRequest(http.MethodGet, target, nil)
	r.Header.Set("Accept", "text/plain")
	return r
}

func TestAtMost32OIDCRequestsRunAtOnce(t *testing.T) {
	h := NewOIDCLogin(configs.HTTP{Insecure: true, OIDC: configs.OIDC{Issuer: "unused"}}, &Guard{}, nil, nil)
	for others, want := range map[int32]int{31: http.StatusBadRequest, 32: http.StatusServiceUnavailable} {
		h.requests.Store(others)
		w := httptest.NewRecorder()
		if h.ServeHTTP(w, plainRequest("/?error=x")); w.Code != want || h.requests.Load() != others {
			t.Errorf("beside %d requests: status = %d, and %d remain; want status %d", others, w.Code, h.requests.Load(), want)
		}
	}
}
