package aliyunsim

import (
	"cmp"
	"regexp"

	matcher "smppbridge/bridge/template"
)

// attributeForms has the format of each attribute that limits more than the length. The bridge's
// matcher cannot judge here, because it tidies a value before it checks it.
var attributeForms = map[string]*regexp.Regexp{
	AttributeNumberCaptcha: regexp.MustCompile(`^\d+$`),
	AttributeCharacters:    regexp.MustCompile(`^[[:alnum:]]+$`),
	AttributePhone:         regexp.MustCompile(`^-*(\d-*){5,13}$`),
	AttributeMoney:         regexp.MustCompile(`^\d*\.?\d*$`),
	"verifyTime":           regexp.MustCompile(`^\d+$`),
	"other_number2":        regexp.MustCompile(`^[[:alnum:]]+$`),
	"link_param":           regexp.MustCompile(`^[[:alnum:]]+$`),
	"tracking_number":      regexp.MustCompile(`^(\d+|[[:alpha:]][[:alnum:]]*)$`),
	"pick_up_code":         regexp.MustCompile(`^[\d_-]+$`),
	"name":                 regexp.MustCompile(`^\p{Han}+$`),
	"unit_name":            regexp.MustCompile(`^[\p{Han}（）]+$`),
	"email_address":        regexp.MustCompile(`^[\w.+*-]+@[\w*-]+(\.[\w*-]+)+$`),
	"time": regexp.MustCompile(`^[-\d/:.,~() TZ：～—－，、（）年月日号时点分秒钟刻半整零〇一二两三四五六七八九十初廿` +
		`今明后昨前天上下中午早晚夜间凌晨傍周星期礼拜至到起止]+$`),
}

// inAttribute reports whether a value has the format of an attribute.
func inAttribute(attribute, value string) bool {
	form := attributeForms[attribute]
	return form == nil || form.MatchString(value)
}

// withDefaults gives a variable without lengths those of its attribute.
func (v Variable) withDefaults() Variable {
	limits, known := matcher.AttributeRule(v.Attribute)
	if !known {
		limits = matcher.DefaultRule()
	}
	v.Min, v.Max = cmp.Or(v.Min, limits.Min), cmp.Or(v.Max, limits.Max)
	return v
}
