package catalog

import (
	"fmt"
	"testing"

	"smppbridge/bridge/provider"
	"smppbridge/configs"
)

func TestSignaturesAreJudgedByDestination(t *testing.T) {
	t.Parallel()
	k := KnownCatalog{Heeds: true, Catalog: provider.Catalog{Kind: configs.KindTencent, Signatures: []provider.CatalogSignature{
		{Name: "甲乙", State: provider.AuditRejected}, {Name: "甲乙", State: provider.AuditPassed, Abroad: true},
		{Name: "丙丁", State: provider.AuditPassed},
	}}}
	const home = "signatures: [甲乙, 丙丁]\ntemplates:\n- {code: SMS_1, class: notice, text: a, tencent: {id: '1'}}\n"
	for text, want := range map[string]string{
		home: "map[甲乙:rejected] map[SMS_1:map[甲乙:rejected]]",
		home + "- {code: SMS_2, class: international, text: b, tencent: {id: '2'}}": "map[] map[SMS_1:map[甲乙:rejected] SMS_2:map[丙丁:absent]]",
	} {
		doc, err := configs.ParseStoredPolicy("policy", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if m := k.missing(doc); fmt.Sprint(m.Signatures, m.SignaturesOf) != want {
			t.Errorf("policy %q: missing %v and %v, want %s", text, m.Signatures, m.SignaturesOf, want)
		}
	}
}
