package resubmit

import (
	"slices"
	"testing"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/template"
	"smppbridge/store"
)

func TestDifferentSMSHaveDifferentKeys(t *testing.T) {
	set, err := template.New(nil, []string{"b"})
	if err != nil {
		t.Fatal(err)
	}
	p := &policy.Policy{Accounts: map[string]*policy.Account{"": {TemplateSet: set}, "b": {TemplateSet: set}}}
	keysOf := func(m store.Message) []Key { return Of(nil, p, &store.DueItem{Message: m}).Keys }
	keys := keysOf(store.Message{Text: "a", Params: "a", TemplateCode: "a"})
	for _, m := range []store.Message{
		{Text: "b"}, {Text: "a", Account: "b"}, {Text: "a", Phone: "b"}, {Text: "a", SignName: "b"}, {Params: "a", TemplateCode: "b"},
	} {
		if got := keysOf(m); len(got) == 0 || slices.ContainsFunc(got, func(k Key) bool { return slices.Contains(keys, k) }) {
			t.Errorf("keys of %+v = %v, want only some that are not in %v", m, got, keys)
		}
	}
}
