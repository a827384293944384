package configs

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestSharedDestCodeIsWarnedOf(t *testing.T) {
	const head = `
signatures: [A, B]
routes: [{name: alibaba}, {name: centre, kind: smpp, endpoint: "127.0.0.1:1", credentials: centre}]
templates:
  - {code: SMS_1, class: notice, text: "a${n}"}
  - {code: SMS_2, class: promotion, text: "b${n}"}
accounts:
`
	const (
		hash  = `password_hash: "$argon2id$v=19$m=8,t=1,p=1$c2FsdHNhbHRzYWx0c2FsdA$aGFzaGhhc2hoYXNoaGFzaGhhc2hoYXNoaGFzaGhhc2g"`
		lists = `incoming: {dest_codes: ["7310482"]}, `
	)
	for _, c := range []struct {
		name, desk, market string
		warns              bool
	}{
		{"one sign_name", lists + "sign_name: A", "sign_name: A", true},
		{"a prefix", `incoming: {dest_codes: ["731*"]}, sign_name: A`, "sign_name: A", true},
		{"signatures only in the texts", lists, "", true},
		{"the desk has no sign_name", lists, "sign_name: B", true},
		{"a further signature", lists + "sign_name: A", "sign_name: B, signatures: [B, A]", true},
		{"a promotional template", lists + "sign_name: A", "sign_name: A, templates: [SMS_2]", true},
		{"a promotional fallback", lists + "sign_name: A", "sign_name: A, templates: [SMS_1], fallback_template: SMS_2", true},
		{"opt-outs stop notices", lists + "sign_name: A", "sign_name: A, templates: [SMS_1], opt_out: {classes: [notice]}", true},

		{"no dest_codes", "sign_name: A", "sign_name: A", false},
		{"another sign_name", lists + "sign_name: A", "sign_name: B", false},
		{"other signatures", lists + "signatures: [A]", "signatures: [B]", false},
		{"its own dest_codes", lists + "sign_name: A", `sign_name: A, incoming: {dest_codes: ["1"]}`, false},
		{"only notices", lists + "sign_name: A", "sign_name: A, templates: [SMS_1]", false},
		{"no opt-outs", lists + "sign_name: A", "sign_name: A, opt_out: {enabled: false}", false},
		{"a dry run", lists + "sign_name: A", "sign_name: A, dry_run: true", false},
		{"the desk uses another provider", lists + "sign_name: A, routes: [centre]", "sign_name: A", false},
		{"marketing uses another provider", lists + "sign_name: A", "sign_name: A, routes: [centre]", false},
	} {
		accounts := fmt.Sprintf("  - {system_id: market, %s, %s}\n  - {system_id: desk, %[1]s, %[3]s}\n", hash, c.market, c.desk)
		p, err := ParsePolicy("p", []byte(head+accounts))
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		var got, want []string
		for _, w := range texts(p.WarningErrors()) {
			if start, _, found := strings.Cut(w, ", which may send promotions"); found {
				got = append(got, start)
			}
		}
		if c.warns {
			want = []string{"accounts[1].incoming.dest_codes: opt-outs to these numbers do not stop the account market"}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: warnings = %q, want %q", c.name, got, want)
		}
	}
}
