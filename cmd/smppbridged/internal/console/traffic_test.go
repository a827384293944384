package console

import (
	"encoding/json"
	"errors"
	"html"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
	"smppbridge/store"
)

// trafficRequest writes the messages to a new journal. It returns a console request that is
// backed by this journal, and the journal itself.
func trafficRequest(t *testing.T, now time.Time, messages []store.Step) (*request, *journal.Journal) {
	j, err := journal.Open(journal.Config{Dir: t.TempDir(), Log: slog.New(slog.DiscardHandler), Now: func() time.Time { return now },
		Cost: func(_ uint64, _, _ string, segments int) (int64, error) { return 45_000 * int64(segments), nil }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = j.Close() })
	batch := store.StepBatch{First: 1, Last: 1, Until: now.UnixMilli()}
	for i, m := range messages {
		m.Number, m.Index, m.At, m.Kind, m.State = store.Number(i+1), 1, m.AcceptedAt, store.StepAccepted, store.StateAccepted
		if batch.Add(&m); m.Ending != 0 {
			m.Kind, m.State, m.At = store.StepEnded, store.StateFinal, m.At+4000
			batch.Add(&m)
		}
	}
	c := New(Config{API: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v1/messages/count" {
			http.NotFound(w, r)
			return
		}
		var q journal.CountQuery
		decodeErr := json.NewDecoder(r.Body).Decode(&q)
		counts, err := j.Count(r.Context(), q)
		if err := errors.Join(decodeErr, err, json.NewEncoder(w).Encode(counts)); err != nil {
			t.Error(err)
		}
	})})
	if err := errors.Join(j.Append(&batch), j.Sync(t.Context())); err != nil {
		t.Fatal(err)
	}
	return &request{Request: httptest.NewRequest("GET", "/", nil), words: english, console: c, now: now}, j
}

func trafficOf(t *testing.T, r *request) traffic {
	p, err := r.period(periodHour)
	if err != nil {
		t.Fatal(err)
	}
	return r.traffic(p, journal.Filter{})
}

func trafficHTML(t *testing.T, r *request) string {
	templates, err := templateParsers()[r.audience()]()
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for _, block := range []string{"traffic", "reasons"} {
		if err := templates.ExecuteTemplate(&out, block, trafficOf(t, r)); err != nil {
			t.Fatal(err)
		}
	}
	return out.String()
}

// The traffic view covers the last hour, which spans midnight in this test. The journal has one
// file per day, so the message counts come from two files.
func TestTrafficLinksListExactlyTheCountedMessages(t *testing.T) {
	now := time.Date(2026, 1, 5, 0, 12, 40, 0, configs.ChinaTime)
	kinds := []store.Step{
		{Ending: store.EndDelivered, Err: "000"}, {Ending: store.EndUndeliverable, Err: "101"}, {},
		{Ending: store.EndUnknown, Err: "101"}, {Ending: store.EndRejected, Err: "<i>"},
	}
	var messages []store.Step
	for i := range 400 {
		m := kinds[i%len(kinds)]
		m.AcceptedAt = now.Add(time.Duration(i-390) * 10 * time.Second).UnixMilli()
		messages = append(messages, m)
	}
	r, j := trafficRequest(t, now, messages)
	for query, least := range map[string]int{"": 60, "period=today": 10, "period=yesterday": 10, "period=week": 15, "from=2026-01-04": 15} {
		r.URL.RawQuery = query
		checkLinks(t, j, trafficHTML(t, r), least)
	}
}

func checkLinks(t *testing.T, j *journal.Journal, text string, least int) {
	links := regexp.MustCompile(`href="/messages\?([^"]*)">(\d+)<`).FindAllStringSubmatch(text, -1)
	if len(links) < least || strings.Contains(text, "<i>") {
		t.Fatalf("the page has %d links; want at least %d links and no unescaped err code:\n%s", len(links), least, text)
	}
	for _, link := range links {
		values, _ := url.ParseQuery(html.UnescapeString(link[1]))
		at := func(name string) time.Time {
			at, _ := time.ParseInLocation("2006-01-02T15:04:05", (values.Get(name) + ":00")[:19], configs.ChinaTime)
			return at
		}
		f := journal.Filter{State: values.Get("state"), Err: values.Get("err"), Since: at("since"), Before: at("before")}
		found, err := j.Find(t.Context(), journal.Query{Filter: f, Limit: journal.MaxLimit})
		if err != nil || wording.FormatNumber(len(found.Messages)) != link[2] {
			t.Errorf("the link %s lists %d messages (error: %v), want %s", link[1], len(found.Messages), err, link[2])
		}
	}
}

func TestStatistics(t *testing.T) {
	now := time.Date(2026, 1, 5, 10, 12, 40, 0, configs.ChinaTime)
	var messages []store.Step
	for ending, n := range map[store.Ending]int{store.EndDelivered: 5, store.EndUndeliverable: 3, store.EndUnknown: 1, store.EndDeleted: 2} {
		m := store.Step{Account: "=a", AcceptedAt: now.AddDate(0, 0, -6).UnixMilli(), Ending: ending, Err: "000", Segments: 2, Sent: true}
		messages = append(messages, slices.Repeat([]store.Step{m}, n)...)
	}
	r, _ := trafficRequest(t, now, append(messages, store.Step{Account: "1b", TemplateCode: "T", AcceptedAt: now.UnixMilli() - 1}))
	for _, c := range []struct {
		serve       func(*request) error
		query, want string // want is a regular expression
	}{
		{exportStatistics, "period=last_month", "^\ufeffaccount,accepted,delivered,share,failed,unknown,segments,cost,cancelled,free_segments,free_cost\n" +
			"'=a,11,5,55.5%,3,1,22,0.99,2,0,0.00\n$"},
		{exportStatistics, "period=week&by=template&account=1b", "free_cost\nT,1,0,,0,0,0,0.00,0,0,0.00\n$"},
		{exportStatistics, "period=week&by=day&template=T", "free_cost\n\"2026-01-05\t\",1,"},
		{statisticsPage, "", "(?s)This month: 1 accepted, cost 0.00.*2026-01-01 to 2026-01-05"},
		{statisticsPage, "period=week", `href="/statistics/export.csv\?period=week"`},
		{statisticsPage, "period=week", `(?s)account=%3Da&amp;by=template&amp;period=week">=a<.*?>0.99<.*?>22<.*?>55.5%<.*?>11<.*?>5<.*?>3<.*?>1<.*?>2<.*>1b<.*Total.*?>12<`},
	} {
		out := httptest.NewRecorder()
		r.w, r.Request = out, httptest.NewRequest("GET", "/?"+c.query, nil)
		if err := c.serve(r); err != nil || !regexp.MustCompile(c.want).Match(out.Body.Bytes()) {
			t.Errorf("%s: got %q, %v; want %q", c.query, out.Body, err, c.want)
		}
	}
}

func TestPeriods(t *testing.T) {
	r := &request{words: english, console: &Console{}, now: time.Date(2026, 3, 31, 0, 12, 40, 0, configs.ChinaTime)}
	for query, want := range map[string]string{
		"period=today":                  "2026-03-31T00:00 2026-03-31T00:12:40",
		"period=yesterday":              "2026-03-30T00:00 2026-03-31T00:00",
		"period=week":                   "2026-03-25T00:00 2026-03-31T00:12:40",
		"period=month":                  "2026-03-01T00:00 2026-03-31T00:12:40",
		"period=last_month":             "2026-02-01T00:00 2026-03-01T00:00",
		"from=2026-1-5&to=2026-01-05":   "2026-01-05T00:00 2026-01-06T00:00",
		"from=2026-03-30&to=2099-01-01": "2026-03-30T00:00 2026-03-31T00:12:40",
		"from=2025-03-31":               "2025-03-31T00:00 2026-03-31T00:12:40",
		"period=hour":                   "2026-03-30T23:13 2026-03-31T00:12:40",
		"from=2026-03-02&to=2026-03-01": "", "from=2026-04-01": "", "from=2025-03-30": "", "from=x&to=y": "",
		"from=2026-03-01&to=x": "", "to=2026-03-01": "", "period=dates": "", "period=year": "",
	} {
		r.Request = httptest.NewRequest("GET", "/?"+query, nil)
		p, err := r.period(periodHour)
		if got := filterTime(p.Since) + " " + filterTime(p.Before); (err != nil) != (want == "") || err == nil && got != want {
			t.Errorf("%s: period = %s, %v; want %q", query, got, err, want)
		}
	}
}

func TestUsualOmitsOtherHoursAndDaysWithoutRecords(t *testing.T) {
	now := time.Date(2026, 1, 5, 10, 12, 40, 0, configs.ChinaTime)
	var messages []store.Step
	add := func(n, hoursAgo int, ending store.Ending) {
		for range n {
			at := now.Add(-time.Duration(hoursAgo)*time.Hour - 30*time.Minute)
			messages = append(messages, store.Step{AcceptedAt: at.UnixMilli(), Ending: ending})
		}
	}
	add(50, 8*24, store.EndRejected)
	add(6, 48, store.EndRejected)
	add(50, 25, store.EndRejected)
	add(18, 24, store.EndDelivered)
	r, j := trafficRequest(t, now, messages)
	expect := func(texts ...string) {
		t.Helper()
		for _, want := range texts {
			if got := trafficHTML(t, r); !strings.Contains(got, want) {
				t.Errorf("the HTML does not contain %q:\n%s", want, got)
			}
		}
	}
	expect("usual 75.0%", "usual 3<", "2 previous days", "No message was accepted")

	hold, err := j.Hold(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	gap := journal.Gap{From: now.Add(-25 * time.Hour), Until: now.Add(-30 * time.Minute)}
	err = hold.SetMissing(gap, []journal.Gap{gap})
	if hold.Release(); err != nil {
		t.Fatal(err)
	}
	r.console.cache.clear()
	r.words = wording.Languages()["zh"]
	expect("平时 0.0%", "平时 6<", `class="missing"`, "无数据", "本节点缺少")
	out := httptest.NewRecorder()
	if r.w = out; exportStatistics(r) != nil || !strings.Contains(out.Body.String(), "本节点缺少") {
		t.Errorf("exported statistics = %q, want a note about the gap", out.Body)
	}
}

func TestTrafficCountsNoCancellationAsFailure(t *testing.T) {
	now := time.Date(2026, 1, 5, 10, 12, 40, 0, configs.ChinaTime)
	for ending, want := range map[store.Ending]bool{store.EndDeleted: false, store.EndRejected: true} {
		r, _ := trafficRequest(t, now, []store.Step{{AcceptedAt: now.Add(-time.Minute).UnixMilli(), Ending: ending, Err: "000"}})
		html := trafficHTML(t, r)
		if reason, share := strings.Contains(html, "no reason was given"), strings.Contains(html, "rate 0.0%"); reason != want || share != want {
			t.Errorf("ending %v: shows a failure's reason = %t, and a share of 0 = %t; want %t", ending, reason, share, want)
		}
	}
}

func TestTrafficIsCurrentOrSaysWhyNot(t *testing.T) {
	now := time.Date(2026, 1, 5, 10, 12, 40, 0, configs.ChinaTime)
	r, j := trafficRequest(t, now, []store.Step{{AcceptedAt: now.Add(-time.Minute).UnixMilli()}})
	trafficOf(t, r)
	batch := store.StepBatch{First: 2, Last: 2, Until: now.UnixMilli()}
	batch.Add(&store.Step{Number: 2, Index: 2, Kind: store.StepAccepted, At: now.UnixMilli(), AcceptedAt: now.UnixMilli()})
	if err := errors.Join(j.Append(&batch), j.Sync(t.Context())); err != nil {
		t.Fatal(err)
	}
	r.console.cache.slowAt.Store(0) // the test's machine may be slow
	r.now = now.Add(5 * time.Second)
	if got := trafficOf(t, r).Accepted; got != 2 {
		t.Errorf("accepted = %d, want 2", got)
	}
	r.console.cache.clear()
	r.console.cache.slowAt.Store(r.now.UnixNano())
	trafficOf(t, r)
	if r.now = r.now.Add(5 * time.Second); !strings.Contains(trafficHTML(t, r), "Counted at 10:12:45") {
		t.Error("shared counts do not show their time")
	}
}
