package policytext

import (
	"strings"
	"testing"

	"smppbridge/configs"
)

func TestPolicyDiffHidesHashes(t *testing.T) {
	const head = "$argon2id$v=19$m=8,t=1,p=1$c2FsdHNhbHQ$"
	withHash := func(hash string) *configs.Policy {
		return &configs.Policy{Accounts: []configs.Account{{PasswordHash: hash}}}
	}
	for text, shown := range map[string]string{
		"h: " + head + "SECRET2":                             "+h: (hidden hash 2)",
		"h: '" + head + "SECRET2' # was " + head + "SECRET0": "'(hidden hash 2)' # was (hidden hash 3)",
		"h: >-\n  " + head + "SECRET2":                       "+  (hidden hash 2)",
		"h: \"" + head + "\\\n  SECRET2\"":                   DiffWithheld,
	} {
		got := Diff("h: "+head+"SECRET1", text, withHash(head+"SECRET1"), withHash(head+"SECRET2"))
		if !strings.Contains(got, shown) || strings.Contains(got, "SECRET") {
			t.Errorf("diff for %q = %q, want it to contain %q and no hash", text, got, shown)
		}
	}
}
