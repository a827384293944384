package aliyunsim

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

const (
	internationalVersion = "2018-05-01"
	internationalPerDay  = 20 // maximum number of messages to one phone number per day
	maxTaskID            = 255
)

var senderIDShape = regexp.MustCompile(`^([ -~]{0,11}|[0-9]{1,15})$`)

// freeTextTemplate is a placeholder template. SendMessageToGlobe sends free text, but the
// simulator's list of sent messages needs a template for each record.
var freeTextTemplate = &template{Template: &Template{Type: TypeInternational}, literals: []string{"", ""}, variables: []variable{{name: "text"}}}

// internationalCodes maps error codes of Alibaba Cloud's China site to those of its
// international site.
var internationalCodes = map[string]string{
	"isv.SMS_TEMPLATE_ILLEGAL":        "SMS_CONTENT_CODE_ILLEGAL",
	"isv.SMS_SIGNATURE_ILLEGAL":       "SMS_SIGN_NAME_ILLEGAL",
	"isv.TEMPLATE_MISSING_PARAMETERS": "CONTENT_MISSING_PARAMETERS",
	"isv.TEMPLATE_PARAMS_ILLEGAL":     "INVALID_PARAMETERS",
	"isv.INVALID_JSON_PARAM":          "INVALID_JSON_PARAM",
	"isv.PARAM_LENGTH_LIMIT":          "PARAM_LENGTH_LIMIT",
	"isv.MOBILE_NUMBER_ILLEGAL":       "MOBILE_NUMBER_ILLEGAL",
}

// useInternationalSite switches the simulator to the API actions and the report format of the
// international site.
func (s *Server) useInternationalSite() {
	s.version, s.pusher.encode, s.ledger.byID = internationalVersion, appendInternationalReports, map[int64]int64{}
	maps.DeleteFunc(s.actions, func(name string, _ *action) bool { return name != actionToken })
	for _, a := range []*action{
		{name: "SendMessageToGlobe", required: []string{"To", "Message"}, qps: 2000, sends: true, run: (*Server).sendMessageToGlobe},
		{name: "SendMessageWithTemplate", required: []string{"To", "From", "TemplateCode"}, qps: 1500, sends: true, run: (*Server).sendMessageWithTemplate},
		{name: "QueryMessage", required: []string{"MessageId"}, qps: 300, run: (*Server).queryMessage},
	} {
		s.actions[a.name] = a
	}
}

func (s *Server) sendMessageToGlobe(c *call) (answer, *apiError) {
	to, valid := parseInternational(c.get("To"))
	text, outcome := c.get("Message"), s.outcomes.of(to)
	switch {
	case !valid:
		return answer{}, businessError("MOBILE_NUMBER_ILLEGAL", "To is not a phone number.")
	case strings.HasPrefix(c.get("To"), "86"):
		return answer{}, businessError("COUNTRY_RESTRICTED", "This action cannot send to mainland China.")
	case !senderIDShape.MatchString(c.get("From")):
		return answer{}, businessError("INVALID_SENDERID", "From is not a sender ID.")
	case utf8.RuneCountInString(c.get("TaskId")) > maxTaskID:
		return answer{}, businessError("INVALID_PARAMETERS", "TaskId is too long.")
	case outcome.Code != "":
		return answer{}, businessError(outcome.Code, outcome.Code)
	}
	m := checked{phone: to, sign: strings.Clone(c.get("From")), template: freeTextTemplate, outcome: outcome,
		params: `{"text":` + string(appendJSON(nil, text)) + "}", length: utf8.RuneCountInString(text)}
	return s.sendInternational(c, m, c.get("TaskId"))
}

func (s *Server) sendMessageWithTemplate(c *call) (answer, *apiError) {
	if !strings.HasPrefix(c.get("To"), "86") {
		return answer{}, businessError("NOT_SUPPORTED_COUNTRY", "This action sends only to mainland China.")
	}
	m, bad := s.check(c.account, message{phone: c.get("To"), sign: c.get("From"), template: c.get("TemplateCode"),
		params: c.get("TemplateParam"), extend: c.get("SmsUpExtendCode")})
	if bad != nil {
		return answer{}, businessError(cmp.Or(internationalCodes[bad.code], bad.code), bad.message)
	}
	m.phone, _ = digits(c.get("To"))
	return s.sendInternational(c, m, "")
}

func (s *Server) sendInternational(c *call, m checked, taskID string) (answer, *apiError) {
	now := s.now()
	if !s.cfg.Limits.Off && !m.template.Unlimited && !s.frequency.takeDaily(windowKey{phone: m.phone, account: c.account}, now.UnixMilli()) {
		return answer{}, businessError("BUSINESS_LIMIT_DAY", "The phone number has reached its daily limit.")
	}
	id := s.ids.biz(now)
	s.execute(c, []checked{m}, taskID, id, now)
	return internationalAnswer(c, codeOK, codeOK, map[string]string{
		"MessageId": strconv.FormatInt(id, 10), "To": c.get("To"), "Segments": strconv.Itoa(parts(m.length)),
	}), nil
}

// takeDaily counts a message against the phone number's daily limit. It returns false if the
// limit is already reached.
func (f *frequency) takeDaily(key windowKey, ms int64) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.windows) >= f.sweep {
		f.forget(ms)
	}
	w := f.window(key, ms)
	if len(w.sent) >= internationalPerDay {
		return false
	}
	w.add(ms)
	return true
}

func (s *Server) queryMessage(c *call) (answer, *apiError) {
	id, _ := strconv.ParseInt(c.get("MessageId"), 10, 64) // An invalid id fails the lookup below.
	r, now := s.ledger.withID(id), s.now().UnixMilli()
	if r == nil || r.account != c.account || r.listed > now {
		return answer{}, businessError("DATA_NOT_EXIST", "No message has this id.")
	}
	fields := r.internationalFields(r.errCode != "" && r.due <= now)
	if fields["Message"] = r.text(); r.template == freeTextTemplate {
		fields["Message"] = strings.TrimPrefix(r.text(), "【"+r.sign+"】")
	}
	return internationalAnswer(c, codeOK, codeOK, fields), nil
}

// internationalFields returns the fields that appear both in a delivery report and in a
// QueryMessage response.
func (r *record) internationalFields(final bool) map[string]string {
	date := func(ms int64) string { return time.UnixMilli(ms).In(time.FixedZone("", 8*60*60)).Format(time.RFC1123Z) }
	fields := map[string]string{"MessageId": strconv.FormatInt(r.biz, 10), "To": r.phone.String(), "SendDate": date(r.at), "Status": "3"}
	if !final {
		return fields
	}
	fields["Status"], fields["ReceiveDate"] = "2", date(r.due)
	fields["ErrorCode"], fields["ErrorDescription"] = r.errCode, r.errCode
	if r.errCode == codeDelivered {
		fields["Status"], fields["ErrorDescription"] = "1", "success"
	}
	return fields
}

func appendInternationalReports(b []byte, reports []report) []byte {
	list := make([]map[string]string, len(reports))
	for i, r := range reports {
		fields := r.internationalFields(true)
		fields["SmsSize"] = strconv.Itoa(int(r.parts))
		switch r.errCode {
		case codeDelivered:
			fields["ErrorCode"] = "success"
		case "EXPIRED":
			fields["Status"] = "6"
		}
		if r.outID != "" && !r.noOutID {
			fields["TaskId"] = r.outID
		}
		list[i] = fields
	}
	body, _ := json.Marshal(list) // Encoding strings cannot fail.
	return append(b, body...)
}

// errorAnswer encodes an error in the format of the China site or the international site, as
// configured.
func (s *Server) errorAnswer(e *apiError, c *call) answer {
	if e.gateway || !s.cfg.International {
		return e.answer(c.id)
	}
	return internationalAnswer(c, e.code, e.message, map[string]string{})
}

func internationalAnswer(c *call, code, description string, fields map[string]string) answer {
	fields["RequestId"], fields["ResponseCode"], fields["ResponseDescription"] = c.id, code, description
	body, _ := json.Marshal(fields) // Encoding strings cannot fail.
	return answer{status: http.StatusOK, body: body, code: code}
}
