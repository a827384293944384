package coverage

import (
	"testing"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/configs"
)

// A text with a former signature is judged like the same text with its replacement.
func TestFormerSignatureCountsAsItsReplacement(t *testing.T) {
	doc := parsePolicy(t)
	doc.FormerSignatures = []configs.FormerSignature{{Name: "掌上青禾", Use: "青禾医院"}, {Name: "青禾药房", Use: "青禾体检"}}
	find := func(wording string) Report {
		r, err := Find(doc, "his", []catalog.Status{cloudAccount("first")}, fill(wording, 20), nil)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	for _, former := range doc.FormerSignatures {
		for _, wording := range []string{"您的验证码是{code}，请勿泄露。", "{name}，您的检验报告已出，请到自助机打印。", visitText} {
			got, want := find("【"+former.Name+"】"+wording), find("【"+former.Use+"】"+wording)
			if describe(got) != describe(want) || len(got.Reworded) > 0 {
				t.Errorf("%s, %s: got %s, reworded %v; want %s", former.Name, wording, describe(got), got.Reworded, describe(want))
			}
		}
	}
}
