package tencent

import (
	"context"
	"errors"
	"fmt"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
)

const (
	queryAction   = "PullSmsSendStatusByPhoneNumber"
	maxClockSkew  = 5 * time.Minute
	maxQueryAge   = 7*24*time.Hour - 2*maxClockSkew
	maxQueryCalls = 16 // maximum number of API requests per call of Query
	// pagePause keeps queries and list requests below Tencent's limit of 20 API calls per
	// second.
	pagePause = 60 * time.Millisecond
)

// A timeRange holds two times in Unix seconds. If end is 0, the range extends to the current
// time on Tencent's clock.
type timeRange struct{ begin, end int64 }

// Query implements provider.Querier. It looks for the message's delivery report. If the call's
// answer was lost, it then searches the send records.
func (c *Client) Query(ctx context.Context, q provider.Query) (provider.Found, error) {
	r := c.route(q.Route)
	if r == nil {
		return provider.Found{}, errNoRoute
	}
	found, err := c.findReport(ctx, r, &q)
	if q.BizID == "" && !found.Known && (err == nil || errors.Is(err, provider.ErrCannotAsk)) {
		if record := c.findRecord(ctx, r, &q); record.Known {
			return record, nil
		}
	}
	return found, err
}

// findReport finds a message only after the carrier has sent its delivery report.
//
// The API returns at most 100 reports and has no paging. If the message is not among 100
// returned reports, findReport splits the time range and searches both halves.
func (c *Client) findReport(ctx context.Context, r *route, q *provider.Query) (provider.Found, error) {
	now := c.now()
	begin := max(min(q.Begun.Unix(), now.Unix())-int64(maxClockSkew.Seconds()), now.Add(-maxQueryAge).Unix())
	stack := []timeRange{{begin: begin}}
	for calls := 0; len(stack) > 0 && calls < maxQueryCalls; calls++ {
		if calls > 0 && !state.Sleep(ctx, pagePause) {
			return provider.Found{}, ctx.Err()
		}
		span := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		reports, err := c.listReports(ctx, r, q, span)
		if err != nil {
			return provider.Found{}, err
		}
		for i := range reports {
			if reports[i].belongsTo(q) {
				return reports[i].result(c.now()), nil
			}
		}
		if len(reports) >= pageSize {
			stack = append(stack, span.halves(now)...)
		}
	}
	return provider.Found{}, nil
}

// halves returns the later half and then the earlier half, or nil if t is too short to split.
func (t timeRange) halves(now time.Time) []timeRange {
	middle := (t.begin + t.end) / 2
	if t.end == 0 {
		middle = (t.begin + now.Unix()) / 2
	}
	if middle <= t.begin {
		return nil
	}
	return []timeRange{{middle, t.end}, {t.begin, middle}}
}

func (c *Client) listReports(ctx context.Context, r *route, q *provider.Query, span timeRange) ([]report, error) {
	params := map[string]any{"SmsSdkAppId": r.AppID, "PhoneNumber": "+" + q.International, "BeginTime": span.begin, "Offset": 0, "Limit": pageSize}
	if span.end != 0 {
		params["EndTime"] = span.end
	}
	resp, failure := c.call(ctx, r, request{action: queryAction, params: params})
	switch {
	case failure == nil:
		return resp.PullSmsSendStatusSet, nil
	case q.BizID == "" && (failure.lacksPermission() || rules[failure.code].class == classRejected):
		// This failure is permanent, so return ErrCannotAsk. Otherwise the bridge would keep
		// retrying the query, and the message's receipt would be delayed for days.
		return nil, fmt.Errorf("%w: %w", provider.ErrCannotAsk, failure)
	}
	return nil, fmt.Errorf("%s: %w", queryAction, failure)
}

// belongsTo reports whether r is the delivery report for the queried message. It compares only
// IDs. Matching by time could confuse two messages to the same phone.
func (r *report) belongsTo(q *provider.Query) bool {
	if q.BizID != "" {
		return r.SerialNo == q.BizID
	}
	return q.OutID != "" && r.SessionContext == q.OutID
}
