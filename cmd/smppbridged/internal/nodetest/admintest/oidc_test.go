package admintest

import (
	"crypto/rand"
	"crypto/rsa"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"golang.org/x/oauth2"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
)

// startIssuer starts a fake OpenID Connect provider. The test passes a JSON object of claims as
// the authorization code. The provider then returns an ID token with these claims.
func startIssuer(t *testing.T, up *atomic.Bool) configs.OIDC {
	secretFile := t.TempDir() + "/secret"
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err := errors.Join(err, os.WriteFile(secretFile, []byte("private\r\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	discovery := &oidctest.Server{PublicKeys: []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: "k", Algorithm: "RS256"}}}
	srv := ServeHTTP(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, secret, _ := r.BasicAuth()
		switch code := r.FormValue("code"); {
		case !up.Load():
			panic(http.ErrAbortHandler)
		case r.Method == http.MethodGet:
			discovery.ServeHTTP(w, r)
		case secret != "private" || !strings.Contains(code, oauth2.S256ChallengeFromVerifier(r.FormValue("code_verifier"))):
			http.Error(w, "no grant for the secret private", http.StatusBadRequest) // The node must not log this text.
		default:
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprintf(w, `{"access_token":"a","id_token":%q}`, oidctest.SignIDToken(key, "k", "RS256", code))
		}
	}))
	discovery.SetIssuer(srv.URL)
	return configs.OIDC{Issuer: srv.URL, ClientID: "sms", ClientSecretFile: secretFile, Claim: "groups", Roles: &map[string]string{"ops": "operate", "all": "view"}}
}

// beginOIDC starts a login. The node sets a cookie and redirects to the identity provider.
// beginOIDC returns the cookie and the redirect's query parameters.
func beginOIDC(c UserClient) (string, url.Values) {
	req, _ := http.NewRequest(http.MethodGet, c.URL+"/login/oidc", nil)
	resp, err := c.Transport.RoundTrip(req)
	if err != nil {
		c.T.Fatal(err)
	}
	defer resp.Body.Close()
	to, err := resp.Location()
	if err != nil {
		c.T.Fatal(resp.Status, err)
	}
	Want(c.T, "redirect_uri", to.Query().Get("redirect_uri"), req.URL.String())
	cookie, _, _ := strings.Cut(resp.Header.Get("Set-Cookie"), ";")
	return cookie, to.Query()
}

// The login begins on one node and ends on another. Both nodes start while the identity
// provider is down.
func TestOpenIDConnect(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		var up atomic.Bool
		cfg := startIssuer(t, &up)
		configure := func(o *node.Options) {
			o.HTTP.OIDC, o.HTTP.Proxy = cfg, &configs.HTTPProxy{From: []string{"127.0.0.1"}}
		}
		first, second := UserAt(t, StartSystem(t, configure).HTTPAddr.String()), UserAt(t, StartSystem(t, configure).HTTPAddr.String())
		first.Expect(502, "GET /login/oidc")
		up.Store(true)
		proxy := first.With("X-Forwarded-For", "192.0.2.7")
		proxy.Expect(403, "GET /login/oidc")
		begun := proxy.With("X-Forwarded-Proto", "https").Browse(302, "/login/oidc")
		Want(t, "the redirect URI has HTTPS", strings.Contains(begun.Header.Get("Location"), "redirect_uri=https"), true)
		Want(t, "Cache-Control", begun.Header.Get("Cache-Control"), "no-store")
		secure := begun.Header.Get("Set-Cookie")
		Want(t, "cookie name", strings.Split(secure, "=")[0], "__Host-smppbridge_oidc")
		Want(t, "cookie attributes", strings.SplitN(secure, "; ", 2)[1], "Path=/; Max-Age=600; HttpOnly; Secure; SameSite=Lax")
		cookie, query := beginOIDC(first)
		Want(t, "scope", query.Get("scope"), "openid profile email")
		type claims map[string]any
		callback := func(changes claims) string {
			c := claims{"iss": cfg.Issuer, "aud": "sms", "sub": "li", "exp": 9e9, "groups": []string{"all", "ops", "other"},
				"nonce": query.Get("nonce"), "challenge": query.Get("code_challenge")}
			maps.Copy(c, changes)
			code, _ := json.Marshal(c)
			return fmt.Sprintf("GET /login/oidc?code=%s&state=%s", url.QueryEscape(string(code)), query.Get("state"))
		}
		browser := second.With("Cookie", cookie)
		browser.Expect(409, callback(nil))
		admin := second.As(second.Add("li", "admin", true))
		admin.Expect(400, `POST /v1/users {"name":"oidc:li","role":"view"}`)
		second.Expect(400, callback(nil), "GET /login/oidc?code=x")
		browser.Expect(400, callback(nil)+"x")
		browser.Expect(502, callback(claims{"challenge": "x"}))
		browser.Expect(403, callback(nil)+"&error=access_denied", "GET /login/oidc?error=access_denied&state="+query.Get("state"))
		for _, bad := range []claims{{"groups": nil, "sub": "wu"}, {"sub": "a\nb"}, {"groups": "other"}, {"nonce": "x"}, {"aud": "x"}, {"iss": "x"}, {"exp": 1}, {"sub": ""}, {"sub": strings.Repeat("x", 124)}} {
			browser.Expect(403, callback(bad))
		}
		page := strings.Fields(browser.With("Sec-Fetch-Site", "cross-site").Expect(200, callback(claims{"groups": "all"}), callback(nil)).Body)
		user := second.As(page[len(page)-1])
		user.Expect(200, "POST /v1/resume")
		user.Expect(403, "GET /v1/users")

		admin.Expect(200, "POST /v1/resume")
		got := auditLines(t, admin.Expect(200, "GET /v1/audit").Body)
		slices.Sort(got)
		entries := []string{
			"[anonymous]|POST users|name=li role=admin token=true|",
			"[oidc:li]|login||401 Unauthorized", "[oidc:wu]|login||401 Unauthorized", "[unknown]|login||401 Unauthorized",
			"li|POST resume||", "li|POST users|name=oidc:li role=view|", "li|POST users|name=oidc:li role=view|400 Bad Request",
			"oidc:li|POST resume||", "oidc:li|login||",
		}
		if got = slices.Compact(got); !slices.Equal(got, entries) {
			t.Errorf("distinct audit entries = %q, want %q", got, entries)
		}
		for _, end := range []func(){func() { admin.Expect(200, "DELETE /v1/users/oidc:li") }, func() { user.Expect(200, "POST /v1/logout") }} {
			end()
			user.Expect(401, "GET /v1/status")
			page = strings.Fields(browser.Expect(200, callback(nil)).Body)
			user = second.As(page[len(page)-1])
		}
	})
}
