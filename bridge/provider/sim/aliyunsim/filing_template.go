package aliyunsim

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

var (
	codeWord     = regexp.MustCompile(`验证码|注册码|校验码|动态码|动态密码`)
	mobileNumber = regexp.MustCompile(`(^|\D)1[3-9]\d{9}(\D|$)`)
	variableName = regexp.MustCompile(`^[A-Za-z]\w*$`)
	linkStart    = regexp.MustCompile(`https?://|www\.`)
)

// fileTemplate answers CreateSmsTemplate and UpdateSmsTemplate, which submit a template for
// review.
func fileTemplate(s *Server, c *call) (answer, *apiError) {
	t, bad := parseTemplate(c)
	if bad != nil {
		return answer{}, bad
	}
	a := c.account
	a.mu.Lock()
	defer a.mu.Unlock()
	if t.Type != TypeInternational && !a.status(auditKey{sign: c.get("RelatedSignName")}).approved() {
		return answer{}, unknownSign()
	}
	for n := 500_000_001; t.Code == "" || a.templates[t.Code] != nil; n++ {
		t.Code = "SMS_" + strconv.Itoa(n)
	}
	if c.action == "UpdateSmsTemplate" {
		t.Code = c.get("TemplateCode")
		if status := a.status(auditKey{template: t.Code}); status == StatusGone {
			return answer{}, unknownTemplate()
		} else if status != StatusNotPass {
			return answer{}, businessError("isv.ERROR_TEMPLATE_NOT_MODIFY", "只能修改未通过审核的模板")
		}
	}
	order, bad := s.acceptApplication(c, Audit{Template: t.Code}, t.Content)
	if bad != nil {
		return answer{}, bad
	}
	if a.templates[t.Code] == nil {
		a.templateList = append(a.templateList, t.Code)
	}
	a.templates[t.Code] = t
	return object{"TemplateCode": t.Code, "TemplateName": t.Name, "OrderId": order}.answer(c)
}

// parseTemplate validates the parameters of a call and builds a template from them. The caller
// assigns the template code.
func parseTemplate(c *call) (*template, *apiError) {
	for name, limit := range map[string]int{"TemplateName": 30, "TemplateContent": 500, "Remark": 500} {
		if utf8.RuneCountInString(c.get(name)) > limit {
			return nil, businessError("isv.TEMPLATE_OVER_LIMIT", "名称、内容或申请说明超过长度限制")
		}
	}
	kind := TemplateType(slices.Index([]string{"0", "1", "2", "3"}, c.get("TemplateType")))
	var attributes map[string]string
	if rule := c.get("TemplateRule"); rule != "" && json.Unmarshal([]byte(rule), &attributes) != nil ||
		kind < 0 || c.get("Remark") == "" || kind == TypeInternational && c.get("IntlType") == "" {
		return nil, invalidParameters()
	}
	rules := map[string]Variable{}
	for name, attribute := range attributes {
		rules[name] = Variable{Attribute: attribute}
	}
	t, err := newTemplate(&Template{Name: c.get("TemplateName"), Content: c.get("TemplateContent"), Type: kind, Variables: rules})
	if err != nil || slices.ContainsFunc(t.variables, func(v variable) bool { return !v.allowedIn(kind) }) {
		return nil, businessError("isv.INVALID_PARAMETERS", "变量名称或变量属性不合法")
	}
	if kind == TypeCode && len(t.variables) != 1 {
		return nil, businessError("template_parameter_count_illegal", "验证码模板只能有一个变量")
	}
	if fault := t.contentProblem(); fault != "" {
		return nil, businessError("isv.INVALID_PARAMETERS", fault)
	}
	return t, nil
}

// allowedIn reports whether v may appear in a template of the given type. The name must be
// valid, and the template type must allow v's attribute (the kind of value, such as "money").
func (v *variable) allowedIn(kind TemplateType) bool {
	const (
		code      = "numberCaptcha characterWithNumber2 "
		promotion = "time money name user_nick link_param others "
		notice    = promotion + "phone_number2 other_number2 unit_name address license_plate_number tracking_number pick_up_code email_address"
	)
	allowed := map[TemplateType]string{TypeCode: code, TypeNotice: notice, TypePromotion: promotion, TypeInternational: code + notice}
	return variableName.MatchString(v.name) && slices.Contains(strings.Fields(allowed[kind]), v.rule.Attribute)
}

// contentProblem checks the rules that the API enforces before a template goes to review. It
// returns the error message for the first broken rule, or "" if the text is acceptable.
func (t *template) contentProblem() string {
	text := t.Content
	switch {
	case t.length == 0 || strings.Contains(text, "}${"):
		return "模板不能只有变量，变量也不能相连"
	case t.Type == TypeInternational:
		return ""
	case strings.ContainsFunc(text, unsupportedRune) || strings.HasPrefix(text, "[") || strings.HasSuffix(text, "]"):
		return "模板含有不支持的字符"
	case t.Type == TypeCode && (!codeWord.MatchString(text) || linkStart.MatchString(text)):
		return "验证码模板必须写明验证码，且不能含有链接"
	case (t.Type == TypePromotion) != strings.HasSuffix(strings.TrimRight(text, "。"), "拒收请回复R"):
		return "推广模板必须以“拒收请回复R”结尾，其他模板不能使用该结尾"
	case mobileNumber.MatchString(text):
		return "模板不能含有手机号码"
	}
	return ""
}

func getTemplate(_ *Server, c *call) (answer, *apiError) {
	a, key := c.account, auditKey{template: c.get("TemplateCode")}
	a.mu.RLock()
	defer a.mu.RUnlock()
	if a.status(key) == StatusGone {
		return answer{}, unknownTemplate()
	}
	t, last := a.templates[key.template], a.lastApplication(key)
	return object{"TemplateCode": t.Code, "TemplateName": t.Name, "TemplateContent": t.Content, "OrderId": last.Order,
		"TemplateType": strconv.Itoa(int(t.Type)), "TemplateStatus": strconv.Itoa(a.status(key).number()),
		"VariableAttribute": last.Params["TemplateRule"], "AuditInfo": object{"RejectInfo": a.audits[key].rejection().RejectInfo}}.answer(c)
}

func unknownTemplate() *apiError {
	return businessError("isv.SMS_TEMPLATE_ILLEGAL", "模板不合法(不存在或被拉黑)")
}
