package nodetest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"

	"smppbridge/bridge/httpapi"
	"smppbridge/bridge/httpapi/openapitest"
	"smppbridge/cmd/smppbridged/internal/node"
)

// The tests in httpapi_*_test.go act as an application that calls the HTTP API of running
// nodes. The tests declare their own response types, so they detect any change of the JSON
// format.

const (
	smsSend     = "/api/sms/send"
	smsMessages = "/api/sms/messages/"
	plainSMS    = `{"phone":"13800138000","content":"private"}`
)

// devAccounts returns an option that enables the HTTP API and uses the policy of `smppbridged
// dev`. Each string argument adds an account to that policy. The string is a system_id,
// optionally followed by YAML settings, such as "shop, window: 2".
func devAccounts(t *testing.T, more ...string) func(*node.Options) {
	text := devPolicyText(t)
	for _, a := range more {
		text += `  - {password_hash: "HASH", sign_name: 阿里云测试, templates: [SMS_100000001, SMS_100000003], system_id: ` + a + "}\n"
	}
	return func(o *node.Options) {
		_, rest, _ := strings.Cut(string(o.Policy), `endpoint: "`)
		simulator, _, _ := strings.Cut(rest, `"`)
		o.Policy = []byte(strings.NewReplacer("ENDPOINT", simulator, "HASH", hashOf(t, password),
			"workers: 256", "workers: 8, timeout: 20s").Replace(text))
		o.API.Listen = "127.0.0.1:0"
	}
}

// devPolicyText returns the built-in policy of `smppbridged dev`.
func devPolicyText(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("../../dev_policy.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// An application calls the HTTP API of one node.
type application struct {
	t    *testing.T
	node *System
	// If account is empty, requests have no Authorization header.
	account, password string
}

func newApplication(s *System, account string) application {
	return application{s.T, s, account, password}
}

// An smsResponse is a response of the HTTP API.
type smsResponse struct {
	t      *testing.T
	status int
	header http.Header
	body   string

	Code    int
	Message string
	Data    struct {
		ID       string
		Accepted int
		Refused  []struct {
			Phone string
			Code  int
		}
		Waiting, Sent, Delivered, Failed int
		Phones                           []struct{ Phone, State, Reason string }
	}
}

// The method "call" sends an HTTP request and validates the exchange against the OpenAPI
// document. Each header has the form "Name: value". The method is safe for concurrent use.
func (a application) call(method, path, body string, headers ...string) smsResponse {
	a.t.Helper()
	r := smsResponse{t: a.t}
	req, _ := http.NewRequestWithContext(a.t.Context(), method, "http://"+a.node.APIAddr.String()+path, strings.NewReader(body))
	if a.account != "" {
		req.SetBasicAuth(a.account, a.password)
	}
	for _, h := range headers {
		if name, value, ok := strings.Cut(h, ": "); ok {
			req.Header.Add(name, value)
		}
	}
	client := http.Client{Timeout: WaitTimeout, Transport: &http.Transport{DialContext: dialContext}}
	defer client.CloseIdleConnections()
	resp, err := client.Do(req)
	if err != nil {
		a.t.Error(err)
		return r
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	r.status, r.header, r.body = resp.StatusCode, resp.Header, string(data)
	var members map[string]json.RawMessage
	if err := cmp.Or(err, json.Unmarshal(data, &r), json.Unmarshal(data, &members)); err != nil ||
		len(members) != 3 || members["code"] == nil || members["data"] == nil || r.Message == "" {
		a.t.Errorf("%s %s: body = %s, error = %v; want exactly the JSON fields code, message and data", method, path, data, err)
	}
	// Skip the validation for error code 3 (unknown path or method). The OpenAPI document
	// cannot describe such requests.
	if r.Code != 3 {
		Want(a.t, "OpenAPI validation error", validateExchange(body, resp, data), nil)
	}
	return r
}

var smsValidator = sync.OnceValues(func() (*openapitest.Validator, error) { return openapitest.NewValidator(httpapi.OpenAPI) })

// validateExchange validates a response against the OpenAPI document. If a JSON request got
// status 200, the request is validated too.
func validateExchange(request string, resp *http.Response, response []byte) error {
	v, err := smsValidator()
	if err != nil {
		return err
	}
	if resp.StatusCode == http.StatusOK && strings.HasPrefix(request, "{") {
		err = v.Request(resp.Request.Method, resp.Request.URL.Path, []byte(request))
	}
	return cmp.Or(err, v.Response(resp, response))
}

func (a application) send(body string, headers ...string) smsResponse {
	a.t.Helper()
	return a.call(http.MethodPost, smsSend, body, headers...)
}

func (a application) get(id string) smsResponse {
	a.t.Helper()
	return a.call(http.MethodGet, smsMessages+id, "")
}

func (a application) cancel(id string) smsResponse {
	a.t.Helper()
	return a.call(http.MethodDelete, smsMessages+id, "")
}

// awaitFinal waits until the message has a final state for each of its recipients.
func (a application) awaitFinal(id string) (r smsResponse) {
	a.t.Helper()
	a.node.Eventually("message "+id+" is final", func() bool {
		r = a.get(id)
		return r.status != http.StatusServiceUnavailable && r.Data.Waiting+r.Data.Sent == 0
	})
	return r.is(200, 0)
}

// The method "is" checks the HTTP status and the JSON field "code" of the response.
func (r smsResponse) is(status, code int) smsResponse {
	r.t.Helper()
	if r.status != status || r.Code != code {
		r.t.Fatalf("response = %d %s; want status %d and code %d", r.status, r.body, status, code)
	}
	return r
}

// id returns the id of an accepted message.
func (r smsResponse) id() string {
	r.t.Helper()
	return r.is(200, 0).Data.ID
}

// summary formats the number of accepted recipients and the list of refused recipients.
func (r smsResponse) summary() string { return fmt.Sprint(r.Data.Accepted, r.Data.Refused) }

// states formats each recipient's phone number, state and failure reason.
func (r smsResponse) states() string { return fmt.Sprint(r.Data.Phones) }

// wantSMS waits until all messages are final, and then checks how many SMS the simulator sent.
func wantSMS(s *System, n int) {
	s.T.Helper()
	s.Eventually("all messages are final", func() bool {
		states := s.JournalColumn("state")
		return !strings.Contains(states, "waiting") && !strings.Contains(states, "sent")
	})
	Want(s.T, "SMS sent", len(s.Sim.Ledger()), n)
}

// plainSMSWith returns plainSMS with additional JSON fields.
func plainSMSWith(members string) string { return "{" + members + "," + plainSMS[1:] }

// plainSMSTo returns a request body whose field "phone" has the given JSON value.
func plainSMSTo(value string) string { return `{"content":"private","phone":` + value + "}" }

// phoneList returns n different phone numbers, separated by commas.
func phoneList(n int) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf("137%08d", i)
	}
	return strings.Join(list, ",")
}
