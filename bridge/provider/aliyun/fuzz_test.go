package aliyun

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"testing"
	"time"
)

// FuzzPush compares the one-pass reader of pushes with encoding/json. The reader of queues gets the same input.
func FuzzPush(f *testing.F) {
	f.Add([]byte(`[{"phone_number":"13800138000","report_time":"2026-01-05 10:00:00","success":false,"err_code":"MK:0001","biz_id":"1^0","out_id":"a"},null]`))
	f.Add([]byte(`{"phone_number":"13800138000","send_time":"2026-01-05T10:00:00+08:00","content":"退订","sign_name":"【a】","dest_code":"12","sequence_id":1.2E9}`))
	f.Add([]byte(`[{"To":"85261234567","Status":"2","MessageId":"1","ErrorCode":"x","ReceiveDate":"Mon, 5 Jan 2026 10:00:00 +0800"},{"template_code":"a"}]`))
	f.Fuzz(func(t *testing.T, body []byte) {
		d, ok := decodePush(body, time.Now)
		body = bytes.TrimSpace(body)
		if valid := json.Valid(body) && bytes.ContainsAny(body[:1], "[{n"); ok != valid {
			t.Fatalf("ok = %v, want %v", ok, valid)
		}
		if sum := len(d.reports) + len(d.messages) + d.pending + d.audits + d.bad; sum != d.elements {
			t.Errorf("%d of %d elements are counted", sum, d.elements)
		}
		var queued queueBatch
		for _, r := range []*queueReader{{kind: queueOfIncoming}, {now: time.Now}} {
			queued.add(r, base64.StdEncoding.EncodeToString(body))
		}
	})
}
