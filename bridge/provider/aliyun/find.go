package aliyun

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"time"

	dysms "github.com/alibabacloud-go/dysmsapi-20170525/v3/client"

	"smppbridge/bridge/provider"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// beijing is the time zone of all timestamps in Alibaba Cloud's SMS API.
var beijing = time.FixedZone("UTC+8", 8*60*60)

const (
	queryAction  = "QuerySendDetails"
	findPageSize = 50 // largest page size that the API allows
	maxFindPages = 100
)

// These are the values of the response field SendStatus.
const (
	sendStatusWaiting   = 1
	sendStatusFailed    = 2
	sendStatusDelivered = 3
)

// errTooManyPages stops a search after maxFindPages.
var errTooManyPages = errors.New("QuerySendDetails: too many pages for one phone number and day")

// A sendDetail is a row of QuerySendDetails.
type sendDetail struct {
	OutID                 scalar `json:"OutId"`
	ErrCode               scalar
	TemplateCode          scalar
	Content               string
	SendDate, ReceiveDate scalar
	SendStatus            count
}

// Find checks whether the API executed the call with the given outID and phone number. It uses
// QuerySendDetails and searches the day (UTC+8) on which the call began. If the call began near
// midnight, Find also searches the adjacent day. If the start time is zero or in the future,
// Find searches all days that the API stores.
//
// Find reports that a call was not found only after it has read all result pages. Even then,
// the call may appear later, because Alibaba Cloud does not document how soon calls are listed.
// Found.WithoutOutID has the rows of that time that name no call.
func (c *Client) Find(ctx context.Context, routeName, outID, phone string, begun time.Time) (provider.Found, error) {
	call, now := wanted{outID: outID}, c.searchNow()
	if !c.uniqueOutIDs && !undated(begun, now) {
		call.after = begun.Add(-listedWithin)
	}
	var unnamed []provider.SentSMS
	var listsOutIDs bool
	found, err := c.find(ctx, routeName, detailQuery{phone: phone}, sendDays(begun, now), func(row *sendDetail, answered time.Time) bool {
		switch {
		case row == nil:
		case row.OutID != "":
			listsOutIDs = true
		case mayDateFrom(row, begun, now):
			sms := sentFrom(row)
			sms.MinAge = minAge(row, answered, c.now())
			unnamed = append(unnamed, sms)
		}
		return call.matches(row)
	})
	if err == nil && !found.Known && unnamed != nil {
		found.WithoutOutID, found.ListsOutIDs = unnamed, listsOutIDs
	}
	return found, err
}

// FindBizID implements provider.BizIDFinder. The rows do not repeat the BizId, and a call sends one
// SMS to a phone. So several rows show that the API has ignored the BizId, and prove nothing.
func (c *Client) FindBizID(ctx context.Context, routeName, bizID, phone string, begun time.Time) (provider.Found, error) {
	var rows []*sendDetail
	now := c.searchNow()
	_, err := c.find(ctx, routeName, detailQuery{phone: phone, bizID: bizID}, sendDays(begun, now), func(row *sendDetail, _ time.Time) bool {
		rows = append(rows, row)
		return false
	})
	if err != nil || len(rows) != 1 || rows[0] == nil || !mayDateFrom(rows[0], begun, now) {
		return provider.Found{}, err
	}
	return foundFrom(rows[0]), nil
}

// mayDateFrom reports whether the time of a row fits a call. An unknown time fits.
func mayDateFrom(row *sendDetail, begun, now time.Time) bool {
	sent := parseTime(string(row.SendDate))
	return sent.IsZero() || undated(begun, now) || sent.Sub(begun).Abs() <= listedWithin
}

// minAge returns the age of a row when the API answered, or 0 if a time is unknown. A gateway can
// replace the answer's Date with its own, so the row must be that old by the local clock too.
func minAge(row *sendDetail, answered, local time.Time) time.Duration {
	sent := parseTime(string(row.SendDate))
	if sent.IsZero() {
		return 0
	}
	return max(min(answered.Sub(sent), local.Sub(sent)), 0)
}

// A rowTest reports whether a search ends at this row. The time is the Date of the row's page, or zero.
type rowTest func(row *sendDetail, answered time.Time) bool

// A detailQuery selects the rows of QuerySendDetails.
type detailQuery struct {
	phone string
	bizID string // optional
}

// find searches the given days for the first row that matches.
func (c *Client) find(ctx context.Context, routeName string, q detailQuery, days []sendDay, matches rowTest) (provider.Found, error) {
	r := c.route(routeName)
	if r == nil {
		c.metrics.finds.WithLabelValues(codeOther, findError).Inc()
		return provider.Found{}, &callError{action: queryAction, code: codeNoRoute}
	}
	for _, day := range days {
		detail, err := r.findOn(ctx, day, q, matches)
		if err != nil {
			c.metrics.finds.WithLabelValues(r.Name, findError).Inc()
			return provider.Found{}, err
		}
		if detail != nil {
			c.metrics.finds.WithLabelValues(r.Name, findKnown).Inc()
			return foundFrom(detail), nil
		}
	}
	c.metrics.finds.WithLabelValues(r.Name, findUnknown).Inc()
	return provider.Found{}, nil
}

// The type wanted identifies the API call to search for.
type wanted struct {
	outID string
	// Rows from before this time are ignored, because an earlier installation of the bridge may
	// have used the same OutId.
	after time.Time
}

// matches reports whether row belongs to the wanted call.
func (w wanted) matches(row *sendDetail) bool {
	if row == nil || string(row.OutID) != w.outID {
		return false
	}
	sent := parseTime(string(row.SendDate))
	return sent.IsZero() || sent.After(w.after)
}

// findOn searches one day, page by page, for the first row that matches.
func (r *route) findOn(ctx context.Context, day sendDay, q detailQuery, matches rowTest) (*sendDetail, error) {
	seen := 0
	for number := 1; number <= maxFindPages; number++ {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		page, err := r.queryDetails(ctx, q, day.date, number)
		if number == 1 && day.notBegun(err) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		for _, row := range page.rows {
			if matches(row, page.answered) {
				return row, nil
			}
		}
		seen += len(page.rows)
		switch {
		case seen >= page.total:
			return nil, nil
		case len(page.rows) == 0:
			// The list is incomplete, so return an error. The result "not found" could make the
			// bridge send the SMS again.
			return nil, &callError{action: queryAction, code: codeBadAnswer, detail: "fewer rows than TotalCount"}
		}
	}
	return nil, errTooManyPages
}

// A detailPage is one page of QuerySendDetails, with the total number of rows on all pages.
type detailPage struct {
	rows     []*sendDetail
	total    int
	answered time.Time // the answer's Date header, or zero
}

// queryDetails fetches one page. An answer without TotalCount is an error, not an empty list.
func (r *route) queryDetails(ctx context.Context, q detailQuery, day string, number int) (detailPage, error) {
	params := dysms.QuerySendDetailsRequest{
		PhoneNumber: new(bareNumber(q.phone)), SendDate: &day, PageSize: new(int64(findPageSize)), CurrentPage: new(int64(number)),
	}
	if q.bizID != "" {
		params.BizId = &q.bizID
	}
	var body struct {
		TotalCount        scalar
		SmsSendDetailDTOs struct{ SmsSendDetailDTO []*sendDetail }
	}
	got, err := r.queryInto(ctx, request{action: queryAction, params: &params}, &body)
	if err != nil {
		return detailPage{}, err
	}
	total, err := strconv.Atoi(string(body.TotalCount))
	if err != nil || total < 0 {
		return detailPage{}, &callError{action: queryAction, code: codeBadAnswer, detail: "no TotalCount"}
	}
	answered, _ := dateOf(got.Header) // Without a Date, the rows have no age.
	return detailPage{body.SmsSendDetailDTOs.SmsSendDetailDTO, total, answered}, nil
}

// foundFrom converts a result row of QuerySendDetails to a message state.
func foundFrom(detail *sendDetail) provider.Found {
	found := provider.Found{Known: true}
	code := string(detail.ErrCode)
	switch detail.SendStatus {
	case sendStatusDelivered:
		found.Final, found.Ending, found.Err = true, store.EndDelivered, errcode.None
	case sendStatusFailed:
		found.Final = true
		found.Ending, found.Err = meaning(code, outcomeFailed)
		if found.Ending == 0 {
			found.Ending, found.Err = store.EndUnknown, errcode.NoReport
		}
	case sendStatusWaiting:
	}
	if found.Final {
		found.Code = cleanID(code)
		found.DoneAt = parseTime(string(detail.ReceiveDate))
	}
	return found
}

// parseTime parses "2006-01-02 15:04:05" at UTC+8, or RFC 3339. It returns zero if s is
// invalid.
func parseTime(s string) time.Time {
	if t, err := time.ParseInLocation(time.DateTime, strings.TrimSpace(s), beijing); err == nil {
		return t
	}
	if t, err := time.Parse(time.RFC3339, s); err == nil {
		return t
	}
	return time.Time{}
}

// bareNumber converts a phone number to the format of the API's reports and queries. A mainland
// number has 11 digits, without 86. For other numbers, a leading "+" or "00" is removed.
func bareNumber(phone string) string {
	digits := strings.TrimPrefix(strings.TrimPrefix(phone, "+"), "00")
	if rest, found := strings.CutPrefix(digits, "86"); found && len(rest) == 11 && rest[0] == '1' {
		return rest
	}
	if _, err := strconv.ParseUint(digits, 10, 64); err == nil && digits != "" {
		return digits
	}
	return phone
}
