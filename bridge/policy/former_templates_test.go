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
