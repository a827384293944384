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
