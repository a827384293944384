package tencent

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/httpcall"
	"smppbridge/configs/testdata/memtest"
)

type discardingSink struct{}

func (discardingSink) Report(context.Context, []provider.IncomingReport) error    { return nil }
func (discardingSink) Incoming(context.Context, []provider.IncomingMessage) error { return nil }

func TestPushMemory(t *testing.T) {
	const report = `{"mobile":"13800000000","sid":"1","report_status":"FAIL"}`
	c := New(Config{})
	size := memtest.Size(4 << 20)
	for _, body := range []string{
		memtest.Fill(size, "[", "0,", report+"]"),
		memtest.Fill(size, "[", report+",", report+"]"),
		memtest.Fill(size, `[{"ext":[`, `{"":0},`, "0]},"+report+"]"),
	} {
		memtest.Check(t, body, size, 12, func() {
			if got := c.acceptPush(httptest.NewRequest("POST", "/", strings.NewReader(body)), discardingSink{}); got != http.StatusOK {
				t.Errorf("%.20q: status = %d, want 200", body, got)
			}
		})
	}
}

// TestAnswerMemory uses the most elements that package httpcall lets through.
func TestAnswerMemory(t *testing.T) {
	for _, list := range []string{"PullSmsSendStatusSet", "SendRecordSet", "DescribeTemplateStatusSet"} {
		body := []byte(`{"Response":{"` + list + `":[` + strings.Repeat("0,", 99_000) + "0]}}")
		memtest.Check(t, list, 4<<20, 10, func() {
			if _, err := decodeResponse(httpcall.Response{Status: http.StatusOK, Body: body}); err == nil {
				t.Errorf("%s: the answer is accepted", list)
			}
		})
	}
}

func TestKeyFileMemory(t *testing.T) {
	for _, element := range []string{"a\n", "a=\n", ","} {
		memtest.Check(t, element, maxKeyFileSize, 100, func() {
			if _, err := parseKey(memtest.Fill(maxKeyFileSize, "", element, "")); err == nil {
				t.Errorf("%q: found a key", element)
			}
		})
	}
}
