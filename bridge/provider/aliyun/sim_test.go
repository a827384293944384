package aliyun_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/store"
)

// startSim runs a simulator until the test ends. It returns the simulator and a Client for it.
func startSim(t *testing.T, change func(*aliyunsim.Config)) (*aliyunsim.Server, *aliyun.Client) {
	t.Helper()
	cfg := aliyunsim.DevConfig()
	cfg.Reports.Delay, cfg.Reports.Window = time.Millisecond, time.Millisecond
	cfg.Reports.Timeout, cfg.Incoming.Timeout = time.Minute, time.Minute
	cfg.Reports.Timeout, cfg.Incoming.Timeout = time.Minute, time.Minute // the default of 700 ms is too short on a busy machine
	if change != nil {
		change(&cfg)
	}
	sim, err := aliyunsim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error)
	go func() { ended <- sim.Run(ctx, l) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
			t.Errorf("simulator: %v", err)
		}
	})
	keys, err := aliyun.Static("sim-key", "sim-secret", "")
	if err != nil {
		t.Fatal(err)
	}
	client, err := aliyun.New(aliyun.Config{Routes: []aliyun.Route{{
		Name: "main", Endpoint: l.Addr().String(), Plain: true, Credentials: keys, Workers: 4, Timeout: 20 * time.Second,
	}}})
	if err != nil {
		t.Fatal(err)
	}
	return sim, client
}

// simCall returns an API call that the simulator accepts.
func simCall(n int) provider.Call {
	return provider.Call{
		OutID: fmt.Sprintf("sb-1-%d", n), Route: "main", Template: "SMS_100000003",
		Recipients: []provider.Recipient{{Phone: "13800001111", SignName: "速通银行", Params: fmt.Sprintf(`{"content":"消息%d"}`, n)}},
	}
}

// When the outcome of an API call is unknown, Client.Find tells whether the simulator executed
// the call.
func TestUncertainIsResolved(t *testing.T) {
	tests := []struct {
		fault    aliyunsim.FaultKind
		executed bool
	}{
		{aliyunsim.FaultDrop, true}, {aliyunsim.FaultDrop, false},
		{aliyunsim.FaultError500, true}, {aliyunsim.FaultError500, false},
		{aliyunsim.FaultHTML502, true}, {aliyunsim.FaultHTML502, false},
		{aliyunsim.FaultEmpty503, true}, {aliyunsim.FaultEmpty503, false},
		{aliyunsim.FaultTruncated, true}, {aliyunsim.FaultGarbage, true},
		{aliyunsim.FaultBusiness, true}, {aliyunsim.FaultBusiness, false}, // FaultBusiness answers isp.SYSTEM_ERROR by default.
	}
	sim, client := startSim(t, nil)
	for i, tt := range tests {
		fault := aliyunsim.Fault{Kind: tt.fault, Executed: tt.executed, Count: 1}
		if err := sim.SetFaults(aliyunsim.Faults{fault}); err != nil {
			t.Fatal(err)
		}
		call, begun, before := simCall(i), time.Now(), len(sim.Ledger())
		a := client.Send(context.Background(), call)
		if a.Kind != store.OutcomeUncertain {
			t.Errorf("fault %s: answer = %+v, want OutcomeUncertain", tt.fault, a)
		}
		executed := len(sim.Ledger()) - before
		if (executed == 1) != tt.executed {
			t.Fatalf("fault %s: the simulator sent %d messages, which contradicts Fault.Executed=%v", tt.fault, executed, tt.executed)
		}
		found, err := client.Find(context.Background(), "main", call.OutID, call.Recipients[0].Phone, begun)
		if err != nil || found.Known != tt.executed {
			t.Errorf("fault %s: Find should return Known=%v, but returned %+v, %v", tt.fault, tt.executed, found, err)
		}
	}
}

// The simulator records one message for each recipient of a batch, all with the same BizId.
// Client.Find locates each message, even if the response to the batch was lost.
func TestBatchIsResolved(t *testing.T) {
	sim, client := startSim(t, nil)
	call := simCall(1)
	call.Recipients = nil
	for i := range 100 {
		call.Recipients = append(call.Recipients, provider.Recipient{
			Phone: fmt.Sprintf("1390000%04d", i), SignName: "速通银行", Params: fmt.Sprintf(`{"content":"消息%d"}`, i)})
	}
	for _, lost := range []bool{false, true} {
		call.OutID = fmt.Sprintf("sb-1-lost-%v", lost)
		want := store.OutcomeAccepted
		if lost {
			want = store.OutcomeUncertain
			if err := sim.SetFaults(aliyunsim.Faults{{Kind: aliyunsim.FaultReset, Executed: true, Count: 1}}); err != nil {
				t.Fatal(err)
			}
		}
		begun, before := time.Now(), len(sim.Ledger())
		if a := client.Send(context.Background(), call); a.Kind != want || !a.Whole {
			t.Fatalf("answer = %+v, want kind %d for the whole batch", a, want)
		}
		entries := sim.Ledger()[before:]
		if len(entries) != 100 {
			t.Fatalf("the simulator sent an unexpected number of messages: %d", len(entries))
		}
		for i, e := range entries {
			to := call.Recipients[i]
			if e.Phone != to.Phone || e.Params != to.Params || e.OutID != call.OutID || e.BizID != entries[0].BizID {
				t.Errorf("entry %d does not match its recipient", i)
			}
		}
		for _, i := range []int{0, 57, 99} {
			found, err := client.Find(context.Background(), "main", call.OutID, call.Recipients[i].Phone, begun)
			if err != nil || !found.Known {
				t.Errorf("recipient %d: Find = %+v, %v; want Known=true", i, found, err)
			}
		}
	}
	// One invalid phone number fails the batch. The answer does not say which number is
	// invalid.
	call.Recipients[3].Phone = "123"
	before := len(sim.Ledger())
	if a := client.Send(context.Background(), call); a.Code != "isv.MOBILE_NUMBER_ILLEGAL" || a.Whole || len(sim.Ledger()) != before {
		t.Errorf("invalid phone number: answer = %+v, want isv.MOBILE_NUMBER_ILLEGAL, Whole false and nothing sent", a)
	}
}

func TestRetriedIsNotExecuted(t *testing.T) {
	sim, client := startSim(t, nil)
	for i, fault := range []aliyunsim.Fault{
		{Kind: aliyunsim.FaultThrottle},
		{Kind: aliyunsim.FaultGateway, Code: "Forbidden.RAM", Status: 403},
		{Kind: aliyunsim.FaultBusiness, Code: "isv.AMOUNT_NOT_ENOUGH"},
		{Kind: aliyunsim.FaultBusiness, Code: "isv.BUSINESS_LIMIT_CONTROL", Message: "触发分钟级流控Permits:1"},
	} {
		if err := sim.SetFaults(aliyunsim.Faults{fault}); err != nil {
			t.Fatal(err)
		}
		if a := client.Send(context.Background(), simCall(i)); a.Kind != store.OutcomeRetry {
			t.Errorf("fault %s %s: answer = %+v, want OutcomeRetry", fault.Kind, fault.Code, a)
		}
	}
	if entries := sim.Ledger(); len(entries) != 0 {
		t.Errorf("the simulator sent an unexpected number of messages: %d", len(entries))
	}
}

// A rate limit on the phone number leads to a later retry. An unknown template leads to a
// rejection. A wrong access key is reported as a problem with the cloud account.
func TestSimulatorRefusals(t *testing.T) {
	_, client := startSim(t, nil)
	otp := func(n int) provider.Call {
		c := simCall(n)
		c.Template, c.Recipients[0].Params = "SMS_100000001", `{"code":"482913"}`
		return c
	}
	// The simulator allows a single one-time code per phone number in each calendar minute. The
	// minute may change during the loop, so it takes three API calls to be sure of a refusal.
	var refused provider.Answer
	for i := range 3 {
		if a := client.Send(context.Background(), otp(i)); a.Kind == store.OutcomeRetry {
			refused = a
		}
	}
	if refused.Code != "isv.BUSINESS_LIMIT_CONTROL.minute" || refused.After <= 0 || refused.After > time.Minute+2*time.Second {
		t.Errorf("second one-time code in a minute: answer = %+v, want a retry in the next minute", refused)
	}
	wrong := simCall(9)
	wrong.Template = "SMS_999999999"
	if a := client.Send(context.Background(), wrong); a.Kind != store.OutcomeRejected || a.Err != "031" {
		t.Errorf("unknown template: answer = %+v, want rejected with err 031", a)
	}
	_, other := startSim(t, func(c *aliyunsim.Config) { c.Accounts[0].Keys[0].Secret = "another" })
	if a := other.Send(context.Background(), simCall(1)); a.Kind != store.OutcomeRetry || !a.Account || a.Code != "SignatureDoesNotMatch" {
		t.Errorf("wrong secret: answer = %+v, want the account error SignatureDoesNotMatch", a)
	}
}

// The channel type "reports" receives delivery reports from PushHandler.
type reports chan []provider.IncomingReport

func (r reports) Report(ctx context.Context, batch []provider.IncomingReport) error {
	select {
	case r <- batch:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (r reports) Incoming(context.Context, []provider.IncomingMessage) error {
	return errors.New("unexpected incoming message")
}

// PushHandler decodes the simulator's delivery reports, including the OutId and BizId. The
// simulator retries a failed push.
func TestSimulatorReports(t *testing.T) {
	const secret = "correct-horse-battery-staple"
	got := make(reports, 16)
	handler := aliyun.PushHandler(got, secret, nil, nil)
	busy := make(chan struct{}, 1)
	busy <- struct{}{}
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-busy: // Fail the first push, as a cluster without a leader would.
			http.Error(w, "come again", http.StatusServiceUnavailable)
		default:
			handler.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(hook.Close)
	_, client := startSim(t, func(c *aliyunsim.Config) {
		c.ReportURL = hook.URL + "/callback/" + secret + "/smsreport"
		// Skip the simulator's probe of ReportURL. The probe would use up the single 503
		// response.
		c.SkipURLCheck = true
		c.Reports.Retries = []time.Duration{time.Millisecond}
		c.Outcomes = map[string]aliyunsim.Outcome{"2222": {ErrCode: "MOBILE_NOT_ON_SERVICE"}}
	})
	for i, tt := range []struct {
		phone  string
		ending store.Ending
		err    string
	}{{"13800001111", store.EndDelivered, "000"}, {"13800002222", store.EndUndeliverable, "101"}} {
		call := simCall(i)
		call.Recipients[0].Phone = tt.phone
		begun := time.Now()
		a := client.Send(context.Background(), call)
		if a.Kind != store.OutcomeAccepted || a.BizID == "" {
			t.Fatalf("Send = %+v, want OutcomeAccepted with a BizID", a)
		}
		batch := <-got
		if len(batch) != 1 {
			t.Fatalf("%d reports, want 1", len(batch))
		}
		r := batch[0]
		if r.OutID != call.OutID || r.BizID != a.BizID || r.Phone != tt.phone || r.Ending != tt.ending || r.Err != tt.err {
			t.Errorf("report %d: Ending = %d, Err = %s, OutID matches = %v, BizID matches = %v; want %d, %s, true, true", i, r.Ending, r.Err, r.OutID == call.OutID, r.BizID == a.BizID, tt.ending, tt.err)
		}
		if late := r.DoneAt.Sub(begun); late < -2*time.Second || late > time.Minute {
			t.Errorf("report %d: DoneAt is %v after the call, want -2s to 1m", i, late)
		}
		found, err := client.Find(context.Background(), "main", call.OutID, tt.phone, begun)
		if err != nil || !found.Final || found.Ending != tt.ending || found.Err != tt.err {
			t.Errorf("message %d: Find = %+v, %v; want the same final state as in the report", i, found, err)
		}
	}
}
