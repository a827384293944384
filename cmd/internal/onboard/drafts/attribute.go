package drafts

import (
	"regexp"
	"slices"
	"unicode/utf8"

	"smppbridge/bridge/template"
)

// An Attribute is one of Alibaba Cloud's types for template variables.
type Attribute struct {
	Name     string
	Classes  []string // message classes that allow the attribute
	Min, Max int      // length limits of a value, in characters
	Example  string   // an invented value
	form     *regexp.Regexp
}

// attributes lists all attributes. The most restrictive ones come first.
var attributes = []Attribute{
	newAttribute("numberCaptcha", `\d+`, "123456", OTP),
	newAttribute("characterWithNumber2", `[[:alnum:]]+`, "A1B2C3", OTP),
	newAttribute("phone_number2", `(\d-?){4,12}\d`, "010-12345678", Notice),
	newAttribute("pick_up_code", `[\d_-]+`, "1-2-3456", Notice),
	newAttribute("tracking_number", `\d+|[[:alpha:]][[:alnum:]]+`, "AB1234567890", Notice),
	newAttribute("money", `\d+(\.\d+)?`, "100", Notice, Promotion),
	newAttribute("link_param", `[[:alnum:]]+`, "aB3dE5", Notice, Promotion),
	newAttribute("other_number2", `[[:alnum:]]+`, "12345678", Notice),
	// The form lacks the T and Z of ISO 8601, because a user reports that the API rejects such a time.
	newAttribute("time", `[-\d/:.,~() 年月日号时点分秒钟刻半整零〇一二两三四五六七八九十今明后昨前天上下中午早晚夜间凌晨傍周星期至到：～]+`, "1月2日09:30", Notice, Promotion),
	newAttribute("email_address", `[\w.+-]+@[\w-]+(\.[\w-]+)+`, "user@example.com", Notice),
	newAttribute("license_plate_number", `\p{Han}[A-Z][A-Z\d·]{4,7}\p{Han}?`, "京A12345", Notice),
	newAttribute("name", `\p{Han}+`, "张三", Notice, Promotion),
	newAttribute("unit_name", `[\p{Han}（）]+`, "示例商贸公司", Notice),
	newAttribute("user_nick", `.+`, "小明", Notice, Promotion),
	newAttribute("address", `.+`, "示例市幸福路1号", Notice),
	newAttribute("others", `.+`, "示例内容", Notice, Promotion),
}

func newAttribute(name, form, example string, classes ...string) Attribute {
	rule, _ := template.AttributeRule(name)
	return Attribute{name, classes, rule.Min, rule.Max, example, regexp.MustCompile(`(?s)^(?:` + form + `)$`)}
}

// Attributes returns the attributes that a message class allows. The most restrictive ones come
// first.
func Attributes(class string) []Attribute {
	return slices.DeleteFunc(slices.Clone(attributes), func(a Attribute) bool { return !slices.Contains(a.Classes, class) })
}

// LookupAttribute returns the named attribute, and reports whether the message class allows
// that attribute.
func LookupAttribute(class, name string) (Attribute, bool) {
	for _, a := range attributes {
		if a.Name == name {
			return a, slices.Contains(a.Classes, class)
		}
	}
	return Attribute{}, false
}

// Fits reports whether the attribute allows the value's length and format.
func (a Attribute) Fits(value string) bool {
	n := utf8.RuneCountInString(value)
	return a.form != nil && a.Min <= n && n <= a.Max && a.form.MatchString(value) && !template.HasURL(value)
}

// ChooseAttribute picks an attribute for a variable with the given values. It returns the first
// candidate that the message class allows and that fits all values. If no candidate qualifies,
// it returns the least restrictive attribute of the class.
func ChooseAttribute(class string, values []string, candidates ...string) string {
	for _, name := range candidates {
		if a, ok := LookupAttribute(class, name); ok && !slices.ContainsFunc(values, func(v string) bool { return !a.Fits(v) }) {
			return name
		}
	}
	return widestAttribute(class)
}

func widestAttribute(class string) string {
	if class == OTP {
		return "characterWithNumber2"
	}
	return "others"
}
