package policychange

import (
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

func TestMergeSettings(t *testing.T) {
	const refused = "refused"
	for _, c := range []struct{ key, was, wanted, now, result string }{
		{"templates", "A", "A, B", "A", "A, B"},
		{"templates", "A", "A, B", "A, C", "A, C, B"},
		{"templates", "A, B", "A", "A, B, C", "A, C"},
		{"templates", "A, B", "A, B, C", "A", "A, C"},
		{"templates", "", "B", "C", "C, B"},
		{"templates", "A, B", "A", "B", refused}, // An empty list would allow all templates.
		{"templates", "A", "", "A, C", refused},
		{"templates", "A", "A, B", "", refused},
		{"bind.from", "10.0.0.1", "10.0.0.1 １０.0.0.2", "10.0.0.3", "10.0.0.3, 10.0.0.2"},
		{"rate", "1", "2", "3", refused},
		{"daily_quota", "1", "1,000", "1000", "1,000"},
	} {
		merged, err := mergeSettings(adminapi.Settings{c.key: c.was}, adminapi.Settings{c.key: c.wanted}, adminapi.Settings{c.key: c.now})
		got := merged[c.key]
		if err != nil {
			got = refused
		}
		if got != c.result {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestUsualSignature(t *testing.T) {
	for _, c := range []struct {
		used, allowed []string
		want          string
	}{
		{nil, []string{"A"}, "A"},
		{[]string{"B", "", "B"}, []string{"A", "B"}, "B"},
		{[]string{"A", "B"}, []string{"A", "B"}, ""},
		{[]string{"C"}, []string{"A", "B"}, ""},
	} {
		p := new(configs.Policy)
		for _, name := range c.used {
			p.Accounts = append(p.Accounts, configs.Account{SignName: name})
		}
		if got := usualSignature(p, c.allowed); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
