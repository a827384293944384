package resubmit

import (
	"slices"
	"testing"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/template"
	"smppbridge/store"
)

func TestDifferentSMSHaveDifferentKeys(t *testing.T) {
	p := &policy.Policy{Accounts: map[string]*policy.Account{"": {TemplateSet: new(template.Set)}, "b": {TemplateSet: new(template.Set)}}}
	keysOf := func(m store.Message) []Key { return Of(nil, p, &store.DueItem{Message: m}).Keys }
	keys := keysOf(store.Message{Text: "a", Params: "a", TemplateCode: "a"})
	for _, m := range []store.Message{
		{Text: "b"}, {Text: "a", Account: "b"}, {Text: "a", Phone: "b"}, {Text: "a", SignName: "b"}, {Params: "a", TemplateCode: "b"},
	} {
		if got := keysOf(m); len(got) != 1 || slices.Contains(keys, got[0]) {
			t.Errorf("keys of %+v = %v, want one that is not in %v", m, got, keys)
		}
	}
}
