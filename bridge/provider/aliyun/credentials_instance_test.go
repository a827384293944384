package aliyun

import (
	"encoding/json"
	"net/http"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"
)

const metadataToken = "AQAAmetadataToken=="

// The type "metadata" simulates the metadata service of an Alibaba Cloud ECS instance.
type metadata struct {
	role     string // the instance's RAM role, or ""
	expires  time.Time
	code     string // "Code" field of the credentials response (default "Success")
	tokens   string // reaction to access token requests: "" (normal), "refused", "hangs" or "empty"
	hardened bool   // refuse requests without an access token

	mu sync.Mutex
	// asked lists the method and path of each request, and is guarded by mu. The suffix
	// "+token" marks a request with an access token.
	asked []string
}

func (m *metadata) serve(w http.ResponseWriter, r *http.Request) {
	line := r.Method + " " + r.URL.Path
	token := r.Header.Get("X-aliyun-ecs-metadata-token")
	if token != "" {
		line += "+token"
	}
	m.mu.Lock()
	m.asked = append(m.asked, line)
	m.mu.Unlock()
	switch {
	case r.Method == http.MethodPut && r.URL.Path == "/latest/api/token":
		m.giveToken(w, r)
	case token != "" && token != metadataToken, token == "" && m.hardened:
		w.WriteHeader(http.StatusForbidden)
	case m.role == "":
		w.WriteHeader(http.StatusNotFound)
	case r.URL.Path == metadataRoles:
		respond(200, m.role)(w, r)
	case r.URL.Path == metadataRoles+m.role:
		code := m.code
		if code == "" {
			code = "Success"
		}
		b, _ := json.Marshal(map[string]string{
			"AccessKeyId": "STS." + m.role, "AccessKeySecret": testSecret, "SecurityToken": testToken,
			"Expiration": m.expires.UTC().Format("2006-01-02T15:04:05Z"), "LastUpdated": "2026-01-01T00:00:00Z", "Code": code,
		})
		respond(200, string(b))(w, r)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

func (m *metadata) giveToken(w http.ResponseWriter, r *http.Request) {
	switch {
	case m.tokens == "hangs":
		<-r.Context().Done()
	case m.tokens == "refused":
		w.WriteHeader(http.StatusMethodNotAllowed)
	case m.tokens == "empty":
	case r.Header.Get("X-aliyun-ecs-metadata-token-ttl-seconds") == "":
		w.WriteHeader(http.StatusBadRequest)
	default:
		respond(200, metadataToken)(w, r)
	}
}

// The client first asks the metadata service for an access token. If the service issues a
// token, the client includes it in the following requests.
func TestInstanceRole(t *testing.T) {
	expires := inAnHour()
	const put, list, keys = "PUT /latest/api/token", "GET " + metadataRoles, "GET " + metadataRoles + "ecs"
	tests := []struct {
		name    string
		service *metadata
		role    string // configured role name
		v1No    string
		asked   []string
		err     string // expected error, or "" for success
	}{
		{name: "hardened", service: &metadata{hardened: true}, asked: []string{put, list + "+token", keys + "+token"}},
		{name: "named", service: &metadata{hardened: true}, role: "ecs", asked: []string{put, keys + "+token"}},
		{name: "without tokens", service: &metadata{tokens: "refused"}, asked: []string{put, list, keys}},
		{name: "token request hangs", service: &metadata{tokens: "hangs"}, role: "ecs", asked: []string{put, keys}},
		{name: "token empty", service: &metadata{tokens: "empty"}, role: "ecs", asked: []string{put, keys}},
		{name: "required token is unavailable", service: &metadata{tokens: "hangs", hardened: true}, role: "ecs", asked: []string{put, keys},
			err: "instance role: refused with HTTP 403 (and no token: the request timed out)"},
		{name: "fallback without a token is disabled", service: &metadata{tokens: "refused"}, v1No: "true", asked: []string{put}, err: "metadata token: refused with HTTP 405"},
		{name: "another role", role: "other", asked: []string{put, "GET " + metadataRoles + "other+token"}, err: "the instance has no such role"},
		{name: "Code is not Success", service: &metadata{code: "Failed"}, role: "ecs", asked: []string{put, keys + "+token"}, err: errNoSession.Error()},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			clearEnv(t)
			t.Setenv(envMetadataV1No, tt.v1No)
			m := tt.service
			if m == nil {
				m = new(metadata)
			}
			if testing.Short() && m.tokens == "hangs" {
				t.Skip("depends on real time; runs with LONG=1")
			}
			m.role, m.expires = "ecs", expires
			c, err := FromInstance(InstanceRole{Name: tt.role, Endpoint: serve(t, m.serve).URL}, nil)
			if err != nil {
				t.Fatal(err)
			}
			if i, ok := c.from.(*instance); ok && m.tokens != "hangs" {
				i.tokenTimeout = testTimeout
			}
			got, err := fetchOnce(t, c)
			if tt.err == "" && err == nil {
				wantSession(t, got, "STS.ecs", expires)
			} else if tt.err == "" || err == nil || !strings.Contains(err.Error(), tt.err) {
				t.Errorf("got %v, want %q", err, tt.err)
			}
			m.mu.Lock()
			defer m.mu.Unlock()
			if got, want := strings.Join(m.asked, ", "), strings.Join(tt.asked, ", "); got != want {
				t.Errorf("requests:\n%s\nwant:\n%s", got, want)
			}
		})
	}
}

func TestInstanceWithoutRole(t *testing.T) {
	clearEnv(t)
	for name, answer := range map[string]http.HandlerFunc{
		"no such role":                            (&metadata{}).serve,
		"the instance has no role":                respond(200, "<html>a b</html>"),
		"the instance role: refused with HTTP 50": respond(500, testSecret),
	} {
		c, err := FromInstance(InstanceRole{Endpoint: serve(t, answer).URL}, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := fetchOnce(t, c); err == nil || !strings.Contains("the "+err.Error(), name) {
			t.Errorf("error = %v, want %s", err, name)
		}
	}
	if _, err := FromInstance(InstanceRole{Name: "../token"}, nil); err == nil {
		t.Error("a path was accepted as a role name")
	}
	t.Setenv(envMetadataOff, "true")
	if _, err := FromInstance(InstanceRole{}, nil); err == nil || !strings.Contains(err.Error(), envMetadataOff) {
		t.Errorf("metadata service disabled: error = %v, want an error that names the environment variable", err)
	}
}

// The metadata service is local to the host, so requests to it never use a proxy.
func TestInstanceWithoutProxy(t *testing.T) {
	clearEnv(t)
	t.Setenv("HTTP_PROXY", "http://127.0.0.1:1")
	c, err := FromInstance(InstanceRole{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	i, ok := c.from.(*instance)
	if !ok || i.role.Endpoint != "http://100.100.100.200" {
		t.Fatalf("fetcher = %T %+v, want an instance with the default endpoint", c.from, i)
	}
	// The test reads the client's setting, because it must not contact that address.
	if !reflect.ValueOf(i.client.Transport).Elem().FieldByName("cfg").FieldByName("Proxy").IsNil() {
		t.Error("the metadata service is reached through a proxy")
	}
}
