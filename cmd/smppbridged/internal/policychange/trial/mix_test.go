package trial

import (
	"strings"
	"testing"

	"smppbridge/configs"
)

const hash = `password_hash: "$argon2id$v=19$m=19456,t=2,p=1$c2FsdHNhbHRzYWx0c2FsdA$c2FsdHNhbHRzYWx0c2FsdHNhbHRzYWx0c2FsdHNhbHQ"`

const current = `signatures: [速通银行]

accounts:
  - {system_id: shop, rate: 200, ` + hash + `, incoming: {dest_codes: ["11"]}}
  - {system_id: bank, rate: 100, ` + hash + `, incoming: {dest_codes: ["22"]}}
templates: [{code: SMS_1, class: otp, text: "您的验证码是${code}"}]
routes: [{name: sim,   endpoint: "127.0.0.1:1"}] # a comment
`

func edited(pairs ...string) []byte { return []byte(strings.NewReplacer(pairs...).Replace(current)) }

func TestMixKeepsTheLayout(t *testing.T) {
	for account, want := range map[string][]byte{"shop": edited("200", "300"), "bank": edited("100", "150")} {
		got, err := Mix(edited(), edited("200", "300", "100", "150"), account)
		if err != nil || string(got) != string(want) {
			t.Errorf("Mix for %s = %s, %v; want %s", account, got, err, want)
		}
	}
}

func TestMixAcceptsOtherLayouts(t *testing.T) {
	for name, layout := range map[string][]string{
		"indentation": {"  - ", "- "},
		"CRLF":        {"\n", "\r\n"},
		"CR":          {"\n", "\r"},
		"one line":    {":\n  - ", ": [", "\n  - ", ", ", "\ntemplates", "]\ntemplates"},
	} {
		for _, old := range [][]byte{edited(), edited(layout...)} {
			mixed, err := Mix(old, edited(append(layout, "200", "300", "100", "150")...), "bank")
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			if p, err := configs.ParsePolicy(name, mixed); err != nil || p.Accounts[0].Rate != 200 || p.Accounts[1].Rate != 150 {
				t.Errorf("%s: mixed document = %s, error = %v; want the rates 200 and 150", name, mixed, err)
			}
		}
	}
}

func TestMixRefuses(t *testing.T) {
	for _, tc := range []struct {
		account, want string
		next          []byte
	}{
		{"shop", `changes "templates"`, edited("200", "300", "SMS_1", "SMS_2")},
		{"shop", "lacks bank", edited("200", "300", "bank", "mall")},
		{"shop", "test nothing", edited("100", "150")},
		{"shop", "dest_codes", edited(`"11"`, `"22"`, `"22"`, `"11"`)},
		{"mall", "no account", edited("200", "300")},
		{"mall", "is new", edited("accounts:", "accounts:\n  - {system_id: mall, "+hash+"}")},
	} {
		if _, err := Mix(edited(), tc.next, tc.account); err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("error = %v, want %q", err, tc.want)
		}
	}
}
