package policy

import (
	"testing"

	"smppbridge/store"
)

func TestQueuedMessageWithAFormerTemplate(t *testing.T) {
	p := compileFormer(t)
	for account, wantSent := range map[string]bool{"shop": true, "lenient": true, "alarms": false} {
		m := store.Message{Account: account, SignName: "别家", TemplateCode: "SMS_0", Params: `{"name":"书"}`}
		if got := p.ClassOf(m).OnUncertain; got != "resend" {
			t.Errorf("on_uncertain = %s, want resend", got)
		}
		_, _, err := p.TemplateAndRoutes(&m)
		if sent := err == nil && m.TemplateCode == "SMS_1"; sent != wantSent {
			t.Errorf("%s: template %s, %v; want it sent: %t", account, m.TemplateCode, err, wantSent)
		}
	}
}

func TestPauseOfACurrentOrFormerCode(t *testing.T) {
	p := compileFormer(t)
	for _, tt := range []struct{ former, current, want string }{
		{"", "", ""},
		{PauseHold, "", "SMS_0"},
		{"", PauseHold, "SMS_1"},
		{PauseRefuse, PauseHold, "SMS_0"},
		{PauseHold, PauseRefuse, "SMS_1"},
	} {
		pauses := Pauses{modes: map[string]string{"template/SMS_0": tt.former, "template/SMS_1": tt.current}}
		if got := pauses.PausedCode(p.Templates["SMS_1"]); got != tt.want {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}

func TestNamesOfASuccessorsCaller(t *testing.T) {
	const (
		doc = `
signatures: [测试]
templates: [{code: SMS_2, class: notice, text: "已到${place}，取件码${pick}。", approved_names: NAMES}]
former_templates: [{code: SMS_1, use: SMS_2}]
routes: [{name: main, endpoint: "127.0.0.1:1"}]
accounts: [{system_id: shop, password_hash: "HASH", sign_name: 测试, vendor_tlvs: true}]
`
		other, swapped, shifted = "{place: site, pick: num}", "{place: pick, pick: place}", "{place: pick, pick: num}"
		own                     = `{"place":"东门","pick":"K1"}`
	)
	for _, tt := range []struct{ names, code, params, want string }{
		{other, "SMS_2", own, own},
		{other, "SMS_2", `{"site":"东门","num":"K1"}`, own},
		{other, "SMS_2", `{"site":"东门","place":"西门","num":"K1"}`, ""},
		{other, "SMS_1", `{"site":"东门","num":"K1"}`, ""},
		{shifted, "SMS_2", own, own},
		{shifted, "SMS_2", `{"pick":"东门","num":"K1"}`, own},
		{swapped, "SMS_1", own, own},
		{swapped, "SMS_2", own, ""},
		{swapped, "SMS_2", `{"place":"7","pick":"7"}`, `{"place":"7","pick":"7"}`},
	} {
		a := compile1(t, replaceOne(t, doc, "NAMES", tt.names), "shop")
		submit := submitSM("")
		submit.TLVs = submit.TLVs.With(tagTemplateCode, tt.code).With(tagTemplateParam, tt.params)
		if m, err := a.NewMessage(submit, fieldNow); (err == nil) != (tt.want != "") || err == nil && m.Params != tt.want {
			t.Errorf("%+v: by TLVs: %v", tt, err)
		}
		var m store.Message
		if err := a.fillDraft(&m, &Draft{TemplateCode: tt.code, Params: tt.params}, destination{}, fieldNow); m.Params != tt.want {
			t.Errorf("%+v: as a draft: %s, %v", tt, m.Params, err)
		}
		if err := a.fillDraft(&m, &Draft{TemplateCode: tt.code, Params: own, Original: &store.Message{}}, destination{}, fieldNow); m.Params != own {
			t.Errorf("%+v: as a resend: %s, %v", tt, m.Params, err)
		}
	}
}

// A queued message has the digest of the oldest code, however often its template was replaced since.
func TestDigestSurvivesSeveralReplacements(t *testing.T) {
	const original = `
signatures: [测试]
templates: [{code: SMS_1, class: notice, text: "${name}已发货。"}]
routes: [{name: main, endpoint: "127.0.0.1:1"}]
accounts: [{system_id: shop, password_hash: "HASH", sign_name: 测试, dedupe: 1h}]
`
	digestWith := func(code, former string) [16]byte {
		t.Helper()
		doc := replaceOne(t, original, "SMS_1", code) + "former_templates: [" + former + "]"
		m, err := compile1(t, doc, "shop").NewMessage(submitSM("书已发货。"), fieldNow)
		if err != nil {
			t.Fatal(err)
		}
		return m.Digest
	}
	want := digestWith("SMS_1", "")
	if digestWith("SMS_2", "{code: SMS_1, use: SMS_2}") != want {
		t.Error("the first replacement changed the digest")
	}
	if digestWith("SMS_3", "{code: SMS_1, use: SMS_3}, {code: SMS_2, use: SMS_3}") != want {
		t.Error("the second replacement changed the digest")
	}
	if digestWith("SMS_3", "") == want {
		t.Error("an unrelated template has the same digest")
	}
}
