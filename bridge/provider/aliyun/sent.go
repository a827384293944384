package aliyun

import (
	"context"
	"errors"
	"time"

	"smppbridge/bridge/provider"
)

// Sent lists the messages that were sent to a phone number in a time range. It uses
// QuerySendDetails, so it covers only the days that the API still stores. It fails if the list
// for a day is incomplete.
//
// A zero end time means now. A start time in the future is assumed to come from a wrong clock,
// and is replaced with the oldest day that the API stores.
func (c *Client) Sent(ctx context.Context, routeName, phone string, from, to time.Time) ([]provider.SentSMS, error) {
	r := c.route(routeName)
	if r == nil {
		c.metrics.finds.WithLabelValues(codeOther, findError).Inc()
		return nil, &callError{action: queryAction, code: codeNoRoute}
	}
	now := c.searchNow()
	if to.IsZero() {
		to = now
	}
	first := from.Add(-listedWithin)
	if oldest := now.Add(-queryReach); first.Before(oldest) || undated(from, now) {
		first = oldest
	}
	sent, err := r.sent(ctx, phone, first, daysBetween(first, to.Add(listedWithin), now))
	result := findUnknown
	switch {
	case err != nil:
		result = findError
	case len(sent) > 0:
		result = findKnown
	}
	c.metrics.finds.WithLabelValues(r.Name, result).Inc()
	return sent, err
}

func (r *route) sent(ctx context.Context, phone string, first time.Time, days []sendDay) ([]provider.SentSMS, error) {
	var sent []provider.SentSMS
	for _, day := range days {
		_, err := r.findOn(ctx, day, detailQuery{phone: phone}, func(row *sendDetail, _ time.Time) bool {
			if row == nil {
				return false
			}
			at := parseTime(string(row.SendDate))
			if at.IsZero() || at.After(first) {
				sent = append(sent, sentFrom(row))
			}
			return false
		})
		if err != nil {
			return nil, err
		}
	}
	return sent, nil
}

func sentFrom(row *sendDetail) provider.SentSMS {
	return provider.SentSMS{
		OutID: string(row.OutID), Template: string(row.TemplateCode),
		Content: string(row.Content), Found: foundFrom(row),
	}
}

// ErrorCode returns the API error code of a failed query, such as "SignatureDoesNotMatch". It
// returns "" for other errors.
func ErrorCode(err error) string {
	if e, ok := errors.AsType[*callError](err); ok {
		return e.code
	}
	return ""
}

// ErrorAction returns the API action that has failed, such as "QuerySendDetails", or "".
func ErrorAction(err error) string {
	if e, ok := errors.AsType[*callError](err); ok {
		return e.action
	}
	return ""
}

// AnsweredCode returns the whole code with which Alibaba Cloud has refused a query or a request
// for a queue, such as "InvalidAccessKeyId.AccessPolicyDenied". ErrorCode gives only its family.
// The result is "" if no such answer came. It is meant for a terminal, not for a log.
func AnsweredCode(err error) string {
	if e, ok := errors.AsType[*callError](err); ok {
		return e.said
	}
	if e, ok := errors.AsType[*refusal](err); ok {
		return e.code
	}
	return ""
}
