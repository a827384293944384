package aliyunsim

import (
	"net/http"
	"strings"
	"testing"
	"time"
)

// withIncomingReceiver runs f with a Server that pushes incoming messages to a test receiver.
func withIncomingReceiver(t *testing.T, change func(*Config), f func(t *testing.T, s *Server, r *receiver)) {
	withReceiver(t, func(c *Config) {
		c.ReportURL, c.IncomingURL = "", "http://bridge.test/callback/secret/smsup"
		if change != nil {
			change(c)
		}
	}, f)
}

func upStates(s *Server) string {
	var out []string
	for _, m := range s.Incoming() {
		out = append(out, m.State.String())
	}
	return strings.Join(out, ",")
}

// The simulator pushes an incoming SMS with the fields that Alibaba Cloud documents. The field
// sequence_id is a JSON string.
func TestIncomingFields(t *testing.T) {
	withIncomingReceiver(t, func(c *Config) { c.Now = newClock().now }, func(t *testing.T, s *Server, r *receiver) {
		got, err := s.Receive(SmsUp{Phone: "13900000001", Content: "退订 \"R\"", DestCode: "10690000", SignName: "速通银行"},
			SmsUp{Phone: "13900000002", DestCode: "10690000"})
		if err != nil || len(got) != 2 || got[0].SequenceID != 1 || got[1].SequenceID != 2 {
			t.Fatalf("Receive = %+v, %v; want the sequence IDs 1 and 2", got, err)
		}
		advanceTime(time.Second)
		pushes := r.received()
		if len(pushes) != 1 || len(pushes[0].reports) != 2 {
			t.Fatalf("pushes = %+v, want one push with two messages", pushes)
		}
		want := map[string]any{"phone_number": "13900000001", "content": "退订 \"R\"", "dest_code": "10690000",
			"sign_name": "速通银行", "send_time": "2025-11-21 10:00:30", "sequence_id": "1"}
		first := pushes[0].reports[0]
		for name, value := range want {
			if first[name] != value {
				t.Errorf("%s: got %v, want %v", name, first[name], value)
			}
		}
		if len(first) != len(want) {
			t.Errorf("got %v, want the fields of %v", first, want)
		}
		if _, there := pushes[0].reports[1]["sign_name"]; there {
			t.Error("the push has a sign_name, but the message has none")
		}
		if got := upStates(s); got != "pushed,pushed" {
			t.Errorf("message states = %s, want pushed,pushed", got)
		}
	})
}

// A failed push is retried three times, with pauses of 1, 5 and 10 minutes. Then the message is
// dropped.
func TestIncomingRetries(t *testing.T) {
	withIncomingReceiver(t, nil, func(t *testing.T, s *Server, r *receiver) {
		r.set(func(try int) (*http.Response, error) {
			if try == 2 {
				// This response is a failure despite status 200. The field "code" must be a
				// JSON number.
				return respond(200, `{"code":"0"}`)
			}
			return respond(503, "come again")
		}, false)
		if _, err := s.Receive(SmsUp{Phone: "13900000001", Content: "1", DestCode: "1069"}); err != nil {
			t.Fatal(err)
		}
		advanceTime(15 * time.Minute)
		if got := upStates(s); got != "pending" {
			t.Errorf("state before the last attempt = %s, want pending", got)
		}
		advanceTime(2 * time.Hour)
		var when []string
		for _, p := range r.received() {
			when = append(when, p.after.String())
		}
		const want = "0s 1m0s 6m0s 16m0s"
		if got := strings.Join(when, " "); got != want {
			t.Errorf("attempt times = %s, want %s", got, want)
		}
		if got := upStates(s); got != "lost" {
			t.Errorf("state %s, want lost", got)
		}
	})
}

// Through the simulator's /sim/incoming endpoints, a test can inject incoming SMS, reuse a
// sequence_id and change the callback URL.
func TestIncomingControl(t *testing.T) {
	withIncomingReceiver(t, func(c *Config) { c.IncomingURL = "" }, func(t *testing.T, s *Server, r *receiver) {
		const body = `[{"phone_number":"13900000001","content":"a","dest_code":"1069","sequence_id":7}]`
		if st := controlRequest(t, s, "POST /sim/incoming", body, nil); st != 200 {
			t.Fatalf("POST status = %d, want 200", st)
		}
		advanceTime(time.Second)
		if got := upStates(s); got != "none" || len(r.received()) != 0 {
			t.Errorf("without a URL: state = %s, pushes = %d; want none and 0", got, len(r.received()))
		}
		if st := controlRequest(t, s, "PUT /sim/incoming/url", `{"url":"http://bridge.test/up"}`, nil); st != http.StatusNoContent {
			t.Errorf("PUT url: status = %d, want 204", st)
		}
		controlRequest(t, s, "POST /sim/incoming", body, nil)
		var next []map[string]any
		controlRequest(t, s, "POST /sim/incoming", `[{"phone_number":"13900000002","dest_code":"1069"}]`, &next)
		advanceTime(time.Second)
		if len(next) != 1 || next[0]["sequence_id"] != 8.0 || next[0]["state"] != "pending" {
			t.Errorf("POST response = %v, want one pending message with sequence_id 8", next)
		}
		var all []map[string]any
		if st := controlRequest(t, s, "GET /sim/incoming", "", &all); st != 200 || len(all) != 3 || all[1]["state"] != "pushed" || all[1]["sequence_id"] != 7.0 {
			t.Errorf("GET response = %d %v, want 3 messages, the second pushed with sequence_id 7", st, all)
		}
		for _, bad := range []string{`[{"dest_code":"1"}]`, `{}`, `[{"x":1}]`} {
			if st := controlRequest(t, s, "POST /sim/incoming", bad, nil); st != http.StatusBadRequest {
				t.Errorf("%s: status = %d, want 400", bad, st)
			}
		}
		if len(s.Incoming()) != 3 {
			t.Error("a rejected message was stored")
		}
	})
}

// An incoming message can go to a message queue instead of the callback URL. An unknown queue
// is an error.
func TestIncomingQueued(t *testing.T) {
	s := newServer(t, func(c *Config) { c.Accounts[0].UpQueue = "Alicom-Queue-1-SmsUp" })
	got, err := s.Receive(SmsUp{Phone: "13900000001", DestCode: "1069", Queue: "Alicom-Queue-1-SmsUp"})
	if err != nil || len(got) != 1 || got[0].State != StatePushed {
		t.Errorf("Receive = %+v, %v; want one message with StatePushed", got, err)
	}
	if n := s.Queues()["Alicom-Queue-1-SmsUp"].Put; n != 1 {
		t.Errorf("%d messages in the queue, want 1", n)
	}
	if _, err := s.Receive(SmsUp{Phone: "13900000001", DestCode: "1069", Queue: "another"}); err == nil || len(s.Incoming()) != 1 {
		t.Errorf("unknown queue: error = %v, stored messages = %d; want an error and 1", err, len(s.Incoming()))
	}
}
