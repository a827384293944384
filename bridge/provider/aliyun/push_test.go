package aliyun

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

const pushSecret = "correct-horse-battery-staple"

// reporter is a fake provider.Sink. It records the delivery reports and incoming messages from
// a PushHandler.
type reporter struct {
	calls    [][]provider.IncomingReport
	messages [][]provider.IncomingMessage
	err      error
}

func (r *reporter) Incoming(_ context.Context, messages []provider.IncomingMessage) error {
	r.messages = append(r.messages, messages)
	return r.err
}

func (r *reporter) Report(_ context.Context, reports []provider.IncomingReport) error {
	r.calls = append(r.calls, reports)
	return r.err
}

// pushTo sends one callback request to a new PushHandler. It checks that the log and the
// response contain no secrets.
func pushTo(t *testing.T, r provider.Sink, reg prometheus.Registerer, req *http.Request) *httptest.ResponseRecorder {
	t.Helper()
	var logged bytes.Buffer
	log := slog.New(slog.NewJSONHandler(&logged, &slog.HandlerOptions{Level: slog.LevelDebug}))
	w := httptest.NewRecorder()
	PushHandler(r, pushSecret, log, reg).ServeHTTP(w, req)
	checkNoSecret(t, logged.String()+w.Body.String())
	if strings.Contains(logged.String()+w.Body.String(), pushSecret) {
		t.Error("the log or the HTTP response contains the callback secret")
	}
	return w
}

func post(path, body string) *http.Request {
	return httptest.NewRequest(http.MethodPost, path, strings.NewReader(body))
}

const reportPath = "/callback/" + pushSecret + "/smsreport"

// The handler accepts delivery reports in the format that Alibaba Cloud documents, and
// tolerates small deviations from it.
func TestPushReports(t *testing.T) {
	done := time.Date(2026, 3, 5, 0, 0, 37, 0, beijing)
	delivered := provider.IncomingReport{
		OutID: "sb-1-77", BizID: "1668^0", Phone: testPhone, Ending: store.EndDelivered, Err: "000", Code: "DELIVERED", DoneAt: done,
	}
	failed := delivered
	failed.Ending, failed.Err, failed.Code = store.EndUndeliverable, "101", "MOBILE_NOT_ON_SERVICE"
	withoutOutID := delivered
	withoutOutID.OutID = ""
	withoutBizID := delivered
	withoutBizID.BizID = ""
	numeric := delivered
	numeric.OutID, numeric.BizID = "67890", "12345"
	element := func(more string) string {
		return `{"phone_number":"13800001111","send_time":"2026-03-05 00:00:01","report_time":"2026-03-05 00:00:37",` + more + `}`
	}
	const ids = `,"biz_id":"1668^0","out_id":"sb-1-77"`
	ok := element(`"success":true,"err_code":"DELIVERED","err_msg":"用户接收成功","sms_size":"1"` + ids)
	tests := []struct {
		name string
		body string
		want []provider.IncomingReport
	}{
		{"as documented", `[` + ok + `]`, []provider.IncomingReport{delivered}},
		{"several", `[` + ok + `,` + element(`"success":false,"err_code":"MOBILE_NOT_ON_SERVICE"`+ids) + `]`, []provider.IncomingReport{delivered, failed}},
		{"strings and numbers swapped", `[` + element(`"success":"true","err_code":"DELIVERED","sms_size":1,"biz_id":12345,"out_id":67890`) + `]`,
			[]provider.IncomingReport{numeric}},
		{"success false as a string", `[` + element(`"success":"False","err_code":"MOBILE_NOT_ON_SERVICE"`+ids) + `]`, []provider.IncomingReport{failed}},
		{"success absent", `[` + element(`"err_code":"DELIVERED"`+ids) + `]`, []provider.IncomingReport{delivered}},
		{"out_id absent", `[` + element(`"success":true,"err_code":"DELIVERED","biz_id":"1668^0"`) + `]`, []provider.IncomingReport{withoutOutID}},
		{"out_id null", `[` + element(`"success":true,"err_code":"DELIVERED","biz_id":"1668^0","out_id":null`) + `]`, []provider.IncomingReport{withoutOutID}},
		{"biz_id absent", `[` + element(`"success":true,"err_code":"DELIVERED","out_id":"sb-1-77"`) + `]`, []provider.IncomingReport{withoutBizID}},
		{"number with country code", `[` + strings.Replace(ok, `"13800001111"`, `"+8613800001111"`, 1) + `]`, []provider.IncomingReport{delivered}},
		{"fields of other products", `[` + element(`"success":true,"err_code":"DELIVERED","message_id":{"a":[1]},"sign_name":"速通银行"`+ids) + `]`,
			[]provider.IncomingReport{delivered}},
		{"a single object", ok, []provider.IncomingReport{delivered}},
		{"white space around", " \n[" + ok + "]\n", []provider.IncomingReport{delivered}},
		{"pending reports are skipped", `[` + element(`"success":true,"err_code":"REQUEST_SUCCESS"`+ids) + `,` + ok + `]`, []provider.IncomingReport{delivered}},
		{"invalid elements are skipped", `[1,null,[],"x",{},{"phone_number":{}},` + element(`"success":true`) + `,` + ok + `,` +
			element(`"err_code":[],"out_id":"x"`) + `]`, []provider.IncomingReport{delivered}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := &reporter{}
			w := pushTo(t, r, nil, post(reportPath, tt.body))
			if w.Code != http.StatusOK || w.Body.String() != `{"code":0,"msg":"接收成功"}` {
				t.Fatalf("response = %d %s, want 200 with code 0", w.Code, w.Body)
			}
			if len(r.calls) != 1 {
				t.Fatalf("%d calls of Report, want 1", len(r.calls))
			}
			same := func(a, b provider.IncomingReport) bool {
				at := a.DoneAt.Equal(b.DoneAt)
				a.DoneAt, b.DoneAt = time.Time{}, time.Time{}
				return at && a == b
			}
			if !slices.EqualFunc(r.calls[0], tt.want, same) {
				t.Errorf("got %+v, want %+v", r.calls[0], tt.want)
			}
		})
	}
}

// The handler passes all delivery reports of one HTTP request to a single call of Sink.Report.
func TestPushIsOneReport(t *testing.T) {
	var body strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&body, `,{"phone_number":"13800001111","report_time":"2026-03-05 00:00:37","success":true,"err_code":"DELIVERED","out_id":"sb-1-%d"}`, i)
	}
	r := &reporter{}
	w := pushTo(t, r, nil, post(reportPath, "["+body.String()[1:]+"]"))
	if w.Code != http.StatusOK || len(r.calls) != 1 || len(r.calls[0]) != 5000 {
		t.Errorf("HTTP status = %d, sink calls = %d; want 200 and 1 call with 5000 reports", w.Code, len(r.calls))
	}
}

// If report_time is invalid, the handler uses the time at which the report arrived.
func TestPushWithoutTime(t *testing.T) {
	r := &reporter{}
	before := time.Now()
	pushTo(t, r, nil, post(reportPath, `[{"phone_number":"13800001111","report_time":"yesterday","success":true,"out_id":"x"}]`))
	if len(r.calls) != 1 || r.calls[0][0].DoneAt.Before(before) || r.calls[0][0].DoneAt.After(time.Now()) {
		t.Errorf("reports = %+v, want one report whose DoneAt is the current time", r.calls)
	}
}

// The handler responds with an error if the request is invalid or the sink cannot store the
// delivery reports.
func TestPushRefused(t *testing.T) {
	const good = `[{"phone_number":"13800001111","success":true,"err_code":"DELIVERED","out_id":"sb-1-77"}]`
	tests := []struct {
		name   string
		req    *http.Request
		err    error
		status int
		calls  int
	}{
		{"not committed", post(reportPath, good), errors.New("no leader"), 503, 1},
		{"wrong secret", post("/callback/wrong-horse-battery-staple/smsreport", good), nil, 404, 0},
		{"secret too short", post("/callback/correct/smsreport", good), nil, 404, 0},
		{"no secret", post("/callback//smsreport", good), nil, 404, 0},
		{"another path", post("/x/"+pushSecret+"/smsreport", good), nil, 404, 0},
		{"unknown kind in the path", post("/callback/"+pushSecret+"/other", good), nil, 404, 0},
		{"longer path", post(reportPath+"/x", good), nil, 404, 0},
		{"PUT", httptest.NewRequest(http.MethodPut, reportPath, nil), nil, 405, 0},
		{"GET with a wrong secret", httptest.NewRequest(http.MethodGet, "/callback/x/smsreport", nil), nil, 404, 0},
		{"incoming messages, wrong secret", post("/callback/x/smsup", `[]`), nil, 404, 0},
		{"empty", post(reportPath, ""), nil, 400, 0},
		{"not JSON", post(reportPath, "phone_number=13800001111"), nil, 400, 0},
		{"truncated", post(reportPath, good[:len(good)-2]), nil, 400, 0},
		{"trailing garbage", post(reportPath, good+"x"), nil, 400, 0},
		{"broken object", post(reportPath, `{"phone_number":`), nil, 400, 0},
		{"broken read", post(reportPath, "").WithContext(context.Background()), nil, 400, 0},
		{"too large", post(reportPath, "["+strings.Repeat(" ", maxPushBody)+"]"), nil, 413, 0},
		{"only invalid elements", post(reportPath, `[{"To":"85261234567"},1]`), nil, 400, 0},
		{"long id", post(reportPath, `[{"phone_number":"1","out_id":"`+strings.Repeat("x", 257)+`"}]`), nil, 400, 0},
		{"empty array", post(reportPath, `[]`), nil, 200, 0},
		{"only pending reports", post(reportPath, `[{"phone_number":"13800001111","err_code":"REQUEST_SUCCESS","out_id":"x"}]`), nil, 200, 0},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if tt.name == "broken read" {
				tt.req.Body = io.NopCloser(io.MultiReader(strings.NewReader(good), failingReader{}))
			}
			r := &reporter{err: tt.err}
			w := pushTo(t, r, nil, tt.req)
			if w.Code != tt.status || len(r.calls) != tt.calls {
				t.Errorf("HTTP status = %d, sink calls = %d; want %d and %d", w.Code, len(r.calls), tt.status, tt.calls)
			}
			if closes := w.Header().Get("Connection") == "close"; closes != (tt.status == 404 && !strings.Contains(tt.req.URL.Path, "/callback/"+pushSecret)) {
				t.Errorf("connection closed = %v, want the opposite", closes)
			}
		})
	}
}

type failingReader struct{}

func (failingReader) Read([]byte) (int, error) { return 0, io.ErrUnexpectedEOF }

// If the handler is configured with an empty secret, it refuses all requests.
func TestPushWithoutSecret(t *testing.T) {
	r := &reporter{}
	for _, path := range []string{"/callback//smsreport", "/callback/smsreport", "/callback/x/smsreport"} {
		w := httptest.NewRecorder()
		PushHandler(r, "", nil, nil).ServeHTTP(w, post(path, `[{"phone_number":"1","out_id":"x","success":true}]`))
		if w.Code != 404 || len(r.calls) != 0 {
			t.Errorf("%s: HTTP status = %d, sink calls = %d; want 404 and 0", path, w.Code, len(r.calls))
		}
	}
}

// The handler closes the connection after a request with a wrong secret.
func TestPushClosesGuesser(t *testing.T) {
	srv := httptest.NewServer(PushHandler(&reporter{}, pushSecret, nil, nil))
	defer srv.Close()
	response, err := srv.Client().Post(srv.URL+"/callback/guess/smsreport", "application/json", strings.NewReader("[]"))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != 404 || !response.Close {
		t.Errorf("HTTP status = %d, connection closed = %v; want 404 and true", response.StatusCode, response.Close)
	}
}

func TestOnlyPushesAndURLTestsCountAsForbidden(t *testing.T) {
	for request, want := range map[string]float64{
		"GET /":                          0,
		"HEAD /healthz":                  0,
		"OPTIONS /":                      0,
		"GET /callback":                  0,
		"GET /callbacks/x":               0,
		"GET /?next=/callback/":          0,
		"POST /":                         1,
		"POST /sms/callback/x/smsreport": 1,
		"GET /callback/x/smsreport":      1,
		"HEAD /callback/x/smsup":         1,
	} {
		method, target, _ := strings.Cut(request, " ")
		p := newPush(&reporter{}, "the-secret", nil, nil)
		response := httptest.NewRecorder()
		p.ServeHTTP(response, httptest.NewRequest(method, target, nil))
		got := testutil.ToFloat64(p.metrics.reports.WithLabelValues(reportForbidden))
		if got != want || response.Code != http.StatusNotFound {
			t.Errorf("%s: count = %v, status = %d; want %v and 404", request, got, response.Code, want)
		}
	}
}

func TestPushMetrics(t *testing.T) {
	reg := prometheus.NewRegistry()
	const good = `{"phone_number":"13800001111","success":true,"err_code":"DELIVERED","out_id":"sb-1-77"}`
	const open = `{"phone_number":"13800001111","err_code":"REQUEST_SUCCESS","out_id":"x"}`
	pushTo(t, &reporter{}, reg, post(reportPath, `[`+good+`,`+good+`,`+open+`,7]`))
	pushTo(t, &reporter{err: errors.New("no leader")}, reg, post(reportPath, `[`+good+`,`+good+`,`+good+`]`))
	pushTo(t, &reporter{}, reg, post(reportPath, `x`))
	pushTo(t, &reporter{}, reg, post("/callback/x/smsreport", `x`))
	want := `
# HELP smppbridge_aliyun_reports_total Pushed delivery reports, by result. The results forbidden and malformed count requests.
# TYPE smppbridge_aliyun_reports_total counter
smppbridge_aliyun_reports_total{result="bad"} 1
smppbridge_aliyun_reports_total{result="forbidden"} 1
smppbridge_aliyun_reports_total{result="malformed"} 1
smppbridge_aliyun_reports_total{result="pending"} 1
smppbridge_aliyun_reports_total{result="refused"} 3
smppbridge_aliyun_reports_total{result="taken"} 2
`
	if err := testutil.GatherAndCompare(reg, strings.NewReader(want), "smppbridge_aliyun_reports_total"); err != nil {
		t.Error(err)
	}
}
