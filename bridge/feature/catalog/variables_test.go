package catalog

import (
	"testing"

	"smppbridge/configs"
)

func TestVariablesAreComparedWithThoseOfACall(t *testing.T) {
	plain := configs.Template{Text: "${name}到${place}", Tencent: configs.Counterpart{ID: "7"}}
	renamed, shortened, ordered := plain, plain, plain
	renamed.ApprovedNames = map[string]string{"place": "site"}
	shortened.ApprovedText = "请到${place}"
	ordered.Tencent.Vars = []string{"place"}
	const china, tencent = "", configs.KindTencent
	for _, tt := range []struct {
		kind     string
		template configs.Template
		approved string
		fits     bool
	}{
		{china, plain, "请${name}前往${place}", true},
		{china, plain, "请到${place}", true},
		{china, plain, "${name}到${address}", false},
		{china, renamed, "${name}到${site}", true},
		{china, renamed, "${name}到${place}", false},
		{china, shortened, "${name}到${place}", false},
		{china, plain, "${name}到${place}，谢谢${name}", true},
		{china, plain, "${name}到${place}{1}＄｛room｝", true},
		{tencent, plain, "{2}等{1}", true},
		{tencent, plain, "{1}到{2}，{1}", true},
		{tencent, plain, "{1}到{2}{3}", false},
		{tencent, plain, "请到{1}", false},
		{tencent, shortened, "请到{1}", true},
		{tencent, shortened, "{1}到{2}", true},
		{tencent, ordered, "快到{1}", true},
		{tencent, ordered, "{1}到{2}", false},
	} {
		if m, fits := compareVariables(tt.kind, &tt.template, tt.approved); fits != tt.fits {
			t.Errorf("%q at %q: fits = %v with %+v", tt.approved, tt.kind, fits, m)
		}
	}
}
