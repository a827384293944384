package aliyun

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const (
	testRoleARN  = "acs:ram::1234567890123456:role/sms"
	testProvider = "acs:ram::1234567890123456:oidc-provider/ack"
	testToken    = "sTsTokensTsToken+/="
)

// stsResponse builds a response of Alibaba Cloud's Security Token Service (STS). The temporary
// keys in the response expire at the given time.
func stsResponse(id string, expires time.Time) string {
	b, _ := json.Marshal(map[string]any{
		"RequestId": "964E0EC5-575B-4FF5-8FD0-D4BD8025602A",
		"Credentials": map[string]string{
			"AccessKeyId": id, "AccessKeySecret": testSecret, "SecurityToken": testToken,
			"Expiration": expires.UTC().Format("2006-01-02T15:04:05Z"),
		},
	})
	return string(b)
}

// inAnHour returns the time one hour from now, truncated to whole seconds.
func inAnHour() time.Time { return time.Now().Add(time.Hour).Truncate(time.Second) }

// testTimeout is long enough for a busy machine.
const testTimeout = 20 * time.Second

// fetchOnce fetches temporary keys once. If the fetch fails, the error must contain no secrets.
func fetchOnce(t *testing.T, c *Temporary) (session, error) {
	t.Helper()
	return fetchIn(t, c, testTimeout)
}

// fetchIn is like fetchOnce, but uses the given timeout.
func fetchIn(t *testing.T, c *Temporary, limit time.Duration) (session, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	got, err := c.from.fetch(ctx)
	if err != nil {
		checkNoSecret(t, fmt.Sprintf("%v %+v %#v", err, err, err))
		if strings.Contains(err.Error(), testToken) || strings.Contains(err.Error(), "RoleArn") {
			t.Errorf("the error quotes a token or the parameters of a request: %v", err)
		}
	}
	return got, err
}

func wantSession(t *testing.T, got session, id string, expires time.Time) {
	t.Helper()
	if got.keys.reveal == nil || *got.keys.reveal() != (accessKey{id, testSecret, testToken}) {
		t.Error("the AccessKey has the wrong ID, secret or token")
	}
	if !got.expires.Equal(expires) {
		t.Errorf("the keys expire at %v, want %v", got.expires, expires)
	}
}

// checkSignature verifies a request's signature. It follows Alibaba Cloud's documentation and
// does not use the SDK.
func checkSignature(t *testing.T, r *http.Request, secret string) {
	t.Helper()
	algorithm, rest, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	parts := map[string]string{}
	for _, part := range strings.Split(rest, ",") {
		name, value, _ := strings.Cut(part, "=")
		parts[name] = value
	}
	var headers strings.Builder
	for _, name := range strings.Split(parts["SignedHeaders"], ";") {
		value := r.Header.Get(name)
		if name == "host" {
			value = r.Host
		}
		headers.WriteString(name + ":" + value + "\n")
	}
	// RawQuery is already in canonical form, so it needs no sorting or escaping.
	canonical := r.Method + "\n/\n" + r.URL.RawQuery + "\n" + headers.String() + "\n" + parts["SignedHeaders"] + "\n" + r.Header.Get("X-Acs-Content-Sha256")
	sum := sha256.Sum256([]byte(canonical))
	mac := hmac.New(sha256.New, []byte(secret))
	_, _ = io.WriteString(mac, "ACS3-HMAC-SHA256\n"+hex.EncodeToString(sum[:]))
	if want := hex.EncodeToString(mac.Sum(nil)); algorithm != "ACS3-HMAC-SHA256" || parts["Signature"] != want {
		t.Errorf("%s signature = %s, want %s; canonical request:\n%s", algorithm, parts["Signature"], want, canonical)
	}
	if parts["Credential"] != testKeyID {
		t.Error("the request was signed with the wrong AccessKey")
	}
}

// The AssumeRole request can be signed with a permanent or a temporary AccessKey.
func TestAssumeRole(t *testing.T) {
	expires := inAnHour()
	for _, token := range []string{"", "base-token"} {
		var asked *http.Request
		srv := serve(t, func(w http.ResponseWriter, r *http.Request) {
			asked = r.Clone(context.Background())
			respond(200, stsResponse("STS.i", expires))(w, r)
		})
		base, err := Static(testKeyID, testSecret, token)
		if err != nil {
			t.Fatal(err)
		}
		c, err := AssumeRole(base, Role{ARN: testRoleARN, SessionName: "n1", Duration: 15 * time.Minute, ExternalID: "x=1", Endpoint: srv.URL}, nil)
		if err != nil {
			t.Fatal(err)
		}
		got, err := fetchOnce(t, c)
		if err != nil {
			t.Fatal(err)
		}
		wantSession(t, got, "STS.i", expires)
		checkSignature(t, asked, testSecret)
		want := url.Values{"RoleArn": {testRoleARN}, "RoleSessionName": {"n1"}, "DurationSeconds": {"900"}, "ExternalId": {"x=1"}}
		if asked.Method != http.MethodPost || asked.URL.Query().Encode() != want.Encode() {
			t.Errorf("request = %s %s, want POST %s", asked.Method, asked.URL.Query().Encode(), want.Encode())
		}
		h := asked.Header
		if h.Get("X-Acs-Action") != "AssumeRole" || h.Get("X-Acs-Version") != "2015-04-01" || h.Get("X-Acs-Security-Token") != token {
			t.Error("wrong action, version or security token header")
		}
		sent, err := time.Parse(time.RFC3339, h.Get("X-Acs-Date"))
		if err != nil || time.Since(sent) > time.Minute || len(h.Get("X-Acs-Signature-Nonce")) != 32 {
			t.Errorf("date = %v (error %v), nonce = %q; want the current time and a 32-character nonce", sent, err, h.Get("X-Acs-Signature-Nonce"))
		}
		signed := strings.Contains(h.Get("Authorization"), "x-acs-security-token")
		if signed != (token != "") {
			t.Errorf("the signature covers the security token: %v; want true only for temporary credentials", signed)
		}
	}
}

// The OIDC token is read from its file for each request, and never appears in the URL.
func TestAssumeRoleWithOIDC(t *testing.T) {
	clearEnv(t)
	expires := inAnHour()
	var asked *http.Request
	var form url.Values
	srv := serve(t, func(w http.ResponseWriter, r *http.Request) {
		asked = r.Clone(context.Background())
		body, _ := io.ReadAll(r.Body)
		form, _ = url.ParseQuery(string(body))
		respond(200, stsResponse("STS.o", expires))(w, r)
	})
	file := filepath.Join(t.TempDir(), "token")
	t.Setenv(envRoleARN, testRoleARN)
	t.Setenv(envOIDC, testProvider)
	t.Setenv(envOIDCToken, file)
	c, err := AssumeRoleWithOIDC(OIDCRole{Role: Role{Endpoint: srv.URL}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := fetchOnce(t, c); err == nil || !strings.Contains(err.Error(), "token file: no such file") || asked != nil {
		t.Errorf("missing token file: error = %v, want a file error and no request", err)
	}
	for _, token := range []string{"eyJ.first.token", "eyJ.second+/=token"} {
		if err := os.WriteFile(file, []byte(token+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		got, err := fetchOnce(t, c)
		if err != nil {
			t.Fatal(err)
		}
		wantSession(t, got, "STS.o", expires)
		want := url.Values{"RoleArn": {testRoleARN}, "OIDCProviderArn": {testProvider}, "OIDCToken": {token},
			"RoleSessionName": {DefaultRoleSession}, "DurationSeconds": {"3600"}}
		if form.Encode() != want.Encode() {
			t.Errorf("form %s, want %s", form.Encode(), want.Encode())
		}
		q := asked.URL.Query()
		if q.Get("Action") != "AssumeRoleWithOIDC" || q.Get("Version") != "2015-04-01" || q.Get("Format") != "JSON" || q.Get("Timestamp") == "" {
			t.Errorf("query %s has a wrong Action, Version, Format or Timestamp", asked.URL.RawQuery)
		}
		if strings.Contains(asked.URL.RawQuery, "eyJ") || asked.Header.Get("Authorization") != "" {
			t.Error("the token is in the URL, or the request is signed")
		}
	}
	for _, bad := range []string{"", "abc", "two words", strings.Repeat("x", 20001)} {
		asked = nil
		if err := os.WriteFile(file, []byte(bad), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := fetchOnce(t, c); err == nil || asked != nil {
			t.Errorf("invalid token of %d characters: error = %v, want an error and no request", len(bad), err)
		}
	}
}

// STS must present a trusted certificate.
func TestSTSOverTLS(t *testing.T) {
	expires := inAnHour()
	srv := serveTLS(t, trustedTLS(), respond(200, stsResponse("STS.t", expires)))
	c, err := AssumeRole(testKeys(t), Role{ARN: testRoleARN, Endpoint: strings.TrimPrefix(srv.URL, "https://")}, nil)
	if err != nil {
		t.Fatal(err)
	}
	got, err := fetchOnce(t, c)
	if err != nil {
		t.Fatal(err)
	}
	wantSession(t, got, "STS.t", expires)
	stranger := serveTLS(t, nil, respond(200, stsResponse("STS.t", expires))) // uses httptest's untrusted certificate
	if c, err = AssumeRole(testKeys(t), Role{ARN: testRoleARN, Endpoint: strings.TrimPrefix(stranger.URL, "https://")}, nil); err != nil {
		t.Fatal(err)
	}
	if _, err := fetchOnce(t, c); err == nil || !strings.Contains(err.Error(), "certificate") {
		t.Errorf("got %v, want a certificate error", err)
	}
}

func TestRolesThatAreRefused(t *testing.T) {
	clearEnv(t)
	good := Role{ARN: testRoleARN}
	for name, change := range map[string]func(*Role){
		"must be an ARN":                         func(r *Role) { r.ARN = "role/sms" },
		"session name":                           func(r *Role) { r.SessionName = "a b" },
		"duration":                               func(r *Role) { r.Duration = time.Minute },
		"external id":                            func(r *Role) { r.ExternalID = "a\r\nb" },
		"must be host":                           func(r *Role) { r.Endpoint = "https://sts.aliyuncs.com" },
		"on a loopback address only":             func(r *Role) { r.Endpoint = "http://sts.aliyuncs.com" },
		"endpoint of STS must be host":           func(r *Role) { r.Endpoint = "http://u:p@127.0.0.1" },
		"endpoint of STS must be host or host:p": func(r *Role) { r.Endpoint = "sts.aliyuncs.com/x?y" },
	} {
		bad := good
		change(&bad)
		if c, err := AssumeRole(testKeys(t), bad, nil); err == nil || c != nil || !strings.Contains(err.Error(), name) {
			t.Errorf("role %+v: error = %v, want an error that contains: %s", bad, err, name)
		}
	}
	if _, err := AssumeRole(nil, good, nil); err == nil {
		t.Error("AssumeRole accepted nil base credentials")
	}
	for want, bad := range map[string]OIDCRole{
		"provider": {Role: good, TokenFile: "/x"}, "no token file": {Role: good, Provider: testProvider}, "must be an ARN": {Provider: testProvider},
	} {
		if c, err := AssumeRoleWithOIDC(bad, nil); err == nil || c != nil || !strings.Contains(err.Error(), want) {
			t.Errorf("role %+v: error = %v, want an error that contains: %s", bad, err, want)
		}
	}
}

// A role that is based on another role works with a wrong local clock, for a route and for a queue.
func TestRolesUseTheCorrectedTime(t *testing.T) {
	uses := map[string]func(*Client, Credentials) error{
		"route": func(c *Client, role Credentials) error {
			return c.SetRoutes([]Route{{Name: "main", Endpoint: "127.0.0.1:1", Credentials: role}})
		},
		"queue": func(c *Client, role Credentials) error {
			_, err := c.queueReaders(Queue{Name: "q", Reports: "reports", Credentials: role})
			return err
		},
	}
	tokenFile := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(tokenFile, []byte("oidc-token"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, off := range []time.Duration{8 * time.Hour, -8 * time.Hour} {
		right := func() time.Time { return time.Now().Add(off) }
		srv := serve(t, func(w http.ResponseWriter, r *http.Request) {
			stamp, _ := time.Parse(time.RFC3339, r.Header.Get("x-acs-date")+r.URL.Query().Get("Timestamp"))
			if right().Sub(stamp).Abs() > 15*time.Minute {
				respond(400, `{"Code":"InvalidTimeStamp.Expired"}`)(w, r)
				return
			}
			respond(200, stsResponse("STS.i", right().Add(time.Hour)))(w, r)
		})
		for name, use := range uses {
			role := Role{ARN: testRoleARN, Endpoint: srv.URL}
			base, err := AssumeRoleWithOIDC(OIDCRole{Role: role, Provider: testProvider, TokenFile: tokenFile}, nil)
			if err != nil {
				t.Fatal(err)
			}
			assumed, err := AssumeRole(base, role, nil)
			if err != nil {
				t.Fatal(err)
			}
			client, err := New(Config{Corrected: right})
			if err != nil {
				t.Fatal(err)
			}
			if err := use(client, assumed); err != nil {
				t.Fatal(err)
			}
			for _, c := range []*Temporary{base, assumed} {
				wait, err := c.renew(t.Context())
				if err != nil || wait > 30*time.Minute {
					t.Fatalf("%s, clock skew %v: renew() = %v, %v; want at most half an hour, and no error", name, off, wait, err)
				}
				if _, err := c.Keys(); err != nil {
					t.Errorf("%s, clock skew %v: Keys() = %v, want no error", name, off, err)
				}
			}
		}
	}
}
