package aliyun

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/provider"
)

const (
	pushPrefix    = "/callback/" // the part of a callback URL's path before the secret
	maxPushBody   = 4 << 20
	usualPushBody = 64 << 10 // the most memory that a request gets before its body arrives
	// pushAccepted is the response that acknowledges a push (an HTTP callback from Alibaba
	// Cloud). Alibaba Cloud requires a numeric "code" field.
	pushAccepted = `{"code":0,"msg":"接收成功"}`
	// checkPassed is the response that Alibaba Cloud expects when it tests a callback URL.
	checkPassed = `{"code":0,"msg":"成功"}`
	maxOutID    = 256
	maxPhone    = 32
)

// PushHandler returns the handler to which Alibaba Cloud pushes delivery reports and incoming
// messages. It serves /callback/{secret}/smsreport and /callback/{secret}/smsup. Both URLs
// accept every kind of push. They also answer the GET request that Alibaba Cloud uses to test a
// URL.
//
// The handler passes a request's reports to s.Report and its incoming messages to s.Incoming.
// These two calls may run concurrently. The HTTP status is 200 if both succeed, and 503
// otherwise. Alibaba Cloud waits only 700 ms for the response. Package spool provides a sink
// that returns within that time. Alibaba Cloud retries a failed push after 1, 5 and 10 minutes.
//
// Pushes are not signed, so use a long secret and TLS. A request without the secret gets status
// 404, and its connection is closed. If the secret is empty, all requests are refused.
//
// The logger and the registerer may be nil. The http.Server must set timeouts for slow
// requests.
func PushHandler(s provider.Sink, secret string, log *slog.Logger, reg prometheus.Registerer) http.Handler {
	return newPush(s, secret, log, reg)
}

// ReportHandler is like PushHandler, but serves any path. The caller must check the secret.
func ReportHandler(s provider.Sink, log *slog.Logger, reg prometheus.Registerer) http.Handler {
	p := newPush(s, "", log, reg)
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) { p.serve(w, req, "smsreport") })
}

func newPush(s provider.Sink, secret string, log *slog.Logger, reg prometheus.Registerer) *push {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	metrics, err := newPushMetrics(reg)
	if err != nil {
		log.Error("push metrics are not registered", "err", err)
	}
	return &push{
		sink: s, enabled: secret != "", secret: sha256.Sum256([]byte(secret)),
		log: log, metrics: metrics, now: time.Now,
	}
}

type push struct {
	sink    provider.Sink
	enabled bool
	// secret is stored as a hash, so that the time of a comparison does not reveal the secret's
	// length.
	secret  [sha256.Size]byte
	log     *slog.Logger
	metrics *pushMetrics
	now     func() time.Time
}

// ServeHTTP implements http.Handler.
func (p *push) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	what, ok := p.authorize(req.URL.Path)
	if !ok {
		if resemblesPush(req) {
			p.metrics.reports.WithLabelValues(reportForbidden).Inc()
		}
		w.Header().Set("Connection", "close")
		http.Error(w, "not found", http.StatusNotFound)
		return
	}
	if what != "smsreport" && what != "smsup" {
		http.Error(w, "not found", http.StatusNotFound)
		return
	}
	p.serve(w, req, what)
}

// resemblesPush reports whether a request may be a provider's push, or its test of a new URL,
// which is a GET. Other requests, such as health checks, do not indicate lost reports.
func resemblesPush(req *http.Request) bool {
	return req.Method == http.MethodPost || strings.HasPrefix(req.URL.Path, pushPrefix)
}

// serve answers an authorized request. The last argument is "smsreport" or "smsup".
func (p *push) serve(w http.ResponseWriter, req *http.Request, what string) {
	defer prometheus.NewTimer(p.metrics.seconds).ObserveDuration()
	switch {
	case req.Method == http.MethodGet || req.Method == http.MethodHead:
		acknowledge(w, checkPassed)
	case req.Method != http.MethodPost:
		w.Header().Set("Allow", "GET, HEAD, POST")
		http.Error(w, "POST a JSON array", http.StatusMethodNotAllowed)
	case what == "smsup":
		p.take(w, req, p.metrics.messages)
	default:
		p.take(w, req, p.metrics.reports)
	}
}

func acknowledge(w http.ResponseWriter, answer string) {
	w.Header().Set("Content-Type", "application/json;charset=utf-8")
	_, _ = io.WriteString(w, answer)
}

// authorize checks the secret in path and returns the rest of the path.
func (p *push) authorize(path string) (what string, ok bool) {
	rest, found := strings.CutPrefix(path, pushPrefix)
	secret, what, _ := strings.Cut(rest, "/")
	sum := sha256.Sum256([]byte(secret))
	match := subtle.ConstantTimeCompare(sum[:], p.secret[:]) == 1
	return what, found && match && p.enabled
}

// take decodes one push and passes its content to the sink. Invalid input is counted in
// pathCounter, the metric for the request's URL path.
func (p *push) take(w http.ResponseWriter, req *http.Request, pathCounter *prometheus.CounterVec) {
	ctx := req.Context()
	d, status := p.read(w, req)
	if status != http.StatusOK {
		pathCounter.WithLabelValues(reportMalformed).Inc()
		p.log.WarnContext(ctx, "push unreadable", "status", status)
		http.Error(w, http.StatusText(status), status)
		return
	}
	p.metrics.reports.WithLabelValues(reportPending).Add(float64(d.pending))
	if d.audits > 0 {
		p.log.InfoContext(ctx, "pushed audit results ignored: the next sync of the catalog reads them", "count", d.audits)
	}
	if d.bad > 0 { // Skip invalid elements, because a retry would not fix them.
		pathCounter.WithLabelValues(reportBad).Add(float64(d.bad))
		p.log.WarnContext(ctx, "pushed elements skipped", "bad", d.bad, "of", d.elements)
		if d.bad == d.elements {
			http.Error(w, "no element understood", http.StatusBadRequest)
			return
		}
	}
	if err := p.commit(ctx, &d); err != nil {
		p.log.WarnContext(ctx, "push not committed", "reports", len(d.reports), "messages", len(d.messages), "err", err)
		http.Error(w, "try again later", http.StatusServiceUnavailable)
		return
	}
	acknowledge(w, pushAccepted)
}

// commit passes delivery reports and incoming messages to the sink. It passes both concurrently
// to keep the response time short.
func (p *push) commit(ctx context.Context, d *decodedPush) error {
	var wg sync.WaitGroup
	var reportsErr, messagesErr error
	if len(d.messages) > 0 {
		wg.Go(func() { messagesErr = p.sink.Incoming(ctx, d.messages) })
	}
	if len(d.reports) > 0 {
		reportsErr = p.sink.Report(ctx, d.reports)
	}
	wg.Wait()
	countCommit(p.metrics.reports, len(d.reports), reportsErr)
	countCommit(p.metrics.messages, len(d.messages), messagesErr)
	return errors.Join(reportsErr, messagesErr)
}

// read decodes a request body that holds a JSON array or a single object. It returns status 200
// on success, and otherwise the HTTP error status for the response.
func (p *push) read(w http.ResponseWriter, req *http.Request) (d decodedPush, status int) {
	body := bytes.NewBuffer(make([]byte, 0, min(max(req.ContentLength, 0), usualPushBody)+bytes.MinRead))
	_, err := body.ReadFrom(http.MaxBytesReader(w, req.Body, maxPushBody))
	if tooLarge := new(http.MaxBytesError); errors.As(err, &tooLarge) {
		return d, http.StatusRequestEntityTooLarge
	}
	if err != nil {
		return d, http.StatusBadRequest
	}
	d, ok := decodePush(body.Bytes(), p.now)
	if !ok {
		return d, http.StatusBadRequest
	}
	return d, http.StatusOK
}

// pushedReport is a delivery report in a push. Unused fields, such as sms_size and send_time,
// are not decoded. An unexpected type in those fields therefore causes no error.
type pushedReport struct {
	Phone      scalar `json:"phone_number"`
	ReportTime scalar `json:"report_time"`
	Success    scalar `json:"success"` // true, false, 1 or 0
	ErrCode    scalar `json:"err_code"`
	BizID      scalar `json:"biz_id"`
	OutID      scalar `json:"out_id"`
}

// usable reports whether r has the fields that identify a message.
func (r *pushedReport) usable() bool {
	return r.Phone != "" && len(r.Phone) <= maxPhone && len(r.OutID) <= maxOutID &&
		(r.OutID != "" || cleanID(string(r.BizID)) != "")
}

// incoming converts r to a provider.IncomingReport. A missing or invalid report time is
// replaced with the current time.
func (r *pushedReport) incoming(now func() time.Time) provider.IncomingReport {
	said := outcomeUnsaid
	switch strings.ToLower(string(r.Success)) {
	case "true", "1":
		said = outcomeDelivered
	case "false", "0":
		said = outcomeFailed
	}
	report := provider.IncomingReport{
		OutID:  string(r.OutID),
		BizID:  cleanID(string(r.BizID)),
		Phone:  bareNumber(string(r.Phone)),
		DoneAt: parseTime(string(r.ReportTime)),
	}
	report.Code = cleanID(string(r.ErrCode))
	report.Ending, report.Err = meaning(string(r.ErrCode), said)
	if report.DoneAt.IsZero() {
		report.DoneAt = now()
	}
	return report
}

// A scalar decodes any JSON scalar as a trimmed string, because the same field can arrive with or
// without quotes. It is not for texts, whose white space counts.
type scalar string

// plainASCII reports whether a quoted JSON string is printable ASCII without escapes.
func plainASCII(raw []byte) bool {
	for _, c := range raw {
		if c == '\\' || c < ' ' || c > '~' {
			return false
		}
	}
	return len(raw) >= 2
}

// UnmarshalJSON implements json.Unmarshaler.
func (s *scalar) UnmarshalJSON(raw []byte) error {
	switch {
	case len(raw) == 0 || raw[0] == '{' || raw[0] == '[':
		return errors.New("not a scalar")
	case raw[0] == '"' && plainASCII(raw): // fast path: a push can contain hundreds of strings
		*s = scalar(strings.TrimSpace(string(raw[1 : len(raw)-1])))
	case raw[0] == '"':
		var text string
		if err := json.Unmarshal(raw, &text); err != nil {
			return errors.New("not a string")
		}
		*s = scalar(strings.TrimSpace(text))
	case string(raw) == "null":
		*s = ""
	default:
		*s = scalar(raw)
	}
	return nil
}
