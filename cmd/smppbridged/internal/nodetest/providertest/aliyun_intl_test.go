package providertest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// An aliyun-intl route must never repeat an API call whose outcome is unknown. intlPolicy sets
// "on_uncertain: resend" to check that the route ignores this setting.
const intlPolicy = `
signatures: [阿里云测试]
classes:
  otp: {validity: 1h, on_uncertain: resend, resend_after: 2m, numbers: any}
templates:
  - {code: SMS_1, class: otp, text: "您的验证码是${code}，5分钟内有效，请勿泄露。", aliyun_intl: {id: SMS_100000001}}
accounts:
  - {system_id: otp, password_hash: "%s", sign_name: 阿里云测试}
routes:
  - {name: abroad, kind: aliyun-intl, endpoint: "%s", plain: true, priority: 1, query_qps: 1000, timeout: %v, aliyun_intl: {sender_id: Bank}}
`

const intlText = "您的验证码是" + PrivateCode + "，5分钟内有效，请勿泄露。"

// startIntlSystem starts a node and a simulator of Alibaba Cloud's international site.
func startIntlSystem(t *testing.T, timeout time.Duration, moreRoutes string, faults ...aliyunsim.Fault) *System {
	t.Helper()
	cfg := aliyunsim.DevConfig()
	cfg.International, cfg.Faults, cfg.Seed = true, faults, 28
	cfg.Reports = aliyunsim.ReportConfig{Delay: 20 * time.Millisecond, Retries: RetryEvery(50*time.Millisecond, 1000)}
	cfg.Outcomes = map[string]aliyunsim.Outcome{"9991": {ErrCode: "INVALID_NUMBER"}, "9992": {ErrCode: "EXPIRED"}, "9993": {Code: "PhoneNumber.Illegal"}}
	sim, err := aliyunsim.New(OnTestNetwork(cfg))
	if err != nil {
		t.Fatal(err)
	}
	addr := ServeSimulator(t, sim)
	s := NewSystem(t, sim, addr)
	s.Opts.Policy = fmt.Appendf(nil, intlPolicy+moreRoutes, HashOf(t, Password), addr, timeout)
	s.Start()
	s.EndWithTest()
	sim.SetReportURL("http://" + s.CallbackAddr.String() + "/callback/" + CallbackSecret + "/aliyun-intl")
	return s
}

func TestAliyunIntlCarriesCodesAlone(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		china, addr := NewSimulator(t)
		if err := china.SetFaults(aliyunsim.Faults{{Kind: aliyunsim.FaultBusiness, Code: "isv.OUT_OF_SERVICE"}}); err != nil {
			t.Fatal(err)
		}
		s := startIntlSystem(t, 20*time.Second, `  - {name: china, account: china, plain: true, timeout: 20s, endpoint: "`+addr+`"}`,
			aliyunsim.Fault{Kind: aliyunsim.FaultDrop, Executed: true, Suffix: "9994"})
		c := s.Bind("otp", smpp.Transceiver)
		for _, tt := range []struct {
			number, state string
			sent          int
		}{
			{"8613912345678", "DELIVRD", 1},
			{"447700900123", "DELIVRD", 1},
			{"85291239991", "UNDELIV", 1},
			{"85291239992", "EXPIRED", 1},
			{"85291239993", "REJECTD", 0},
			// The simulator drops the API response for this number. The node must use the TaskId in
			// the delivery report to find the message.
			{"85291239994", "DELIVRD", 1},
		} {
			r := c.Receipt(c.MustSubmit("+"+tt.number, intlText))
			if r.State.String() != tt.state || s.SMSCount(tt.number) != tt.sent {
				t.Errorf("%s: got receipt state %v and %d SMS, want %s and %d", tt.number, r.State, s.SMSCount(tt.number), tt.state, tt.sent)
			}
		}
		if e := s.Sim.Ledger()[1]; e.Sign != "Bank" || !strings.Contains(e.Params, intlText) {
			t.Errorf("SMS abroad = %+v, want the submitted text from the sender Bank", e)
		}
	})
}

// intlFaults returns a mix of simulator faults. If loseRequests is true, some faults discard
// the request without sending the SMS. To the node, a discarded request looks like a lost
// response.
func intlFaults(loseRequests bool) aliyunsim.Faults {
	faults := aliyunsim.Faults{{Kind: aliyunsim.FaultGateway, Code: "Throttling.Api", Status: 400}, {Kind: aliyunsim.FaultBusiness, Code: "QPS_LIMIT_CONTROL"}}
	for kind := range strings.FieldsSeq(`latency hang throttle slow_body report_duplicate report_late report_withhold
		report_early report_no_out_id report_lose report_unlisted`) {
		faults = append(faults, aliyunsim.Fault{Kind: aliyunsim.FaultKind(kind), DelayMS: 20})
	}
	for kind := range strings.FieldsSeq("drop reset redirect error500 html502 empty503 business truncated garbage") {
		faults = append(faults, aliyunsim.Fault{Kind: aliyunsim.FaultKind(kind), Executed: true})
		if loseRequests {
			faults = append(faults, aliyunsim.Fault{Kind: aliyunsim.FaultKind(kind)})
		}
	}
	if loseRequests {
		faults = append(faults, aliyunsim.Fault{Kind: aliyunsim.FaultBlackHole}, aliyunsim.Fault{Kind: aliyunsim.FaultIdleClose})
	}
	for i := range faults {
		faults[i].Probability, faults[i].Count = 0.02, 2
	}
	return faults
}

// sendThroughFaults submits one-time codes until every fault has occurred. It then restarts the
// node with the clock set 3 minutes ahead. This makes the node poll for the missing delivery
// reports. The result maps each message_id to its phone number.
func sendThroughFaults(s *System) map[string]string {
	c, numbers := s.Bind("otp", smpp.Transmitter), map[string]string{}
	for len(s.Sim.Faults()) > 0 {
		var ids []string
		for range 100 {
			number := fmt.Sprintf([]string{"8529%07d", "86139%08d"}[len(numbers)%2], len(numbers))
			id := c.MustSubmit("+"+number, intlText)
			numbers[id], ids = number, append(ids, id)
		}
		for _, id := range ids {
			s.Eventually("the last API call of message "+id, func() bool {
				return slices.Contains([]store.State{store.StateSent, store.StateUncertain, store.StateFinal}, s.State(id))
			})
		}
	}
	s.Sim.ReleaseReports()
	s.Eventually("the simulator to push all delivery reports", func() bool { return s.Sim.Summary().States["pending"] == 0 })
	s.Opts.Now = func() time.Time { return time.Now().Add(3 * time.Minute) }
	s.Restart()
	return numbers
}

func TestAliyunIntlSendsOnceUnderFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	for loseRequests, timeout := range map[bool]time.Duration{false: 20 * time.Second, true: 2 * time.Second} {
		RunInFakeTime(t, fmt.Sprint("lose requests ", loseRequests), func(t *testing.T) {
			s := startIntlSystem(t, timeout, "", intlFaults(loseRequests)...)
			numbers := sendThroughFaults(s)
			c, results := s.Bind("otp", smpp.Receiver), map[string]int{}
			for id, number := range numbers {
				results[fmt.Sprint(c.Receipt(id).State, " with SMS count ", s.SMSCount(number))]++
			}
			t.Log(results)
			correct := results["DELIVRD with SMS count 1"] + results["UNKNOWN with SMS count 1"]
			if loseRequests {
				correct += results["UNKNOWN with SMS count 0"]
			}
			if correct != len(numbers) {
				t.Errorf("results = %v, want no lost or duplicate SMS", results)
			}
			if got := results["UNKNOWN with SMS count 1"]; !loseRequests && got > 18 {
				t.Errorf("got %d UNKNOWN receipts, want at most 18 (one per lost API response)", got)
			}
		})
	}
}

func TestAliyunIntlQueriesALostReport(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startIntlSystem(t, 20*time.Second, "", aliyunsim.Fault{Kind: aliyunsim.FaultReportLose, Count: 10})
		numbers := sendThroughFaults(s)
		c := s.Bind("otp", smpp.Receiver)
		for id := range numbers {
			if got := c.Receipt(id).State.String(); got != "DELIVRD" {
				t.Errorf("state of message %s = %s, want DELIVRD", id, got)
			}
		}
	})
}
