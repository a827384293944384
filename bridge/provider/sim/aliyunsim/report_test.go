package aliyunsim

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestReportFields(t *testing.T) {
	withReceiver(t, func(c *Config) {
		c.Outcomes = map[string]Outcome{"2": {ErrCode: "MOBILE_NOT_ON_SERVICE"}, "3": {NoReport: true}}
	}, func(t *testing.T, s *Server, r *receiver) {
		sendTo(t, s, 1, 2, 3)
		noOutID := withParams(freeText("13900000004", strings.Repeat("长", 100)), "OutId", "")
		if a := do(t, s, sendSms(noOutID).v3()); a.Code != "OK" {
			t.Fatal(a.Code)
		}
		advanceTime(time.Second)
		ledger := s.Ledger()
		if len(r.received()) != 1 || len(r.received()[0].reports) != 3 {
			t.Fatalf("pushes = %s, want one push with 3 reports", r.timeline())
		}
		want := []map[string]any{
			{"phone_number": "13900000001", "send_time": "2000-01-01 08:00:00", "report_time": "2000-01-01 08:00:00",
				"success": true, "err_code": "DELIVERED", "err_msg": "用户接收成功", "sms_size": "1", "biz_id": ledger[0].BizID,
				"out_id": "out-13900000001"},
			{"phone_number": "13900000002", "send_time": "2000-01-01 08:00:00", "report_time": "2000-01-01 08:00:00",
				"success": false, "err_code": "MOBILE_NOT_ON_SERVICE", "err_msg": "停机、空号、暂停服务、关机、不在服务区", "sms_size": "1",
				"biz_id": ledger[1].BizID, "out_id": "out-13900000002"},
			{"phone_number": "13900000004", "send_time": "2000-01-01 08:00:00", "report_time": "2000-01-01 08:00:00",
				"success": true, "err_code": "DELIVERED", "err_msg": "用户接收成功", "sms_size": "2", "biz_id": ledger[3].BizID},
		}
		for i, got := range r.received()[0].reports {
			if fmt.Sprint(got) != fmt.Sprint(want[i]) {
				t.Errorf("report %d:\n got %v\nwant %v", i, got, want[i])
			}
		}
		if got := states(s); got != "pushed,pushed,none,pushed" {
			t.Errorf("report states = %s, want pushed,pushed,none,pushed", got)
		}
	})
}

// TestReportBatches checks the ReportConfig fields Delay, Window and Batch.
func TestReportBatches(t *testing.T) {
	withReceiver(t, func(c *Config) { c.Reports.Batch = 3 }, func(t *testing.T, s *Server, r *receiver) {
		sendTo(t, s, 1)
		advanceTime(30 * time.Millisecond)
		sendTo(t, s, 2)
		advanceTime(100 * time.Millisecond)
		sendTo(t, s, 3, 4, 5, 6, 7)
		advanceTime(time.Second)
		// Reports 1 and 2 are due within 50 ms of each other, so they are pushed together.
		// Reports 3 to 5 fill a batch and are pushed immediately. Reports 6 and 7 wait another
		// 50 ms for more reports.
		if got, want := r.timeline(), "350ms 1,2; 430ms 3,4,5; 480ms 6,7"; got != want {
			t.Errorf("pushes = %s, want %s", got, want)
		}
	})
}

// TestReportRetries checks which HTTP responses acknowledge a push. After any other response,
// the simulator retries with delays of 1, 5 and 10 minutes.
func TestReportRetries(t *testing.T) {
	const all = "350ms 1; 1m0.35s 1; 6m0.35s 1; 16m0.35s 1"
	fail := func(status int, body string) func(int) (*http.Response, error) {
		return func(int) (*http.Response, error) { return respond(status, body) }
	}
	tests := []struct {
		name   string
		answer func(try int) (*http.Response, error)
		want   string
		state  string
	}{
		{"taken", fail(200, `{"code":0}`), "350ms 1", "pushed"},
		{"any numeric code", fail(200, `{"code":1,"msg":""}`), "350ms 1", "pushed"},
		{"status 500", fail(500, `{"code":0}`), all, "lost"},
		{"status 204", fail(204, ``), all, "lost"},
		{"code is a string", fail(200, `{"code":"0"}`), all, "lost"},
		{"no code", fail(200, `{"msg":"ok"}`), all, "lost"},
		{"not JSON", fail(200, `ok`), all, "lost"},
		{"no connection", func(int) (*http.Response, error) { return nil, errors.New("refused") }, all, "lost"},
		{"the third attempt succeeds", func(try int) (*http.Response, error) {
			if try < 3 {
				return respond(503, "")
			}
			return respond(200, `{"code":0}`)
		}, "350ms 1; 1m0.35s 1; 6m0.35s 1", "pushed"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			withReceiver(t, nil, func(t *testing.T, s *Server, r *receiver) {
				r.set(test.answer, false)
				sendTo(t, s, 1)
				advanceTime(time.Minute - time.Second)
				if len(r.received()) > 1 {
					t.Errorf("retried too soon: %s", r.timeline())
				}
				advanceTime(time.Hour)
				if got := r.timeline(); got != test.want {
					t.Errorf("pushes = %s, want %s", got, test.want)
				}
				if got := states(s); got != test.state {
					t.Errorf("state %s, want %s", got, test.state)
				}
				n := s.Counters().Reports
				if n.Pushed+n.Lost != 1 || n.Posts != int64(len(r.received())) || n.Pending != 0 {
					t.Errorf("counters = %+v, want one pushed or lost report, and each POST counted", n)
				}
			})
		})
	}
}

// An unanswered push times out and is retried.
func TestReportPushTimeout(t *testing.T) {
	withReceiver(t, nil, func(t *testing.T, s *Server, r *receiver) {
		r.set(nil, true)
		sendTo(t, s, 1)
		advanceTime(time.Second)
		if n := s.Counters().Reports; n.Failed != 0 || n.Posts != 1 {
			t.Errorf("counters after 1 s = %+v, want Posts=1 Failed=0", n)
		}
		advanceTime(100 * time.Millisecond)
		if n := s.Counters().Reports; n.Failed != 1 || n.Retried != 1 || n.Pending != 1 {
			t.Errorf("counters after 1.1 s = %+v, want Failed=1 Retried=1 Pending=1", n)
		}
		r.set(nil, false)
		advanceTime(time.Minute)
		if got, want := r.timeline(), "1m1.05s 1"; got != want {
			t.Errorf("pushes = %s, want %s", got, want)
		}
	})
}

// TestReportFaults injects each kind of fault that affects delivery reports. It checks the
// pushes and the recorded report states.
func TestReportFaults(t *testing.T) {
	tests := []struct {
		name   string
		faults Faults
		want   string
		states string
	}{
		{"none", nil, "350ms 1,2,3", "pushed,pushed,pushed"},
		{"duplicate in the same batch", Faults{{Kind: FaultReportDuplicate, Suffix: "2"}}, "350ms 1,2,2,3", "pushed,pushed,pushed"},
		{"duplicate later", Faults{{Kind: FaultReportDuplicate, Suffix: "2", DelayMS: 1000}}, "350ms 1,2,3; 1.35s 2", "pushed,pushed,pushed"},
		{"overtaken", Faults{{Kind: FaultReportLate, Count: 1, DelayMS: 40}}, "350ms 2,3,1", "pushed,pushed,pushed"},
		{"late", Faults{{Kind: FaultReportLate, Count: 1, DelayMS: 5000}}, "350ms 2,3; 5.35s 1", "pushed,pushed,pushed"},
		{"withheld", Faults{{Kind: FaultReportWithhold, Suffix: "02"}}, "350ms 1,3; 1m0.05s 2", "pushed,withheld,pushed"},
		{"lost", Faults{{Kind: FaultReportLose, Suffix: "02"}}, "350ms 1,3", "pushed,lost,pushed"},
		{"early", Faults{{Kind: FaultReportEarly, Suffix: "2"}}, "0s 2; 350ms 1,3", "pushed,pushed,pushed"},
		{"early and duplicate", Faults{{Kind: FaultReportEarly, Suffix: "2"}, {Kind: FaultReportDuplicate, Suffix: "2", DelayMS: 300}},
			"0s 2; 350ms 1,2,3", "pushed,pushed,pushed"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			withReceiver(t, func(c *Config) { c.Faults = test.faults }, func(t *testing.T, s *Server, r *receiver) {
				sendTo(t, s, 1, 2, 3)
				advanceTime(time.Minute)
				if got := states(s); got != test.states {
					t.Errorf("states %s, want %s", got, test.states)
				}
				withheld := strings.Count(test.states, "withheld")
				if got := s.ReleaseReports(); got != withheld {
					t.Errorf("%d reports released, want %d", got, withheld)
				}
				advanceTime(time.Minute)
				if got := r.timeline(); got != test.want {
					t.Errorf("pushes = %s, want %s", got, test.want)
				}
				if got, want := states(s), strings.ReplaceAll(test.states, "withheld", "pushed"); got != want {
					t.Errorf("unexpected states after ReleaseReports: %s", got)
				}
			})
		})
	}
}

// With FaultReportEarly, the simulator responds to SendSms only after the client has
// acknowledged the delivery report.
func TestReportEarly(t *testing.T) {
	withReceiver(t, func(c *Config) { c.Faults = Faults{{Kind: FaultReportEarly}} }, func(t *testing.T, s *Server, r *receiver) {
		gate := make(chan struct{})
		r.set(func(int) (*http.Response, error) { <-gate; return respond(200, `{"code":0}`) }, false)
		answered := make(chan testAnswer, 1)
		go func() { answered <- do(t, s, sendSms(freeText("13900000001", "a")).v3()) }()
		synctest.Wait()
		select {
		case <-answered:
			t.Fatal("SendSms returned before the delivery report was acknowledged")
		default:
		}
		close(gate)
		if a := <-answered; a.Code != "OK" || a.BizId != r.received()[0].reports[0]["biz_id"] {
			t.Errorf("code = %s, BizId = %s, pushes = %v; want OK and the same BizId in the push", a.Code, a.BizId, r.received())
		}
	})
}

func TestReportWithoutOutID(t *testing.T) {
	withReceiver(t, func(c *Config) { c.Faults = Faults{{Kind: FaultReportNoOutID, Suffix: "1"}} },
		func(t *testing.T, s *Server, r *receiver) {
			sendTo(t, s, 1, 2)
			advanceTime(time.Second)
			_, first := r.received()[0].reports[0]["out_id"]
			_, second := r.received()[0].reports[1]["out_id"]
			if first || !second {
				t.Errorf("out_id present = %v and %v, want false and true", first, second)
			}
			if s.Ledger()[0].OutID == "" {
				t.Error("the ledger entry has no OutId; only the report should omit it")
			}
		})
}

// No reports are pushed while the report URL is empty. SetReportURL can change the URL while
// the Server runs.
func TestReportURL(t *testing.T) {
	withReceiver(t, func(c *Config) { c.ReportURL = "" }, func(t *testing.T, s *Server, r *receiver) {
		sendTo(t, s, 1)
		s.SetReportURL("http://bridge.test/")
		sendTo(t, s, 2, 3)
		advanceTime(time.Second)
		s.SetReportURL("")
		sendTo(t, s, 4)
		advanceTime(time.Second)
		if got, want := r.timeline(), "350ms 2,3"; got != want {
			t.Errorf("pushes = %s, want %s", got, want)
		}
		if got := states(s); got != "none,pushed,pushed,none" {
			t.Errorf("report states = %s, want none,pushed,pushed,none", got)
		}
	})
}

// Server.Run stops without waiting for the response to a push. The report stays pending.
func TestRunStopsWhilePushing(t *testing.T) {
	var s *Server
	withReceiver(t, nil, func(t *testing.T, srv *Server, r *receiver) {
		s = srv
		r.set(nil, true)
		sendTo(t, s, 1)
		// Stop just before the push times out at 1.05 s.
		advanceTime(time.Second)
		if n := r.waiting.Load(); n != 1 {
			t.Errorf("pushes in progress = %d, want 1", n)
		}
		stopped := time.Now()
		t.Cleanup(func() { // The clock is simulated, so it advances only if Run waits.
			if took := time.Since(stopped); took != 0 {
				t.Errorf("Run returned %v after the cancellation, want no delay", took)
			}
		})
	})
	if got := states(s); got != "pending" {
		t.Errorf("state %s, want pending", got)
	}
}
