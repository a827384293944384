package aliyun_test

import (
	"errors"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
)

func filingClient(t *testing.T) (*aliyun.Client, *aliyunsim.Server) {
	t.Helper()
	sim, err := aliyunsim.New(aliyunsim.DevConfig())
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(sim.Handler())
	t.Cleanup(server.Close)
	keys, _ := aliyun.Static("sim-key", "sim-secret", "")
	c, err := aliyun.New(aliyun.Config{Routes: []aliyun.Route{
		{Name: "r", Endpoint: server.Listener.Addr().String(), Plain: true, Credentials: keys, Workers: 1, Timeout: time.Minute}}})
	if err != nil {
		t.Fatal(err)
	}
	return c, sim
}

func TestFiledTemplateIsSentWhereTheSignatureIsRegistered(t *testing.T) {
	c, sim := filingClient(t)
	_, signErr := c.FileSign(t.Context(), "r", aliyun.SignApplication{Name: "青禾书店", Qualification: "10001"})
	auditErr := sim.SetAudit(aliyunsim.Audit{Account: "dev", Sign: "*", Status: aliyunsim.StatusPass})
	code, _, err := c.FileTemplate(t.Context(), "r", aliyun.TemplateApplication{Name: "n", Class: "notice", Signature: "青禾书店",
		Text: "请于${time}前取书。", Attributes: map[string]string{"time": "time"}, Remark: "取书通知"})
	send := func(phone string) {
		c.Send(t.Context(), provider.Call{Route: "r", Template: code, OutID: phone,
			Recipients: []provider.Recipient{{Phone: phone, SignName: "青禾书店", Params: `{"time":"9点"}`}}})
	}
	// The template is not approved yet, so the API refuses this message.
	send("13900000001")
	if err := errors.Join(signErr, auditErr, err,
		sim.SetAudit(aliyunsim.Audit{Account: "dev", Template: "*", Status: aliyunsim.StatusPass}),
		sim.SetRegistration(aliyunsim.Registration{Account: "dev", Sign: "青禾书店", Carrier: "mobile", Status: aliyunsim.RegisterDone})); err != nil {
		t.Fatal(err)
	}
	send("13900000002")
	send("18900000003")
	if got := sim.Ledger(); len(got) != 2 || got[0].ErrCode != "DELIVERED" || got[1].ErrCode != "PORT_NOT_REGISTERED" {
		t.Errorf("sent messages = %+v, want the results DELIVERED and PORT_NOT_REGISTERED", got)
	}
	sign, err := c.Sign(t.Context(), "r", "青禾书店")
	if r := sign.Registrations; err != nil || sign.State != provider.AuditPassed || len(r) != 3 || *r[0].RegisterStatus != 3 || *r[2].RegisterStatus != -1 {
		t.Errorf("Sign = %+v, %v; want an approved SMS signature (sender name), registered at China Mobile and pending at China Telecom", sign, err)
	}
}

func TestCarrierRefusesOneProductType(t *testing.T) {
	c, sim := filingClient(t)
	refusal := aliyunsim.Registration{Account: "dev", Sign: "速通银行", Carrier: "mobile", ProductType: "notify", Status: aliyunsim.RegisterRefused}
	if err := sim.SetRegistration(refusal); err != nil {
		t.Fatal(err)
	}
	for _, call := range [][2]string{{"SMS_100000001", `{"code":"482913"}`}, {"SMS_100000003", `{"content":"hello"}`}} {
		c.Send(t.Context(), provider.Call{Route: "r", Template: call[0], OutID: call[0],
			Recipients: []provider.Recipient{{Phone: "13900000001", SignName: refusal.Sign, Params: call[1]}}})
	}
	if got := sim.Ledger(); len(got) != 2 || got[0].ErrCode != "DELIVERED" || got[1].ErrCode != "PORT_NOT_REGISTERED" {
		t.Errorf("sent messages = %+v, want a delivered code and a blocked notice", got)
	}
	if sign, err := c.Sign(t.Context(), "r", refusal.Sign); err != nil || len(sign.Registrations) != 9 {
		t.Errorf("Sign = %+v, %v; want a row for each carrier and type", sign, err)
	}
	list, err := c.Registrations(t.Context(), "r", refusal.Sign)
	if err != nil || len(list) != 3 {
		t.Fatalf("Registrations = %+v, %v; want one for each carrier", list, err)
	}
	for _, r := range list {
		if r.State.Failed() != (r.Carrier == refusal.Carrier) {
			t.Errorf("state at %s = %s", r.Carrier, r.State)
		}
	}
}

func TestFiledTemplateIsCheckedBeforeTheAudit(t *testing.T) {
	c, _ := filingClient(t)
	const invalid = "isv.INVALID_PARAMETERS"
	for _, tt := range []struct{ class, text, code, want string }{
		{"notice", strings.Repeat("长", 501), "", "isv.TEMPLATE_OVER_LIMIT"},
		{"notice", "【书店】请取书", "", invalid},
		{"notice", "请致电13900000000", "", invalid},
		{"notice", "请取${book}", "", invalid},
		{"notice", "请取书，拒收请回复R", "", invalid},
		{"promotion", "会员八折", "", invalid},
		{"otp", "验证码已发送", "", "template_parameter_count_illegal"},
		{"notice", "请取书", "SMS_100000002", "isv.ERROR_TEMPLATE_NOT_MODIFY"},
	} {
		_, _, err := c.FileTemplate(t.Context(), "r", aliyun.TemplateApplication{Code: tt.code, Name: "n", Class: tt.class, Text: tt.text, Signature: "速通银行", Remark: "通知"})
		if e, ok := errors.AsType[*aliyun.FilingError](err); !ok || e.Code != tt.want || e.Uncertain {
			t.Errorf("%s %q: error = %v, want the refusal %s", tt.class, tt.text, err, tt.want)
		}
	}
}
