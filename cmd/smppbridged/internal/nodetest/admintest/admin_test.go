package admintest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// During startup and shutdown, /healthz succeeds but /readyz fails.
func TestReadyOnlyWhenReady(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { // Long timeouts give testStopping time to inspect the draining node.
			o.DrainTime, o.SMPP.ResponseTimeout = configs.Duration(time.Minute), configs.Duration(time.Minute)
		})
		code, body := s.Admin(http.MethodGet, "/readyz")
		if code != http.StatusOK || !strings.Contains(body, `"ready"`) {
			t.Errorf("/readyz of a running node = %d %s, want 200 and ready", code, body)
		}
		Subtest(t, "starting", func(t *testing.T) { testStarting(t, s) })
		Subtest(t, "stopping", func(t *testing.T) { testStopping(t, s) })
	})
}

// testStarting starts a second node on the data directory of the running node s. The second
// node has to wait for a file lock. During that wait, /healthz must succeed and /readyz must
// fail.
func testStarting(t *testing.T, s *System) {
	opts := s.Opts
	opts.HTTP.Listen = FreeAddr(t)
	url := "http://" + opts.HTTP.Listen
	failed := make(chan error, 1)
	go func() {
		_, err := node.Start(t.Context(), opts)
		failed <- err
	}()
	s.Eventually("/readyz reports that the node is starting", func() bool {
		code, body := Request(t, http.MethodGet, url+"/readyz", "")
		return code == http.StatusServiceUnavailable && strings.Contains(body, "starting")
	})
	for path, want := range map[string]int{
		"GET /healthz": http.StatusOK, "GET /metrics": http.StatusOK, "GET /v1/status": http.StatusServiceUnavailable,
		"GET /v1/messages/0000000001": http.StatusServiceUnavailable, "POST /v1/pause": http.StatusServiceUnavailable,
	} {
		method, path, _ := strings.Cut(path, " ")
		if code, body := Request(t, method, url+path, ""); code != want {
			t.Errorf("%s during startup: response = %d %s, want status %d", path, code, body, want)
		}
	}
	if err := <-failed; err == nil || !strings.Contains(err.Error(), "start store: ") {
		t.Errorf("start of a second node on the same data directory: error = %v, want a store error", err)
	}
	code, _ := Request(t, http.MethodGet, url+"/healthz", "")
	Want(t, "/healthz status after a failed start (0 means no response)", code, 0)
}

// testStopping checks that /healthz succeeds and /readyz fails while the node drains its
// sessions.
func testStopping(t *testing.T, s *System) {
	c, release := s.HoldDrain()
	stopped := make(chan struct{})
	go func() { defer close(stopped); s.Stop() }()
	c.Expect(smpp.UnbindID)
	code, body := s.Admin(http.MethodGet, "/readyz")
	if code != http.StatusServiceUnavailable || !strings.Contains(body, `"error": "drain`) { // Load balancers match this.
		t.Errorf("/readyz while draining = %d %s, want 503 and an error that starts with drain", code, body)
	}
	code, _ = s.Admin(http.MethodGet, "/healthz")
	Want(t, "/healthz status while draining", code, http.StatusOK)
	Want(t, "the field \"ready\" of /v1/status", Decoded[statusDoc](s, "/v1/status").Ready, "draining")
	release()
	<-stopped
	code, _ = s.Admin(http.MethodGet, "/healthz")
	Want(t, "/healthz status of a stopped node (0 means no response)", code, 0)
}

// statusDoc holds the fields of /v1/status that the tests use.
type statusDoc struct {
	Node, Ready, Leader string
	Paused              bool
	PolicyVersion       uint64 `json:"policy_version"`
	Messages            map[string]uint64
	Outbox              int
	Binds               []json.RawMessage
}

// A paused node accepts messages but sends none. /v1/status shows the pause.
func TestStatusPauseResume(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := s.Bind("test", smpp.Transceiver)
		code, _ := s.Admin(http.MethodGet, "/v1/pause")
		Want(t, "GET /v1/pause", code, http.StatusMethodNotAllowed)
		Want(t, "paused after the GET request", s.Bridge.Paused(), false)
		code, body := s.Admin(http.MethodPost, "/v1/pause")
		if code != http.StatusOK || !strings.Contains(body, `"paused": true`) {
			t.Errorf("POST /v1/pause: %d %s", code, body)
		}
		first := c.MustSubmit(Phone, "private")
		s.Sync()
		d := Decoded[statusDoc](s, "/v1/status")
		Want(t, "node", d.Node, "n1")
		Want(t, "leader", d.Leader, "n1")
		Want(t, "ready", d.Ready, "ready")
		Want(t, "paused", d.Paused, true)
		Want(t, "policy_version", d.PolicyVersion, uint64(1))
		Want(t, "accepted messages", d.Messages["accepted"], uint64(1))
		Want(t, "binds", len(d.Binds), 1)

		// Let some time pass by submitting more messages. If the pause were broken, the node would
		// send the first message during this time.
		for range 20 {
			c.MustSubmit(Phone, "private")
		}
		Want(t, "SMS sent while paused", s.SMSCount(Phone), 0)
		code, body = s.Admin(http.MethodPost, "/v1/resume")
		if code != http.StatusOK || !strings.Contains(body, `"paused": false`) {
			t.Errorf("POST /v1/resume: %d %s", code, body)
		}
		Want(t, "receipt state", c.Receipt(first).State, smpp.StateDelivered)
		s.Eventually("all messages are final", func() bool { return Decoded[statusDoc](s, "/v1/status").Messages["final"] == 21 })
		Want(t, "paused after resume", Decoded[statusDoc](s, "/v1/status").Paused, false)
	})
}

// /v1/messages/{id} shows a message's state, but neither its text nor the full phone number.
func TestWhereIsMySMS(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.Paused = true })
		c := s.Bind("test", smpp.Transceiver)
		began := time.Now().Truncate(time.Millisecond)
		id := c.MustSubmit("+86 139-1234-5678", "private", func(m *smpp.SubmitSM) { m.ValidityPeriod = "000000001000000R" })
		answered := time.Now()
		w := Decoded[operator.Where](s, "/v1/messages/"+id)
		Want(t, "state", w.State, "accepted")
		if at := w.ExpiresAt.Add(-10 * time.Minute); at.Before(began) || at.After(answered) {
			t.Errorf("expiry minus 10 minutes = %v, want between %v and %v", at, began, answered)
		}
		s.Bridge.Resume()
		c.Receipt(id)
		w = Decoded[operator.Where](s, "/v1/messages/"+id)
		Want(t, "message_id", w.MessageID, id)
		Want(t, "system_id", w.SystemID, "test")
		Want(t, "phone", w.Phone, "139****5678")
		Want(t, "template_code", w.Template, "SMS_100000003")
		Want(t, "state", w.State, "final")
		Want(t, "message_state", w.Ending, uint8(smpp.StateDelivered))
		Want(t, "attempts", w.Tries, 1)
		Want(t, "route", w.Route, "sim")
		if e := s.Sim.Ledger()[0]; w.OutID != e.OutID || w.BizID != e.BizID || w.DoneAt.Before(w.AcceptedAt) {
			t.Errorf("out_id, biz_id or done_at do not match the simulator's record: %+v", w)
		}
		_, body := s.Admin(http.MethodGet, "/v1/messages/"+id)
		for _, secret := range []string{Phone, "139-1234", "private", Password} {
			if strings.Contains(body, secret) {
				t.Errorf("the response contains private data")
			}
		}
		for path, want := range map[string]int{
			"/v1/messages/00000fffff":                            http.StatusNotFound,
			"/v1/messages/ffffffffffffffff":                      http.StatusNotFound,
			"/v1/messages/0":                                     http.StatusBadRequest,
			"/v1/messages/":                                      http.StatusNotFound,
			"/v1/messages/hello":                                 http.StatusBadRequest,
			"/v1/messages/-1":                                    http.StatusBadRequest,
			"/v1/messages/10000000000000000":                     http.StatusBadRequest,
			"/v1/messages/" + strings.Repeat("0", 2000) + "%00":  http.StatusBadRequest,
			"/v1/messages/" + id + "/text":                       http.StatusNotFound,
			"/v1/nothing":                                        http.StatusNotFound,
			"/callback/" + s.Opts.CallbackSecret + "/smsreport/": http.StatusNotFound,
		} {
			if code, body := s.Admin(http.MethodGet, path); code != want {
				t.Errorf("GET %.40s: response = %d %.80s, want status %d", path, code, body, want)
			}
		}
	})
}

// The provider posts delivery reports to a callback URL that contains a secret. Only a valid
// report with the right secret may change a message's state.
func TestPushedReport(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultReportNone}) // A query must not find a result either.
		c := s.Bind("test", smpp.Transceiver)
		id := c.MustSubmit(Phone, "private")
		s.Eventually("the message is sent", func() bool { return s.State(id) == store.StateSent })
		e := s.Sim.Ledger()[0]
		report := fmt.Sprintf(`{"phone_number":%q,"success":false,"err_code":"MOBILE_NOT_ON_SERVICE","err_msg":"x",`+
			`"send_time":"2026-01-02 03:04:05","report_time":"2026-01-02 03:04:06","sms_size":"1","biz_id":%q,"out_id":%q}`, e.Phone, e.BizID, e.OutID)
		right := "/callback/" + CallbackSecret
		for _, c := range []struct {
			name, path, body string
			want             int
		}{
			{"a wrong secret", "/callback/a-secret-of-callback/smsreport", "[" + report + "]", http.StatusNotFound},
			{"no secret", "/callback//smsreport", "[" + report + "]", http.StatusNotFound},
			{"another path", right + "/other", "[" + report + "]", http.StatusNotFound},
			{"a body that is not JSON", right + "/smsreport", "hello, private", http.StatusBadRequest},
			{"nothing", right + "/smsreport", "", http.StatusBadRequest},
			{"truncated JSON", right + "/smsreport", "[" + report[:40], http.StatusBadRequest},
			{"a list without a valid report", right + "/smsreport", `[{"hello":1},[],7,null]`, http.StatusBadRequest},
			{"an empty list", right + "/smsreport", "[]", http.StatusOK},
			{"body too large", right + "/smsreport", "[" + strings.Repeat(" ", 4<<20) + report + "]", http.StatusRequestEntityTooLarge},
			{"a report for an unknown message", right + "/smsreport",
				"[" + strings.NewReplacer(e.OutID, "x"+e.OutID, e.BizID, "1^0").Replace(report) + "]", http.StatusOK},
		} {
			if code, body := s.Push(c.path, c.body); code != c.want {
				t.Errorf("%s: response = %d %.80s, want status %d", c.name, code, body, c.want)
			}
			Want(t, "state after "+c.name, s.State(id), store.StateSent)
		}
		code, _ := Request(t, http.MethodGet, "http://"+s.CallbackAddr.String()+right+"/smsreport", "")
		Want(t, "GET", code, http.StatusOK)

		// Post the same delivery report twice. The duplicate must change nothing.
		for range 2 {
			code, body := s.Push(right+"/smsup", `[{"hello":1},`+report+"]")
			if code != http.StatusOK || !strings.Contains(body, `"code":0`) {
				t.Fatalf("push of the delivery report: response = %d %s, want success", code, body)
			}
		}
		r := c.Receipt(id)
		Want(t, "receipt state", r.State, smpp.StateUndeliverable)
		second := c.MustSubmit(Phone, "private")
		s.Eventually("the second message is sent", func() bool { return s.State(second) == store.StateSent })
		Want(t, "receipts", len(c.Receipts), 1)
	})
}
