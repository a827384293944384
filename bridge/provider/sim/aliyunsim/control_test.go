package aliyunsim

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"
	"time"

	"smppbridge/cluster/testdata/lowport"
)

// controlRequest sends a request to the simulator's control API and returns the HTTP status. If
// the status is 200 and v is not nil, the response is decoded into v.
func controlRequest(t *testing.T, s *Server, request, body string, v any) int {
	t.Helper()
	method, path, _ := strings.Cut(request, " ")
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, httptest.NewRequest(method, path, strings.NewReader(body)))
	if v != nil && w.Code == http.StatusOK {
		if err := json.Unmarshal(w.Body.Bytes(), v); err != nil {
			t.Fatalf("%s: cannot decode the response %q: %v", request, w.Body, err)
		}
	}
	return w.Code
}

func TestControlFaults(t *testing.T) {
	s := newServer(t, nil)
	var got Faults
	if status := controlRequest(t, s, "GET /sim/faults", "", &got); status != 200 || got == nil || len(got) != 0 {
		t.Errorf("initial GET: status = %d, faults = %v; want 200 and an empty list", status, got)
	}
	body := `[{"kind":"html502","probability":1,"count":3,"executed":true},{"kind":"report_late","delay_ms":5,"jitter_ms":2}]`
	if status := controlRequest(t, s, "PUT /sim/faults", body, nil); status != 200 {
		t.Fatalf("PUT status = %d, want 200", status)
	}
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, sendSms(freeText("13900000001", "a")).v3())
	if w.Code != http.StatusBadGateway || len(s.Ledger()) != 1 {
		t.Errorf("with the fault: status = %d, ledger entries = %d; want 502 and 1", w.Code, len(s.Ledger()))
	}
	controlRequest(t, s, "GET /sim/faults", "", &got)
	if len(got) != 2 || got[0].Count != 2 || !got[0].Executed || got[1].DelayMS != 5 {
		t.Errorf("got faults %+v after one API call, want 2 faults and Count 2 in the first", got)
	}
	for _, bad := range []string{`[{"kind":"x"}]`, `{"kind":"drop"}`, `[{"kind":"drop","dealy_ms":1}]`, `[`} {
		if status := controlRequest(t, s, "PUT /sim/faults", bad, nil); status != http.StatusBadRequest {
			t.Errorf("%s: status = %d, want 400", bad, status)
		}
	}
	if len(s.Faults()) != 2 {
		t.Error("a refused PUT changed the faults")
	}
	if status := controlRequest(t, s, "DELETE /sim/faults", "", nil); status != http.StatusNoContent || len(s.Faults()) != 0 {
		t.Errorf("DELETE: status = %d, faults = %v; want 204 and none", status, s.Faults())
	}
}

func TestControlLedger(t *testing.T) {
	s := newServer(t, func(c *Config) { c.ReportURL = "http://127.0.0.1:9/" })
	for _, n := range []string{"13900000001", "13900000002", "13900000003"} {
		if a := do(t, s, sendSms(freeText(n, "same")).v3()); a.Code != "OK" {
			t.Fatal(a.Code)
		}
	}
	var page struct {
		Entries []map[string]any
		Next    int64
	}
	controlRequest(t, s, "GET /sim/ledger?limit=2", "", &page)
	if len(page.Entries) != 2 || page.Next != 3 {
		t.Fatalf("first page = %+v, want 2 entries and Next 3", page)
	}
	for name, want := range map[string]any{"seq": 1.0, "account": "dev", "api": "SendSms", "sign": "速通银行",
		"template": "SMS_100000003", "params": `{"content":"same"}`, "phone": "13900000001", "out_id": "out-13900000001",
		"err_code": "DELIVERED", "state": "pending"} {
		if got := page.Entries[0][name]; got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
	controlRequest(t, s, "GET /sim/ledger?since=3", "", &page)
	if len(page.Entries) != 1 || page.Next != 4 {
		t.Errorf("second page = %+v, want 1 entry and Next 4", page)
	}
	for _, bad := range []string{"since=x", "limit=0", "limit=x", "limit=1000000"} {
		if status := controlRequest(t, s, "GET /sim/ledger?"+bad, "", nil); status != http.StatusBadRequest {
			t.Errorf("%s: status = %d, want 400", bad, status)
		}
	}
	var summary Summary
	if controlRequest(t, s, "GET /sim/ledger/summary", "", &summary); summary.Messages != 3 || summary.Repeated != 0 || summary.States["pending"] != 3 {
		t.Errorf("summary = %+v, want 3 pending messages and no duplicates", summary)
	}
	var counts Counters
	if controlRequest(t, s, "GET /sim/counters", "", &counts); counts.Executed != 3 || counts.Calls["SendSms"]["OK"] != 3 || counts.Reports.Pending != 3 {
		t.Errorf("counters = %+v, want 3 successful calls and 3 pending reports", counts)
	}
	if status := controlRequest(t, s, "DELETE /sim/ledger", "", nil); status != http.StatusNoContent || len(s.Ledger()) != 0 {
		t.Errorf("DELETE: status = %d, ledger entries = %d; want 204 and 0", status, len(s.Ledger()))
	}
	if status := controlRequest(t, s, "GET /sim/nothing", "", nil); status != http.StatusNotFound {
		t.Errorf("unknown endpoint: status = %d, want 404", status)
	}
}

func TestControlReports(t *testing.T) {
	s := newServer(t, func(c *Config) { c.Reports.Timeout = time.Minute })
	absent := "http://" + lowport.FreeAddr(t) // a bridge node that has not started yet
	if status := controlRequest(t, s, "PUT /sim/reports/url", `{"url":"`+absent+`"}`, nil); status != http.StatusNoContent || !s.pusher.enabled() {
		t.Errorf("PUT url: status = %d, want 204 and pushes enabled", status)
	}
	if err := s.SetFaults(Faults{{Kind: FaultReportWithhold}}); err != nil {
		t.Fatal(err)
	}
	if a := do(t, s, sendSms(freeText("13900000001", "a")).v3()); a.Code != "OK" {
		t.Fatal(a.Code)
	}
	if n := s.Counters().Reports; n.Withheld != 1 || n.Pending != 0 {
		t.Errorf("counters = %+v, want Withheld 1 and Pending 0", n)
	}
	var got map[string]int
	if controlRequest(t, s, "POST /sim/reports/release", "", &got); got["released"] != 1 {
		t.Errorf("response = %v, want 1 released report", got)
	}
	if n := s.Counters().Reports; n.Withheld != 0 || n.Pending != 1 {
		t.Errorf("counters after the release = %+v, want Withheld 0 and Pending 1", n)
	}
}

func TestResetOverTLS(t *testing.T) {
	s := newServer(t, func(c *Config) { c.TLS, c.Faults = true, Faults{{Kind: FaultReset}} })
	pool := x509.NewCertPool()
	pool.AddCert(s.Certificate())
	q := sendSms(freeText("13900000001", "a"))
	q.host = run(t, s)
	r := q.v3()
	r.URL.Scheme = "https"
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool}}}
	if _, err := client.Do(r); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("error of the request = %v, want ECONNRESET", err)
	}
}

func TestTLS(t *testing.T) {
	s := newServer(t, func(c *Config) { c.TLS = true })
	host := run(t, s)
	pool := x509.NewCertPool()
	pool.AddCert(s.Certificate())
	q := sendSms(freeText("13900000001", "a"))
	q.host = host
	r := q.v3()
	r.URL.Scheme = "https"
	res, err := (&http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool}}}).Do(r)
	if err != nil {
		t.Fatal(err)
	}
	if a := decode(t, res); a.Code != "OK" || res.ProtoMajor != 1 {
		t.Errorf("code = %s over HTTP/%d, want OK over HTTP/1", a.Code, res.ProtoMajor)
	}
	if _, err := (&http.Client{Transport: &http.Transport{}}).Do(r); err == nil {
		t.Error("the request succeeded although the certificate is untrusted")
	}
	if newServer(t, nil).Certificate() != nil {
		t.Error("Certificate is not nil although TLS is off")
	}
}
