package tencent

import (
	"context"
	"slices"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

const (
	recordsAction = "DescribeSendRecordList"
	recordsPage   = 50 // largest page size that the API allows
	// A call's record lies between these two distances from the call's start. They allow for
	// the clocks, and for the longest timeout of a route.
	recordBefore = 10 * time.Second
	recordAfter  = 70 * time.Second
)

// The values of sendRecord.SendStatus that are final. 3 means that the SMS is on its way.
const (
	recordRefused   = 1
	recordDelivered = 2
	recordFailed    = 4
)

// A sendRecord is an entry of DescribeSendRecordList.
type sendRecord struct {
	SerialNo, PhoneNumber     string
	SendStatus                int
	RequestCode, StatusCode   string
	SendTime, UserReceiveTime int64
}

// findRecord looks for a call whose answer was lost. The records lack our id, so the call must be
// the only explanation for exactly one record of its time. In every other case, also if the API
// refuses the query, the call is not found. That never causes a resend.
func (c *Client) findRecord(ctx context.Context, r *route, q *provider.Query) provider.Found {
	lookalike := func(o provider.OtherCall) bool {
		return o.BizID == "" && o.Begun.Sub(q.Begun).Abs() <= recordBefore+recordAfter
	}
	if q.Begun.IsZero() || slices.ContainsFunc(q.Others, lookalike) {
		return provider.Found{}
	}
	begin, end := q.Begun.Add(-recordBefore).Unix(), q.Begun.Add(recordAfter).Unix()
	params := map[string]any{"SmsSdkAppId": r.AppID, "PhoneNumber": "+" + q.International, "BeginTime": begin, "Limit": recordsPage}
	if end < c.now().Add(-maxClockSkew).Unix() { // the API refuses a time in its future
		params["EndTime"] = end
	}
	resp, failure := c.call(ctx, r, request{action: recordsAction, params: params})
	if failure != nil || len(resp.SendRecordSet) >= recordsPage {
		return provider.Found{}
	}
	left := slices.DeleteFunc(resp.SendRecordSet, func(s sendRecord) bool {
		return s.SendTime < begin || s.SendTime > end ||
			s.SerialNo != "" && slices.ContainsFunc(q.Others, func(o provider.OtherCall) bool { return o.BizID == s.SerialNo })
	})
	if len(left) != 1 {
		return provider.Found{}
	}
	return left[0].result(c.now())
}

func (s *sendRecord) result(now time.Time) provider.Found {
	if s.SendStatus != recordRefused {
		status := map[int]string{recordDelivered: "SUCCESS", recordFailed: "FAIL"}[s.SendStatus]
		r := report{PhoneNumber: s.PhoneNumber, ReportStatus: status, Description: s.StatusCode, UserReceiveTime: s.UserReceiveTime}
		return r.result(now)
	}
	code := apiError(s.RequestCode).code
	if rule := rules[code]; rule.class != classUncertain && rule.class != classOK {
		return provider.Found{Known: true, Final: true, Ending: store.EndRejected, Err: rule.err, Code: code, DoneAt: now}
	}
	return provider.Found{}
}
