package configs

import (
	"fmt"
	"strings"
	"testing"
)

func TestPercentCostAndApprovedTextAreChecked(t *testing.T) {
	const policy = `
signatures: [测试]
templates: [{code: SMS_1, class: notice, text: "a${x}", approved_text: %q}]
routes: [{name: a, %s}, {name: b, %s}]
accounts: [{system_id: shop, password_hash: "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"}]
`
	for _, tt := range []struct{ approved, a, b, want string }{
		{"b${x}", "percent: 0", "cost: 0.06", "<nil>"},
		{"b", "percent: 60", "percent: 60, only_named: true", "<nil>"},
		{"", "percent: 60", "percent: 60", "add up to 120"},
		{"", "percent: 60", "percent: 30", "add up to 90"},
		{"", "percent: 101", "", "routes[0].percent"},
		{"", "cost: -1", "", "routes[0].cost"},
		{"b${y}", "", "", "${y} gets no value"},
	} {
		if _, err := ParsePolicy("policy", fmt.Appendf(nil, policy, tt.approved, tt.a, tt.b)); !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("case %+v: unexpected result of ParsePolicy: %v", tt, err)
		}
	}
}
