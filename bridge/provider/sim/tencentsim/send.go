package tencentsim

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

const (
	maxEntries = 200_000 // maximum number of entries in Server.ledger and in each queue
	dailyLimit = 10      // maximum number of messages to one phone number per day
)

var (
	phoneShape    = regexp.MustCompile(`^\+(861[3-9]\d{9}|([1-79]\d|8[0-57-9])\d{5,13})$`)
	variableShape = regexp.MustCompile(`\{[1-9]\d*\}`)
	otpShape      = regexp.MustCompile(`^\d{0,6}$`)
	urlShape      = regexp.MustCompile(`(?i)https?://|www\.`)
)

// An SMS is a message that the real API would have sent.
type SMS struct {
	SerialNo       string    `json:"serial_no"`
	Phone          string    `json:"phone"` // starts with "+" and the country code
	Text           string    `json:"text"`  // includes the SMS signature (the sender name in 【】)
	SenderID       string    `json:"sender_id,omitempty"`
	SessionContext string    `json:"session_context"`
	Code           string    `json:"code"` // the carrier's status code in the delivery report
	SentAt         time.Time `json:"sent_at"`

	signName string
	listedAt time.Time // when the delivery report becomes visible to queries
}

// A refusal is a recipient to whom SendSms did not send.
type refusal struct {
	phone, code string
	at          int64 // Unix seconds
}

// Ledger returns the most recently sent messages, oldest first.
func (s *Server) Ledger() []SMS {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := make([]SMS, len(s.ledger))
	for i, m := range s.ledger {
		list[i] = *m
	}
	return list
}

func (s *Server) send(c *call) object {
	phones := slices.Compact(slices.Sorted(slices.Values(c.PhoneNumberSet)))
	switch {
	case len(phones) == 0:
		return failure("MissingParameter.EmptyPhoneNumberSet")
	case len(phones) > 200:
		return failure("LimitExceeded.PhoneNumberCountLimit")
	case len(c.SessionContext) >= 512:
		return failure("InvalidParameterValue")
	case slices.ContainsFunc(phones, func(p string) bool { return international(p) != international(phones[0]) }):
		return failure("UnsupportedOperation.ContainDomesticAndInternationalPhoneNumber")
	}
	text, textError := s.render(c, international(phones[0]))
	var statuses []object
	for _, phone := range phones {
		status := c.status(phone, cmp.Or(textError, s.checkPhone(phone, text), "Ok"))
		if status["Code"] == "Ok" {
			status["SerialNo"] = s.record(c, phone, text)
		} else {
			s.refused = appendBounded(s.refused, refusal{phone, status["Code"].(string), s.cfg.Now().Unix()})
		}
		statuses = append(statuses, status)
	}
	return object{"SendStatusSet": statuses}
}

// status returns an entry of SendStatusSet. The Message field deliberately contains private
// data. Tests can then detect a client that logs this field.
func (c *call) status(phone, code string) object {
	return object{"PhoneNumber": phone, "Code": code, "SerialNo": "", "SessionContext": c.SessionContext, "Message": fmt.Sprint(phone, c.TemplateParamSet)}
}

// international returns the API's "International" value for a phone number: 0 for mainland
// China, and 1 otherwise.
func international(phone string) int {
	if strings.HasPrefix(phone, "+86") {
		return 0
	}
	return 1
}

func (t *Template) serves(abroad int) bool { return t.International == abroad || t.International == 3 }

func inChina(t time.Time) time.Time { return t.In(time.FixedZone("", 8*3600)) }

// render returns the text of the SMS, or an error code.
func (s *Server) render(c *call, abroad int) (text, code string) {
	i := slices.IndexFunc(s.cfg.Templates, func(t Template) bool { return strconv.FormatUint(t.ID, 10) == c.TemplateID && t.Status == 0 })
	if i < 0 {
		return "", "FailedOperation.TemplateUnapprovedOrNotExist"
	}
	t, values, hour := &s.cfg.Templates[i], c.TemplateParamSet, inChina(s.cfg.Now()).Hour()
	switch {
	case !t.serves(abroad) && abroad == 1:
		return "", "UnsupportedOperation.ChineseMainlandTemplateToGlobalPhone"
	case !t.serves(abroad):
		return "", "UnsupportedOperation.GlobalTemplateToChineseMainlandPhone"
	case (abroad == 0 || c.SignName != "") && !slices.Contains(s.cfg.Signatures, Signature{Name: c.SignName, International: abroad}):
		return "", "FailedOperation.SignatureIncorrectOrUnapproved"
	case len(values) != len(variableShape.FindAllString(t.Text, -1)):
		return "", "FailedOperation.TemplateParamSetNotMatchApprovedTemplate"
	case t.Type == "otp" && slices.ContainsFunc(values, func(v string) bool { return !otpShape.MatchString(v) }):
		return "", "InvalidParameterValue.TemplateParameterFormatError"
	case slices.ContainsFunc(values, urlShape.MatchString):
		return "", "InvalidParameterValue.ProhibitedUseUrlInTemplateParameter"
	case t.Type == "marketing" && (hour < 8 || hour >= 22):
		return "", "FailedOperation.MarketingSendTimeConstraint"
	}
	var pairs []string
	for i, value := range values {
		pairs = append(pairs, fmt.Sprintf("{%d}", i+1), value)
	}
	text = strings.NewReplacer(pairs...).Replace(t.Text)
	if c.SignName != "" {
		text = "【" + c.SignName + "】" + text
	}
	if utf8.RuneCountInString(text) > 500 {
		return "", "InvalidParameterValue.ContentLengthLimit"
	}
	return text, ""
}

// checkPhone returns an error code if the number is invalid or has reached a limit.
func (s *Server) checkPhone(phone, text string) string {
	if !phoneShape.MatchString(phone) {
		return "InvalidParameterValue.IncorrectPhoneNumber"
	}
	if s.cfg.NoLimits {
		return ""
	}
	now, today := inChina(s.cfg.Now()), 0
	for _, m := range s.byPhone[phone] {
		if m.Text == text && now.Sub(m.SentAt) < 30*time.Second {
			return "LimitExceeded.PhoneNumberThirtySecondLimit"
		}
		if inChina(m.SentAt).Format(time.DateOnly) == now.Format(time.DateOnly) {
			today++
		}
	}
	if today >= dailyLimit {
		return "LimitExceeded.PhoneNumberDailyLimit"
	}
	return ""
}

// record stores a sent SMS, schedules its delivery report and returns its serial number.
func (s *Server) record(c *call, phone, text string) string {
	m := &SMS{
		SerialNo: fmt.Sprintf("5000:%028d", rand.Uint64()), Phone: phone, Text: text, SenderID: c.SenderID,
		SessionContext: c.SessionContext, Code: cmp.Or(s.cfg.Undeliverable[phone], "DELIVRD"), SentAt: s.cfg.Now(), signName: c.SignName,
	}
	if len(s.ledger) == maxEntries {
		oldest := s.ledger[0].Phone
		if s.byPhone[oldest] = s.byPhone[oldest][1:]; len(s.byPhone[oldest]) == 0 {
			delete(s.byPhone, oldest)
		}
	}
	s.ledger, s.byPhone[phone] = appendBounded(s.ledger, m), append(s.byPhone[phone], m)
	s.scheduleReport(c, m)
	return m.SerialNo
}

// appendBounded appends an entry, and drops the oldest entry if the list is full.
func appendBounded[T any](list []T, entry T) []T {
	return append(list[max(0, len(list)+1-maxEntries):], entry)
}
