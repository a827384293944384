package tencentsim

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
)

const (
	pushInterval = 10 * time.Millisecond
	pushTimeout  = 30 * time.Second
	pushRetries  = 2
	pushSize     = 100
)

// countryCode matches the country code of an E.164 number, which has one to three digits.
var countryCode = regexp.MustCompile(`^([17]|2[07]|3[0-469]|4[013-9]|5[1-8]|6[0-6]|8[1246]|9[0-58]|\d{3})`)

func splitPhone(phone string) (country, number string) {
	country = countryCode.FindString(phone[1:])
	return country, phone[1+len(country):]
}

// A push is a pending request to the callback URL. It carries a delivery report or a reply from
// a phone.
type push struct {
	entry             object
	due               time.Time
	isReply, withheld bool
	failures          int
}

// A Reply is a message from a phone.
type Reply struct {
	Phone    string `json:"phone"` // starts with "+" and the country code
	Text     string `json:"text"`
	SignName string `json:"sign"` // default: the signature of the latest SMS to the phone, or else the account's first
	Extend   string `json:"extend"`
}

// Receive simulates an SMS from a phone. It schedules a callback and adds the SMS to the reply
// queue.
func (s *Server) Receive(r Reply) error {
	if !phoneShape.MatchString(r.Phone) {
		return errors.New("the phone number must have the form +8613800138000")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	r.SignName = cmp.Or(r.SignName, s.answeredSignature(r.Phone))
	now := s.cfg.Now().Unix()
	country, number := splitPhone(r.Phone)
	s.enqueue(push{isReply: true, entry: object{"nationcode": country, "mobile": number, "text": r.Text, "sign": r.SignName, "extend": r.Extend, "time": now}})
	s.replyQueue = appendBounded(s.replyQueue, object{"PhoneNumber": r.Phone, "ReplyContent": r.Text, "SignName": r.SignName, "ExtendCode": r.Extend, "ReplyTime": now})
	return nil
}

// answeredSignature returns the signature that Tencent Cloud would name in a reply from the phone.
// The caller must hold s.mu.
func (s *Server) answeredSignature(phone string) string {
	if sent := s.byPhone[phone]; len(sent) > 0 {
		return sent[len(sent)-1].signName
	}
	if len(s.cfg.Signatures) > 0 {
		return s.cfg.Signatures[0].Name
	}
	return ""
}

// SetCallbackURL changes the URL that receives delivery reports and replies from phones.
func (s *Server) SetCallbackURL(url string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.callbackURL = url
}

// ReleaseReports pushes the reports that were delayed by the injected fault "report_withhold".
func (s *Server) ReleaseReports() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range s.pushes {
		s.pushes[i].withheld = false
	}
}

// enqueue schedules a callback. The caller must hold s.mu.
func (s *Server) enqueue(p push) {
	if s.callbackURL != "" {
		s.pushes = appendBounded(s.pushes, p)
	}
}

// scheduleReport creates the delivery report for m. At most one injected fault affects the
// report. The caller must hold s.mu.
func (s *Server) scheduleReport(c *call, m *SMS) {
	m.listedAt = m.SentAt.Add(s.cfg.ReportDelay)
	s.reportQueue = appendBounded(s.reportQueue, m)
	country, number := splitPhone(m.Phone)
	p := push{due: m.listedAt, entry: object{
		"sid": m.SerialNo, "nationcode": country, "mobile": number, "report_status": m.reportStatus(),
		"errmsg": m.Code, "description": "模拟回执", "user_receive_time": inChina(m.listedAt).Format(time.DateTime),
	}}
	if s.cfg.QueryContext { // the documented callback has no such field
		p.entry["ext"] = m.SessionContext
	}
	switch f := s.chooseFault(reportFaults, c.action, []string{m.Phone}); f.Kind {
	case aliyunsim.FaultReportLose:
		return
	case aliyunsim.FaultReportEarly:
		c.earlyReports = append(c.earlyReports, p)
		return
	case aliyunsim.FaultReportDuplicate:
		s.enqueue(p)
		p.due = p.due.Add(f.delay)
	case aliyunsim.FaultReportLate:
		p.due = p.due.Add(f.delay)
	case aliyunsim.FaultReportWithhold:
		p.withheld = true
	case aliyunsim.FaultReportNoOutID:
		delete(p.entry, "ext")
	case aliyunsim.FaultReportUnlisted:
		m.listedAt = m.listedAt.Add(f.delay)
	}
	s.enqueue(p)
}

func (s *Server) pushDue(ctx context.Context) {
	var reports, replies []push
	now := s.cfg.Now()
	s.mu.Lock()
	s.pushes = slices.DeleteFunc(s.pushes, func(p push) bool {
		switch {
		case p.withheld || p.due.After(now):
			return false
		case p.isReply:
			replies = append(replies, p)
		default:
			reports = append(reports, p)
		}
		return true
	})
	s.mu.Unlock()
	s.pushReports(ctx, reports)
	for _, p := range replies {
		s.deliver(ctx, p.entry, []push{p})
	}
}

func (s *Server) pushReports(ctx context.Context, reports []push) {
	for chunk := range slices.Chunk(reports, pushSize) {
		entries := make([]object, len(chunk))
		for i, p := range chunk {
			entries[i] = p.entry
		}
		s.deliver(ctx, entries, chunk)
	}
}

// deliver posts the body to the callback URL. If that fails, it queues the given pushes again,
// up to pushRetries times each.
func (s *Server) deliver(ctx context.Context, body any, pushes []push) {
	s.mu.Lock()
	url := s.callbackURL
	s.mu.Unlock()
	if post(ctx, url, encode(body)) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range pushes {
		if p.failures++; p.failures <= pushRetries {
			p.due = s.cfg.Now().Add(s.cfg.PushRetry)
			s.enqueue(p)
		}
	}
}

// post sends one callback. It reports whether the receiver acknowledged it with {"result":0}.
func post(ctx context.Context, url string, body []byte) bool {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return false
	}
	req.Close = true
	req.Header.Set("Content-Type", "application/json")
	resp, err := (&http.Client{Timeout: pushTimeout}).Do(req)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	answer := struct{ Result int }{-1}
	return resp.StatusCode == http.StatusOK && json.NewDecoder(resp.Body).Decode(&answer) == nil && answer.Result == 0
}
