package aliyunsim

import (
	"context"
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const (
	testQueue   = "Alicom-Queue-1-SmsReport"
	testUpQueue = "Alicom-Queue-1-SmsUp"
)

// withQueues runs f under synctest, with a Server whose account has message queues.
func withQueues(t *testing.T, f func(t *testing.T, s *Server), change ...func(*Config)) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(t, func(c *Config) {
			c.Accounts[0].ReportQueue, c.Accounts[0].UpQueue = testQueue, testUpQueue
			for _, g := range change {
				g(c)
			}
		})
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- s.Run(ctx, &idleListener{done: make(chan struct{})}) }()
		synctest.Wait()
		f(t, s)
		cancel()
		if err := <-done; err != nil {
			t.Errorf("Run: %v", err)
		}
	})
}

// An mnsKey holds temporary credentials for a queue of Alibaba Cloud's Message Service (MNS).
// The API action QueryTokenForMnsQueue issues such credentials.
type mnsKey struct {
	AccessKeyID     string `json:"AccessKeyId"`
	AccessKeySecret string
	SecurityToken   string
	CreateTime      string
	ExpireTime      string
}

// tokenFor requests the credentials for a queue. It returns them together with the Code field
// of the response.
func tokenFor(t *testing.T, s *Server, kind, queue string) (mnsKey, string) {
	t.Helper()
	req := testRequest{action: "QueryTokenForMnsQueue", query: url.Values{"MessageType": {kind}, "QueueName": {queue}}}
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, req.v3())
	var body struct {
		Code            string
		MessageTokenDTO mnsKey
	}
	if err := json.Unmarshal(w.Body.Bytes(), &body); err != nil {
		t.Fatal(err)
	}
	return body.MessageTokenDTO, body.Code
}

// An mnsAnswer is any decoded response from a queue.
type mnsAnswer struct {
	status   int
	XMLName  xml.Name
	Code     string
	Messages []mnsReceived  `xml:"Message"`
	Errors   []mnsUndeleted `xml:"Error"`
}

// This method sends a signed request to a queue. It has its own implementation of the
// signature, so that it can reveal mistakes in the simulator's implementation.
func (k mnsKey) request(t *testing.T, s *Server, method, target, body string, change ...func(*http.Request)) mnsAnswer {
	t.Helper()
	r := httptest.NewRequest(method, target, strings.NewReader(body))
	r.Header.Set("x-mns-version", "2015-06-06")
	r.Header.Set("Content-Type", "text/xml")
	r.Header.Set("Date", time.Now().UTC().Format(http.TimeFormat))
	r.Header.Set("security-token", k.SecurityToken)
	mac := hmac.New(sha1.New, []byte(k.AccessKeySecret))
	fmt.Fprintf(mac, "%s\n\ntext/xml\n%s\nx-mns-version:2015-06-06\n%s", method, r.Header.Get("Date"), target)
	r.Header.Set("Authorization", "MNS "+k.AccessKeyID+":"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	for _, f := range change {
		f(r)
	}
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, r)
	a := mnsAnswer{}
	if text := w.Body.Bytes(); len(text) > 0 && w.Header().Get("Content-Type") == "text/xml;charset=utf-8" {
		var errors struct {
			XMLName xml.Name
			Message string // set in an error response
		}
		_ = xml.Unmarshal(text, &errors)
		if errors.XMLName.Local == "Error" {
			var refusal struct{ Code string }
			if err := xml.Unmarshal(text, &refusal); err != nil {
				t.Fatalf("cannot decode the response: %v: %s", err, text)
			}
			a.Code = refusal.Code
		} else if err := xml.Unmarshal(text, &a); err != nil {
			t.Fatalf("cannot decode the response: %v: %s", err, text)
		}
	}
	a.status = w.Code
	return a
}

func (k mnsKey) receive(t *testing.T, s *Server, queue string, wait int) mnsAnswer {
	t.Helper()
	return k.request(t, s, http.MethodGet, fmt.Sprintf("/queues/%s/messages?numOfMessages=16&waitseconds=%d", queue, wait), "")
}

func (k mnsKey) remove(t *testing.T, s *Server, queue string, handles ...string) mnsAnswer {
	t.Helper()
	body := "<ReceiptHandles>"
	for _, h := range handles {
		body += "<ReceiptHandle>" + h + "</ReceiptHandle>"
	}
	return k.request(t, s, http.MethodDelete, "/queues/"+queue+"/messages", body+"</ReceiptHandles>")
}

// A long poll returns a delivery report as soon as the report is due. The simulator records
// StatePushed only after the client has deleted the report from the queue.
func TestQueueReport(t *testing.T) {
	withQueues(t, func(t *testing.T, s *Server) {
		k, code := tokenFor(t, s, "SmsReport", testQueue)
		if code != "OK" {
			t.Fatalf("token request: code = %s, want OK", code)
		}
		if a := k.receive(t, s, testQueue, 5); a.status != 404 || a.Code != "MessageNotExist" {
			t.Errorf("empty queue: response = %d %s, want 404 MessageNotExist", a.status, a.Code)
		}
		begin := time.Now()
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, testRequest{action: "SendSms", query: url.Values{"PhoneNumbers": {"13900000001"}, "SignName": {"速通银行"},
			"TemplateCode": {"SMS_100000003"}, "TemplateParam": {`{"content":"x"}`}, "OutId": {"sb-1-7"}}}.v3())
		a := k.receive(t, s, testQueue, 30)
		if waited := time.Since(begin); len(a.Messages) != 1 || waited != 300*time.Millisecond {
			t.Fatalf("%d messages after %v, want the report after 300ms", len(a.Messages), waited)
		}
		body, err := base64.StdEncoding.DecodeString(a.Messages[0].MessageBody)
		var report map[string]any
		if err != nil || json.Unmarshal(body, &report) != nil {
			t.Fatalf("cannot decode the message body %q: %v", body, err)
		}
		if report["out_id"] != "sb-1-7" || report["err_code"] != "DELIVERED" || report["success"] != true {
			t.Errorf("report = %v, want a successful delivery of sb-1-7", report)
		}
		if got := s.Ledger()[0].State; got != StatePending {
			t.Errorf("state before the deletion = %v, want pending", got)
		}
		if a := k.remove(t, s, testQueue, a.Messages[0].ReceiptHandle); a.status != 204 {
			t.Errorf("delete: status = %d, want 204", a.status)
		}
		if got := s.Ledger()[0].State; got != StatePushed {
			t.Errorf("state after the deletion = %v, want pushed", got)
		}
		if c := s.Queues()[testQueue]; c != (QueueCounts{Put: 1, Received: 1, Deleted: 1}) {
			t.Errorf("queue counts = %+v, want one message put, received and deleted", c)
		}
	})
}

// If the client does not delete a received message in time, the queue delivers it again. The
// message then has a new ReceiptHandle (the token for deleting it).
func TestQueueRedeliversUndeletedMessages(t *testing.T) {
	withQueues(t, func(t *testing.T, s *Server) {
		if err := s.Enqueue(testUpQueue, []byte("{}")); err != nil {
			t.Fatal(err)
		}
		k, _ := tokenFor(t, s, "SmsUp", testUpQueue)
		first := k.receive(t, s, testUpQueue, 0)
		if a := k.receive(t, s, testUpQueue, 0); a.Code != "MessageNotExist" {
			t.Errorf("the message was delivered again before its visibility timeout: %+v", a)
		}
		again := k.receive(t, s, testUpQueue, 30)
		if len(first.Messages) != 1 || len(again.Messages) != 1 || again.Messages[0].DequeueCount != 2 {
			t.Fatalf("first delivery = %+v, second = %+v; want one message each, the second with DequeueCount 2", first.Messages, again.Messages)
		}
		if a := k.remove(t, s, testUpQueue, first.Messages[0].ReceiptHandle); a.status != 404 || len(a.Errors) != 1 {
			t.Errorf("delete with an old handle = %+v, want 404 and one error", a)
		}
		if a := k.remove(t, s, testUpQueue, again.Messages[0].ReceiptHandle); a.status != 204 {
			t.Errorf("delete with the latest handle = %+v, want 204", a)
		}
	}, func(c *Config) { c.Queues.Visibility = 20 * time.Second }) // shorter than the 30 s long poll above
}

func TestQueueRefusals(t *testing.T) {
	other := func(c *Config) {
		c.Accounts = append(c.Accounts, Account{Name: "other", Keys: []Key{{ID: "k2", Secret: "s2"}}, ReportQueue: "q2"})
	}
	withQueues(t, func(t *testing.T, s *Server) {
		if err := s.Enqueue("q3", nil); err == nil {
			t.Error("Enqueue accepted an unknown queue")
		}
		for _, q := range []struct{ kind, queue string }{{"SmsUp", testQueue}, {"SmsReport", "q2"}, {"SmsReport", "q3"}} {
			if _, code := tokenFor(t, s, q.kind, q.queue); code != "isp.RAM_PERMISSION_DENY" {
				t.Errorf("token for kind %s, queue %s: code = %s, want isp.RAM_PERMISSION_DENY", q.kind, q.queue, code)
			}
		}
		k, _ := tokenFor(t, s, "SmsReport", testQueue)
		wrong := k
		wrong.AccessKeySecret = "x"
		unknown := k
		unknown.AccessKeyID = "x"
		drop := func(name string) func(*http.Request) { return func(r *http.Request) { r.Header.Del(name) } }
		late := func(r *http.Request) { r.Header.Set("Date", time.Now().Add(-time.Hour).UTC().Format(http.TimeFormat)) }
		const messages = "/queues/" + testQueue + "/messages?numOfMessages=16"
		tests := []struct {
			name   string
			answer mnsAnswer
			status int
			code   string
		}{
			{"secret", wrong.receive(t, s, testQueue, 0), 403, "SignatureDoesNotMatch"},
			{"key", unknown.receive(t, s, testQueue, 0), 403, "InvalidAccessKeyId"},
			{"queue", k.receive(t, s, testUpQueue, 0), 403, "AccessDenied"},
			{"token", k.request(t, s, "GET", messages, "", drop("security-token")), 403, "InvalidSecurityToken"},
			{"version", k.request(t, s, "GET", messages, "", drop("x-mns-version")), 400, "MissingVersionHeader"},
			{"authorization", k.request(t, s, "GET", messages, "", drop("authorization")), 400, "MissingAuthorizationHeader"},
			{"date", k.request(t, s, "GET", messages, "", drop("date")), 400, "MissingDateHeader"},
			{"late", k.request(t, s, "GET", messages, "", late), 408, "TimeExpired"},
			{"too many", k.request(t, s, "GET", strings.Replace(messages, "16", "17", 1), ""), 400, "InvalidArgument"},
			{"too long", k.request(t, s, "GET", messages+"&waitseconds=31", ""), 400, "InvalidArgument"},
			{"nothing to delete", k.remove(t, s, testQueue), 400, "MalformedXML"},
			{"method", k.request(t, s, "PUT", messages, ""), 400, "InvalidRequestURL"},
		}
		for _, tt := range tests {
			if tt.answer.status != tt.status || tt.answer.Code != tt.code {
				t.Errorf("%s: response = %d %s, want %d %s", tt.name, tt.answer.status, tt.answer.Code, tt.status, tt.code)
			}
		}
		if k.ExpireTime != time.Now().Add(time.Hour).In(time.FixedZone("", 8*60*60)).Format("2006-01-02 15:04:05") {
			t.Errorf("ExpireTime = %s, want one hour from now", k.ExpireTime)
		}
		time.Sleep(time.Hour + time.Second)
		if a := k.receive(t, s, testQueue, 0); a.status != 403 {
			t.Errorf("expired credentials: response = %d %s, want 403", a.status, a.Code)
		}
	}, other)
}
