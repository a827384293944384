package tencent

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/internal/elements"
)

// Callback returns the HTTP handler for the delivery reports and SMS replies that Tencent
// pushes. The handler passes them to sink, and acknowledges the request only after sink has
// accepted them. The caller must authenticate requests and limit their size.
func (c *Client) Callback(sink provider.Sink) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		status, result := http.StatusOK, 0
		switch req.Method {
		case http.MethodGet, http.MethodHead: // Operators can check the URL with these methods.
		case http.MethodPost:
			status = c.acceptPush(req, sink)
		default:
			w.Header().Set("Allow", "GET, HEAD, POST")
			status = http.StatusMethodNotAllowed
		}
		if status != http.StatusOK {
			result = status
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		_, _ = fmt.Fprintf(w, `{"result":%d,"errmsg":%q}`, result, http.StatusText(status))
	})
}

// acceptPush passes a request's delivery reports and SMS replies to sink. It returns the HTTP
// status for the response. The request body is a JSON array or a single JSON object.
func (c *Client) acceptPush(req *http.Request, sink provider.Sink) int {
	body, err := io.ReadAll(req.Body)
	if err != nil {
		return http.StatusBadRequest
	}
	var b batch
	if json.Valid(body) {
		now := c.now()
		for e := range elements.Each[pushedEntry](body) {
			b.addPushed(e, now)
		}
	} else {
		b.invalid++
	}
	unusable := b.invalid > 0 && b.size() == 0
	if c.commit(req.Context(), sink, &b) != nil {
		return http.StatusServiceUnavailable
	}
	if unusable {
		return http.StatusBadRequest
	}
	return http.StatusOK
}

// A pushedEntry is one delivery report or SMS reply that Tencent has pushed. Fields of type
// json.Number accept numbers with or without quotes.
type pushedEntry struct {
	NationCode json.Number `json:"nationcode"`
	Mobile     string      `json:"mobile"`

	Status     string          `json:"report_status"`
	SerialNo   string          `json:"sid"`
	Code       string          `json:"errmsg"`
	ReceivedAt string          `json:"user_receive_time"`
	Context    json.RawMessage `json:"ext"` // The field is undocumented, so its type may vary.

	Text     *string     `json:"text"`
	SignName string      `json:"sign"`
	Extend   string      `json:"extend"`
	Time     json.Number `json:"time"`
}

func (b *batch) addPushed(e *pushedEntry, now time.Time) {
	if e.Mobile == "" && e.NationCode == "" {
		b.invalid++
		return
	}
	phone := e.NationCode.String() + e.Mobile
	if e.Status == "" && e.Text != nil {
		sentAt, _ := e.Time.Int64() // A missing time becomes 0, which means unknown.
		b.addReply(reply{PhoneNumber: phone, ReplyContent: *e.Text, SignName: e.SignName, ExtendCode: e.Extend, ReplyTime: sentAt})
		return
	}
	r := report{SerialNo: e.SerialNo, PhoneNumber: phone, ReportStatus: e.Status, Description: e.Code}
	_ = json.Unmarshal(e.Context, &r.SessionContext) // Only a string can be our ID.
	if at, err := time.ParseInLocation(time.DateTime, e.ReceivedAt, time.FixedZone("", 8*3600)); err == nil {
		r.UserReceiveTime = at.Unix()
	}
	b.addReport(r, now)
}
