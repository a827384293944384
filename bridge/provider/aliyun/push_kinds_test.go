package aliyun

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/store"
)

// Alibaba Cloud checks a callback URL with a GET request. This check must succeed even if the
// cluster has no leader.
func TestPushURLCheck(t *testing.T) {
	for _, path := range []string{reportPath, upPath, reportPath + "?check=1"} {
		w := pushTo(t, &reporter{err: errors.New("no leader")}, nil, httptest.NewRequest(http.MethodGet, path, nil))
		if w.Code != http.StatusOK || w.Body.String() != `{"code":0,"msg":"成功"}` {
			t.Errorf("GET %s: response = %d %s, want 200 with code 0", path, w.Code, w.Body)
		}
	}
}

func TestPushEveryKindAtEitherPath(t *testing.T) {
	const (
		report   = `{"phone_number":"13800001111","success":true,"err_code":"DELIVERED","biz_id":"1^0"}`
		message  = `{"phone_number":"13800001111","content":"R","dest_code":"1234","sequence_id":"9"}`
		abroad   = `{"To":"85261234567","Status":"1","MessageId":"123"}`
		template = `{"template_code":"SMS_1","template_status":"approved"}`
		sign     = `{"sign_name":"x","sign_status":"rejected"}`
	)
	for _, tt := range []struct {
		elements          string
		reports, messages int
	}{
		{report, 1, 0}, {message, 0, 1}, {abroad, 1, 0}, {template, 0, 0}, {sign, 0, 0},
		{`{"content":"x",` + report[1:], 1, 0},
		{`{"biz_id":"1^0",` + message[1:], 0, 1},
		{strings.Join([]string{message, report, "7", sign, abroad, message}, ","), 2, 2},
	} {
		for _, path := range []string{reportPath, upPath} {
			r := &reporter{}
			w := pushTo(t, r, nil, post(path, "["+tt.elements+"]"))
			reports, messages := len(slices.Concat(r.calls...)), len(slices.Concat(r.messages...))
			if w.Code != http.StatusOK || reports != tt.reports || messages != tt.messages {
				t.Errorf("%s posted to %s: HTTP status = %d, reports = %d, messages = %d; want 200, %d and %d", tt.elements, path, w.Code, reports, messages, tt.reports, tt.messages)
			}
		}
	}
}

func TestPushInternationalReport(t *testing.T) {
	for status, want := range map[int]store.Ending{1: store.EndDelivered, 2: store.EndUndeliverable, 6: store.EndExpired, 3: 0} {
		r := &reporter{}
		w := pushTo(t, r, nil, post(reportPath, fmt.Sprintf(
			`[{"To":"85261234567","Status":"%d","MessageId":"123","ErrorCode":"x","ReceiveDate":"Thu, 25 Nov 2021 10:25:00 +0800"}]`, status)))
		if w.Code != http.StatusOK || (len(r.calls) == 0) != (want == 0) {
			t.Fatalf("report status %d: unexpected HTTP status %d or reports %+v", status, w.Code, r.calls)
		}
		for _, got := range slices.Concat(r.calls...) {
			if got.Ending != want || got.BizID != "123" || got.Phone != "85261234567" || !got.DoneAt.Equal(time.Date(2021, 11, 25, 10, 25, 0, 0, beijing)) {
				t.Errorf("Status %d: report = %+v, want the final state %v", status, got, want)
			}
		}
	}
}

// A histogram records the response time of every GET and POST to the callback URL, including
// failed requests. Requests with a wrong callback secret are not recorded.
func TestPushResponseTime(t *testing.T) {
	reg := prometheus.NewRegistry()
	for _, req := range []*http.Request{
		httptest.NewRequest(http.MethodGet, upPath, nil), post(reportPath, "[]"), post(upPath, "x"), post("/callback/x/smsup", "[]"),
	} {
		pushTo(t, &reporter{}, reg, req)
	}
	families, err := reg.Gather()
	var timed uint64
	for _, f := range families {
		if f.GetName() == "smppbridge_aliyun_callback_seconds" {
			timed = f.GetMetric()[0].GetHistogram().GetSampleCount()
		}
	}
	if err != nil || timed != 3 {
		t.Errorf("histogram samples = %d, error = %v; want 3 and nil", timed, err)
	}
}

// decodePush must refuse exactly the bodies that encoding/json refuses.
func TestPushIsCheckedAsJSON(t *testing.T) {
	t.Parallel()
	const element = `{"Phone_Number":"13800138000","\u0062iz_id":"7^0","x":[{"to":1}],"success":true,"success":"1"}`
	for _, body := range []string{element, "[" + element + ", 1, [], {}]"} {
		if d, _ := decodePush([]byte(body), time.Now); len(d.reports) != 1 || d.reports[0].BizID != "7^0" {
			t.Errorf("%s: reports = %+v, want one with the BizId 7^0", body, d.reports)
		}
		for i := range len(body) + 1 {
			for _, inserted := range []string{"", ",", "]", "}", `"`, ":", " ", "\xff", "1"} {
				for _, rest := range []string{"", body[i:], body[min(i+1, len(body)):]} {
					changed := strings.TrimSpace(body[:i] + inserted + rest)
					want := json.Valid([]byte(changed)) && strings.ContainsAny(changed[:1], "[{")
					if _, ok := decodePush([]byte(changed), time.Now); ok != want {
						t.Errorf("%s: ok = %t, want %t", changed, ok, want)
					}
				}
			}
		}
	}
}
