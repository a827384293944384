package check

import (
	"cmp"
	"strings"

	"smppbridge/cmd/internal/onboard/drafts"
)

const maxRemark = 500 // maximum length of a template's description, in characters

// Example returns d.Text with an invented value in place of each variable. The values satisfy the
// variables' rules if possible, but some may make no sense.
func Example(d *drafts.Draft) string {
	text := d.Text
	for _, v := range d.UsedVariables() {
		value, _ := exampleOf(d.Class, v)
		text = strings.Replace(text, "${"+v.Name+"}", value, 1)
	}
	return text
}

// ForAuditor is like Example, but uses only plausible values. The other variables stay in the text
// for a person to fill in, and open has their names.
func ForAuditor(d *drafts.Draft) (text string, open []string) {
	text = d.Text
	for _, v := range d.UsedVariables() {
		if value, plausible := exampleOf(d.Class, v); plausible {
			text = strings.Replace(text, "${"+v.Name+"}", value, 1)
		} else {
			open = append(open, v.Name)
		}
	}
	return text, open
}

// Remark returns the note for Alibaba Cloud's auditor: an example, unless it is "", and the draft's
// purpose.
func Remark(d *drafts.Draft, example string) string {
	purposes := map[string]string{
		drafts.OTP: "用户本人操作时验证其身份。", drafts.Notice: "向本公司客户通知其业务的状态。", drafts.Promotion: "向已同意接收的会员介绍活动。",
	}
	if example != "" {
		example = "示例：" + example + " "
	}
	text := []rune(example + "用途：" + cmp.Or(strings.TrimSpace(d.Description), purposes[d.Class]))
	return string(text[:min(len(text), maxRemark)])
}

func exampleOf(class string, v drafts.Variable) (value string, plausible bool) {
	a, _ := drafts.LookupAttribute(class, v.Attribute)
	if Takes(v, v.Example) {
		return v.Example, true
	}
	if Takes(v, a.Example) {
		return a.Example, a.Name != "others"
	}
	n := min(max(v.Min, a.Min, 1), maxContent)
	for _, filler := range [...]string{"1", "某"} {
		if value := strings.Repeat(filler, n); Takes(v, value) {
			return value, false
		}
	}
	return a.Example, false
}

// Takes reports whether a variable's rule allows a value.
func Takes(v drafts.Variable, value string) bool {
	alone := &drafts.Draft{Text: "${" + v.Name + "}", Variables: []drafts.Variable{v}}
	return len(Matching(alone, []string{value})) > 0
}
