package tencent

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// Values from Tencent are stored and logged only if they match these patterns.
var (
	idShape         = regexp.MustCompile(`^[!-~]{1,64}$`)
	phoneShape      = regexp.MustCompile(`^\+?[0-9]{5,18}$`)
	reportCodeShape = regexp.MustCompile(`^[\w:.-]{1,32}$`)
)

// codeUnicomNoNumber is China Unicom's status code for a number that does not exist.
const codeUnicomNoNumber = "1"

// A report is a delivery report, in the format that Tencent's query APIs return.
type report struct {
	SerialNo, SessionContext, PhoneNumber string
	ReportStatus                          string
	Description                           string // the carrier's status code, such as DELIVRD
	UserReceiveTime                       int64
}

// A reply is an incoming message, in the format that PullSmsReplyStatus returns.
type reply struct {
	PhoneNumber, ReplyContent, SignName, ExtendCode string
	ReplyTime                                       int64
}

// result converts the report to a message state. Only ReportStatus determines whether the SMS
// was delivered.
func (r *report) result(now time.Time) provider.Found {
	f := provider.Found{Known: true, Final: true, Code: reportCodeShape.FindString(r.Description), DoneAt: now}
	if r.UserReceiveTime > 0 && r.UserReceiveTime <= now.Unix() {
		f.DoneAt = time.Unix(r.UserReceiveTime, 0)
	}
	switch strings.ToUpper(r.ReportStatus) {
	case "SUCCESS":
		f.Ending, f.Err = store.EndDelivered, errcode.None
	case "FAIL":
		f.Ending, f.Err = failedDelivery(f.Code)
		if f.Code == codeUnicomNoNumber && !strings.HasPrefix(strings.TrimPrefix(r.PhoneNumber, "+"), "86") {
			f.Err = errcode.CarrierCode // The meaning of this code is unknown for carriers abroad.
		}
	default:
		return provider.Found{Known: true}
	}
	return f
}

// deliveryFailures has the carriers' error codes whose meaning is known.
var deliveryFailures = map[string]struct {
	ending store.Ending
	err    string
}{
	"MK:0000":          {store.EndUndeliverable, errcode.NoSuchNumber},
	"MK:0001":          {store.EndUndeliverable, errcode.NoSuchNumber},
	"MK00001":          {store.EndUndeliverable, errcode.NoSuchNumber},
	"MK:0012":          {store.EndUndeliverable, errcode.NoSuchNumber},
	codeUnicomNoNumber: {store.EndUndeliverable, errcode.NoSuchNumber},

	"EXPIRED": {store.EndExpired, errcode.Expired},
	"UNDELIV": {store.EndUndeliverable, errcode.CarrierState},
	"REJECTD": {store.EndRejected, errcode.CarrierState},
	"UNKNOWN": {store.EndUnknown, errcode.CarrierState},

	// The carrier's SMS centre sent no report.
	"MC:0001": {store.EndUnknown, errcode.CarrierCode},
	"MC:0151": {store.EndUnknown, errcode.CarrierCode},
}

// failedDelivery maps a carrier's error code to the state and the "err" field of a receipt.
func failedDelivery(code string) (store.Ending, string) {
	if failure, known := deliveryFailures[code]; known {
		return failure.ending, failure.err
	}
	if code == "" {
		return store.EndUndeliverable, errcode.Other
	}
	return store.EndUndeliverable, errcode.CarrierCode
}

// A batch holds delivery reports and SMS replies. They come from one callback, or from one poll
// of Tencent's queues.
type batch struct {
	reports []provider.IncomingReport
	replies []provider.IncomingMessage
	invalid int // number of skipped entries
}

func (b *batch) size() int { return len(b.reports) + len(b.replies) }

func (b *batch) addReport(r report, now time.Time) {
	f := r.result(now)
	bizID, outID := idShape.FindString(r.SerialNo), idShape.FindString(r.SessionContext)
	if !f.Final || bizID+outID == "" || !phoneShape.MatchString(r.PhoneNumber) {
		b.invalid++
		return
	}
	b.reports = append(b.reports, provider.IncomingReport{
		OutID: outID, BizID: bizID, Phone: provider.BareNumber(r.PhoneNumber),
		Ending: f.Ending, Err: f.Err, Code: f.Code, DoneAt: f.DoneAt,
	})
}

func (b *batch) addReply(r reply) {
	m := provider.IncomingMessage{
		Phone: provider.BareNumber(r.PhoneNumber), Text: r.ReplyContent, SignName: r.SignName, DestCode: idShape.FindString(r.ExtendCode),
	}
	if r.ReplyTime > 0 {
		m.SentAt = time.Unix(r.ReplyTime, 0)
	}
	if !m.Deliverable() || !phoneShape.MatchString(r.PhoneNumber) {
		b.invalid++
		return
	}
	b.replies = append(b.replies, m)
}

// commit passes the batch to the sink, which stores it. Calling commit again is safe, because
// the sink ignores duplicates.
func (c *Client) commit(ctx context.Context, sink provider.Sink, b *batch) (err error) {
	if b.invalid > 0 {
		c.cfg.Log.WarnContext(ctx, "skipped invalid reports or replies from Tencent Cloud", "count", b.invalid)
		c.received.WithLabelValues("invalid").Add(float64(b.invalid))
		b.invalid = 0
	}
	if len(b.reports) > 0 {
		err = sink.Report(ctx, b.reports)
	}
	if len(b.replies) > 0 {
		err = errors.Join(err, sink.Incoming(ctx, b.replies))
	}
	result := "committed"
	if err != nil {
		result = "failed"
		c.cfg.Log.WarnContext(ctx, "cannot commit reports or replies from Tencent Cloud", "count", b.size(), "err", err)
	}
	c.received.WithLabelValues(result).Add(float64(b.size()))
	return err
}
