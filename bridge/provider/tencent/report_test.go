package tencent

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/provider/sim/tencentsim"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

func TestCallbackAcknowledgesOnlyCommittedEntries(t *testing.T) {
	const report = `{"sid":"5:1","nationcode":"86","mobile":"13912345678","report_status":"FAIL","errmsg":"MK:0001","user_receive_time":"2019-10-08 17:18:37"}`
	sink := newSink(1)
	handler := New(Config{}).Callback(sink)
	for _, tt := range []struct {
		body   string
		status int
	}{
		{"[" + report + "]", 503}, // The sink is set up to fail once.
		{`[7,{"sid":[]},` + report + "]", 200},
		{`{"nationcode":852,"mobile":"51234567","text":" TD","sign":"银行","extend":"12","time":1570526317}`, 200},
		{"[]", 200}, {"", 400}, {"[{", 400}, {`{"nationcode":"86","text":"x"}`, 400},
		{strings.Replace(report, "FAIL", "PENDING", 1), 400},
	} {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest("POST", "/", strings.NewReader(tt.body)))
		want(t, "HTTP status for the body "+tt.body, w.Code, tt.status)
		want(t, "response reports success", w.Body.String() == `{"result":0,"errmsg":"OK"}`, tt.status == 200)
	}
	if len(sink.reports) != 1 || len(sink.replies) != 1 {
		t.Fatalf("the sink received %d reports and %d replies, want 1 of each", len(sink.reports), len(sink.replies))
	}
	r, m := <-sink.reports, <-sink.replies
	want(t, "report", []any{r.BizID, r.Phone, r.Code, r.Ending, r.DoneAt.Unix()}, []any{"5:1", "13912345678", "MK:0001", store.EndUndeliverable, 1570526317})
	want(t, "reply", []any{m.Phone, m.Text, m.SignName, m.DestCode, m.SentAt.Unix()}, "[85251234567  TD 银行 12 1570526317]")
}

func TestSimulatorRetriesACallbackTwice(t *testing.T) {
	r, sink := newRig(t), newSink(2)
	server := httptest.NewServer(r.Callback(sink))
	defer server.Close()
	r.sim.SetCallbackURL(server.URL)
	r.send()
	report := <-sink.reports // the documented callback has no field for the OutID
	want(t, "ids of the report", []any{report.BizID, report.OutID}, []any{r.sim.Ledger()[0].SerialNo, ""})
}

func TestPullKeepsAPageUntilItIsCommitted(t *testing.T) {
	t.Parallel()
	r, sink := newRig(t, func(c *tencentsim.Config) { c.Queues = true }), newSink(1)
	for range pageSize + 1 {
		r.send()
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- r.Pull(ctx, sink) }()
	r.route.Tencent.Pull = true
	r.applyRoute()
	for i, sms := range r.sim.Ledger() {
		if got := (<-sink.reports).BizID; got != sms.SerialNo {
			t.Fatalf("BizID of report %d = %s, want %s", i, got, sms.SerialNo)
		}
	}
	cancel()
	want(t, "result of Pull", <-done, context.Canceled)
	want(t, "both pages are counted", testutil.ToFloat64(r.pulls) >= 2, true)
}

func TestOnlyNonexistentNumbersGetErr102(t *testing.T) {
	for code, wantErr := range map[string]string{
		"MK:0000": "102", "MK:0001": "102", "MK00001": "102", "MK:0012": "102",
		// A carrier can also report these three error codes for a number that exists but is
		// suspended.
		"MN:0001": "119", "MK:0013": "119", "UNDELIV": "120",
	} {
		_, got := failedDelivery(code)
		want(t, "receipt error code for "+code, got, wantErr)
	}
}

func TestUnicomCodeCountsOnlyInTheMainland(t *testing.T) {
	for phone, wantErr := range map[string]string{"+8613012345678": "102", "+13012345678": "119"} {
		r := report{PhoneNumber: phone, ReportStatus: "FAIL", Description: "1"}
		want(t, "receipt error code for "+phone, r.result(time.Now()).Err, wantErr)
	}
}

func TestCarrierCodesDecideTheReceipt(t *testing.T) {
	for _, tt := range []struct {
		code   string
		ending store.Ending
		err    string
	}{
		{"MK:0001", store.EndUndeliverable, errcode.NoSuchNumber},
		{"EXPIRED", store.EndExpired, errcode.Expired},
		{"REJECTD", store.EndRejected, errcode.CarrierState},
		{"MC:0001", store.EndUnknown, errcode.CarrierCode},
		{"XY:1234", store.EndUndeliverable, errcode.CarrierCode},
		{"", store.EndUndeliverable, errcode.Other},
	} {
		if ending, err := failedDelivery(tt.code); ending != tt.ending || err != tt.err {
			t.Errorf("code %q: got %v with err %s, want %v with err %s", tt.code, ending, err, tt.ending, tt.err)
		}
	}
}
