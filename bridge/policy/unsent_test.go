package policy

import (
	"fmt"
	"testing"

	"smppbridge/configs"
	"smppbridge/store"
)

// policyWith returns a policy that has the given template, and more top-level settings.
func policyWith(t *testing.T, code, text, more string) *configs.Policy {
	t.Helper()
	doc, err := configs.ParsePolicy("test", fmt.Appendf(nil, `
signatures: [测试]
templates:
  - {code: %s, class: notice, text: %q}
  - {code: SMS_8, class: otp, text: "code ${code}"}
  - {code: SMS_9, class: notice, text: "alert ${text}"}
routes: [{name: main, endpoint: "127.0.0.1:1"}, {name: spare, kind: smpp, endpoint: "127.0.0.1:2", credentials: centre}]
accounts:
  - {system_id: a, password_hash: %[3]q, sign_name: 测试, fallback_template: SMS_9}
  - {system_id: second, password_hash: %[3]q, sign_name: 测试, second_way: 20s}
%s`, code, text, unusedHash, more))
	if err != nil {
		t.Fatal(err)
	}
	return doc
}

// unusedHash has the form of a password hash.
const unusedHash = "$argon2id$v=19$m=8,t=1,p=1$c2FsdHNhbHRzYWx0c2FsdA$aGFzaGhhc2hoYXNoaGFzaGhhc2hoYXNoaGFzaGhhc2g"

func TestOutdatesValues(t *testing.T) {
	const text, replaced = "pay ${sum} to ${who}", "former_templates: [{code: SMS_1, use: SMS_2}]"
	with := func(text string) *configs.Policy { return policyWith(t, "SMS_1", text, "") }
	successor := func(text string) *configs.Policy { return policyWith(t, "SMS_2", text, replaced) }
	short := store.Message{Account: "a", TemplateCode: "SMS_1", Params: `{"sum":"58","who":"\",\"payee\":\"Li"}`}
	other := store.Message{Account: "a", TemplateCode: "SMS_9", Params: `{"text":"disk"}`}
	long := store.Message{Account: "a", Text: "pay 58 to Li", Parts: []store.Number{1, 2}}
	part := store.Message{Account: "a", Text: "pay 58 to Li", Segment: store.Segment{Total: 2, Seq: 1}}
	for _, c := range []struct {
		name      string
		old, next *configs.Policy
		m         store.Message
		want      string
	}{
		{"renamed", with(text), with("pay ${sum} to ${payee}"), short, "SMS_1"},
		{"swapped", with(text), with("pay ${who} to ${sum}"), short, "SMS_1"},
		{"added variable", with(text), with("pay ${sum} to ${who} by ${date}"), short, "SMS_1"},
		{"removed variable", with(text), with("pay ${sum}"), short, "SMS_1"},
		{"other words", with(text), with("please pay ${sum} to ${who}"), short, ""},
		{"rollback", with("pay ${sum}"), with(text), short, ""},
		{"other template", with(text), with("pay ${sum}"), other, ""},
		{"replacement", with(text), successor(text), short, ""},
		{"edited successor", successor(text), successor("pay ${who} to ${sum}"), short, "SMS_2"},
		{"rollback past an edited successor", successor(text), with("pay ${who} to ${sum}"), short, "SMS_1"},
		{"template that returns", policyWith(t, "SMS_3", text, ""), with("pay ${who} to ${sum}"), short, "SMS_1"},
		{"long, swapped", with(text), with("pay ${who} to ${sum}"), long, "SMS_1"},
		{"long, edited successor", successor(text), successor("pay ${who} to ${sum}"), long, "SMS_2"},
		{"long, renamed", with(text), with("pay ${sum} to ${payee}"), long, ""},
		{"long, goes to the fallback", with("pay ${text} to ${who}"), with("send ${who}"), long, ""},
		{"incomplete", with(text), with("pay ${who} to ${sum}"), part, ""},
	} {
		var got string
		if outdates := OutdatesValues(c.old, c.next); outdates != nil {
			got = outdates(&c.m)
		}
		if got != c.want {
			t.Errorf("%s: outdated template = %q, want %q", c.name, got, c.want)
		}
	}
}

func TestMayBeSent(t *testing.T) {
	mayBeSent := MayBeSent(policyWith(t, "SMS_1", "pay ${sum}", ""))
	notice := store.Message{Account: "a", TemplateCode: "SMS_1"}
	code := store.Message{Account: "a", TemplateCode: "SMS_8"}
	codeWithSecondWay := store.Message{Account: "second", TemplateCode: "SMS_8"}
	for _, c := range []struct {
		name   string
		m      store.Message
		status store.Status
		want   bool
	}{
		{"waiting", code, store.Status{State: store.StateAccepted}, true},
		{"in a call", code, store.Status{State: store.StateSending}, true},
		{"cancelled in a call", notice, store.Status{State: store.StateSending, NoSecond: true}, false},
		{"uncertain notice", notice, store.Status{State: store.StateUncertain}, true},
		{"cancelled uncertain notice", notice, store.Status{State: store.StateUncertain, NoSecond: true}, false},
		{"uncertain code", code, store.Status{State: store.StateUncertain}, false},
		{"second SMS to come", codeWithSecondWay, store.Status{State: store.StateUncertain}, true},
		{"second SMS made", codeWithSecondWay, store.Status{State: store.StateUncertain, Partner: 2}, false},
		{"second SMS cancelled", codeWithSecondWay, store.Status{State: store.StateUncertain, NoSecond: true}, false},
		{"retry after a late cancel", codeWithSecondWay, store.Status{State: store.StateRetry, NoSecond: true}, true},
	} {
		if got := mayBeSent(&store.DueItem{Message: c.m, Status: c.status}); got != c.want {
			t.Errorf("%s: may be sent = %t, want %t", c.name, got, c.want)
		}
	}
}
