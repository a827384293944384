package aliyun

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/provider"
)

const upPath = "/callback/" + pushSecret + "/smsup"

// Alibaba Cloud posts incoming SMS to the callback handler. The handler must accept the
// documented body format and its variants.
func TestPushIncoming(t *testing.T) {
	first := provider.IncomingMessage{Phone: testPhone, DestCode: "10690000", SignName: "速通银行", Text: " 退订 ",
		SentAt: time.Date(2026, 3, 5, 0, 0, 1, 0, beijing), ID: "1234567890"}
	bare := provider.IncomingMessage{Phone: testPhone, DestCode: "10690000"}
	const up = `{"phone_number":"13800001111","send_time":"2026-03-05 00:00:01","content":" 退订 ","sign_name":"速通银行","dest_code":"10690000","sequence_id":1234567890}`
	tests := []struct {
		name string
		body string
		want []provider.IncomingMessage
	}{
		{"as documented", `[` + up + `]`, []provider.IncomingMessage{first}},
		{"several", `[` + up + `,` + up + `]`, []provider.IncomingMessage{first, first}},
		{"sequence_id as a string", strings.Replace(`[`+up+`]`, `1234567890`, `"1234567890"`, 1), []provider.IncomingMessage{first}},
		{"sequence_id as a Double", strings.Replace(up, `1234567890`, `1.23456789E9`, 1), []provider.IncomingMessage{first}},
		{"signature in brackets", strings.Replace(up, `速通银行`, `【速通银行】`, 1), []provider.IncomingMessage{first}},
		{"no dest_code", `[{"phone_number":"13800001111","content":"R"}]`, []provider.IncomingMessage{{Phone: testPhone, Text: "R"}}},
		{"a single object, as in a queue", up, []provider.IncomingMessage{first}},
		{"number with country code", strings.Replace(`[`+up+`]`, `"138`, `"+86138`, 1), []provider.IncomingMessage{first}},
		{"only phone_number and dest_code", `[{"phone_number":"13800001111","dest_code":10690000}]`, []provider.IncomingMessage{bare}},
		{"fields of other products", strings.Replace(`[`+up+`]`, `{`, `{"x":{"y":[1]},`, 1), []provider.IncomingMessage{first}},
		{"invalid elements are skipped", `[1,null,{},{"phone_number":"1"},{"dest_code":"1"},` + up + `]`, []provider.IncomingMessage{first}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := &reporter{}
			w := pushTo(t, r, nil, post(upPath, tt.body))
			if w.Code != http.StatusOK || w.Body.String() != `{"code":0,"msg":"接收成功"}` {
				t.Fatalf("response = %d %s, want 200 with code 0", w.Code, w.Body)
			}
			if len(r.messages) != 1 || len(r.calls) != 0 {
				t.Fatalf("Incoming calls = %d, Report calls = %d; want 1 and 0", len(r.messages), len(r.calls))
			}
			same := func(a, b provider.IncomingMessage) bool {
				at := a.SentAt.Equal(b.SentAt)
				a.SentAt, b.SentAt = time.Time{}, time.Time{}
				return at && a == b
			}
			if !slices.EqualFunc(r.messages[0], tt.want, same) {
				t.Errorf("got %+v, want %+v", r.messages[0], tt.want)
			}
		})
	}
}

// Alibaba Cloud does not repeat a push that got HTTP 200. So the handler must store the
// messages before it responds with 200.
func TestPushIncomingRefused(t *testing.T) {
	const good = `[{"phone_number":"13800001111","dest_code":"1069","content":"x"}]`
	tests := []struct {
		name          string
		req           *http.Request
		err           error
		status, calls int
	}{
		{"not committed", post(upPath, good), errors.New("no leader"), 503, 1},
		{"wrong secret", post("/callback/wrong-horse-battery-staple/smsup", good), nil, 404, 0},
		{"PUT", httptest.NewRequest(http.MethodPut, upPath, nil), nil, 405, 0},
		{"not JSON", post(upPath, "content=x"), nil, 400, 0},
		{"too large", post(upPath, "["+strings.Repeat(" ", maxPushBody)+"]"), nil, 413, 0},
		{"only invalid elements", post(upPath, `[{"phone_number":"13800001111"},1]`), nil, 400, 0},
		{"a report", post(upPath, `[{"phone_number":"13800001111","out_id":"x","success":true}]`), nil, 200, 0},
		{"content too long", post(upPath, `[{"phone_number":"1","dest_code":"1","content":"`+strings.Repeat("x", maxContent+1)+`"}]`), nil, 400, 0},
		{"empty array", post(upPath, `[]`), nil, 200, 0},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := &reporter{err: tt.err}
			if w := pushTo(t, r, nil, tt.req); w.Code != tt.status || len(r.messages) != tt.calls {
				t.Errorf("HTTP status = %d, sink calls = %d; want %d and %d", w.Code, len(r.messages), tt.status, tt.calls)
			}
		})
	}
}

func TestPushIncomingMetrics(t *testing.T) {
	reg := prometheus.NewRegistry()
	const good = `{"phone_number":"13800001111","dest_code":"1069","content":"x"}`
	pushTo(t, &reporter{}, reg, post(upPath, `[`+good+`,`+good+`,7]`))
	pushTo(t, &reporter{err: errors.New("no leader")}, reg, post(upPath, `[`+good+`,`+good+`,`+good+`]`))
	pushTo(t, &reporter{}, reg, post(upPath, `x`))
	want := `
# HELP smppbridge_aliyun_incoming_total Pushed incoming messages, by result. The result malformed counts requests.
# TYPE smppbridge_aliyun_incoming_total counter
smppbridge_aliyun_incoming_total{result="bad"} 1
smppbridge_aliyun_incoming_total{result="malformed"} 1
smppbridge_aliyun_incoming_total{result="refused"} 3
smppbridge_aliyun_incoming_total{result="taken"} 2
`
	if err := testutil.GatherAndCompare(reg, strings.NewReader(want), "smppbridge_aliyun_incoming_total"); err != nil {
		t.Error(err)
	}
}
