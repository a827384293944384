package filing

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/onboard/drafts"
)

const create = "CreateSmsTemplate"

func TestNothingIsFiledWithoutApproval(t *testing.T) {
	r := newRig(t, 4, aliyunsim.FilingConfig{})
	r.edit(func(c *drafts.Content) { c.Draft(4).Agreed = false })
	r.Confirm = func() bool { return false }
	r.wantError(r.run(), "not confirmed")
	r.wantError(r.Signature(t.Context(), nil, aliyun.SignApplication{Name: "青禾书店"}), "not confirmed")
	r.want(0, ",,,")
	r.Confirm = func() bool { // Edit drafts 1 and 2 while the confirmation prompt is open.
		b, err := os.ReadFile(r.path)
		r.must(err)
		b = bytes.Replace(b, []byte("agreed: true"), []byte("agreed: false"), 1)
		r.must(os.WriteFile(r.path, bytes.ReplaceAll(b, []byte("2号"), []byte("9号")), 0o600))
		return true
	}
	r.wantError(r.run(), "1 agreed drafts")
	r.want(1, ",,in_audit,")
}

func TestApplicationHasInventedValuesAndDeclaresPhones(t *testing.T) {
	r := newRig(t, 1, aliyunsim.FilingConfig{})
	r.Company, r.OrganizationCode, r.Website = "青禾", "91X", "https://books.example"
	r.edit(func(c *drafts.Content) {
		d := c.Draft(1)
		d.Text += "电话400-123-4567或${phone}。"
		d.Variables = append(d.Variables, drafts.Variable{Name: "phone", Attribute: "phone_number2", Hotlines: []string{"010-12345678"}})
	})
	r.must(r.run())
	got := fmt.Sprint(r.sim.Applications()[0].Params)
	for text, want := range map[string]bool{"欧阳真": false, "张三您好": true, `"name":"name"`: true, "400_PHONE": true, r.Website: true,
		"TemplateName:预订-图书-领取-": true,
		`"FIXED_PHONE","trafficDrivingContent":"010-12345678","companyName":"青禾","organizationCode":"91X","variableName":"phone"`: true, `"variableName":""`: false} {
		if strings.Contains(got, text) != want {
			t.Errorf("parameters contain %q = %t, want %t: %s", text, !want, want, got)
		}
	}
}

func TestPlaceholdersAreNeverFiled(t *testing.T) {
	for flag, copyHint := range map[string]func(*rig){
		"website": func(r *rig) { r.Website = "https://YOUR-SITE" },
		"company": func(r *rig) { r.Company = "YOUR-COMPANY" },
		"code":    func(r *rig) { r.OrganizationCode = "YOUR-CREDIT-CODE" },
		"proof":   func(r *rig) { r.Proofs = []string{"consent.pdf", "YOUR-PROOF"} },
	} {
		t.Run(flag, func(t *testing.T) {
			r := newRig(t, 1, aliyunsim.FilingConfig{})
			r.edit(func(c *drafts.Content) {
				c.Draft(1).Class = drafts.Promotion
				c.Draft(1).Text += "电话400-123-4567，" + drafts.OptOut
			})
			r.Simulator, r.Company, r.OrganizationCode, r.Website = false, "青禾", "91X", "https://your-site.example"
			copyHint(r)
			r.wantError(r.run(), "YOUR-")
			r.want(0, "")
			r.Simulator = true
			r.must(r.run())
			if got := fmt.Sprint(r.sim.Applications()[0].Params); strings.Contains(got, "YOUR-") {
				t.Errorf("the rehearsal has filed a placeholder: %s", got)
			}
		})
	}
}

func TestInvalidDuplicateAndExistingDraftsAreNotFiled(t *testing.T) {
	r := newRig(t, 5, aliyunsim.FilingConfig{})
	r.edit(func(c *drafts.Content) {
		c.Draft(1).Class, c.Draft(2).Signature, c.Draft(4).Text = drafts.OTP, "青禾书店", c.Draft(3).Text
		c.Draft(5).Text = aliyunsim.DevConfig().Accounts[0].Templates[1].Content
	})
	for range 2 {
		r.wantError(r.run(), "3 agreed drafts")
		r.want(1, ",,in_audit,,approved")
	}
	if calls := r.sim.Counters().Calls[create]; len(calls) != 1 {
		t.Errorf("result codes of CreateSmsTemplate = %v, want only OK", calls)
	}
	if out := r.out.String(); strings.Contains(out, "To agree to drafts") {
		t.Errorf("all drafts are agreed, but the output asks to agree:\n%s", out)
	}
}

func TestQuotaAndIntervalHoldAcrossRuns(t *testing.T) {
	r := newRig(t, 3, aliyunsim.FilingConfig{Spacing: MinInterval})
	for _, r.Quota = range []int{1, 2, 2} {
		r.must(r.run())
	}
	r.want(2, "in_audit,in_audit,")
	// Advance past midnight in UTC+8, when the daily quota resets.
	r.advance(4 * time.Hour)
	r.must(r.run())
	r.want(3, "in_audit,in_audit,in_audit")
	if calls := r.sim.Counters().Calls[create]; len(calls) != 1 {
		t.Errorf("result codes of CreateSmsTemplate = %v, want only OK", calls)
	}
	if out := r.out.String(); strings.Contains(out, "To agree to drafts") {
		t.Errorf("all drafts are agreed, but the output asks to agree:\n%s", out)
	}
}

func TestQuotaErrorPostponesTheRest(t *testing.T) {
	r := newRig(t, 3, aliyunsim.FilingConfig{Quota: 1})
	r.must(r.run())
	r.want(1, "in_audit,,")
	r.Wait = true
	r.must(r.run())
	r.want(3, "in_audit,in_audit,in_audit")
}

func TestLostAnswerFilesNothingTwice(t *testing.T) {
	for _, fault := range []aliyunsim.Fault{{Kind: aliyunsim.FaultDrop}, {Kind: aliyunsim.FaultDrop, Executed: true},
		{Kind: aliyunsim.FaultError500, Executed: true}, {Kind: aliyunsim.FaultTruncated, Executed: true},
		{Kind: aliyunsim.FaultGarbage, Executed: true}, {Kind: aliyunsim.FaultBusiness, Executed: true}} {
		t.Run(fmt.Sprintf("%s, executed %t", fault.Kind, fault.Executed), func(t *testing.T) {
			r := newRig(t, 2, aliyunsim.FilingConfig{ListLag: 50 * time.Minute})
			r.failOnce(create, fault)
			for range 2 {
				r.wantError(r.run(), "1 agreed drafts")
				r.advance(40 * time.Minute)
			}
			r.edit(func(c *drafts.Content) { c.Draft(1).Text += "谢谢。" })
			r.must(r.run())
			r.want(2, "in_audit,in_audit")
		})
	}
}

func TestCrashDuringACallFilesNothingTwice(t *testing.T) {
	r := newRig(t, 2, aliyunsim.FilingConfig{ListLag: time.Minute})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	duringCall := make(chan []byte, 2)
	r.onCall.Store(new(func(action string) {
		if b, _ := os.ReadFile(r.path); action == create {
			duringCall <- b
			cancel()
		}
	}))
	r.wantError(r.withFile(func(f *drafts.File) error { return r.Templates(ctx, f) }), "interrupted")
	r.want(1, "in_audit,")
	r.onCall.Store(nil)
	// Simulate a crash during the API call: restore the drafts file to its content at that
	// moment.
	r.must(os.WriteFile(r.path, <-duringCall, 0o600))
	// This run is expected to fail, because the provider's template list does not show draft 1
	// yet.
	_ = r.run()
	r.want(2, "filing,in_audit")
	r.advance(time.Minute)
	r.must(r.run())
	r.want(2, "in_audit,in_audit")
}

func TestRefusedCalls(t *testing.T) {
	for _, tt := range []struct{ code, states, output string }{
		{"Throttling.User", "in_audit,in_audit", "2 in audit"},
		{"isv.TEMPLATE_OVER_LIMIT", ",in_audit", "shorten"},
		{"template_parameter_count_illegal", ",in_audit", "exactly one variable"},
		{"isp.RAM_PERMISSION_DENY", ",", "dysms:CreateSmsTemplate"},
	} {
		t.Run(tt.code, func(t *testing.T) {
			r := newRig(t, 2, aliyunsim.FilingConfig{})
			r.failOnce(create, aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: tt.code})
			if got := fmt.Sprint(r.run(), &r.out); !strings.Contains(got, tt.output) {
				t.Errorf("output lacks %q: %s", tt.output, got)
			}
			r.want(strings.Count(tt.states, "in_audit"), tt.states)
		})
	}
}

func TestRejectedDraftIsUpdatedOnceAfterANewAgreement(t *testing.T) {
	for _, executed := range []bool{true, false} {
		t.Run(fmt.Sprint("executed ", executed), func(t *testing.T) {
			r := newRig(t, 1, aliyunsim.FilingConfig{RejectWords: []string{"柜台"}})
			r.must(r.run())
			r.must(r.run())
			r.want(1, "rejected")
			old, err := r.api.Catalog(t.Context(), route)
			r.must(err)
			r.edit(func(c *drafts.Content) {
				c.Draft(1).Text, c.Draft(1).Agreed = "${name}您好，您预订的图书已到店。", true
			})
			r.failOnce("UpdateSmsTemplate", aliyunsim.Fault{Kind: aliyunsim.FaultDrop, Executed: executed})
			if err := r.run(); (err == nil) != executed {
				t.Fatalf("error = %v; want nil if the simulator executed the call, and an error otherwise", err)
			}
			r.advance(time.Hour)
			r.must(r.run())
			r.edit(func(c *drafts.Content) { FollowCatalog(c, old, r.now()) })
			r.want(2, "in_audit")
			if list := r.sim.Applications(); list[1].Template != list[0].Template {
				t.Errorf("template code = %s, want %s, the code of the rejected template", list[1].Template, list[0].Template)
			}
		})
	}
}

func TestUnansweredDraftIsFoundByItsOldOrNewName(t *testing.T) {
	t.Parallel()
	const text = "图书已到店。"
	name := drafts.TemplateName(text)
	for _, name := range []string{name, "smpp" + name[strings.LastIndex(name, "-"):]} {
		d := &drafts.Draft{Text: text, Class: drafts.Notice, State: drafts.Filing}
		listed := provider.Catalog{Templates: []provider.CatalogTemplate{{Code: "SMS_1", Name: name, State: provider.AuditPassed}}}
		if FollowCatalog(&drafts.Content{Drafts: []*drafts.Draft{d}}, listed, time.Now()); d.Code != "SMS_1" {
			t.Errorf("the template %s was not found: %+v", name, d)
		}
	}
}

func TestFollowCatalogRecordsAuditResults(t *testing.T) {
	r := newRig(t, 3, aliyunsim.FilingConfig{})
	r.must(r.run())
	for i, status := range []aliyunsim.Status{aliyunsim.StatusPass, aliyunsim.StatusNotPass, aliyunsim.StatusCancel} {
		r.must(r.sim.SetAudit(aliyunsim.Audit{Account: "dev", Template: r.sim.Applications()[i].Template, Status: status}))
	}
	account, err := r.api.Catalog(t.Context(), route)
	r.must(err)
	r.edit(func(c *drafts.Content) { FollowCatalog(c, account, r.now()); c.Draft(3).Agreed = true })
	r.want(3, "approved,rejected,cancelled")
	r.must(r.run())
	r.want(4, "approved,rejected,in_audit")
}

func TestSignatureIsFiledOnceAndAgainAfterARejection(t *testing.T) {
	r := newRig(t, 0, aliyunsim.FilingConfig{ListLag: time.Hour})
	sign := func(qualification string) error {
		return r.withFile(func(f *drafts.File) error {
			return r.Signature(t.Context(), f, aliyun.SignApplication{Name: "青禾书店", Qualification: qualification})
		})
	}
	r.wantError(sign("7"), "--qualification")
	r.failOnce("CreateSmsSign", aliyunsim.Fault{Kind: aliyunsim.FaultDrop})
	r.wantError(sign(""), "no clear answer")
	r.failOnce("CreateSmsSign", aliyunsim.Fault{Kind: aliyunsim.FaultDrop, Executed: true})
	r.must(sign(""))
	r.must(sign(""))
	r.want(1, "")
	r.must(r.sim.SetAudit(aliyunsim.Audit{Account: "dev", Sign: "*", Status: aliyunsim.StatusNotPass}))
	r.must(sign("10001"))
	r.want(2, "")
}

func TestProviderDecidesOnSignaturesOfUpTo18Characters(t *testing.T) {
	r := newRig(t, 0, aliyunsim.FilingConfig{})
	sign := func(length int) error {
		return r.Signature(t.Context(), nil, aliyun.SignApplication{Name: strings.Repeat("禾", length)})
	}
	r.wantError(sign(19), "2 to 18 characters")

	const reason = "签名长度限2至12个字符"
	for _, code := range []string{"isv.SIGN_NAME_ILLEGAL", "isv.SOMETHING_NEW", "SOMETHING_NEW"} {
		r.failOnce("CreateSmsSign", aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: code, Message: reason})
		r.wantError(sign(18), reason)
	}
	r.must(sign(18))
	r.want(1, "")
}

func TestOwnQualificationIsNotOfferedForAThirdParty(t *testing.T) {
	r := newRig(t, 0, aliyunsim.FilingConfig{})
	r.wantError(r.Signature(t.Context(), nil, aliyun.SignApplication{Name: "青禾书店", Authorization: "1"}), "no approved qualification for others")
}

func TestPlanListsHotlinesAndChecksTheSignatureType(t *testing.T) {
	r := newRig(t, 2, aliyunsim.FilingConfig{})
	r.Company, r.OrganizationCode = "青禾", "91X"
	r.edit(func(c *drafts.Content) {
		c.Draft(1).Text, c.Draft(1).Samples = "${name}您好，您预订的图书已到柜台，请付100元，详询12345或96588。", nil
		c.Draft(2).Signature = "验证专用"
	})
	r.wantError(r.run(), "1 agreed drafts were skipped")
	out := r.out.String()
	if strings.Count(out, "declares") != 2 || !strings.Contains(out, "12345 as 1_PHONE") || !strings.Contains(out, "验证专用 is for one-time codes only") {
		t.Errorf("unexpected plan:\n%s", out)
	}
	if !strings.Contains(out, "smppctl signature replace 验证专用 NEW") {
		t.Errorf("the plan does not lead to the replacement of the signature:\n%s", out)
	}
}

func TestPlanWarnsThatASignatureMayBeALabel(t *testing.T) {
	r := newRig(t, 2, aliyunsim.FilingConfig{})
	r.edit(func(c *drafts.Content) {
		c.Draft(1).Signature = "到货"
		c.Draft(2).Signature = "验证专用"
	})
	r.wantError(r.run(), "skipped")
	for part, want := range map[string]bool{"no longer see 【到货】": true, "（到货）": true, "（验证专用）": false} {
		if strings.Contains(r.out.String(), part) != want {
			t.Errorf("the plan has %q: want %v\n%s", part, want, r.out.String())
		}
	}
}

func TestSimulatorCodesAreNotUsedAtAlibabaCloud(t *testing.T) {
	r := newRig(t, 1, aliyunsim.FilingConfig{})
	r.must(r.run())
	r.Simulator, r.Website = false, "https://books.example" // Pretend that the simulator is the real Alibaba Cloud.
	r.wantError(r.run(), "--end-rehearsal")
	r.must(r.withFile(EndRehearsal))
	r.want(1, "")
	r.must(r.run())
	r.wantError(r.withFile(EndRehearsal), "nothing was changed")
}

func TestPlanAdvisesNoDeclarationOfAnIPAddress(t *testing.T) {
	for link, want := range map[string]string{"http://10.8.0.5:8080/oa": "an IP address", "https://oa.example.com/oa": "declare its domain"} {
		t.Run(want, func(t *testing.T) {
			r := newRig(t, 1, aliyunsim.FilingConfig{})
			r.edit(func(c *drafts.Content) {
				c.Draft(1).Text = "${name}您好，您有一份申请等待处理，请登录" + link + "办理。"
				c.Draft(1).Samples = nil
			})
			_ = r.run() // Only the plan matters.
			if out := r.out.String(); strings.Count(out, "carriers may block") != 1 || !strings.Contains(out, want) {
				t.Errorf("%s: the plan lacks %q, or has another warning:\n%s", link, want, out)
			}
		})
	}
}
