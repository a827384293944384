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
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
)

// These helpers act as an application that calls the HTTP API of running nodes. They declare their
// own response types, so the tests detect any change of the JSON format.

const testDialects = `dialects:
  - {name: kannel, like: kannel}
  - {name: digit, path: /sms.asp, charset: gbk, fields: {account: u, password: p, phone: m, content: c}, answer: {ok: "0", refused: "1", status: 200}}
  - name: his
    path: /sms.aspx
    fields: {phone: mobile, ref: serial}
    empty: [sendTime]
    answer: {type: application/json, ok: '{"ok":${count}}', refused: '{"code":${code}}'}
  - {name: key, path: /api/v2/send, account: old, fields: {password: apikey}, answer: {ok: OK}}
`

// AddDialects adds the tests' HTTP dialects to a node's policy.
func AddDialects(o *node.Options) { o.Policy = append(o.Policy, testDialects...) }

// CallDialect returns the status and the body. It replaces PW by the password.
func (s *System) CallDialect(line, body string, header ...string) string {
	s.T.Helper()
	method, target, _ := strings.Cut(strings.ReplaceAll(line, "PW", Password), " ")
	req, _ := http.NewRequestWithContext(s.T.Context(), method, "http://"+s.APIAddr.String()+target, strings.NewReader(strings.ReplaceAll(body, "PW", Password)))
	if req.Close = true; header != nil {
		req.Header.Set(header[0], header[1])
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		s.T.Fatal(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	Want(s.T, "read error", err, nil)
	Want(s.T, "Cache-Control", resp.Header.Get("Cache-Control"), "no-store")
	return fmt.Sprint(resp.StatusCode, " ", string(answer))
}

const (
	SMSSend     = "/api/sms/send"
	SMSMessages = "/api/sms/messages/"
	PlainSMS    = `{"phone":"13800138000","content":"private"}`
)

// DevAccounts returns an option that enables the HTTP API and uses the policy of `smppbridged
// dev`. Each string argument adds an account to that policy. The string is a system_id,
// optionally followed by YAML settings, such as "shop, window: 2".
func DevAccounts(t *testing.T, more ...string) func(*node.Options) {
	text := DevPolicyText(t)
	for _, a := range more {
		text += `  - {password_hash: "HASH", sign_name: 阿里云测试, templates: [SMS_100000001, SMS_100000003], system_id: ` + a + "}\n"
	}
	return func(o *node.Options) {
		_, rest, _ := strings.Cut(string(o.Policy), `endpoint: "`)
		simulator, _, _ := strings.Cut(rest, `"`)
		o.Policy = []byte(strings.NewReplacer("ENDPOINT", simulator, "HASH", HashOf(t, Password),
			"workers: 256", "workers: 8, timeout: 20s").Replace(text))
		o.API.Listen = "127.0.0.1:0"
	}
}

// DevPolicyText returns the built-in policy of `smppbridged dev`. Its path is relative to a subfolder.
func DevPolicyText(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("../../../dev_policy.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// An Application calls the HTTP API of one node.
type Application struct {
	T    *testing.T
	Node *System
	// If Account is empty, requests have no Authorization header.
	Account, Password string
}

// NewApplication returns an HTTP client of the account, with [Password].
func NewApplication(s *System, account string) Application {
	return Application{s.T, s, account, Password}
}

// An SMSResponse is a response of the HTTP API.
type SMSResponse struct {
	t      *testing.T
	Status int
	Header http.Header
	Body   string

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

// Call sends an HTTP request and validates the exchange against the OpenAPI
// document. Each header has the form "Name: value". The method is safe for concurrent use.
func (a Application) Call(method, path, body string, headers ...string) SMSResponse {
	a.T.Helper()
	r := SMSResponse{t: a.T}
	req, _ := http.NewRequestWithContext(a.T.Context(), method, "http://"+a.Node.APIAddr.String()+path, strings.NewReader(body))
	if a.Account != "" {
		req.SetBasicAuth(a.Account, a.Password)
	}
	for _, h := range headers {
		if name, value, ok := strings.Cut(h, ": "); ok {
			req.Header.Add(name, value)
		}
	}
	client := http.Client{Timeout: WaitTimeout, Transport: &http.Transport{DialContext: DialContext}}
	defer client.CloseIdleConnections()
	resp, err := client.Do(req)
	if err != nil {
		a.T.Error(err)
		return r
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	r.Status, r.Header, r.Body = resp.StatusCode, resp.Header, string(data)
	var members map[string]json.RawMessage
	if err := cmp.Or(err, json.Unmarshal(data, &r), json.Unmarshal(data, &members)); err != nil ||
		len(members) != 3 || members["code"] == nil || members["data"] == nil || r.Message == "" {
		a.T.Errorf("%s %s: body = %s, error = %v; want exactly the JSON fields code, message and data", method, path, data, err)
	}
	// Skip the validation for error code 3 (unknown path or method). The OpenAPI document
	// cannot describe such requests.
	if r.Code != 3 {
		Want(a.T, "OpenAPI validation error", validateExchange(body, resp, data), nil)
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

// Send submits a message.
func (a Application) Send(body string, headers ...string) SMSResponse {
	a.T.Helper()
	return a.Call(http.MethodPost, SMSSend, body, headers...)
}

// Get requests a message's status.
func (a Application) Get(id string) SMSResponse {
	a.T.Helper()
	return a.Call(http.MethodGet, SMSMessages+id, "")
}

// Cancel asks the node not to send a message.
func (a Application) Cancel(id string) SMSResponse {
	a.T.Helper()
	return a.Call(http.MethodDelete, SMSMessages+id, "")
}

// AwaitFinal waits until the message has a final state for each of its recipients.
func (a Application) AwaitFinal(id string) (r SMSResponse) {
	a.T.Helper()
	a.Node.Eventually("message "+id+" is final", func() bool {
		r = a.Get(id)
		return r.Status != http.StatusServiceUnavailable && r.Data.Waiting+r.Data.Sent == 0
	})
	return r.Is(200, 0)
}

// Is checks the HTTP status and the JSON field "code" of the response.
func (r SMSResponse) Is(status, code int) SMSResponse {
	r.t.Helper()
	if r.Status != status || r.Code != code {
		r.t.Fatalf("response = %d %s; want status %d and code %d", r.Status, r.Body, status, code)
	}
	return r
}

// ID returns the id of an accepted message.
func (r SMSResponse) ID() string {
	r.t.Helper()
	return r.Is(200, 0).Data.ID
}

// Summary formats the number of accepted recipients and the list of refused recipients.
func (r SMSResponse) Summary() string { return fmt.Sprint(r.Data.Accepted, r.Data.Refused) }

// States formats each recipient's phone number, state and failure reason.
func (r SMSResponse) States() string { return fmt.Sprint(r.Data.Phones) }

// WantSMS waits until all messages are final, and then checks how many SMS the simulator sent.
func WantSMS(s *System, n int) {
	s.T.Helper()
	s.Eventually("all messages are final", func() bool {
		states := s.JournalColumn("state")
		return !strings.Contains(states, "waiting") && !strings.Contains(states, "sent")
	})
	Want(s.T, "SMS sent", len(s.Sim.Ledger()), n)
}

// PlainSMSWith returns PlainSMS with additional JSON fields.
func PlainSMSWith(members string) string { return "{" + members + "," + PlainSMS[1:] }

// PlainSMSTo returns a request body whose field "phone" has the given JSON value.
func PlainSMSTo(value string) string { return `{"content":"private","phone":` + value + "}" }

// PhoneList returns n different phone numbers, separated by commas.
func PhoneList(n int) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf("137%08d", i)
	}
	return strings.Join(list, ",")
}

// SMSWithRef is the body of a submit that has an idempotency key.
const SMSWithRef = `{"phone":"13800138000","content":"private","ref":"private-1"}`

// StartFailing starts a node and makes the given number of calls to the provider fail. It
// enables the account setting keep_texts, because a resend needs the stored text.
func StartFailing(t *testing.T, failures int) (*System, Application) {
	s := StartSystem(t, DevAccounts(t, "shop, keep_texts: true"))
	s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL", Count: failures})
	return s, NewApplication(s, "shop")
}

// ResendFailed resends all failed messages, including earlier resends that have failed. It
// returns the number of resent messages.
func ResendFailed(s *System) int {
	var result adminapi.Again
	s.ImportAll()
	s.MustRequest(http.MethodPost, "/v1/messages/resend", `{"state":"failed","copies":true}`, http.StatusOK, &result)
	return result.Count
}
