package aliyunsim

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// Each template and each SMS signature (sender name) has an approval state. A change of this
// state must affect both SendSms and the list queries. A deleted template must not be listed.
func TestAudit(t *testing.T) {
	s := newServer(t, nil)
	account := s.cfg.Accounts[0].Name
	code, sign := s.cfg.Accounts[0].Templates[0].Code, s.cfg.Accounts[0].Signs[0].Name
	send := func() string {
		return do(t, s, sendSms(withParams(otp("13900000001"), "TemplateCode", code, "SignName", sign)).v3()).Code
	}
	list := func(action string) listAnswer {
		t.Helper()
		var out listAnswer
		a := do(t, s, testRequest{action: action, query: withParams(nil, "PageSize", "50")}.v3())
		if err := json.Unmarshal([]byte(a.body), &out); err != nil {
			t.Fatal(err)
		}
		return out
	}
	if got := send(); got != codeOK {
		t.Fatalf("before any change: SendSms returned %s, want OK", got)
	}
	for _, tt := range []struct{ body, code string }{
		{`{"account":"` + account + `","template":"` + code + `","status":"AUDIT_STATE_CANCEL"}`, "isv.SMS_TEMPLATE_ILLEGAL"},
		{`{"account":"` + account + `","sign":"` + sign + `","status":"AUDIT_STATE_NOT_PASS"}`, "isv.SMS_SIGNATURE_ILLEGAL"},
	} {
		if status := controlRequest(t, s, "PUT /sim/audit", tt.body, nil); status != http.StatusNoContent {
			t.Fatalf("PUT %s: status = %d, want 204", tt.body, status)
		}
		if got := send(); got != tt.code {
			t.Errorf("%s: unexpected SendSms code %s", tt.body, got)
		}
	}
	if got := list("QuerySmsTemplateList").SmsTemplateList[0]; got.TemplateCode != code || got.AuditStatus != StatusCancel {
		t.Errorf("unexpected list entry %+v", got)
	}
	if got := list("QuerySmsSignList").SmsSignList[0]; got.SignName != sign || got.AuditStatus != StatusNotPass || got.Reason.RejectInfo == "" {
		t.Errorf("unexpected list entry %+v", got)
	}
	before := list("QuerySmsTemplateList").TotalCount
	if err := s.SetAudit(Audit{Account: account, Template: code, Status: StatusGone}); err != nil {
		t.Fatal(err)
	}
	if got := list("QuerySmsTemplateList"); got.TotalCount != before-1 || got.SmsTemplateList[0].TemplateCode == code {
		t.Errorf("the deleted template is still listed: %+v", got)
	}
	// Use another phone number, because the first has reached its limit of SMS per minute.
	send = func() string {
		return do(t, s, sendSms(withParams(otp("13900000002"), "TemplateCode", code, "SignName", sign)).v3()).Code
	}
	for _, back := range []Audit{{Account: account, Template: code, Status: StatusPass}, {Account: account, Sign: sign, Status: StatusPass}} {
		if err := s.SetAudit(back); err != nil {
			t.Fatal(err)
		}
	}
	if got := send(); got != codeOK {
		t.Errorf("after approval: SendSms returned %s, want OK", got)
	}
	for _, bad := range []Audit{{Account: account, Template: code, Status: "OK"}, {Account: "x", Template: code, Status: StatusPass},
		{Account: account, Template: "x", Status: StatusPass}, {Account: account, Sign: sign, Template: code, Status: StatusPass}} {
		if s.SetAudit(bad) == nil {
			t.Errorf("SetAudit accepted the invalid value %+v", bad)
		}
	}
}

// An unavailable template or signature is rejected, although the lists show it as approved.
func TestUnavailableEntryStaysListedAsApproved(t *testing.T) {
	for _, tt := range []struct{ kind, list, rejection string }{
		{"template", "QuerySmsTemplateList", "isv.SMS_TEMPLATE_ILLEGAL"},
		{"sign", "QuerySmsSignList", "isv.SIGN_STATE_ILLEGAL"},
	} {
		t.Run(tt.kind, func(t *testing.T) {
			s := newServer(t, nil)
			account := s.cfg.Accounts[0]
			names := map[string]string{"template": account.Templates[0].Code, "sign": account.Signs[0].Name}
			put := func(status Status, rejection string) int {
				body := fmt.Sprintf(`{"account":%q,%q:%q,"status":%q,"reject_with":%q}`, account.Name, tt.kind, names[tt.kind], status, rejection)
				return controlRequest(t, s, "PUT /sim/audit", body, nil)
			}
			send := func() string {
				return do(t, s, sendSms(withParams(otp("13900000001"), "TemplateCode", names["template"], "SignName", names["sign"])).v3()).Code
			}
			if got := put(StatusCancel, tt.rejection); got != http.StatusBadRequest {
				t.Errorf("reject_with without approval: status = %d, want 400", got)
			}

			put(StatusPass, tt.rejection)
			if got := send(); got != tt.rejection {
				t.Errorf("while unavailable: SendSms returned %s, want %s", got, tt.rejection)
			}
			first := do(t, s, testRequest{action: tt.list, query: withParams(nil, "PageSize", "1")}.v3()).body
			if !strings.Contains(first, names[tt.kind]) || !strings.Contains(first, string(StatusPass)) {
				t.Errorf("%s does not show %s as approved: %s", tt.list, names[tt.kind], first)
			}

			put(StatusPass, "")
			if got := send(); got != codeOK {
				t.Errorf("when available again: SendSms returned %s, want OK", got)
			}
		})
	}
}
