package infer

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"unicode/utf8"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
)

// A meaning is a possible purpose of a template variable, such as an amount or a phone number.
// The meaning determines the variable's attribute (Alibaba Cloud's term for a type). A meaning
// must fit both the values and the surrounding text. Alibaba Cloud's template review checks
// that the attribute suits this text.
type meaning struct {
	name, attribute string
	values          *regexp.Regexp // pattern that most values must match
	context         *regexp.Regexp // pattern for the surrounding text, with § for the variable
}

func newMeaning(name, attribute, values, context string) meaning {
	return meaning{name, attribute, regexp.MustCompile(values), regexp.MustCompile(context)}
}

const (
	amountForm    = `^[-+]?\d[\d,]*(\.\d+)?$`
	amountContext = `§ ?[万美港]?元|([¥￥$€£]|RMB|CNY|USD|HKD|EUR|GBP|人民币|[金余]额[为：:]?) ?§`
	codeContext   = `(?i)([^号]码|code|pin|otp)( is)?[是为：: 【（]*§|§ is your`
	isoTimeForm   = `^[\d/.-]+T\d\d:\d\d[\d:.,+Z-]*$`
	nameForm      = `^` + check.Surname + `.{1,3}$`
)

var (
	codeValue   = regexp.MustCompile(`^[[:alnum:]]{4,6}$`)
	isoTime     = regexp.MustCompile(isoTimeForm)
	personName  = regexp.MustCompile(nameForm)
	amountValue = regexp.MustCompile(amountForm)

	mobileNumber = regexp.MustCompile(`\b(86)?1[3-9]\d[ -]?\d{4}[ -]?\d{4}\b`)
	// noContact matches the words before a number that the reader is not asked to call.
	noContact = regexp.MustCompile(`((您|绑定|注册|充值)的?(手机号?码?|号码)|[账帐用]户名?|[账帐单编卡]号|订单|尊敬的|I[Dd])[为是:： ]*$`)

	// meanings lists the most specific meanings first.
	meanings = []meaning{
		newMeaning("code", "numberCaptcha", ``, ``),
		newMeaning("link", "link_param", ``, `\.[a-z]+/[!-~]*§`),
		newMeaning("amount", "money", ``, amountContext),
		newMeaning("amount", "others", amountForm, amountContext),
		newMeaning("code", "pick_up_code", ``, `[取提][件货餐]码.?§`),
		newMeaning("code", "other_number2", ``, codeContext),
		newMeaning("time", "time", `[:：年月日点时午天晚周期]|^(20\d\d[-/.])\d\d?[-/.]\d\d?$|^\d\d?/\d\d?|^\d\d-\d\d$`, ``),
		newMeaning("time", "others", timePrefix.String()+`$`, ``),
		newMeaning("time", "others", isoTimeForm, ``),
		newMeaning("phone", "phone_number2", `^(1[3-9]\d{9}|[48]00-?\d{3}-?\d{4}|0\d{2,3}-\d{7,8}|9[56]\d{3})$`, ``),
		newMeaning("phone", "phone_number2", ``, `(?i)(电话|致电|拨打|热线|咨询|call).?§`),
		newMeaning("tracking", "tracking_number", ``, `(?i)(运单|快件|快递|包裹|物流|parcel|tracking)[^，。]{0,8}§`),
		newMeaning("number", "other_number2", `\d`, ``),
		newMeaning("number", "money", ``, ``),
		newMeaning("email", "email_address", ``, ``),
		newMeaning("plate", "license_plate_number", ``, ``),
		newMeaning("name", "name", nameForm, ``),
		newMeaning("name", "user_nick", ``, `(亲爱的|尊敬的|昵称.?)§`),
		newMeaning("name", "others", ``, `(Dear|Hi|Hello) §`),
		newMeaning("name", "user_nick", `^\*+\p{Han}|^\p{Han}\*`, ``),
		newMeaning("organization", "unit_name", `(公司|[银支分]行|医院|学校|店|中心|营业[部厅])）?$`, ``),
		newMeaning("address", "address", `[省市区县镇路街道栋楼室站]`, ``),
		newMeaning("address", "address", ``, `(地址|地点).?§`),
		newMeaning("number", "others", `^[\d,.-]+$`, ``),
	}
)

// most reports whether at least 80% of the values match. It tests at most 200 of them.
func most(values []string, form *regexp.Regexp) bool {
	tested, matches := 0, 0
	for i := 0; i < len(values); i += 1 + len(values)/200 {
		if tested++; form.MatchString(values[i]) {
			matches++
		}
	}
	return 5*matches >= 4*tested
}

// draftVariable returns a draft's variable, with an example. The attributes for names are too narrow
// for 阿依古丽·买买提 or a foreign name, and a sample seldom has one.
func draftVariable(class, before, after string, s slot) drafts.Variable {
	v := describeVariable(class, before, after, s)
	v.Example = inventValue(v, before, after, s.values)
	if v.Attribute == "name" || v.Attribute == "user_nick" {
		return widened(v)
	}
	return v
}

// widened returns the variable with the attribute that takes any value. It keeps its example.
func widened(v drafts.Variable) drafts.Variable {
	widest := drafts.ChooseAttribute(drafts.Notice, nil)
	if narrow, _ := drafts.LookupAttribute(drafts.Notice, v.Attribute); narrow.Name != widest {
		v.Example = cmp.Or(v.Example, narrow.Example)
	}
	rule, _ := template.AttributeRule(widest)
	v.Attribute, v.Kind, v.Min, v.Max = widest, rule.Kind.String(), rule.Min, rule.Max
	return v
}

// describeVariable chooses a name and an attribute for a variable. It uses the first suitable
// entry of the list "meanings". The variable gets the attribute's own length limits, because
// future values may be longer or shorter than the samples.
func describeVariable(class, before, after string, s slot) drafts.Variable {
	values := s.values
	counts := frequencies(values)
	distinct := slices.Collect(maps.Keys(counts))
	v := drafts.Variable{Name: drafts.TextName, Attribute: drafts.ChooseAttribute(class, nil), Seen: len(distinct)}
	for _, m := range meanings {
		if m.context.MatchString(before+"§"+after) && most(values, m.values) && drafts.ChooseAttribute(class, distinct, m.attribute) == m.attribute {
			v.Name, v.Attribute = m.name, m.attribute
			break
		}
	}
	switch {
	case s.period && isTime(values[0]):
		v.Name, v.Attribute = drafts.DateName, drafts.ChooseAttribute(class, distinct, "time")
	case s.period: // Other attributes may fit 张三五月, but not 张三十二月.
		v.Name, v.Attribute = drafts.TextName, drafts.ChooseAttribute(class, nil)
	case v.Name == drafts.TextName && s.token == dateTime && hasWeekday(values[0]):
		v.Name = "time"
	}
	if class == drafts.OTP {
		v.Name = "code"
	}
	rule, _ := template.AttributeRule(v.Attribute)
	addresses, mobiles, amounts := 0, 0, rule.Kind == template.Any
	for value, n := range counts {
		if utf8.RuneCountInString(value) > rule.Max {
			v.TooLong += n
		}
		if template.HasURL(value) {
			addresses += n
		}
		if mobileNumber.MatchString(value) {
			mobiles += n
		}
		amounts = amounts && amountValue.MatchString(value)
	}
	switch {
	case amounts:
		rule.Kind = template.Number
	case 2*addresses > len(values):
		rule.Kind = template.Free
	}
	v.Kind, v.Min, v.Max = rule.Kind.String(), rule.Min, rule.Max
	switch {
	case addresses == len(values):
		v.Holds = drafts.Addresses
	case 5*mobiles > len(values) && !noContact.MatchString(before):
		v.Holds = drafts.Mobiles
	case slices.ContainsFunc(distinct, hasSymbols):
		v.Holds = drafts.Symbols
	}
	switch {
	case s.private || s.token == oneTimeCode: // Nobody should be advised to make them fixed text.
		v.Seen = 0
		return v
	case len(distinct) <= 3:
		v.Values = slices.Sorted(slices.Values(distinct))
	}
	if v.Name == "phone" {
		v.Hotlines = hotlines(before, counts)
	}
	return v
}

func hasSymbols(value string) bool { return template.UncommonSymbols(value) != "" }

// GuessKind returns the policy's kind for a variable whose attribute is unknown. The arguments are
// the fixed texts around the variable, and its values. The kind is a general one, because the
// limits of a guessed attribute could refuse values that Alibaba Cloud sends.
func GuessKind(before, after string, values []string) string {
	v := describeVariable(drafts.Notice, before, after, slot{values: values})
	switch v.Attribute {
	case "phone_number2":
		return template.Phone.String()
	case "tracking_number":
		return template.Alnum.String()
	case "unit_name", "pick_up_code", "email_address":
		return template.Any.String()
	}
	return v.PolicyKind()
}

// hotlines returns the values of a variable that can be declared as the company's numbers. Many
// or rare numbers are more likely those of customers.
func hotlines(before string, counts map[string]int) (list []string) {
	const maxHotlines = 10
	for _, value := range slices.Sorted(maps.Keys(counts)) {
		found := template.Hotlines(before + value)
		if len(found) == 0 || found[len(found)-1].Number != value {
			continue
		}
		if list = append(list, value); len(list) > maxHotlines || counts[value] < minTexts {
			return nil
		}
	}
	return list
}
