package aliyun

import (
	"encoding/base64"
	"fmt"
	"testing"
	"time"
)

func TestQueueReadsReportsFromAbroad(t *testing.T) {
	t.Parallel()
	for body, want := range map[string]string{
		`{"to":"85261234567","status":"1","message_id":"77","error_code":"success"}`:      "85261234567 77 000",
		`{"to":"85261234567","status":2,"message_id":78,"error_code":"INVALID_NUMBER"}`:   "85261234567 78 102",
		`{"To":"85261234567","Status":"6","MessageId":"79","ErrorDescription":"expired"}`: "85261234567 79 117",
	} {
		var batch queueBatch
		if batch.add(&queueReader{kind: queueOfReports, now: time.Now}, base64.StdEncoding.EncodeToString([]byte(body))) != bodyGood {
			t.Errorf("%s was not understood", body)
		} else if r := batch.reports[0]; fmt.Sprint(r.Phone, " ", r.BizID, " ", r.Err) != want {
			t.Errorf("%s gives %+v, want %s", body, r, want)
		}
	}
	if got := messageType(queueOfReports, "Alicom-Queue-1-GlobeSmsReport"); got != "GlobeSmsReport" {
		t.Errorf("the MessageType of a GlobeSmsReport queue is %s", got)
	}
}
