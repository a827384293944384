package aliyun

import (
	"bytes"
	"cmp"
	"encoding/json"
	"time"

	"github.com/go-json-experiment/json/jsontext"

	"smppbridge/bridge/provider"
)

// Alibaba Cloud pushes three kinds of data to the same callback URL: delivery reports, incoming
// messages and audit results. An audit is Alibaba Cloud's review of a template or an SMS
// signature (sender name). A push is a JSON array. Its elements have no type field, so the kind
// of an element is inferred from the fields that it has.

// A pushedElement is one element of a push. It is decoded as a delivery report, which is the
// most common kind. The additional fields only serve to recognize the other kinds.
type pushedElement struct {
	pushedReport
	ofMessage, ofInternational, ofAudit bool // whether the element has a field of that kind
}

// read decodes the next value in one pass, because delivery reports are the node's largest
// input. A value that does not fit leaves e empty. An error means that the JSON is invalid.
func (e *pushedElement) read(in *jsontext.Decoder) error {
	if in.PeekKind() != '{' {
		return in.SkipValue()
	}
	_, err := in.ReadToken()
	fits := true
	for err == nil && in.PeekKind() != '}' {
		var raw jsontext.Value
		if raw, err = in.ReadValue(); err != nil {
			break
		}
		field := e.field(raw)
		if raw, err = in.ReadValue(); field != nil && field.UnmarshalJSON(raw) != nil {
			fits = false
		}
	}
	if !fits {
		*e = pushedElement{}
	}
	if err == nil {
		_, err = in.ReadToken()
	}
	return err
}

// field returns the field with the quoted name, or nil if its value is not needed. Like
// encoding/json, it ignores the name's case.
func (e *pushedElement) field(quoted []byte) *scalar {
	var buffer [32]byte
	name, _ := jsontext.AppendUnquote(buffer[:0], quoted)
	for i, c := range name {
		if 'A' <= c && c <= 'Z' {
			name[i] += 'a' - 'A'
		}
	}
	switch string(name) {
	case "phone_number":
		return &e.Phone
	case "report_time":
		return &e.ReportTime
	case "success":
		return &e.Success
	case "err_code":
		return &e.ErrCode
	case "biz_id":
		return &e.BizID
	case "out_id":
		return &e.OutID
	case "content", "dest_code", "sequence_id":
		e.ofMessage = true
	case "to":
		e.ofInternational = true
	case "sign_name", "template_code":
		e.ofAudit = true
	}
	return nil
}

// isMessage reports whether e is an incoming message (SmsUp).
func (e *pushedElement) isMessage() bool {
	isReport := e.usable() && (e.Success != "" || e.ErrCode != "")
	return !isReport && e.ofMessage
}

// isAudit reports whether e is an audit result (SignSmsReport, TemplateSmsReport). The exact
// format of these results is unverified, so the test is loose. The element must name an SMS
// signature or a template, and must have no phone number.
func (e *pushedElement) isAudit() bool { return e.Phone == "" && e.ofAudit }

// A decodedPush holds the elements of one push, grouped by kind.
type decodedPush struct {
	reports  []provider.IncomingReport
	messages []provider.IncomingMessage
	elements int
	pending  int // number of reports without a final state
	audits   int
	bad      int // number of unrecognised elements
}

// decodePush groups the elements of a JSON array by kind. It keeps only the valid ones in
// memory. Incoming messages and international reports are decoded a second time, as their own
// type. The result ok is false if the body is neither an array nor a single object.
func decodePush(body []byte, now func() time.Time) (d decodedPush, ok bool) {
	if body = bytes.TrimSpace(body); string(body) == "null" {
		return d, true
	}
	in := jsontext.NewDecoder(bytes.NewBuffer(body), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	first := in.PeekKind()
	if first == '[' {
		_, _ = in.ReadToken()
	} else if first != '{' {
		return d, false
	}
	for first == '[' && in.PeekKind() != ']' || first == '{' && d.elements == 0 {
		start := in.InputOffset()
		var e pushedElement
		if e.read(in) != nil {
			return decodedPush{}, false
		}
		text := bytes.TrimLeft(body[start:in.InputOffset()], ", \t\r\n")
		d.elements++
		switch {
		case e.isMessage():
			if m := new(pushedMessage); json.Unmarshal(text, m) == nil && m.usable() {
				d.messages = append(d.messages, m.incoming())
			} else {
				d.bad++
			}
		case e.usable():
			d.addReport(&e.pushedReport, now)
		case e.ofInternational:
			if r := new(internationalReport); json.Unmarshal(text, r) == nil {
				d.addReport(r.domestic(), now)
			} else {
				d.bad++
			}
		case e.isAudit():
			d.audits++
		default:
			d.bad++
		}
	}
	if first == '[' {
		_, _ = in.ReadToken()
	}
	return d, in.InputOffset() == int64(len(body))
}

func (d *decodedPush) addReport(r *pushedReport, now func() time.Time) {
	if !r.usable() {
		d.bad++
	} else if report := r.incoming(now); report.Ending == 0 {
		d.pending++
	} else {
		d.reports = append(d.reports, report)
	}
}

// An internationalReport is the documented report format for international phone numbers.
type internationalReport struct {
	To, Status, MessageID, TaskID, ErrorCode, ReceiveDate scalar

	// A GlobeSmsReport spells three of the fields differently.
	GlobeID   scalar `json:"message_id"`
	GlobeCode scalar `json:"error_code"`
	GlobeDate scalar `json:"receive_date"`
}

// ParseInternationalReport decodes one report in the international format. If the report has no
// valid time, DoneAt is zero. The function returns false if the body is not such a report.
func ParseInternationalReport(body []byte) (report provider.IncomingReport, ok bool) {
	var r internationalReport
	if json.Unmarshal(body, &r) != nil || r.Status == "" {
		return report, false
	}
	return r.domestic().incoming(func() time.Time { return time.Time{} }), true
}

// domestic converts r to the report format for mainland China. It assumes that MessageId equals
// the BizId that SendSms returned. We have not verified this. If the IDs differ, the report
// matches no message. The bridge then gets the final state from QuerySendDetails.
func (r *internationalReport) domestic() *pushedReport {
	r.MessageID, r.ErrorCode, r.ReceiveDate = cmp.Or(r.MessageID, r.GlobeID), cmp.Or(r.ErrorCode, r.GlobeCode), cmp.Or(r.ReceiveDate, r.GlobeDate)
	d := &pushedReport{Phone: r.To, BizID: r.MessageID, OutID: r.TaskID, ReportTime: r.ReceiveDate}
	if at, err := time.Parse("Mon, 2 Jan 2006 15:04:05 -0700", string(r.ReceiveDate)); err == nil {
		d.ReportTime = scalar(at.Format(time.RFC3339))
	}
	switch r.Status {
	case "1":
		d.ErrCode = "DELIVERED"
	case "2":
		d.Success, d.ErrCode = "false", r.ErrorCode
	case "6":
		d.ErrCode = "EXPIRED"
	default: // The message has no final state yet.
		d.ErrCode = "REQUEST_SUCCESS"
	}
	return d
}
