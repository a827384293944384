package aliyunsim

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// A clientResult is the result of an API call, as the HTTP client sees it.
type clientResult struct {
	err    error // error from the round trip or from reading the body
	status int
	ctype  string
	body   string
}

// sendOverTCP makes a SendSms call and returns the result that the client sees.
func sendOverTCP(c *http.Client, host, number string) clientResult {
	q := sendSms(freeText(number, "text"))
	q.host = host
	res, err := c.Do(q.v3())
	if err != nil {
		return clientResult{err: err}
	}
	defer func() { _ = res.Body.Close() }()
	body, err := io.ReadAll(res.Body)
	return clientResult{err, res.StatusCode, res.Header.Get("Content-Type"), string(body)}
}

// TestCallFaults injects each kind of fault into a SendSms call. It checks what the client sees
// and whether the message was sent.
func TestCallFaults(t *testing.T) {
	const jsonType = "application/json;charset=utf-8"
	code := func(code string) func(clientResult) bool {
		return func(v clientResult) bool {
			return v.err == nil && v.ctype == jsonType && strings.Contains(v.body, `"Code":"`+code+`"`)
		}
	}
	status := func(n int, and func(clientResult) bool) func(clientResult) bool {
		return func(v clientResult) bool { return v.status == n && (and == nil || and(v)) }
	}
	dropped := func(v clientResult) bool { return errors.Is(v.err, io.EOF) }
	reset := func(v clientResult) bool { return errors.Is(v.err, syscall.ECONNRESET) }
	silence := func(v clientResult) bool { return errors.Is(v.err, context.DeadlineExceeded) }
	cut := func(v clientResult) bool {
		return errors.Is(v.err, io.ErrUnexpectedEOF) && strings.HasPrefix(v.body, `{"Message":"OK"`)
	}
	html := func(v clientResult) bool { return v.ctype == "text/html" && strings.HasPrefix(v.body, "<html>") }
	empty := func(v clientResult) bool { return v.body == "" && v.ctype == "" }
	garbage := func(v clientResult) bool { return v.err == nil && !strings.HasPrefix(v.body, "{") && v.body != "" }

	tests := []struct {
		fault    Fault
		sees     func(clientResult) bool
		executed bool
	}{
		{Fault{Kind: FaultLatency, DelayMS: 1}, status(200, code("OK")), true},
		{Fault{Kind: FaultHang, DelayMS: 1}, status(200, code("OK")), true},
		{Fault{Kind: FaultDrop}, dropped, false},
		{Fault{Kind: FaultDrop, Executed: true}, dropped, true},
		{Fault{Kind: FaultReset}, reset, false},
		{Fault{Kind: FaultReset, Executed: true}, reset, true},
		{Fault{Kind: FaultBlackHole}, silence, false},
		{Fault{Kind: FaultBlackHole, Executed: true}, silence, false},
		{Fault{Kind: FaultRedirect}, status(200, html), false},
		{Fault{Kind: FaultRedirect, Executed: true}, status(200, html), true},
		{Fault{Kind: FaultError500}, status(500, code("InternalError")), false},
		{Fault{Kind: FaultError500, Executed: true}, status(500, code("InternalError")), true},
		{Fault{Kind: FaultHTML502}, status(502, html), false},
		{Fault{Kind: FaultHTML502, Executed: true}, status(502, html), true},
		{Fault{Kind: FaultEmpty503}, status(503, empty), false},
		{Fault{Kind: FaultEmpty503, Executed: true}, status(503, empty), true},
		{Fault{Kind: FaultThrottle}, status(400, code("Throttling.User")), false},
		{Fault{Kind: FaultThrottle, Code: "Throttling.Api", Executed: true}, status(400, code("Throttling.Api")), false},
		{Fault{Kind: FaultBusiness}, status(200, code("isp.SYSTEM_ERROR")), false},
		{Fault{Kind: FaultBusiness, Executed: true}, status(200, code("isp.SYSTEM_ERROR")), true},
		{Fault{Kind: FaultBusiness, Code: "isv.AMOUNT_NOT_ENOUGH"}, status(200, code("isv.AMOUNT_NOT_ENOUGH")), false},
		{Fault{Kind: FaultGateway, Code: "Forbidden.RAM"}, status(403, code("Forbidden.RAM")), false},
		{Fault{Kind: FaultGateway, Code: "ServiceUnavailable", Status: 503}, status(503, code("ServiceUnavailable")), false},
		{Fault{Kind: FaultSlowBody, DelayMS: 8}, status(200, code("OK")), true},
		{Fault{Kind: FaultIdleClose}, status(200, code("OK")), true},
		{Fault{Kind: FaultTruncated}, cut, false},
		{Fault{Kind: FaultTruncated, Executed: true}, cut, true},
		{Fault{Kind: FaultGarbage}, status(200, garbage), false},
		{Fault{Kind: FaultGarbage, Executed: true}, status(200, garbage), true},
	}
	seen := map[FaultKind]bool{}
	for _, test := range tests {
		seen[test.fault.Kind] = true
		t.Run(fmt.Sprintf("%s %s executed=%v", test.fault.Kind, test.fault.Code, test.fault.Executed), func(t *testing.T) {
			// Each case has its own server, because a call that timed out can still arrive.
			s := newServer(t, nil)
			host := run(t, s)
			// Use a new connection for each call, because net/http may retry on a reused
			// connection.
			c := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
			if test.fault.Kind == FaultBlackHole {
				c.Timeout = 100 * time.Millisecond
			}
			if err := s.SetFaults(Faults{test.fault}); err != nil {
				t.Fatal(err)
			}
			before := len(s.Ledger())
			if v := sendOverTCP(c, host, "13900000001"); !test.sees(v) {
				t.Errorf("unexpected client result %+v", v)
			}
			if executed := len(s.Ledger()) - before; (executed == 1) != test.executed || executed > 1 {
				t.Errorf("the simulator sent %d SMS, but the test case has executed=%v (true means exactly one SMS)", executed, test.executed)
			}
		})
	}
	for _, kind := range kinds() {
		if !kind.ofReport() && !seen[kind] {
			t.Errorf("%s is not tested", kind)
		}
	}
}

// A fault can delay the SMS, the HTTP response, or both. TestFaultTimes measures the two
// delays.
func TestFaultTimes(t *testing.T) {
	tests := []struct {
		name      string
		faults    Faults
		executedS int
		answeredS int
	}{
		{"none", nil, 0, 0},
		{"latency", Faults{{Kind: FaultLatency, DelayMS: 3000}}, 3, 3},
		{"two latencies", Faults{{Kind: FaultLatency, DelayMS: 3000}, {Kind: FaultLatency, DelayMS: 2000}}, 5, 5},
		{"hang", Faults{{Kind: FaultHang, DelayMS: 10_000}}, 0, 10},
		{"latency and hang", Faults{{Kind: FaultHang, DelayMS: 10_000}, {Kind: FaultLatency, DelayMS: 1000}}, 1, 11},
		{"slow body", Faults{{Kind: FaultSlowBody, DelayMS: 8000}}, 0, 8},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newServer(t, func(c *Config) { c.Faults = test.faults })
				begin := time.Now()
				if a := do(t, s, sendSms(freeText("13900000001", "a")).v3()); a.Code != "OK" {
					t.Fatalf("response code = %s, want OK", a.Code)
				}
				if got := time.Since(begin); got != time.Duration(test.answeredS)*time.Second {
					t.Errorf("answered after %v, want %d s", got, test.answeredS)
				}
				if got := s.Ledger()[0].Time.Sub(begin); got != time.Duration(test.executedS)*time.Second {
					t.Errorf("executed after %v, want %d s", got, test.executedS)
				}
			})
		})
	}
}

// The fields Count, Suffix and Action of a Fault select which API calls fail.
func TestFaultChoice(t *testing.T) {
	s := newServer(t, nil)
	send := func(number string) string { return do(t, s, sendSms(freeText(number, "a")).v3()).Code }
	lists := func() string { return do(t, s, testRequest{action: "QuerySmsSignList"}.v3()).Code }
	batch := func() string {
		return do(t, s, testRequest{action: "SendBatchSms", query: withParams(nil, "PhoneNumberJson", `["13900000001","8613900000002"]`,
			"SignNameJson", `["速通银行","速通银行"]`, "TemplateCode", "SMS_100000003",
			"TemplateParamJson", `[{"content":"a"},{"content":"b"}]`)}.v3()).Code
	}
	ask := func(f ...Fault) string {
		if err := s.SetFaults(f); err != nil {
			t.Fatal(err)
		}
		return strings.Join([]string{send("13900000001"), send("+8613900000002"), send("13900000001"), batch(), lists()}, " ")
	}
	const bad = "isp.SYSTEM_ERROR"
	tests := []struct {
		name  string
		fault Fault
		want  []string
	}{
		{"all send actions", Fault{}, []string{bad, bad, bad, bad, "OK"}},
		{"first two calls", Fault{Count: 2}, []string{bad, bad, "OK", "OK", "OK"}},
		{"one number", Fault{Suffix: "002"}, []string{"OK", bad, "OK", bad, "OK"}},
		{"one number once", Fault{Suffix: "2", Count: 1}, []string{"OK", bad, "OK", "OK", "OK"}},
		{"one API", Fault{Action: "SendBatchSms"}, []string{"OK", "OK", "OK", bad, "OK"}},
		{"another API", Fault{Action: "QuerySmsSignList"}, []string{"OK", "OK", "OK", "OK", bad}},
		{"all", Fault{Action: "*"}, []string{bad, bad, bad, bad, bad}},
	}
	for _, test := range tests {
		test.fault.Kind = FaultBusiness
		if got, want := ask(test.fault), strings.Join(test.want, " "); got != want {
			t.Errorf("%s:\n got %s\nwant %s", test.name, got, want)
		}
	}
	// Only the first matching fault applies to a call. The second fault starts when the first
	// has used up its Count.
	first, second := Fault{Kind: FaultBusiness, Code: "first", Count: 1}, Fault{Kind: FaultBusiness, Code: "second", Count: 2}
	if got, want := ask(first, second), "first second second OK OK"; got != want {
		t.Errorf("two faults: got %s, want %s", got, want)
	}
	if left := s.Faults(); len(left) != 0 {
		t.Errorf("remaining faults = %+v, want none", left)
	}
}

// The same seed gives the same faults, at about the configured probability.
func TestFaultsRepeat(t *testing.T) {
	course := func(seed uint64) []bool {
		s := newFaultSet(Config{Seed: seed, Faults: Faults{{Kind: FaultBusiness, Probability: 0.3}}})
		var out []bool
		for range 1000 {
			out = append(out, s.ofCall("SendSms", &action{sends: true}, func(string) bool { return true }).Kind != "")
		}
		return out
	}
	one, same, other := course(1), course(1), course(2)
	if !slices.Equal(one, same) || slices.Equal(one, other) {
		t.Error("want equal faults for equal seeds, and different faults for different seeds")
	}
	hits := 0
	for _, hit := range one {
		if hit {
			hits++
		}
	}
	if hits < 250 || hits > 350 {
		t.Errorf("%d of 1000 calls failed, want about 300", hits)
	}
}

// Fault.Count is the number of API calls that the fault will still affect. A call that fails
// authentication does not decrease Count.
func TestFaultsBehindTheGateway(t *testing.T) {
	s := newServer(t, func(c *Config) { c.Faults = Faults{{Kind: FaultBusiness, Count: 1}} })
	q := sendSms(freeText("13900000001", "a"))
	q.keyID, q.secret = "sim-key", "wrong"
	if a := do(t, s, q.v3()); a.Code != "SignatureDoesNotMatch" {
		t.Fatalf("response code = %s, want SignatureDoesNotMatch", a.Code)
	}
	if left := s.Faults(); len(left) != 1 || left[0].Count != 1 {
		t.Errorf("remaining faults = %+v, want one with Count 1", left)
	}
}

func TestFaultsValidate(t *testing.T) {
	for _, f := range []Fault{{}, {Kind: "x"}, {Kind: FaultDrop, Probability: 1.5}, {Kind: FaultDrop, Count: -1},
		{Kind: FaultDrop, DelayMS: -1}, {Kind: FaultDrop, Suffix: "12x"}, {Kind: FaultGateway}} {
		s := newServer(t, nil)
		if err := s.SetFaults(Faults{{Kind: FaultDrop}, f}); err == nil || !strings.Contains(err.Error(), "fault 1") {
			t.Errorf("%+v: error = %v, want an error that names fault 1", f, err)
		}
		if len(s.Faults()) != 0 {
			t.Errorf("%+v: SetFaults failed but changed the faults", f)
		}
	}
}

// FaultIdleClose closes the connection without warning after a successful call. The next
// request on that connection is not executed.
func TestIdleClose(t *testing.T) {
	s := newServer(t, func(c *Config) { c.Faults = Faults{{Kind: FaultIdleClose, DelayMS: 20, Count: 1}} })
	host := run(t, s)
	conn, err := net.Dial("tcp", host)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	q := sendSms(freeText("13900000001", "first"))
	q.host = host
	if err := q.v3().Write(conn); err != nil {
		t.Fatal(err)
	}
	buf := make([]byte, 4096)
	n, err := conn.Read(buf)
	if err != nil || !strings.Contains(string(buf[:n]), `"Code":"OK"`) || !strings.Contains(string(buf[:n]), "Connection: keep-alive") {
		t.Fatalf("response = %q, error = %v; want OK with keep-alive", buf[:n], err)
	}
	q.query = freeText("13900000002", "second")
	if err := q.v3().Write(conn); err != nil && !errors.Is(err, syscall.EPIPE) && !errors.Is(err, syscall.ECONNRESET) {
		t.Fatal(err)
	}
	if n, err := conn.Read(buf); !errors.Is(err, io.EOF) && !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("got %d bytes and %v, want a closed connection", n, err)
	}
	if n := len(s.Ledger()); n != 1 {
		t.Errorf("sent messages = %d, want 1", n)
	}
}

// Server.Run returns on cancellation, even while a fault is delaying an API call. If the
// simulator has not yet sent the SMS of that call, it must not send the SMS later.
func TestRunStopsWhileHanging(t *testing.T) {
	for name, executed := range map[FaultKind]int{FaultHang: 1, FaultLatency: 0, FaultIdleClose: 1} {
		t.Run(string(name), func(t *testing.T) {
			var s *Server
			answered := make(chan clientResult, 1)
			t.Run("serve", func(t *testing.T) {
				s = newServer(t, func(c *Config) { c.Faults = Faults{{Kind: name, Suffix: "0001", DelayMS: 3_600_000}} })
				host := run(t, s)
				c := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
				go func() { answered <- sendOverTCP(c, host, "13900000001") }()
				for s.Counters().Faults[string(name)] == 0 { // wait until the fault is injected
					// This request serves as a short pause. Its phone number is invalid, so no
					// SMS is sent.
					_ = sendOverTCP(c, host, "1")
				}
			}) // The end of the subtest stops the simulator.
			if v := <-answered; name != FaultIdleClose && v.err == nil {
				t.Errorf("client result = %+v, want an error", v)
			}
			if n := len(s.Ledger()); n != executed {
				t.Errorf("sent messages = %d, want %d", n, executed)
			}
		})
	}
}
