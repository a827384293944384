package aliyunsim

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"smppbridge/cluster/testdata/lowport"
)

// runTwo serves s on two endpoints until the test ends.
func runTwo(t *testing.T, s *Server) (first, second string) {
	t.Helper()
	list := []net.Listener{lowport.Listen(t), lowport.Listen(t)} // An outage can close a port for a time.
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx, list[0], list[1]) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("Run: %v", err)
		}
	})
	first, second = list[0].Addr().String(), list[1].Addr().String()
	for _, host := range []string{first, second} {
		sendOverTCP(newConnClient(), host, "13900000000") // Wait until the endpoint responds.
	}
	return first, second
}

// newConnClient returns a client that opens a new connection for each request.
func newConnClient() *http.Client {
	return &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
}

// eventually waits until ok returns true, and fails the test on timeout.
func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(20 * time.Second); !ok(); <-tick.C {
		if time.Now().After(deadline) {
			t.Fatalf("timed out after 20 s waiting until %s", what)
		}
	}
}

// During an outage, the affected endpoint sends no SMS, while the other endpoint keeps working.
// Afterwards, the affected endpoint works again.
func TestOutages(t *testing.T) {
	s := newServer(t, nil)
	first, second := runTwo(t, s)
	for _, test := range []struct {
		kind OutageKind
		sees func(clientResult) bool
	}{
		{OutageRefuse, func(v clientResult) bool { return errors.Is(v.err, syscall.ECONNREFUSED) }},
		{OutageBlackHole, func(v clientResult) bool { return errors.Is(v.err, context.DeadlineExceeded) }},
		{OutageError500, func(v clientResult) bool {
			return v.status == 500 && strings.Contains(v.body, `"Code":"InternalError"`)
		}},
		{OutageHTML502, func(v clientResult) bool { return v.status == 502 && v.ctype == "text/html" }},
		{OutageEmpty503, func(v clientResult) bool { return v.status == 503 && v.body == "" }},
	} {
		t.Run(string(test.kind), func(t *testing.T) {
			if testing.Short() && test.kind == OutageBlackHole {
				t.Skip("depends on real time; runs with LONG=1")
			}
			before := len(s.Ledger())
			if v := sendOverTCP(newConnClient(), first, "13900000001"); v.status != 200 {
				t.Fatalf("result before the outage = %+v, want status 200", v)
			}
			if err := s.BeginOutage(Outage{Kind: test.kind, Endpoint: first}); err != nil {
				t.Fatal(err)
			}
			c := newConnClient()
			if test.kind == OutageBlackHole {
				c.Timeout = 100 * time.Millisecond
			}
			if v := sendOverTCP(c, first, "13900000002"); !test.sees(v) {
				t.Errorf("unexpected client result %+v", v)
			}
			if v := sendOverTCP(newConnClient(), second, "13900000003"); v.status != 200 {
				t.Errorf("other endpoint: result = %+v, want 200", v)
			}
			if list := s.Outages(); len(list) != 1 || list[0].Kind != test.kind || list[0].Endpoint != first {
				t.Errorf("Outages = %+v, want only the outage of the first endpoint", list)
			}
			if err := s.EndOutages(); err != nil {
				t.Fatal(err)
			}
			if v := sendOverTCP(newConnClient(), first, "13900000004"); v.status != 200 {
				t.Errorf("result after the outage = %+v, want status 200", v)
			}
			if n := len(s.Ledger()) - before; n != 3 || len(s.Outages()) != 0 {
				t.Errorf("sent messages = %d, outages = %v; want 3 and none", n, s.Outages())
			}
		})
	}
}

// During an OutageBlackHole, API calls hang. They fail when the outage ends. The start of an
// OutageRefuse closes all open connections.
func TestOutageEndsCalls(t *testing.T) {
	s := newServer(t, nil)
	host, _ := runTwo(t, s)
	if err := s.BeginOutage(Outage{Kind: OutageBlackHole}); err != nil {
		t.Fatal(err)
	}
	waits := make(chan clientResult, 1)
	go func() { waits <- sendOverTCP(newConnClient(), host, "13900000001") }()
	eventually(t, "the call reaches the endpoint", func() bool { return s.Counters().Calls["other"]["outage_black_hole"] == 1 })
	if err := s.EndOutages(); err != nil {
		t.Fatal(err)
	}
	if v := <-waits; v.err == nil {
		t.Errorf("result of the waiting call = %+v, want an error", v)
	}
	conn, err := net.Dial("tcp", host)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	// The server accepts connections in order. A response to this request proves that conn has
	// been accepted too.
	sendOverTCP(newConnClient(), host, "13900000002")
	if err := s.BeginOutage(Outage{Kind: OutageRefuse}); err != nil {
		t.Fatal(err)
	}
	if _, err := conn.Read(make([]byte, 1)); err == nil || errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("read error = %v, want a closed connection", err)
	}
}

// An outage ends after its duration (for_ms), or on DELETE /sim/outages. The test starts an
// OutageRefuse with a PUT request. That outage closes all connections of the endpoint, but the
// PUT must still get a response.
func TestOutageForATime(t *testing.T) {
	s := newServer(t, nil)
	first, second := runTwo(t, s)
	put := func(host, body string) int {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPut, "http://"+host+"/sim/outages", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatalf("PUT %s: %v", body, err)
		}
		defer resp.Body.Close()
		_, _ = io.ReadAll(resp.Body)
		return resp.StatusCode
	}
	conn, err := net.Dial("tcp", first)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	// The server accepts connections in order. A response to this request proves that conn has
	// been accepted too.
	sendOverTCP(newConnClient(), first, "13900000000")
	if code := put(first, fmt.Sprintf(`[{"kind":"refuse","endpoint":%q,"for_ms":50},{"kind":"html502","endpoint":%q}]`, first, second)); code != 204 {
		t.Errorf("PUT status = %d, want 204", code)
	}
	if _, err := conn.Read(make([]byte, 1)); err == nil {
		t.Error("Read succeeded, want a closed connection")
	}
	eventually(t, "the first endpoint is back", func() bool {
		list := s.Outages()
		return len(list) == 1 && list[0].Endpoint == second
	})
	if v := sendOverTCP(newConnClient(), first, "13900000001"); v.status != 200 {
		t.Errorf("first endpoint: got %+v, want 200", v)
	}
	if v := sendOverTCP(newConnClient(), second, "13900000001"); v.status != 502 {
		t.Errorf("second endpoint: got %+v, want 502", v)
	}
	for _, bad := range []string{`[{"kind":"x"}]`, `[{"kind":"refuse","endpoint":"127.0.0.1:1"}]`, `[{"kind":"refuse","for_ms":-1}]`, `{}`} {
		if code := put(second, bad); code != http.StatusBadRequest || len(s.Outages()) != 1 {
			t.Errorf("%s: status = %d, outages = %v; want 400 and one outage", bad, code, s.Outages())
		}
	}
	var list []Outage
	if code := controlRequest(t, s, "GET /sim/outages", "", &list); code != 200 || len(list) != 1 || list[0].Kind != OutageHTML502 {
		t.Errorf("GET response = %d %v, want 200 and one html502 outage", code, list)
	}
	if code := controlRequest(t, s, "DELETE /sim/outages", "", nil); code != http.StatusNoContent || len(s.Outages()) != 0 {
		t.Errorf("DELETE status = %d, outages = %v; want 204 and none", code, s.Outages())
	}
}
