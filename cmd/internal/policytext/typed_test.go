package policytext

import "testing"

func TestParsePrice(t *testing.T) {
	const refused = -1
	for text, want := range map[string]float64{
		"0.045": 0.045, " ¥ .05": 0.05, "０。０４５元/条": 0.045, "": 0,
		"0,045": refused, "-1": refused, "1e3": refused, "NaN": refused, "4.5分": refused,
	} {
		got, ok := ParsePrice(text)
		if !ok {
			got = refused
		}
		if got != want {
			t.Errorf("ParsePrice(%q) = %v, want %v", text, got, want)
		}
	}
}

func TestRemoveEntry(t *testing.T) {
	for doc, want := range map[string]string{
		"accounts:\n  - system_id: a\n    bind:\n      from: [x]\n  - system_id: b\n": "accounts:\n  - system_id: b\n",
		"accounts:\n- system_id: b\n- system_id: a\n  rate: 1 # low\nroutes: []\n":    "accounts:\n- system_id: b\n# low\nroutes: []\n",
		"accounts: [{system_id: a}, {system_id: b}]\n":                                "accounts: [{system_id: b}]\n",
		"accounts:\n  - system_id: a\n    rate: 1\nroutes: []\n":                      "accounts:\nroutes: []\n",
	} {
		if got, err := RemoveEntry(doc, Path{"accounts"}, "a"); got != want || err != nil {
			t.Errorf("RemoveEntry(%q) = %q, %v; want %q", doc, got, err, want)
		}
	}
}
