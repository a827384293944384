package nodetest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/bridge/provider/upstream"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// These texts match the two templates that the provider withdraws during the test.
const (
	CodeText = "您的验证码是471153，5分钟内有效，请勿泄露。"
	ShipText = "尊敬的private，您的订单4711已发货，请注意查收。"
)

// Fault replaces the simulator's injected faults.
func (s *System) Fault(list ...aliyunsim.Fault) {
	s.T.Helper()
	if err := s.Sim.SetFaults(list); err != nil {
		s.T.Fatal(err)
	}
}

// These are the names of the simulator's message queues.
const (
	ReportQueue = "Alicom-Queue-1-SmsReport"
	UpQueue     = "Alicom-Queue-1-SmsUp"
)

// NewQueueSimulator starts an Alibaba Cloud simulator with two queues, for delivery reports and
// for incoming messages. The node must delete each entry after reading it. Otherwise the entry
// reappears after 3 seconds.
func NewQueueSimulator(t *testing.T, faults ...aliyunsim.Fault) (*aliyunsim.Server, string) {
	t.Helper()
	cfg := aliyunsim.DevConfig()
	cfg.Reports = aliyunsim.ReportConfig{Delay: 20 * time.Millisecond, Window: 5 * time.Millisecond}
	cfg.Accounts[0].ReportQueue, cfg.Accounts[0].UpQueue = ReportQueue, UpQueue
	cfg.Queues.Visibility = 3 * time.Second
	cfg.Faults = faults
	sim, err := aliyunsim.New(OnTestNetwork(cfg))
	if err != nil {
		t.Fatal(err)
	}
	return sim, ServeSimulator(t, sim)
}

// ReadsQueues configures a node to read the queues of the simulator at addr.
func ReadsQueues(addr string) func(*node.Options) {
	return func(o *node.Options) {
		o.Policy = bytes.Replace(o.Policy, []byte("accounts:"), fmt.Appendf(nil,
			"queues: [{name: sim, endpoint: %q, token_endpoint: %q, plain: true, reports: %s, incoming: %s}]\naccounts:",
			addr, addr, ReportQueue, UpQueue), 1)
	}
}

// A ProviderError is a provider's answer to a send. The zero value accepts the message.
type ProviderError struct {
	Status  int    // the HTTP status, or a centre's command_status
	Code    string // without it, an HTTP answer is a proxy's page
	Message string
	Hangs   bool
}

// A ScriptedProvider gives any answer on any kind of route, also those that no simulator knows.
// Its queries work, and only an SMSC can send reports.
type ScriptedProvider struct {
	Kind, Addr string
	// Receipt returns the SMSC's receipt for an accepted message. It is optional.
	Receipt func(phone, id string) *smpp.DeliverSM

	mu      sync.Mutex // guards the fields below
	failure ProviderError
	spared  int            // sends that are still accepted before the failure
	Sent    map[string]int // by phone
	Failed  map[string]int
}

// ServeConnections accepts connections until the test ends.
func ServeConnections(t *testing.T, ln net.Listener, serve func(net.Conn)) {
	go func() {
		for conn, err := ln.Accept(); err == nil; conn, err = ln.Accept() {
			go serve(conn)
		}
	}()
	t.Cleanup(func() { ln.Close() })
}

// FailAfter lets "spared" more calls succeed, and fails the rest. A zero failure ends the fault.
func (p *ScriptedProvider) FailAfter(spared int, failure ProviderError) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.spared, p.failure = spared, failure
}

// Counts returns the numbers of successful and failed calls for a phone of the form 1390000xxxx.
func (p *ScriptedProvider) Counts(phone string) (sent, failed int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.Sent[phone], p.Failed[phone]
}

var scriptedPhone = regexp.MustCompile(`1390000\d{4}`)

// send counts the phones in a request. It returns the answer, and an id for an accepted call.
func (p *ScriptedProvider) send(recipients string) (failure ProviderError, id string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	counts := p.Sent
	if p.spared--; p.spared < 0 && p.failure != (ProviderError{}) {
		failure, counts = p.failure, p.Failed
	}
	for _, phone := range scriptedPhone.FindAllString(recipients, -1) {
		counts[phone]++
	}
	return failure, fmt.Sprint(len(p.Sent))
}

// ServeSMPP acts as an upstream SMSC until the connection ends.
func (p *ScriptedProvider) ServeSMPP(conn net.Conn) {
	defer conn.Close()
	frames := smpp.NewReader(conn, smpp.MaxPDU)
	for h, body, err := frames.Next(); err == nil; h, body, err = frames.Next() {
		id, isRequest := h.ID.Response()
		resp, failure := smpp.NewPDU(id), ProviderError{}
		submit, isSubmit := resp.(*smpp.SubmitSMResp)
		if isSubmit {
			failure, submit.MessageID = p.send(string(body))
		}
		if isRequest && !failure.Hangs {
			_, _ = conn.Write(smpp.Append(nil, smpp.Status(failure.Status), h.Sequence, resp)) // The next read fails too.
		}
		if isSubmit && p.Receipt != nil && failure == (ProviderError{}) {
			receipt := p.Receipt(scriptedPhone.FindString(string(body)), submit.MessageID)
			_, _ = conn.Write(smpp.Append(nil, smpp.StatusOK, h.Sequence, receipt))
		}
	}
}

// ServeHTTP acts as the HTTP API of the provider's kind.
func (p *ScriptedProvider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	recipients := r.FormValue("PhoneNumbers") + r.FormValue("PhoneNumberJson") + r.FormValue("To")
	body, _ := io.ReadAll(r.Body) // A broken request has no phone.
	failure, id := ProviderError{}, ""
	switch action := r.Header.Get("X-Acs-Action") + r.Header.Get("X-Tc-Action"); {
	case strings.HasPrefix(action, "Send"):
		failure, id = p.send(recipients + string(body))
	case action != "QuerySendDetails":
		failure.Code = "NoPermission"
		if p.Kind == configs.KindTencent {
			failure.Code = "UnauthorizedOperation"
		}
	}
	if failure.Hangs {
		<-r.Context().Done()
		return
	}
	time.Sleep(50 * time.Millisecond)
	w.WriteHeader(cmp.Or(failure.Status, http.StatusOK))
	if isPage := failure.Status != 0 && failure.Code == ""; !isPage {
		_ = json.NewEncoder(w).Encode(p.answer(failure, id)) // The node may have hung up.
	}
}

func (p *ScriptedProvider) answer(failure ProviderError, id string) any {
	type object = map[string]any
	const requestID = "00000000-0000-0000-0000-000000000001"
	code := cmp.Or(failure.Code, "OK")
	switch {
	case p.Kind != configs.KindTencent:
		return object{
			"RequestId": requestID, "Code": code, "ResponseCode": code, "Message": failure.Message, "BizId": id + "^0", "MessageId": id,
			"TotalCount": 0, "SmsSendDetailDTOs": object{"SmsSendDetailDTO": []object{}},
		}
	case failure.Code != "":
		return object{"Response": object{"RequestId": requestID, "Error": object{"Code": code}}}
	}
	return object{"Response": object{"RequestId": requestID, "SendStatusSet": []object{{"Code": "Ok", "SerialNo": id}}}}
}

const scriptedPolicy = `
signatures: [阿里云测试]
classes:
  notice: {resend_after: 30s}
templates:
  - {code: SMS_1, class: otp, text: "验证码${code}", tencent: {id: "1"}, aliyun_intl: {id: SMS_1}}
  - {code: SMS_2, class: notice, text: "通知${content}", vars: {content: {kind: free, max: 200}}}
outcomes:
  isv.MADE_PERMANENT: {class: permanent}
  isv.CUSTOMER_REFUSED: {err: "199"}
  isv.SIGN_STATE_ILLEGAL: {stat: UNDELIV}
accounts:
  - {system_id: test, password_hash: "%[1]s", sign_name: 阿里云测试}
  - {system_id: waits, password_hash: "%[1]s", sign_name: 阿里云测试, ack: submitted}
routes:
`

// WithRoutes gives a node the routes r0, r1 and so on, in the order of their priorities.
func WithRoutes(t *testing.T, providers ...*ScriptedProvider) func(*node.Options) {
	keyFile, loginFile := filepath.Join(t.TempDir(), "key"), filepath.Join(t.TempDir(), "login")
	Write(t, keyFile, "sim-key\n"+SimSecret+"\n")
	Write(t, loginFile, "system_id: test\npassword: "+Password+"\n")
	keys, err := nodefiles.TencentKeys(map[string]configs.Credential{"tencent": {Source: configs.SourceTencent, File: keyFile}})
	Want(t, "error of the key", err, nil)
	login, err := upstream.FromFile(loginFile, "")
	Want(t, "error of the login", err, nil)
	ownKeys := map[string]string{
		configs.KindSMPP:    "credentials: centre",
		configs.KindTencent: `plain: true, credentials: tencent, tencent: {app_id: "1400000000"}`,
	}
	policy := fmt.Appendf(nil, scriptedPolicy, HashOf(t, Password))
	for i, p := range providers {
		policy = fmt.Appendf(policy, "  - {name: r%d, account: a%[1]d, priority: %[1]d, kind: %s, endpoint: %q, timeout: 3s, %s}\n",
			i, p.Kind, p.Addr, cmp.Or(ownKeys[p.Kind], "plain: true"))
	}
	return func(o *node.Options) {
		o.Policy, o.TencentKeys, o.Logins = policy, keys, map[string]*upstream.Credentials{"centre": login}
	}
}

// WithPayload puts a text into message_payload.
func WithPayload(t *testing.T, text string) func(*smpp.SubmitSM) {
	t.Helper()
	octets, err := smpp.EncodeText(smpp.DataCodingUCS2, smpp.AlphabetGSM7, text)
	if err != nil {
		t.Fatal(err)
	}
	return func(m *smpp.SubmitSM) {
		m.DataCoding, m.ShortMessage = smpp.DataCodingUCS2, ""
		m.TLVs = m.TLVs.With(smpp.TagMessagePayload, octets)
	}
}
