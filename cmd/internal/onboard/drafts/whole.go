package drafts

import (
	"regexp"
	"slices"
	"strings"

	"smppbridge/bridge/template"
)

// Dropped returns the variables of the clients' wording that phones do not get.
func (d *Draft) Dropped() []Variable {
	return slices.DeleteFunc(d.ForClients().UsedVariables(), func(v Variable) bool { return d.Uses(v.Name) })
}

// Whole returns the other choice for a one-time code whose draft is shorter than the clients' texts:
// a notice with their whole wording. It returns nil if a notice would keep no more than d does.
func (d *Draft) Whole() *Draft {
	if d.Class != OTP || d.ClientText == "" {
		return nil
	}
	whole := d.ForClients()
	whole.Class, whole.KeepOTP = Notice, true
	whole.Notes, whole.causes, whole.Former = nil, nil, nil
	if from, to, found := template.FindOptOut(whole.Text); found { // Only a promotion may have it.
		whole.ClientText = d.ClientText
		whole.Text = strings.Trim(whole.Text[:from]+whole.Text[to:], Separators)
	}
	if whole.Text == d.Text {
		return nil
	}
	whole.Variables = slices.Clone(d.Variables)
	for i, v := range whole.Variables {
		if _, isCode := LookupAttribute(OTP, v.Attribute); isCode {
			whole.Variables[i].Attribute = "other_number2"
		}
	}
	return whole
}

var (
	// usedElsewhere matches words for a code that the reader takes to a locker, a machine or a desk.
	usedElsewhere = regexp.MustCompile(`(?i)[取提][号件货餐药票车]|柜|驿站|自助机|凭|出示|核销|签到|入[住场园会]|门禁|开门|上门|` +
		`(已|成功)预[约订]|预[约订](了|成功)|\b(locker|pick.?up|collect|kiosk|check.?in|driver|courier|appointment)\b`)
	// awaited matches words for a code that the reader has just asked for.
	awaited = regexp.MustCompile(`(?i)(分钟|秒)(内?有效|后失效|内输入)|有效期.{0,12}(分钟|秒)|[您你]正在|(登[录陆]|注册)的?(验证|校验|动态)?码|` +
		`\b(valid for|expires in) \S+ (min|sec)|\b(log|sign).?in code`)
)

// PrefersWhole reports whether [Draft.Whole] is the better choice, because the code is of no use
// without the rest of its notice. In doubt it is false: an auditor rarely refuses a code's draft.
func (d *Draft) PrefersWhole() bool {
	return d.Whole() != nil && usedElsewhere.MatchString(d.ClientText) && !awaited.MatchString(d.ClientText)
}
