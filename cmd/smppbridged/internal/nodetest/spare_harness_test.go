package nodetest

import (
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

	"smppbridge/bridge/upstream"
	"smppbridge/cmd/internal/nodefiles"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// A providerError is a provider's answer to a send. The zero value accepts the message.
type providerError struct {
	status  int    // the HTTP status, or a centre's command_status
	code    string // without it, an HTTP answer is a proxy's page
	message string
	hangs   bool
}

// A scriptedProvider gives any answer on any kind of route, also those that no simulator knows.
// Its queries work, and it sends no reports.
type scriptedProvider struct {
	kind, addr string

	mu      sync.Mutex // guards the fields below
	failure providerError
	spared  int            // sends that are still accepted before the failure
	sent    map[string]int // by phone
	failed  map[string]int
}

func startScripted(t *testing.T, kind string) *scriptedProvider {
	ln := listenAnywhere(t)
	p := &scriptedProvider{kind: kind, addr: ln.Addr().String(), sent: map[string]int{}, failed: map[string]int{}}
	if kind != configs.KindSMPP {
		server := &http.Server{Handler: p}
		go server.Serve(ln)
		t.Cleanup(func() { server.Close() })
		return p
	}
	serveConnections(t, ln, p.serveSMPP)
	return p
}

// serveConnections accepts connections until the test ends.
func serveConnections(t *testing.T, ln net.Listener, serve func(net.Conn)) {
	go func() {
		for conn, err := ln.Accept(); err == nil; conn, err = ln.Accept() {
			go serve(conn)
		}
	}()
	t.Cleanup(func() { ln.Close() })
}

func (p *scriptedProvider) failAfter(spared int, failure providerError) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.spared, p.failure = spared, failure
}

func (p *scriptedProvider) counts(phone string) (sent, failed int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sent[phone], p.failed[phone]
}

var scriptedPhone = regexp.MustCompile(`1390000\d{4}`)

// send counts the phones in a request. It returns the answer, and an id for an accepted call.
func (p *scriptedProvider) send(recipients string) (failure providerError, id string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	counts := p.sent
	if p.spared--; p.spared < 0 && p.failure != (providerError{}) {
		failure, counts = p.failure, p.failed
	}
	for _, phone := range scriptedPhone.FindAllString(recipients, -1) {
		counts[phone]++
	}
	return failure, fmt.Sprint(len(p.sent))
}

func (p *scriptedProvider) serveSMPP(conn net.Conn) {
	defer conn.Close()
	frames := smpp.NewReader(conn, smpp.MaxPDU)
	for h, body, err := frames.Next(); err == nil; h, body, err = frames.Next() {
		id, isRequest := h.ID.Response()
		resp, failure := smpp.NewPDU(id), providerError{}
		if submit, ok := resp.(*smpp.SubmitSMResp); ok {
			failure, submit.MessageID = p.send(string(body))
		}
		if isRequest && !failure.hangs {
			_, _ = conn.Write(smpp.Append(nil, smpp.Status(failure.status), h.Sequence, resp)) // The next read fails too.
		}
	}
}

func (p *scriptedProvider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	recipients := r.FormValue("PhoneNumbers") + r.FormValue("PhoneNumberJson") + r.FormValue("To")
	body, _ := io.ReadAll(r.Body) // A broken request has no phone.
	failure, id := providerError{}, ""
	switch action := r.Header.Get("X-Acs-Action") + r.Header.Get("X-Tc-Action"); {
	case strings.HasPrefix(action, "Send"):
		failure, id = p.send(recipients + string(body))
	case action != "QuerySendDetails":
		failure.code = "NoPermission"
		if p.kind == configs.KindTencent {
			failure.code = "UnauthorizedOperation"
		}
	}
	if failure.hangs {
		<-r.Context().Done()
		return
	}
	time.Sleep(50 * time.Millisecond)
	w.WriteHeader(cmp.Or(failure.status, http.StatusOK))
	if isPage := failure.status != 0 && failure.code == ""; !isPage {
		_ = json.NewEncoder(w).Encode(p.answer(failure, id)) // The node may have hung up.
	}
}

func (p *scriptedProvider) answer(failure providerError, id string) any {
	type object = map[string]any
	const requestID = "00000000-0000-0000-0000-000000000001"
	code := cmp.Or(failure.code, "OK")
	switch {
	case p.kind != configs.KindTencent:
		return object{
			"RequestId": requestID, "Code": code, "ResponseCode": code, "Message": failure.message, "BizId": id + "^0", "MessageId": id,
			"TotalCount": 0, "SmsSendDetailDTOs": object{"SmsSendDetailDTO": []object{}},
		}
	case failure.code != "":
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

// withRoutes gives a node the routes r0, r1 and so on, in the order of their priorities.
func withRoutes(t *testing.T, providers ...*scriptedProvider) func(*node.Options) {
	keyFile, loginFile := filepath.Join(t.TempDir(), "key"), filepath.Join(t.TempDir(), "login")
	write(t, keyFile, "sim-key\n"+simSecret+"\n")
	write(t, loginFile, "system_id: test\npassword: "+password+"\n")
	keys, err := nodefiles.TencentKeys(map[string]configs.Credential{"tencent": {Source: configs.SourceTencent, File: keyFile}})
	Want(t, "error of the key", err, nil)
	login, err := upstream.FromFile(loginFile, "")
	Want(t, "error of the login", err, nil)
	ownKeys := map[string]string{
		configs.KindSMPP:    "credentials: centre",
		configs.KindTencent: `plain: true, credentials: tencent, tencent: {app_id: "1400000000"}`,
	}
	policy := fmt.Appendf(nil, scriptedPolicy, hashOf(t, password))
	for i, p := range providers {
		policy = fmt.Appendf(policy, "  - {name: r%d, account: a%[1]d, priority: %[1]d, kind: %s, endpoint: %q, timeout: 3s, %s}\n",
			i, p.kind, p.addr, cmp.Or(ownKeys[p.kind], "plain: true"))
	}
	return func(o *node.Options) {
		o.Policy, o.TencentKeys, o.Logins = policy, keys, map[string]*upstream.Credentials{"centre": login}
	}
}
