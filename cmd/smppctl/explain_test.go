package main

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fiorix/go-smpp/smpp/pdu"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/templatecmd"
)

const explainPolicy = `
signatures: [测试]
templates:
  - {code: SMS_1, class: otp, text: "您的验证码是${code}，请勿泄露。", vars: {code: {kind: digits}}}
  - {code: SMS_2, class: notice, text: "${content}", vars: {content: {kind: free, max: 100}}}
  - {code: SMS_3, class: promotion, text: "周末全场${n}折，欢迎到店选购，拒收请回复R"}
routes: [{name: r}]
accounts:
  - {system_id: client, password_hash: "HASH", sign_name: 测试, templates: [SMS_1]}
  - {system_id: shop, password_hash: "HASH", sign_name: 测试, templates: [SMS_1, SMS_3], fallback_template: SMS_2}
`

// serveExplain writes explainPolicy to a file and starts a fake node. The node answers
// /v1/explain according to that policy.
func serveExplain(t *testing.T) (path, url string) {
	t.Helper()
	const hash = "$argon2id$v=19$m=19456,t=2,p=1$TUmwdKYoly25RRHpGqe0wA$cXHxpbfW2HEob3kXQPqQs3XahwkVpoKcE9uC4GHkM3A"
	path = filepath.Join(t.TempDir(), "policy.yaml")
	cli.Must(os.WriteFile(path, []byte(strings.ReplaceAll(explainPolicy, "HASH", hash)), 0o600))
	mux := http.NewServeMux()
	mux.HandleFunc("POST /v1/explain", func(w http.ResponseWriter, r *http.Request) {
		var req adminapi.ExplainRequest
		cli.Must(json.NewDecoder(r.Body).Decode(&req))
		flags := templatecmd.ExplainFlags{Policy: path, Account: req.Account, Sign: req.SignName, Candidates: req.Candidates}
		e, err := flags.Explain(r.Context(), wording.Languages()[cli.English], req.Text)
		cli.Must(errors.Join(err, json.NewEncoder(w).Encode(e)))
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return path, server.URL
}

func TestExplainByFileAndByNode(t *testing.T) {
	path, url := serveExplain(t)
	for _, tt := range []struct {
		account, text, want string
		err                 error
	}{
		{"client", "您的验证码是4711，请勿泄露。", `match: template SMS_1, signature 测试, parameters {"code":"4711"}` + "\n", nil},
		{"client", "您的验证码为4711，请勿泄露。", "no match: no_template\n", templatecmd.ErrNoMatch},
		{"client", strings.Repeat("长", 5000), "no match: text is longer than any template", templatecmd.ErrNoMatch},
		{"shop", "明天停水", `fallback: template SMS_2, signature 测试, parameters {"content":"明天停水"}`, nil},
		{"shop", "周末全场8折，欢迎进店选购，拒收请回复R", "no match: fallback_refused", templatecmd.ErrNoMatch},
		{"shop", "a\x1b[2J\u009b\u202eb", `{"content":"a\u001b[2J\u009b\u202eb"}`, nil},
		{"", "明天停水", "no match: no_signature", templatecmd.ErrNoMatch},
	} {
		for _, source := range []string{"--policy=" + path, "--http=" + url} {
			out, err := runCommand(t, "", "template", "explain", source, "--account", tt.account, tt.text)
			if !errors.Is(err, tt.err) || !strings.Contains(out, tt.want) || strings.ContainsAny(out, "\x1b\u009b\u202e") {
				t.Errorf("%s, text %.30q: output = %.300q, error = %v; want %q in the output and error %v", source, tt.text, out, err, tt.want, tt.err)
			}
		}
	}
}

func TestCoverageNamesNearestTemplateAndDifference(t *testing.T) {
	path, _ := serveExplain(t)
	texts := "您的验证码为4711，请勿泄露。\n您的验证码为4712，请勿泄露。\n您的验证码是张4713，请勿泄露。\n周末全场8折，欢迎进店选购，拒收请回复R\n明天停水\n"
	for account, wants := range map[string][]string{
		"client": {"0 matched", `nearest SMS_1: at character 6 the template has "是", but the text has "字9，字。"`, `nearest SMS_1: code = "字9"`},
		"shop":   {"1 matched", "SMS_2 (fallback)", "nearest SMS_3: "},
	} {
		out, err := runCommand(t, texts, "template", "coverage", "--policy", path, "--account", account, "-")
		if err != nil || strings.Contains(out, "471") || strings.ContainsAny(out, "张为进") {
			t.Errorf("account %s: error = %v, output:\n%swant no error and no message content in the output", account, err, out)
		}
		for _, want := range wants {
			if strings.Count(out, want) != 1 {
				t.Errorf("account %s: output:\n%swant exactly one occurrence of: %s", account, out, want)
			}
		}
	}
}

func TestSendExplainsRefusedText(t *testing.T) {
	_, url := serveExplain(t)
	rejected := func(id string) []pdu.Body { return []pdu.Body{deliverSM(1, "id:"+id+" stat:REJECTD err:031 text:")} }
	const text, explained = "您的验证码为4711，请勿泄露。", "at character 6"
	for name, tt := range map[string]struct {
		smsc                 *fakeSMSC
		url, text, want, err string
	}{
		"refused at submit":                   {&fakeSMSC{status: 0x63}, url, text, explained, "submit: status 0x00000063"},
		"refused in the receipt":              {&fakeSMSC{receipt: rejected}, url, strings.Repeat(text, 5), explained, "not delivered"},
		"node lacks /v1/explain":              {&fakeSMSC{status: 0x63}, url + "/old", text, "no explanation: the node answers 404", "submit: status 0x00000063"},
		"refused although a template matches": {&fakeSMSC{receipt: rejected}, url, "您的验证码是4711，请勿泄露。", "finds template SMS_1", "not delivered"},
	} {
		out, err := startSMSC(t, tt.smsc).send(t, "--http", tt.url, "--text", tt.text)
		if strings.Count(out, tt.want) != 1 || err == nil || !strings.HasPrefix(err.Error(), tt.err) {
			t.Errorf("%s: error = %v, output:\n%swant %q in the error and %q in the output", name, err, out, tt.err, tt.want)
		}
	}
}
