package aliyun

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/cluster/testdata/lowport"
)

// remoteSources returns the credential sources that query a server. Each source's error
// messages begin with its map key.
func remoteSources(t *testing.T) map[string]func(url string) (*Temporary, error) {
	t.Helper()
	clearEnv(t)
	token := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(token, []byte(testToken), 0o600); err != nil {
		t.Fatal(err)
	}
	role := func(url string) Role { return Role{ARN: testRoleARN, Endpoint: url} }
	return map[string]func(string) (*Temporary, error){
		"AssumeRole: ": func(url string) (*Temporary, error) { return AssumeRole(testKeys(t), role(url), nil) },
		"AssumeRoleWithOIDC: ": func(url string) (*Temporary, error) {
			return AssumeRoleWithOIDC(OIDCRole{role(url), testProvider, token}, nil)
		},
		"instance role: ": func(url string) (*Temporary, error) {
			return FromInstance(InstanceRole{Name: "ecs", Endpoint: url}, nil)
		},
	}
}

// Each credential source returns an error for every kind of server failure. The error can
// include the server's error code, but no other data from the request or response.
func TestSourcesFail(t *testing.T) {
	// The token service (STS) nests the keys under "Credentials", and the instance metadata
	// service puts them at the top level. The response "good" has both forms.
	flat := `"AccessKeyId":"STS.i","AccessKeySecret":"` + testSecret + `","SecurityToken":"` + testToken +
		`","Expiration":"` + inAnHour().UTC().Format(time.RFC3339) + `"`
	good := `{"Code":"Success",` + flat + `,"Credentials":{` + flat + `}}`
	without := func(name string) http.HandlerFunc { return respond(200, strings.ReplaceAll(good, name, "X")) }
	quoting := testKeyID + " " + testSecret + " " + testToken
	elsewhere := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("a redirect was followed") })
	tests := []struct {
		name   string
		answer http.HandlerFunc // nil means no listener
		want   string           // expected error, or empty for success
	}{
		{"good", respond(200, good), ""},
		{"refused", respond(403, `{"Code":"NoPermission","Message":"`+quoting+`"}`), "refused with HTTP 403 NoPermission"},
		{"invalid code", respond(400, `{"Code":"`+quoting+`"}`), "refused with HTTP 400"},
		{"broken", respond(502, "<html>"+quoting+"</html>"), "refused with HTTP 502"},
		{"redirected", func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, elsewhere.URL, http.StatusTemporaryRedirect)
		}, "refused with HTTP 307"},
		{"not JSON", respond(200, quoting), errNoSession.Error()},
		{"no keys", respond(200, `{}`), errNoSession.Error()},
		{"keys without a token", without("SecurityToken"), errNoSession.Error()},
		{"keys without an expiry time", without("Expiration"), errNoSession.Error()},
		{"keys with a line break", respond(200, strings.ReplaceAll(good, "STS.i", `i\nX: y`)), errNoSession.Error()},
		{"oversized answer", respond(200, `{"X":"`+strings.Repeat("x", maxKeysAnswer)+`"}`), "too long"},
		{"hangs", func(_ http.ResponseWriter, r *http.Request) {
			// Read the body first. Until then, net/http does not cancel r.Context when the
			// client disconnects.
			_, _ = io.Copy(io.Discard, r.Body)
			<-r.Context().Done()
		}, "the request timed out"},
		{"cut", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, "connection_lost"},
		{"no listener", nil, "connection refused"},
	}
	for prefix, open := range remoteSources(t) {
		for _, tt := range tests {
			t.Run(prefix+tt.name, func(t *testing.T) {
				limit := testTimeout
				if tt.name == "hangs" {
					limit = 50 * time.Millisecond
				}
				url := "http://" + lowport.FreeAddr(t)
				if tt.answer != nil {
					url = serve(t, tt.answer).URL
				}
				c, err := open(url)
				if err != nil {
					t.Fatal(err)
				}
				switch got, err := fetchIn(t, c, limit); {
				case tt.want == "" && err == nil:
					wantSession(t, got, "STS.i", got.expires)
				case tt.want == "" || err == nil || !strings.HasPrefix(err.Error(), prefix) || !strings.Contains(err.Error(), tt.want):
					t.Errorf("error = %v, want the prefix \"%s\" and the text \"%s\"", err, prefix, tt.want)
				}
			})
		}
	}
}
