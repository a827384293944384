package aliyun

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// detailServer simulates QuerySendDetails for one phone number.
type detailServer struct {
	mu   sync.Mutex
	days map[string][]string // maps a SendDate to its JSON rows
	// The "SendDate/CurrentPage" of each request. An invalid request adds an error text as
	// well.
	asked []string
}

func (d *detailServer) handle(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	var page, size int
	_, _ = fmt.Sscan(q.Get("CurrentPage"), &page)
	_, _ = fmt.Sscan(q.Get("PageSize"), &size)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.asked = append(d.asked, q.Get("SendDate")+"/"+q.Get("CurrentPage"))
	if q.Get("PhoneNumber") != testPhone || r.Header.Get("x-acs-action") != "QuerySendDetails" {
		d.asked = append(d.asked, "wrong phone or action")
	}
	rows := d.days[q.Get("SendDate")]
	from, to := min((page-1)*size, len(rows)), min(page*size, len(rows))
	_, _ = fmt.Fprintf(w, `{"TotalCount":%d,"Message":"OK","RequestId":"7146","SmsSendDetailDTOs":{"SmsSendDetailDTO":[%s]},"Code":"OK"}`,
		len(rows), strings.Join(rows[from:to], ","))
}

func detailRow(outID string, status int, errCode string) string {
	return fmt.Sprintf(`{"SendDate":"2026-03-05 00:00:06","SendStatus":%d,"ReceiveDate":"2026-03-05 00:00:37","ErrCode":%q,`+
		`"TemplateCode":"SMS_100000001","Content":"【速通银行】482913","PhoneNum":%q,"OutId":%q}`, status, errCode, testPhone, outID)
}

func TestFindMeaning(t *testing.T) {
	done := time.Date(2026, 3, 5, 0, 0, 37, 0, beijing)
	final := func(e store.Ending, err string) provider.Found {
		return provider.Found{Known: true, Final: true, Ending: e, Err: err, DoneAt: done}
	}
	open := provider.Found{Known: true}
	tests := []struct {
		status  int
		errCode string
		want    provider.Found
	}{
		{1, "", open},
		{1, "REQUEST_SUCCESS", open},
		{2, "MOBILE_NOT_ON_SERVICE", final(store.EndUndeliverable, "101")},
		{2, "isv.BLACK_KEY_CONTROL_LIMIT", final(store.EndRejected, "043")},
		{2, "", final(store.EndUndeliverable, "199")},
		{2, "DELIVERED", final(store.EndUndeliverable, "199")},
		{2, "REQUEST_SUCCESS", final(store.EndUnknown, "118")},
		{3, "DELIVERED", final(store.EndDelivered, "000")},
		{3, "DELIVRD", final(store.EndDelivered, "000")},
		{3, "0", final(store.EndDelivered, "000")},
		{9, "", open},
	}
	for _, tt := range tests {
		d := &detailServer{days: map[string][]string{"20260304": {detailRow("sb-1-76", 3, "DELIVERED"), detailRow("sb-1-77", tt.status, tt.errCode)}}}
		c := newClient(t, nil, plainRoute(t, serve(t, d.handle).URL))
		got, err := c.Find(context.Background(), "main", "sb-1-77", "+86"+testPhone, time.Date(2026, 3, 4, 12, 0, 0, 0, beijing))
		if err != nil || got.DoneAt.Equal(tt.want.DoneAt) != true {
			t.Errorf("SendStatus %d, ErrCode %s: DoneAt = %v, error = %v; want %v and nil", tt.status, tt.errCode, got.DoneAt, err, tt.want.DoneAt)
		}
		got.DoneAt = tt.want.DoneAt
		if tt.want.Final {
			tt.want.Code = tt.errCode
		}
		if !reflect.DeepEqual(got, tt.want) {
			t.Errorf("SendStatus %d %s: got %+v, want %+v", tt.status, tt.errCode, got, tt.want)
		}
	}
}

// QuerySendDetails lists one day's messages, page by page. Find queries the day on which the
// message was sent, and stops at the first match. For a message sent near midnight, Find also
// queries the adjacent day.
func TestFindSearches(t *testing.T) {
	many := func(n int, last string) []string {
		rows := make([]string, n)
		for i := range rows {
			rows[i] = detailRow(fmt.Sprintf("sb-1-%d", 1000+i), 3, "DELIVERED")
		}
		rows[n-1] = detailRow(last, 3, "DELIVERED")
		return rows
	}
	noon := time.Date(2026, 3, 4, 12, 0, 0, 0, beijing)
	tests := []struct {
		name  string
		days  map[string][]string
		begun time.Time
		known bool
		asked []string
	}{
		{"nothing sent", nil, noon, false, []string{"20260304/1"}},
		{"only other calls are listed", map[string][]string{"20260304": many(3, "x")}, noon, false, []string{"20260304/1"}},
		{"exactly one page", map[string][]string{"20260304": many(50, "x")}, noon, false, []string{"20260304/1"}},
		{"last of three pages", map[string][]string{"20260304": many(101, "sb-1-77")}, noon, true,
			[]string{"20260304/1", "20260304/2", "20260304/3"}},
		{"sent before midnight, listed on the next day", map[string][]string{"20260305": many(2, "sb-1-77")},
			time.Date(2026, 3, 4, 23, 59, 58, 0, beijing), true, []string{"20260304/1", "20260305/1"}},
		{"sent after midnight, listed on the previous day", map[string][]string{"20260304": many(2, "sb-1-77")},
			time.Date(2026, 3, 5, 0, 0, 1, 0, beijing), true, []string{"20260305/1", "20260304/1"}},
		{"days use Beijing time", map[string][]string{"20260305": many(2, "sb-1-77")},
			time.Date(2026, 3, 4, 16, 0, 5, 0, time.UTC), true, []string{"20260305/1"}},
		{"a much older row with the same OutId is ignored", map[string][]string{"20260305": many(2, "sb-1-77")},
			time.Date(2026, 3, 5, 12, 0, 0, 0, beijing), false, []string{"20260305/1"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			d := &detailServer{days: tt.days}
			c := newClient(t, nil, plainRoute(t, serve(t, d.handle).URL))
			got, err := c.Find(context.Background(), "main", "sb-1-77", testPhone, tt.begun)
			if err != nil || got.Known != tt.known {
				t.Errorf("Find = %+v, %v; want Known=%v", got, err, tt.known)
			}
			if !slices.Equal(d.asked, tt.asked) {
				t.Errorf("requests = %v, want %v", d.asked, tt.asked)
			}
		})
	}
}

// Find must fail if the API's list may be incomplete. A wrong "not found" result would make the
// bridge send the message again. The errors must not contain private data.
func TestFindFailures(t *testing.T) {
	list := func(total, rows string) string {
		return `{"TotalCount":` + total + `,"SmsSendDetailDTOs":{"SmsSendDetailDTO":[` + rows + `]},"Code":"OK"}`
	}
	tests := []struct {
		name   string
		status int
		body   string
		want   string
	}{
		{"business error", 200, business("isv.MOBILE_NUMBER_ILLEGAL", testPhone), "isv.MOBILE_NUMBER_ILLEGAL"},
		{"no permission", 200, business("isp.RAM_PERMISSION_DENY", testPhone), "isp.RAM_PERMISSION_DENY"},
		{"throttled", 400, gateway("Throttling.User", testPhone), "Throttling.User (HTTP 400)"},
		{"wrong key", 404, gateway("InvalidAccessKeyId.NotFound", testKeyID), "InvalidAccessKeyId.NotFound (HTTP 404)"},
		{"phone number in the error code", 400, gateway(testPhone, testPhone), "other (HTTP 400)"},
		{"HTML", 502, "<html>" + testPhone + "</html>", "bad_answer"},
		{"empty", 200, "", "bad_answer"},
		{"string", 200, `"` + testPhone + `"`, "bad_answer"},
		{"no code", 200, `{"TotalCount":0}`, "bad_answer"},
		{"no count", 200, `{"Code":"OK","SmsSendDetailDTOs":{"SmsSendDetailDTO":[]}}`, "bad_answer"},
		{"negative count", 200, list("-1", ""), "bad_answer"},
		{"invalid count", 200, list(`"many"`, ""), "bad_answer"},
		{"fewer rows than counted", 200, list("2", ""), "fewer rows"},
		{"count without a list", 200, `{"Code":"OK","TotalCount":2}`, "fewer rows"},
		{"endless list of pages", 200, list("999999", detailRow("x", 3, "")), "too many pages"},
		{"status 202", 202, list("0", ""), "bad_answer"},
		{"rows of another type", 200, list("1", `"`+testPhone+`"`), "QuerySendDetails"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := newClient(t, nil, plainRoute(t, serve(t, respond(tt.status, tt.body)).URL))
			got, err := c.Find(context.Background(), "main", "sb-1-77", testPhone, time.Now())
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Fatalf("got %+v, %v; want an error with %q", got, err, tt.want)
			}
			checkNoSecret(t, fmt.Sprintf("%v %+v", err, err))
		})
	}
}

// Find returns an error if it cannot send the query. A metric counts all uses of Find, by route
// and result.
func TestFindWithoutAnswer(t *testing.T) {
	reg := prometheus.NewRegistry()
	dead := plainRoute(t, "http://"+closedAddress(t))
	keyless := dead
	keyless.Name, keyless.Credentials = "keyless", noKeys{}
	d := &detailServer{days: map[string][]string{"20260304": {detailRow("sb-1-77", 1, "")}}}
	live := plainRoute(t, serve(t, d.handle).URL)
	live.Name = "live"
	c := newClient(t, reg, dead, keyless, live)
	begun := time.Date(2026, 3, 4, 12, 0, 0, 0, beijing)
	for route, want := range map[string]string{"main": "unreachable", "keyless": "no_credentials", "gone": "no_route"} {
		_, err := c.Find(context.Background(), route, "sb-1-77", testPhone, begun)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("route %s: error %v, want %s", route, err, want)
		}
		checkNoSecret(t, fmt.Sprint(err))
	}
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	if _, err := c.Find(ended, "live", "sb-1-77", testPhone, begun); err != context.Canceled {
		t.Errorf("cancelled context: error = %v, want context.Canceled", err)
	}
	for outID, known := range map[string]bool{"sb-1-77": true, "sb-1-78": false} {
		if got, err := c.Find(context.Background(), "live", outID, testPhone, begun); err != nil || got.Known != known {
			t.Errorf("Find(%s) returned the unexpected result %+v, %v", outID, got, err)
		}
	}
	want := `
# HELP smppbridge_aliyun_finds_total Queries whether an uncertain call was executed, by route and result.
# TYPE smppbridge_aliyun_finds_total counter
smppbridge_aliyun_finds_total{result="error",route="keyless"} 1
smppbridge_aliyun_finds_total{result="error",route="live"} 1
smppbridge_aliyun_finds_total{result="error",route="main"} 1
smppbridge_aliyun_finds_total{result="error",route="other"} 1
smppbridge_aliyun_finds_total{result="known",route="keyless"} 0
smppbridge_aliyun_finds_total{result="known",route="live"} 1
smppbridge_aliyun_finds_total{result="known",route="main"} 0
smppbridge_aliyun_finds_total{result="unknown",route="keyless"} 0
smppbridge_aliyun_finds_total{result="unknown",route="live"} 1
smppbridge_aliyun_finds_total{result="unknown",route="main"} 0
`
	if err := testutil.GatherAndCompare(reg, strings.NewReader(want), "smppbridge_aliyun_finds_total"); err != nil {
		t.Error(err)
	}
}

// A search makes no more queries after its context ends.
func TestFindStops(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	srv := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		cancel()
		_, _ = io.WriteString(w, `{"TotalCount":60,"SmsSendDetailDTOs":{"SmsSendDetailDTO":[`+detailRow("x", 1, "")+`]},"Code":"OK"}`)
	})
	c := newClient(t, nil, plainRoute(t, srv.URL))
	if _, err := c.Find(ctx, "main", "sb-1-77", testPhone, time.Now()); err != context.Canceled {
		t.Errorf("error %v, want context.Canceled", err)
	}
}

func TestBareNumber(t *testing.T) {
	for in, want := range map[string]string{
		"13800001111": "13800001111", "8613800001111": "13800001111", "+8613800001111": "13800001111",
		"008613800001111": "13800001111", "85261234567": "85261234567", "+85261234567": "85261234567",
		"8675512345678": "8675512345678", "x": "x", "": "", "+": "+", "1381111****": "1381111****",
	} {
		if got := bareNumber(in); got != want {
			t.Errorf("%q: got %q, want %q", in, got, want)
		}
	}
}

func TestParseTime(t *testing.T) {
	want := time.Date(2026, 3, 4, 16, 0, 37, 0, time.UTC)
	for _, in := range []string{"2026-03-05 00:00:37", " 2026-03-05 00:00:37 ", "2026-03-05T00:00:37+08:00", "2026-03-04T16:00:37Z"} {
		if got := parseTime(in); !got.Equal(want) {
			t.Errorf("parseTime(%q) = %v, want %v", in, got, want)
		}
	}
	for _, in := range []string{"", "0", "2026-03-05", "yesterday", "2026-13-05 00:00:37"} {
		if got := parseTime(in); !got.IsZero() {
			t.Errorf("parseTime(%q) = %v, want zero", in, got)
		}
	}
}

func TestRowsWithoutOutID(t *testing.T) {
	begun := time.Date(2026, 3, 4, 12, 0, 0, 0, beijing)
	row := func(date, outID string) string {
		return fmt.Sprintf(`{"SendDate":%q,"SendStatus":3,"TemplateCode":"SMS_1","OutId":%q}`, date, outID)
	}
	near := row("2026-03-04 12:00:01", "")
	tests := []struct {
		name    string
		rows    []string
		unnamed int  // rows that Find returns as possible matches
		byBizID bool // whether FindBizID takes the answer as the call's row
	}{
		{"no row", nil, 0, false},
		{"at that time", []string{near}, 1, true},
		{"by a clock that is behind", []string{row("2026-03-04 11:46:00", "")}, 1, true},
		{"without a time", []string{row("", "")}, 1, true},
		{"an hour before", []string{row("2026-03-04 11:00:00", "")}, 0, false},
		{"an hour later", []string{row("2026-03-04 13:00:00", "")}, 0, false},
		{"several", []string{near, near, row("2026-03-04 12:00:01", "sb-1-76")}, 2, false},
		{"beside the call's own row", []string{near, row("2026-03-04 12:00:01", "sb-1-77")}, 0, false},
	}
	for _, tt := range tests {
		d := &detailServer{days: map[string][]string{"20260304": tt.rows}}
		c := newClient(t, nil, plainRoute(t, serve(t, d.handle).URL))
		got, err := c.Find(t.Context(), "main", "sb-1-77", testPhone, begun)
		unnamed := 0
		if got.MayBeListed() {
			unnamed = len(got.WithoutOutID)
		}
		if err != nil || unnamed != tt.unnamed {
			t.Errorf("%s: Find has %d rows without an OutId (%v), want %d", tt.name, unnamed, err, tt.unnamed)
		}
		if want := tt.name == "several"; got.ListsOutIDs != want {
			t.Errorf("%s: ListsOutIDs = %v, want %v", tt.name, got.ListsOutIDs, want)
		}
		if got, err = c.FindBizID(t.Context(), "main", "1^0", testPhone, begun); err != nil || got.Known != tt.byBizID {
			t.Errorf("%s: FindBizID = %+v, %v; want Known = %v", tt.name, got, err, tt.byBizID)
		}
	}
}

func TestAgeOfARowWithoutOutID(t *testing.T) {
	sent := time.Date(2026, 3, 4, 12, 0, 0, 0, beijing)
	date := func(after time.Duration) []string { return []string{sent.Add(after).UTC().Format(http.TimeFormat)} }
	for _, tt := range []struct {
		name, sendDate string
		date           []string
		local, want    time.Duration
	}{
		{"the node's clock is ahead", "2026-03-04 12:00:00", date(time.Minute), 10 * time.Minute, time.Minute},
		{"a gateway's clock is ahead", "2026-03-04 12:00:00", date(10 * time.Minute), time.Minute, time.Minute},
		{"the node's clock is behind", "2026-03-04 12:00:00", date(time.Minute), -10 * time.Minute, 0},
		{"the answer has no Date", "2026-03-04 12:00:00", nil, time.Minute, 0},
		{"the row has no time", "", date(time.Minute), time.Minute, 0},
	} {
		d := &detailServer{days: map[string][]string{"20260304": {fmt.Sprintf(`{"SendDate":%q}`, tt.sendDate)}}}
		server := serve(t, func(w http.ResponseWriter, r *http.Request) {
			w.Header()["Date"] = tt.date
			d.handle(w, r)
		})
		c := newClient(t, nil, plainRoute(t, server.URL))
		c.now = func() time.Time { return sent.Add(tt.local) }
		got, err := c.Find(t.Context(), "main", "sb-1-77", testPhone, sent)
		if err != nil || !got.MayBeListed() {
			t.Fatalf("%s: Find = %+v, %v; want the row", tt.name, got, err)
		}
		if age := got.WithoutOutID[0].MinAge.Truncate(time.Second); age != tt.want {
			t.Errorf("%s: MinAge = %v, want %v", tt.name, age, tt.want)
		}
	}
}
