package aliyunsim

import (
	"testing"
	"time"
)

// A step is one SendSms call on 21 or 22 November 2025 (UTC+8).
type step struct {
	at   string // "15:04:05", or "+15:04:05" for the next day
	want string // expected error message, or "" for success
}

// TestFrequency checks the limits per phone number. The counters for minutes and hours are
// reset at the start of each minute and hour. The daily limit covers the last 24 hours.
func TestFrequency(t *testing.T) {
	const (
		minute = "触发分钟级流控Permits:1"
		hour   = "触发小时级流控Permits:5"
		tenDay = "触发天级流控Permits:10"
		sum    = "触发天级流控Permits:2"
	)
	tests := []struct {
		name     string
		template string
		limits   Limits
		steps    []step
	}{
		{"one code in a clock minute", "SMS_100000001", Limits{}, []step{
			{"10:00:59", ""}, {"10:00:59", minute}, {"10:01:00", ""}, {"10:01:00", minute}, {"10:01:59", minute}, {"10:02:00", ""}}},
		{"five codes in a clock hour", "SMS_100000001", Limits{}, []step{
			{"10:55:00", ""}, {"10:56:00", ""}, {"10:57:00", ""}, {"10:58:00", ""}, {"10:59:00", ""}, {"10:59:59", minute},
			{"11:00:00", ""}, {"11:01:00", ""}, {"11:02:00", ""}, {"11:03:00", ""}, {"11:04:00", ""}, {"11:05:00", hour},
			{"11:59:59", hour}}},
		{"ten codes in 24 hours", "SMS_100000001", Limits{}, []step{
			{"10:00:00", ""}, {"10:01:00", ""}, {"10:02:00", ""}, {"10:03:00", ""}, {"10:04:00", ""},
			{"11:00:00", ""}, {"11:01:00", ""}, {"11:02:00", ""}, {"11:03:00", ""}, {"11:04:00", ""}, {"12:00:00", tenDay},
			{"23:59:59", tenDay}, {"+00:00:00", tenDay}, {"+09:59:59", tenDay}, {"+10:00:00", ""}, {"+10:00:59", minute},
			{"+10:01:00", ""}}},
		{"a refused call does not count", "SMS_100000001", Limits{}, []step{
			{"10:00:00", ""}, {"10:00:01", minute}, {"10:00:02", minute}, {"10:00:03", minute}, {"10:00:04", minute}, {"10:00:05", minute},
			{"10:01:00", ""}, {"10:02:00", ""}, {"10:03:00", ""}, {"10:04:00", ""}, {"10:05:00", hour}}},
		{"daily limit for notices", "SMS_100000002", Limits{OtherDay: 2}, []step{
			{"10:00:00", ""}, {"10:00:00", ""}, {"10:00:01", sum}, {"+09:59:59", sum}, {"+10:00:00", ""}}},
		{"switched off", "SMS_100000001", Limits{Off: true}, []step{{"10:00:00", ""}, {"10:00:00", ""}}},
		{"one limit off", "SMS_100000001", Limits{CodeMinute: -1}, []step{
			{"10:00:00", ""}, {"10:00:00", ""}, {"10:00:00", ""}, {"10:00:00", ""}, {"10:00:00", ""}, {"10:00:00", hour}}},
		{"unlimited template", "SMS_100000003", Limits{OtherDay: 1}, []step{{"10:00:00", ""}, {"10:00:00", ""}}},
	}
	params := map[string]string{"SMS_100000001": `{"code":"1234"}`, "SMS_100000002": `{"name":"a","order":"b"}`,
		"SMS_100000003": `{"content":"a"}`}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var now time.Time
			s := newServer(t, func(c *Config) { c.Limits = test.limits; c.Now = func() time.Time { return now } })
			for i, step := range test.steps {
				now = atBeijing(t, step.at)
				q := sendSms(withParams(otp("13900000001"), "TemplateCode", test.template, "TemplateParam", params[test.template]))
				q.now = now
				a := do(t, s, q.v3())
				got := ""
				if a.Code == "isv.BUSINESS_LIMIT_CONTROL" {
					got = a.Message
				} else if a.Code != "OK" {
					t.Fatalf("step %d: unexpected response code %s", i, a.Code)
				}
				if got != step.want {
					t.Errorf("step %d at %s: got %q, want %q", i, step.at, got, step.want)
				}
			}
		})
	}
}

func atBeijing(t *testing.T, s string) time.Time {
	t.Helper()
	date := "2025-11-21 "
	if s[0] == '+' {
		date, s = "2025-11-22 ", s[1:]
	}
	at, err := time.Parse(timeFormat+" -0700", date+s+" +0800")
	if err != nil {
		t.Fatal(err)
	}
	return at
}

// TestFrequencyKeys checks which messages share a limit.
func TestFrequencyKeys(t *testing.T) {
	clock := newClock()
	s := newServer(t, func(c *Config) {
		c.Now = clock.now
		c.Limits = Limits{OtherDay: 1, CodeAll: 3}
		a := &c.Accounts[0]
		a.Signs = append(a.Signs, Sign{Name: "三"}, Sign{Name: "四"})
		a.Templates = append(a.Templates, Template{Code: "SMS_200000001", Content: "另一${code}", Type: TypeCode},
			Template{Code: "SMS_200000002", Content: "abroad ${code}", Type: TypeInternational})
	})
	notice := withParams(otp("13900000001"), "TemplateCode", "SMS_100000002", "TemplateParam", `{"name":"a","order":"b"}`)
	for i, step := range []struct {
		params map[string][]string
		want   string
	}{
		{otp("13900000001"), "OK"},
		{otp("13900000002"), "OK"}, // another phone
		// With the same SignName, all templates for one-time codes share one limit.
		{withParams(otp("13900000001"), "TemplateCode", "SMS_200000001"), "触发分钟级流控Permits:1"},
		{withParams(otp("13900000001"), "PhoneNumbers", "+8613900000001"), "触发分钟级流控Permits:1"},
		{withParams(otp("13900000001"), "SignName", "阿里云测试"), "OK"},
		{withParams(otp("13900000001"), "SignName", "三"), "OK"},
		{withParams(otp("13900000001"), "SignName", "四"), "触发天级流控Permits:3"}, // CodeAll applies across all SignName values
		{notice, "OK"},
		{notice, "触发天级流控Permits:1"},
		{withParams(notice, "SignName", "三"), "OK"},
		{withParams(notice, "TemplateCode", "SMS_100000004", "TemplateParam", `{"time":"1","amount":"2","balance":"3"}`), "OK"},
		{withParams(otp("85261234567"), "TemplateCode", "SMS_200000002"), "OK"}, // international numbers have no limit
		{withParams(otp("85261234567"), "TemplateCode", "SMS_200000002"), "OK"},
	} {
		q := sendSms(step.params)
		q.now = clock.now()
		a := do(t, s, q.v3())
		if a.Message != step.want {
			t.Errorf("step %d: got %q, want %q", i, a.Message, step.want)
		}
	}
}

// One API call can address several phone numbers. If one number is over its limit, the call
// must not count against any of the numbers.
func TestFrequencyAllOrNothing(t *testing.T) {
	const minute, perDay = "触发分钟级流控Permits:1", "触发天级流控Permits:1"
	for template, limit := range map[string]string{"SMS_100000001": minute, "SMS_100000002": perDay} {
		s := newServer(t, func(c *Config) { c.Now, c.Limits.OtherDay = newClock().now, 1 })
		ask := func(numbers string) string {
			q := sendSms(withParams(otp(""), "PhoneNumbers", numbers, "TemplateCode", template,
				"TemplateParam", `{"code":"1234","name":"a","order":"b"}`))
			q.now = start
			return do(t, s, q.v3()).Message
		}
		for i, step := range []struct{ numbers, want string }{
			{"13900000001,13900000002,13900000002", limit},
			{"13900000001", "OK"},
			{"13900000002,13900000001", limit},
			{"13900000002", "OK"},
		} {
			if got := ask(step.numbers); got != step.want {
				t.Errorf("%s, step %d: got %q, want %q", template, i, got, step.want)
			}
		}
	}
}

// Counters from past days are removed from memory.
func TestFrequencyForgets(t *testing.T) {
	s := newServer(t, nil)
	a := s.keys["sim-key"].account
	f := s.frequency
	charges := func(from, n int) {
		for i := range n {
			day := time.Duration(from/sweepEvery) * 25 * time.Hour
			c := charge{phone(13900000000 + from + i), a, "速通银行", a.templates["SMS_100000002"]}
			if bad := f.take([]charge{c}, start.Add(day)); bad != nil {
				t.Fatal(bad.message)
			}
		}
	}
	for i := range 3 {
		charges(i*sweepEvery, sweepEvery)
	}
	if n := len(f.windows); n > sweepEvery+1 {
		t.Errorf("%d counters are in memory after three days, want about %d (one day's counters)", n, sweepEvery)
	}
}

// Sending a one-time code updates two counters. Creating the second counter can trigger a
// cleanup of unused counters. That cleanup must not delete the first counter, which is still
// empty.
func TestSweepKeepsTheWindowsOfTheCurrentCall(t *testing.T) {
	for threshold := range 4 {
		f := newFrequency(Limits{CodeMinute: 1, CodeHour: -1, CodeDay: -1, CodeAll: -1})
		f.sweep = threshold
		c := charge{phone: 13900000000, sign: "速通银行", template: &template{Template: &Template{Type: TypeCode}}}
		if f.take([]charge{c, c}, start) == nil {
			t.Fatalf("threshold %d: two one-time codes were accepted in one minute, want a limit error", threshold)
		}
		if bad := f.take([]charge{c}, start); bad != nil {
			t.Errorf("threshold %d: the rejected API call counted against the limit: %s", threshold, bad.message)
		}
	}
}
