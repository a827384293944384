package infer

import (
	"strings"
	"testing"

	"smppbridge/cmd/internal/onboard/check"
)

func TestISOTimestampsDoNotGetTheAttributeTime(t *testing.T) {
	for form, want := range map[string]string{
		"2026-06-1#T1#:0#:0#.#########": "others",
		"2026-06-1#T1#:0#:0#":           "others",
		"2026-06-1#T1#:0#":              "others",
		"2026-06-1#T1#:0#:0#Z":          "others",
		"2026-06-1#T1#:0#:0#.###Z":      "others",
		"2026-06-1#T1#:0#:0#+08:00":     "others",
		"2026-06-11T1#:0#:0#":           "others",
		"2026-06-1#< | | |T>1#:0#:0#":   "others",
		"2026061#T1#0#0#Z":              "other_number2",
		"2026-06-1# 1#:0#:0#":           "time",
		"2026-06-1#":                    "time",
		"6月1#日1#:0#":                    "time",
	} {
		text := "金库门禁于" + form + "被打开，请立即核实。"
		d := onlyDraft(t, text)
		if len(d.Variables) != 1 || d.Variables[0].Attribute != want {
			t.Fatalf("%s: variables %+v, want one with the attribute %s", form, d.Variables, want)
		}
		if v := d.Variables[0]; want == "others" && (v.Name != "time" || !strings.HasPrefix(v.Example, "2026-03-04")) {
			t.Errorf("%s: variable %+v, want the name and the example of a time", form, v)
		}
		next := strings.NewReplacer("#", "0", "< | | |T>", "T").Replace(text)
		if len(check.Matching(d, []string{next})) != 1 || len(check.Draft(d)) > 0 {
			t.Errorf("%s: draft %q with findings %v; want it to take %q, without findings", form, d.Text, check.Draft(d), next)
		}
	}
}
