package aliyun

import (
	"errors"
	"slices"
	"time"
)

const (
	// queryReach is the age of the oldest day that QuerySendDetails covers. The API stores 30
	// days, including today.
	queryReach = 29 * 24 * time.Hour
	// maxSkew is the maximum clock skew that the API accepts in a call's timestamp.
	maxSkew = 15 * time.Minute
	// listedWithin is how far the send time in QuerySendDetails can differ from the start of
	// the send request. It allows for clock skew, the request's duration and delays inside the
	// API.
	listedWithin = maxSkew + 10*time.Minute
	// codeBadDay is the API's error code for a day in the future.
	codeBadDay = "isv.INVALID_PARAMETERS"
)

// A sendDay is a calendar day (UTC+8) on which an SMS may have been sent.
type sendDay struct {
	date  string // in the format of SendDate
	early bool   // whether the API's clock may still show the previous day
}

// notBegun reports whether err means that the API considers d a future day.
func (d sendDay) notBegun(err error) bool {
	var refusal *callError
	return d.early && errors.As(err, &refusal) && refusal.code == codeBadDay
}

func sendDate(t time.Time) string { return t.In(beijing).Format("20060102") }

// undated reports whether the timestamp of a past event is unusable: either zero or in the
// future.
func undated(at, now time.Time) bool { return at.IsZero() || at.After(now.Add(maxSkew)) }

// sendDays returns the days to query for an SMS whose send request started at the time "begun".
// QuerySendDetails searches one day at a time. An SMS sent near midnight may be listed under
// either of two days. The most likely day comes first.
func sendDays(begun, now time.Time) []sendDay {
	if undated(begun, now) {
		days := daysBetween(now.Add(-queryReach), now.Add(maxSkew), now)
		slices.Reverse(days)
		return days
	}
	days := daysBetween(begun.Add(-listedWithin), begun.Add(listedWithin), now)
	if days[0].date != sendDate(begun) {
		slices.Reverse(days)
	}
	return days
}

// daysBetween returns the days from first to last. It omits days that are certainly in the
// future.
func daysBetween(first, last, now time.Time) []sendDay {
	var days []sendDay
	y, m, d := first.In(beijing).Date()
	for day := time.Date(y, m, d, 0, 0, 0, 0, beijing); !day.After(last) && day.Sub(now) <= maxSkew; day = day.AddDate(0, 0, 1) {
		days = append(days, sendDay{date: sendDate(day), early: now.Sub(day) < maxSkew})
	}
	return days
}
