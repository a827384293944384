package policy

import (
	"errors"
	"strings"
	"testing"

	"smppbridge/configs"
	"smppbridge/store"
)

const transferEntry = `text: "${payer}付给${payee}", tencent: {id: 7}`

// transferPolicy has one template, with the given settings.
func transferPolicy(t testing.TB, template, account string) *configs.Policy {
	t.Helper()
	doc, err := configs.ParsePolicy("test", []byte(strings.NewReplacer("HASH", testHash, "TEMPLATE", template, "ACCOUNT", account).Replace(`
signatures: [测试]
templates: [{code: SMS_1, class: notice, TEMPLATE}]
routes: [{name: main, endpoint: "127.0.0.1:1"}]
accounts: [{system_id: bank, password_hash: "HASH", sign_name: 测试, ACCOUNT}]
`)))
	if err != nil {
		t.Fatal(err)
	}
	return doc
}

// loadVersion does what a node does with a new policy. It returns that, and a message that it accepts.
func loadVersion(t testing.TB, h *History, version uint64, doc *configs.Policy) (*Policy, store.Message) {
	t.Helper()
	p, err := h.compile(version, doc)
	if err != nil {
		t.Fatal(err)
	}
	h.add(version, doc)
	return p, store.Message{Account: "bank", PolicyVersion: version, Phone: "13800138000", SignName: "测试",
		TemplateCode: "SMS_1", Params: `{"payer":"甲","payee":"乙"}`}
}

func TestRuleForEdits(t *testing.T) {
	for entry, wantStopped := range map[string]bool{
		`text: "${payee}付给${payer}", tencent: {id: 7}`:                                     true,
		`text: "${payer}付给${who}", tencent: {id: 7}`:                                       true,
		`text: "${payer}付给${payee}共${sum}", tencent: {id: 7}`:                              true,
		`text: "${payer}欠${payee}", tencent: {id: 8}`:                                      true,
		`text: "${payer}付${payee}", approved_text: "${payee}收到${payer}", tencent: {id: 7}`: true,
		`text: "${payer}，付给${payee}。", tencent: {id: 7}`:                                   false,
		`text: "${payer}，付给${payee}。"`:                                                     false,
		`text: "${payer}付给${payee}", tencent: {id: 8}`:                                     false,
		transferEntry + `, vars: {payer: {max: 9}}`:                                        false,
	} {
		h := NewHistory(nil)
		_, waiting := loadVersion(t, h, 1, transferPolicy(t, transferEntry, ""))
		edited, _ := loadVersion(t, h, 2, transferPolicy(t, entry, ""))
		_, _, err := edited.TemplateAndRoutes(&waiting)
		if errors.Is(err, errEdited) != wantStopped || err != nil && !wantStopped {
			t.Errorf("%s: error = %v, want the message stopped: %t", entry, err, wantStopped)
		}
	}
}

// The History has no store, so it could not read the message's version.
func TestChangeOfAnAccountReadsNoEarlierVersion(t *testing.T) {
	for _, mode := range []string{"", "dry_run: true, "} {
		old := transferPolicy(t, transferEntry, mode+"rate: 1")
		_, waiting := loadVersion(t, NewHistory(nil), 1, old)
		endOf, err := NewHistory(nil).EndOfMessage(old, transferPolicy(t, transferEntry, mode+"rate: 2"))
		if err != nil {
			t.Fatal(err)
		}
		if end := endOf(&waiting); end != nil {
			t.Errorf("with %q: the message ends as %+v", mode, end)
		}
	}
}

func TestJudgingAMessageAllocatesNothing(t *testing.T) {
	h := NewHistory(nil)
	_, earlier := loadVersion(t, h, 1000, transferPolicy(t, transferEntry, ""))
	p, current := loadVersion(t, h, 1001, transferPolicy(t, transferEntry, "rate: 2"))
	for name, m := range map[string]*store.Message{"an earlier": &earlier, "the current": &current} {
		allocs := testing.AllocsPerRun(100, func() {
			if _, _, err := p.TemplateAndRoutes(m); err != nil {
				t.Fatal(err)
			}
		})
		if allocs != 0 {
			t.Errorf("a message of %s version needs %v allocations, want 0", name, allocs)
		}
	}
}

func BenchmarkTemplateAndRoutes(b *testing.B) {
	p, m := loadVersion(b, NewHistory(nil), 1000, transferPolicy(b, transferEntry, ""))
	b.ReportAllocs()
	for b.Loop() {
		if _, _, err := p.TemplateAndRoutes(&m); err != nil {
			b.Fatal(err)
		}
	}
}
