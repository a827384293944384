package bridgetest

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"smppbridge/smpp"
)

// listForm returns a request for n numbers, beginning with the given one.
func listForm(first, n int) string {
	var phones []string
	for i := range n {
		phones = append(phones, fmt.Sprint(13900130000+first+i))
	}
	return "content=hello&phone=" + strings.Join(phones, ",")
}

func (r *rig) limitDialect(settings, caps string) {
	r.putPolicy(strings.Replace(dialectPolicy, "system_id: any,", "system_id: any, "+settings+",", 1) + caps)
	pass(time.Second)
}

func TestDialectListPassesTheRateWhole(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.limitDialect("rate: 1", "")
		r.header = http.Header{"Idempotency-Key": {"a"}}
		alarm := strings.Replace(listForm(0, 5), "phone=", "phone=%2B85291234567,12,", 1) // two are refused for their own sake
		id := r.request("any", "POST /a", alarm, 200, 0).Data.ID
		wantValue(t, "id of a repeated request", r.request("any", "POST /a", alarm, 200, 0).Data.ID, id)
		r.header = nil
		pass(4 * time.Second)
		r.request("any", "POST /a", listForm(10, 1), 429, smpp.StatusThrottled)
		wantValue(t, "stored messages during the debt", r.stored(), 5)
		pass(time.Second)
		r.request("any", "POST /a", listForm(10, 2), 200, 0)
		wantValue(t, "stored messages", r.stored(), 7)
	})
}

func TestDialectListPassesVolumeLimitsWhole(t *testing.T) {
	for _, tt := range []struct {
		settings, caps string
		temporary      smpp.Status
		limit          string
	}{
		{"window: 4", "", smpp.StatusMsgQFul, "window is 4"},
		{"daily_quota: 4", "", smpp.StatusThrottled, "daily_quota is 4"},
		{"rate: 100", "caps: [{name: few, per: hour, limit: 4}]\n", smpp.StatusThrottled, "cap few is 4 per hour"},
	} {
		inRig(t, func(t *testing.T, r *rig) {
			r.limitDialect(tt.settings+", dedupe: 60s", tt.caps)
			r.request("any", "POST /a", listForm(0, 5), 400, smpp.StatusInvNumDests)
			r.wantFindings("any", "", "must be raised", "5 numbers can never fit: "+tt.limit)
			r.request("any", "POST /a", listForm(0, 3), 200, 0)
			// The first number is a duplicate, which must not turn the answer into a success.
			r.request("any", "POST /a", listForm(2, 3), 429, tt.temporary)
			wantValue(t, "stored messages with "+tt.limit, r.stored(), 3)
			wantValue(t, "numbers that the API accepts", r.post(listForm(10, 3), 200, 0).Data.Accepted, 1)
		})
	}
}

func TestHTTPRefusesNumbersWithExtensions(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(dialectPolicy)
		pass(time.Second)
		for _, phone := range []string{
			"13800138000,4821", "13800138000,,4821", "13800138000,4821#", "+86 138-0013-8000, , 482 #", "13800138000,4821,",
			"13800138000,转4821", "13800138000,４８２１", "13800138000,4821,13800138001,1234",
		} {
			r.post(`{"content":"hello","phone":"`+phone+`"}`, 400, smpp.StatusInvDstAdr)
			r.request("any", "POST /a", "content=hello&phone="+url.QueryEscape(phone), 400, smpp.StatusInvDstAdr)
		}
		wantValue(t, "stored messages", r.stored(), 0)
		r.post(`{"content":"hello","phone":"13800138000,13800138001,1234"}`, 200, 0)
		r.post(`{"content":"hello","phone":"13800138002,1380013800"}`, 200, 0)
		wantValue(t, "stored messages of lists with one bad number", r.stored(), 3)
	})
}
