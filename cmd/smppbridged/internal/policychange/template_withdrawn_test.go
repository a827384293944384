package policychange

import (
	"testing"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/bridge/provider"
	"smppbridge/configs"
)

func TestOtherVariablesAreNoWithdrawal(t *testing.T) {
	doc := &configs.Policy{
		Templates: []configs.Template{{Code: "SMS_1", Tencent: configs.Counterpart{ID: "1"}}},
		Routes:    []configs.Route{{Kind: configs.KindTencent, Account: "second"}},
	}
	for state, want := range map[provider.AuditState]int{provider.AuditAbsent: 1, provider.AuditNeedsVars: 0} {
		var account catalog.Status
		account.Account = "second"
		account.Kind = configs.KindTencent
		account.Lacking.Templates = map[string]provider.AuditState{"SMS_1": state}
		if got := WithdrawnTemplates(doc, []catalog.Status{account}); len(got) != want {
			t.Errorf("withdrawn = %v, want %d in the state %s", got, want, state)
		}
	}
}
