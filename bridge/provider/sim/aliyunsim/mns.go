package aliyunsim

import (
	"crypto/hmac"
	"crypto/md5"
	"crypto/sha1"
	"encoding/base64"
	"encoding/xml"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

// mnsPath is the path prefix of the simulated message queue service (MNS). The real service has
// its own host.
const mnsPath = "/queues/"

const (
	mnsVersion  = "2015-06-06"
	mnsSpace    = "http://mns.aliyuncs.com/doc/v1/"
	mnsMaxBatch = 16 // maximum number of messages per request
	mnsWait     = 30 // maximum duration of a long poll, in seconds
)

// These are the names of the queue requests. Fault injection and the request counters use these
// names.
const (
	actionReceive = "BatchReceiveMessage"
	actionDelete  = "BatchDeleteMessage"
)

// mnsActions returns the queue actions, keyed by HTTP method.
func mnsActions() map[string]*action {
	return map[string]*action{
		http.MethodGet:    {name: actionReceive, run: (*Server).receiveMessages},
		http.MethodDelete: {name: actionDelete, run: (*Server).deleteMessages},
	}
}

// An mnsError is an error response of the message service.
type mnsError struct {
	XMLName   xml.Name `xml:"Error"`
	Space     string   `xml:"xmlns,attr"`
	Code      string
	Message   string
	RequestID string `xml:"RequestId"`
	HostID    string `xml:"HostId"`
}

// serveQueue answers a request to a queue. Injected faults also apply to these requests.
func (s *Server) serveQueue(w http.ResponseWriter, r *http.Request) {
	c, err := s.readCall(r)
	a := s.mnsActions[r.Method]
	if err != nil || a == nil {
		s.write(w, c, mnsRefusal(c, http.StatusBadRequest, "InvalidRequestURL"))
		return
	}
	c.action = a.name
	if status, code := s.admitToQueue(c); code != "" {
		s.write(w, c, mnsRefusal(c, status, code))
		return
	}
	s.runAction(w, c, a)
}

// admitToQueue authenticates a request according to Alibaba Cloud's documentation. The response
// to expired credentials is a guess, because it is not documented.
func (s *Server) admitToQueue(c *call) (status int, code string) {
	h := c.r.Header
	id, signature, ok := strings.Cut(strings.TrimPrefix(h.Get("Authorization"), "MNS "), ":")
	date := h.Get("X-Mns-Date")
	if date == "" {
		date = h.Get("Date")
	}
	at, dateErr := time.Parse(http.TimeFormat, date)
	given, known := s.tokens.find(id)
	queue, _ := strings.CutSuffix(strings.TrimPrefix(c.r.URL.Path, mnsPath), "/messages")
	switch {
	case h.Get("X-Mns-Version") != mnsVersion:
		return http.StatusBadRequest, "MissingVersionHeader"
	case h.Get("Authorization") == "":
		return http.StatusBadRequest, "MissingAuthorizationHeader"
	case !strings.HasPrefix(h.Get("Authorization"), "MNS ") || !ok:
		return http.StatusBadRequest, "InvalidAuthorizationHeader"
	case date == "":
		return http.StatusBadRequest, "MissingDateHeader"
	case dateErr != nil:
		return http.StatusBadRequest, "InvalidDateHeader"
	case at.Sub(s.now()).Abs() > clockSkew:
		return http.StatusRequestTimeout, "TimeExpired"
	case !known:
		return http.StatusForbidden, "InvalidAccessKeyId"
	case given.token != h.Get("Security-Token") || s.now().After(given.expires):
		return http.StatusForbidden, "InvalidSecurityToken"
	case signature != signMNS(c.r, date, given.secret):
		return http.StatusForbidden, "SignatureDoesNotMatch"
	case given.queue.name != queue:
		return http.StatusForbidden, "AccessDenied"
	}
	c.queue = given.queue
	return 0, ""
}

// signMNS returns the expected signature of r.
func signMNS(r *http.Request, date, secret string) string {
	var lines []string
	for name, values := range r.Header {
		if lower := strings.ToLower(name); strings.HasPrefix(lower, "x-mns-") {
			lines = append(lines, lower+":"+strings.TrimSpace(values[0])+"\n")
		}
	}
	slices.Sort(lines)
	mac := hmac.New(sha1.New, []byte(secret))
	_, _ = fmt.Fprintf(mac, "%s\n%s\n%s\n%s\n%s%s", r.Method, r.Header.Get("Content-Md5"), r.Header.Get("Content-Type"), date,
		strings.Join(lines, ""), r.URL.RequestURI())
	return base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

// mnsXML encodes v as an answer of the message service.
func mnsXML(status int, code string, v any) answer {
	body, err := xml.Marshal(v)
	if err != nil { // cannot happen with the types used here
		status, body = http.StatusInternalServerError, nil
	}
	return answer{status: status, body: append([]byte(xml.Header), body...), code: code, contentType: "text/xml;charset=utf-8"}
}

func mnsRefusal(c *call, status int, code string) answer {
	return mnsXML(status, code, mnsError{Space: mnsSpace, Code: code, Message: "The request is refused.", RequestID: c.id, HostID: "http://sim"})
}

// An mnsReceived is a message in the response to a receive request.
type mnsReceived struct {
	MessageID        string `xml:"MessageId"`
	MessageBodyMD5   string
	MessageBody      string
	ReceiptHandle    string
	EnqueueTime      int64
	FirstDequeueTime int64
	NextVisibleTime  int64
	DequeueCount     int
	Priority         int
}

// receiveMessages returns the queue's visible messages. If there are none, it waits for some.
// The request parameter "waitseconds" limits the wait.
func (s *Server) receiveMessages(c *call) (answer, *apiError) {
	most, err := strconv.Atoi(c.get("numOfMessages"))
	wait := 0
	if text := c.get("waitseconds"); text != "" && err == nil {
		wait, err = strconv.Atoi(text)
	}
	if err != nil || most < 1 || most > mnsMaxBatch || wait < 0 || wait > mnsWait {
		return mnsRefusal(c, http.StatusBadRequest, "InvalidArgument"), nil
	}
	var list []mnsMessage
	if c.get("peekonly") == "true" {
		list = c.queue.peek(most)
	} else {
		list = s.takeWithin(c.r.Context(), c.queue, most, time.Duration(wait)*time.Second)
	}
	if len(list) == 0 {
		return mnsRefusal(c, http.StatusNotFound, "MessageNotExist"), nil
	}
	out := struct {
		XMLName xml.Name      `xml:"Messages"`
		Space   string        `xml:"xmlns,attr"`
		List    []mnsReceived `xml:"Message"`
	}{Space: mnsSpace}
	for i := range list {
		m := &list[i]
		out.List = append(out.List, mnsReceived{
			MessageID: m.id, MessageBodyMD5: fmt.Sprintf("%X", md5.Sum([]byte(m.body))), MessageBody: m.body, ReceiptHandle: m.handle,
			EnqueueTime: m.enqueued.UnixMilli(), FirstDequeueTime: m.first.UnixMilli(), NextVisibleTime: m.next.UnixMilli(),
			DequeueCount: m.dequeued, Priority: 8,
		})
	}
	return mnsXML(http.StatusOK, codeOK, out), nil
}

// An mnsUndeleted describes a failed deletion.
type mnsUndeleted struct {
	ErrorCode     string
	ErrorMessage  string
	ReceiptHandle string
}

// deleteMessages deletes the queue messages whose ReceiptHandle is in the request. The response
// lists any invalid handles.
func (s *Server) deleteMessages(c *call) (answer, *apiError) {
	var asked struct {
		XMLName xml.Name `xml:"ReceiptHandles"`
		Handles []string `xml:"ReceiptHandle"`
	}
	if err := xml.Unmarshal(c.body, &asked); err != nil || len(asked.Handles) == 0 || len(asked.Handles) > mnsMaxBatch {
		return mnsRefusal(c, http.StatusBadRequest, "MalformedXML"), nil
	}
	out := struct {
		XMLName xml.Name       `xml:"Errors"`
		Space   string         `xml:"xmlns,attr"`
		List    []mnsUndeleted `xml:"Error"`
	}{Space: mnsSpace}
	for _, handle := range asked.Handles {
		seq, err := c.queue.remove(handle)
		if err != nil {
			out.List = append(out.List, mnsUndeleted{"MessageNotExist", err.Error(), handle})
			continue
		}
		if seq != 0 {
			s.ledger.setState(seq, StatePushed)
		}
	}
	if len(out.List) > 0 {
		return mnsXML(http.StatusNotFound, "MessageNotExist", out), nil
	}
	return answer{status: http.StatusNoContent, code: codeOK}, nil
}

// putMessage adds a message to a queue. It is a handler of the simulator's control API.
func (s *Server) putMessage(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
	if err == nil {
		err = s.Enqueue(r.PathValue("queue"), body)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}
