package policychange

import (
	"testing"

	"smppbridge/configs"
)

func TestReorderedVariablesNeedTencentVars(t *testing.T) {
	const first, swapped = "${name} in ${room}", "${room} for ${name}"
	for _, c := range []struct {
		name string
		edit func(was, is *configs.Template)
		want bool
	}{
		{"swapped", func(_, _ *configs.Template) {}, true},
		{"a new variable first", func(_, is *configs.Template) { is.Text = "${day} " + first }, true},
		{"reworded", func(_, is *configs.Template) { is.Text = "${name} at ${room}" }, false},
		{"renamed", func(_, is *configs.Template) { is.Text = "${who} in ${room}" }, false},
		{"new template", func(_, is *configs.Template) { is.Code = "SMS_2" }, false},
		{"no counterpart", func(was, is *configs.Template) { was.Tencent.ID, is.Tencent.ID = "", "" }, false},
		{"another counterpart", func(_, is *configs.Template) { is.Tencent.ID = "2" }, false},
		{"listed variables", func(was, is *configs.Template) {
			was.Tencent.Vars = []string{"name", "room"}
			is.Tencent.Vars = was.Tencent.Vars
		}, false},
		{"the approved order stays", func(_, is *configs.Template) { is.ApprovedText = first }, false},
	} {
		was := configs.Template{Code: "SMS_1", Text: first}
		was.Tencent.ID = "1"
		is := was
		is.Text = swapped
		c.edit(&was, &is)
		got := checkTencentOrder(&configs.Policy{Templates: []configs.Template{was}}, &configs.Policy{Templates: []configs.Template{is}})
		if (got != nil) != c.want {
			t.Errorf("%s: refusal = %v, want one: %t", c.name, got, c.want)
		}
	}
}
