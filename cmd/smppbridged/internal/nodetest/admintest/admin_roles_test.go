package admintest

import (
	"cmp"
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/httpapi/openapitest"
	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// rolesInOrder lists the roles, lowest first.
var rolesInOrder = []string{"none", "view", "operate", "admin"}

// An apiSite holds a test node and the node's OpenAPI document. The node has delivered one
// message.
type apiSite struct {
	*System
	document  []byte
	validator *openapitest.Validator
	values    map[string]string // value for each placeholder, such as "13800138000" for "PHONE"
	tokens    map[string]string // login token for each role
}

func startAPISite(t *testing.T) *apiSite {
	s := &apiSite{System: StartSystem(t), tokens: map[string]string{}}
	c := s.Bind("test", smpp.Transceiver)
	id := c.MustSubmit(Phone, "private")
	c.Receipt(id)
	accepted := AwaitSteps(s.System, id, "accepted call answer ended receipt").AcceptedAt
	s.values = map[string]string{"MESSAGE": id, "DAY": accepted.In(configs.ChinaTime).Format("2006-01-02"), "PHONE": Phone}
	// The node refuses this submit, because the account "otp" has no matching template. This
	// gives the admin API a refusal to list.
	s.Bind("otp", smpp.Transmitter).Submit(Phone, "private")
	s.document = Decoded[json.RawMessage](s.System, "/v1/openapi.json")
	var err error
	if s.validator, err = openapitest.NewValidator(s.document); err != nil {
		t.Fatal(err)
	}
	return s
}

// addUsers adds one user for each role. The "view" user logs in with a password, and the others
// use tokens.
func (s *apiSite) addUsers() {
	for _, role := range []string{"admin", "operate"} {
		s.tokens[role] = answerTo[adminapi.User](s, "admin", `POST /v1/users {"name":"`+role+`1","role":"`+role+`","token":true}`).Secret
	}
	s.values["PASSWORD"] = answerTo[adminapi.User](s, "admin", `POST /v1/users {"name":"view1","role":"view"}`).Secret
	s.logInViewer()
}

func (s *apiSite) logInViewer() {
	s.tokens["view"] = answerTo[adminapi.Login](s, "none", `POST /v1/login {"name":"view1","password":"PASSWORD"}`).Token
}

// base64URLWord matches a whole cursor or token, or an ordinary word.
var base64URLWord = regexp.MustCompile(`[\w-]+`)

// newRequest parses "METHOD TARGET [BODY]" and replaces the placeholders. Only whole words are
// replaced, because a random cursor can contain "DAY".
func (s *apiSite) newRequest(line string) (*http.Request, string) {
	line = base64URLWord.ReplaceAllStringFunc(line, func(word string) string {
		return cmp.Or(s.values[word], word)
	})
	method, rest, _ := strings.Cut(line, " ")
	target, body, _ := strings.Cut(rest, " ")
	req, err := http.NewRequestWithContext(s.T.Context(), method, "http://"+s.HTTPAddr.String()+target, strings.NewReader(body))
	if err != nil {
		s.T.Fatal(err)
	}
	return req, body
}

// send sends a request with the token of a role. Each header has the form "Name: value".
func (s *apiSite) send(role, line string, headers ...string) (*http.Response, []byte) {
	req, _ := s.newRequest(line)
	if token := s.tokens[role]; token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		req.Header.Set(name, value)
	}
	resp, err := (&http.Transport{DialContext: DialContext, DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		s.T.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		s.T.Fatal(err)
	}
	return resp, body
}

// expect sends a request, checks the status, and validates the response against the OpenAPI
// document.
func (s *apiSite) expect(status int, role, line string, headers ...string) []byte {
	s.T.Helper()
	resp, body := s.send(role, line, headers...)
	if resp.StatusCode != status {
		s.T.Errorf("%s with role %s and headers %q: response = %d %.200q, want %d", line, role, headers, resp.StatusCode, body, status)
	} else if err := s.validator.Response(resp, body); err != nil {
		s.T.Errorf("%s: %v", line, err)
	}
	return body
}

func answerTo[T any](s *apiSite, role, line string) (v T) {
	s.T.Helper()
	if err := json.Unmarshal(s.expect(http.StatusOK, role, line), &v); err != nil {
		s.T.Fatal(err)
	}
	return v
}

// asOperation converts a ServeMux pattern to the form "METHOD /path". The default method is
// GET.
func asOperation(pattern string) string {
	if strings.HasPrefix(pattern, "/") {
		return "GET " + pattern
	}
	return pattern
}

func TestAdminOpenAPIHasTheServedRoutesAndTheirRoles(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startAPISite(t)
		mux, roles := s.AdminAPI().Routes(), map[string]string{}
		for _, call := range adminCalls {
			req, _ := s.newRequest(call.request)
			_, pattern := mux.Handler(req)
			roles[asOperation(pattern)] = cmp.Or(roles[asOperation(pattern)], call.role)
		}
		var doc struct {
			Paths map[string]map[string]map[string]any
		}
		if err := json.Unmarshal(s.document, &doc); err != nil {
			t.Fatal(err)
		}
		unserved := s.validator.Operations()
		for _, pattern := range openapitest.Patterns(mux) {
			op := asOperation(pattern)
			method, path, _ := strings.Cut(op, " ")
			if got := doc.Paths[path][strings.ToLower(method)]["x-role"]; got != roles[op] {
				t.Errorf("%s: x-role in the document = %v, role in adminCalls = %q; want the same role in both", op, got, roles[op])
			}
			unserved = slices.DeleteFunc(unserved, func(other string) bool { return other == op })
		}
		if len(unserved) > 0 {
			t.Errorf("the node does not serve the documented operations %q", unserved)
		}
	})
}

func TestEveryAdminOperationRequiresItsRoleAndIsAudited(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startAPISite(t)
		s.addUsers()
		for _, call := range adminCalls {
			s.expectRefusals(call)
			if call.status == refusalsOnly {
				continue
			}
			if strings.Contains(call.request, "/blocks") {
				time.Sleep(time.Minute) // A user's searches by phone share one entry per minute.
			}
			AwaitForks() // The undrain opens the ports again.
			known := len(s.auditEntries())
			answer := string(s.expect(call.status, call.role, call.request))
			if needsAuditEntry(call.request) && len(s.auditEntries()) == known {
				t.Errorf("%s has no audit entry", call.request)
			}
			for _, secret := range []string{Phone, "private\"", "$argon2id", SimSecret, CallbackSecret} {
				if (call.role == "view" || call.role == "none") && strings.Contains(answer, secret) {
					t.Errorf("the response to %s reveals %q to a user with the role %s", call.request, secret, call.role)
				}
			}
			if req, body := s.newRequest(call.request); body != "" && req.URL.Path != UploadPath { // An upload is not JSON.
				if err := s.validator.Request(req.Method, req.URL.Path, []byte(body)); err != nil {
					t.Errorf("%s: %v", call.request, err)
				}
			}
			if call.request == "POST /v1/logout" || strings.HasPrefix(call.request, "POST /v1/password") {
				s.logInViewer()
			}
		}
	})
}

// expectRefusals sends unauthorized variants of an admin request. The node must refuse a
// missing or invalid login, a role that is too low, and a cross-origin request.
func (s *apiSite) expectRefusals(call adminCall) {
	cookie := "Cookie: " + adminapi.CookieName + "="
	for _, role := range rolesInOrder[:slices.Index(rolesInOrder, call.role)] {
		if role == "none" {
			s.expect(http.StatusUnauthorized, role, call.request)
			s.expect(http.StatusUnauthorized, role, call.request, "Authorization: Bearer "+s.tokens["admin"]+"x")
			continue
		}
		s.expect(http.StatusForbidden, role, call.request)
		s.expect(http.StatusForbidden, "none", call.request, cookie+s.tokens[role])
	}
	if call.role == "none" && strings.HasPrefix(call.request, "GET ") {
		return
	}
	for _, header := range []string{"Sec-Fetch-Site: cross-site", "Sec-Fetch-Site: same-site", "Origin: http://other.example"} {
		s.expect(http.StatusForbidden, "none", call.request, cookie+s.tokens["admin"], header)
	}
}
