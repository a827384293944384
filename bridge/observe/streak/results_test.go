package streak

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
)

func TestRowOfLosses(t *testing.T) {
	times := strings.Repeat
	for history, want := range map[string]string{
		times("blocked ", 101):                          "message_row=100",
		times("same-blocked ", 10):                      "message_row=10",
		times("same-retried ", 10):                      "message_row=1",
		times("same-raw same-off ", 10):                 "message_row=5",
		times("same-centre ", 10):                       "message_row=5",
		times("same-off ", 10) + "same-blocked":         "message_row=6",
		times("same-unsent ", 10):                       "lost_row=10",
		"unsent off hours":                              "message_row=3",
		"blocked blocked delivered blocked":             "message_row=1",
		"delivered late-blocked":                        "",
		"blocked late-delivered dry-delivered":          "message_row=1",
		"same-retried mark same-retried late-delivered": "",
		"same-retried mark same-blocked late-delivered": "message_row=1",
		"limit":                "lost_row=1",
		"delivered late-limit": "",
		"cancelled opted-out unknown template expired": "",
		"sent report late-expired":                     "lost_row=1",
		"dry-account hours":                            "",
		"old-blocked":                                  "",
	} {
		expect(t, history, "failures .*_row", want)
	}
}

func TestLossIsJudgedWithItsMinute(t *testing.T) {
	times := strings.Repeat
	outage := times("blocked ", 10)
	for _, test := range []struct{ history, want string }{
		{times("late-delivered ", 190) + "day " + times("late-raw ", 10), ""},
		{times("late-delivered ", 189) + "day " + times("late-raw ", 10), "new_message=10"},
		{times("late-delivered ", 500) + times("late-raw ", 30), "new_message=30"},
		{"5m " + times("delivered ", 300) + times("late-raw ", 10), "new_message=10"},
		{times("late-delivered ", 1000) + outage, "new_message=10"},
		{times("late-delivered ", 970) + times("late-raw ", 30) + "5m raw", ""},
		{times(times("delivered ", 9)+"5m blocked ", 20), "new_message=10"},
		{times("5m same-raw ", 20), "new_message=1"},
		{times("off ", 20) + "raw", ""},
		{times("unsent delivered ", 10), "lost=10"},
		{"day day day 5m late-raw", ""},
		{outage + "day day day 5m blocked", "new_message=1"},
		{outage + "5m", ""},
		{outage + "5m scrape " + times("delivered ", 49) + "blocked", "new_message=11"},
		{outage + "5m scrape " + times("delivered ", 50) + "blocked late-blocked", ""},
		{times("unsent ", 10) + "5m scrape delivered unsent", "lost=1"},
	} {
		expect(t, test.history, "recent_failures (new_message|lost)$", test.want)
	}
}

func TestOnlyLaterMessagesProveARecovery(t *testing.T) {
	times := strings.Repeat
	fifty := times("delivered ", 50)
	for history, want := range map[string]string{
		"blocked " + fifty:                               "lost new_message",
		"blocked " + times("delivered ", 49):             "lost",
		"blocked " + times("other-carrier ", 50):         "lost",
		"blocked " + times("late-delivered ", 50):        "",
		times("dry-delivered old-delivered ", 50):        "",
		fifty + "blocked":                                "",
		"blocked " + fifty + "late-blocked":              "lost new_message",
		"5m raw " + fifty + times("late-blocked ", 10):   "lost",
		times("same-raw delivered ", 50):                 "lost new_message",
		"same-raw " + fifty + times("same-blocked ", 10): "",
		"same-raw same-delivered " + fifty + "same-raw":  "",
		"unsent delivered":                               "lost",
	} {
		expect(t, history, "last_success.* (new_message|lost)$", want)
	}
	for history, want := range map[string]string{
		"template delivered":                    "delivered refused",
		"template late-delivered dry-delivered": "refused",
		"old-delivered":                         "",
		"delivered unroutable":                  "refused",
		"template day":                          "",
	} {
		expect(t, history, "template_event", want)
	}
	expect(t, "blocked 5m", "last_failure.* new_message", "new_message")
}

func TestDeliveriesToFailedPhonesProveARecoverySooner(t *testing.T) {
	counts := New(statetest.NewNode(t))
	for _, test := range []struct {
		name         string
		err          string
		first, count int // of the phones that get a delivery; the first 20 have failed
		want         bool
	}{
		{"five copies", "112", 0, 5, true},
		{"four copies", "112", 0, 4, false},
		{"five other phones", "112", 100, 5, false},
		{"phones that were only off", "101", 0, 5, false},
	} {
		s := newSmallSite(counts)
		s.end(0, 20, "notice", store.EndUndeliverable, test.err)
		s.end(50, 1, "notice", store.EndUndeliverable, "112")
		s.wait(time.Minute)
		s.end(test.first, test.count, "notice", store.EndDelivered, "000")
		a := counts.lock("a")
		got := a.lastSuccess[newMessage] != 0
		a.mu.Unlock()
		if got != test.want {
			t.Errorf("%s: recovered = %t, want %t", test.name, got, test.want)
		}
	}
}

func TestDeliveryUnderABlamedSignatureProvesARecovery(t *testing.T) {
	const rejected, wrongScene = "isv.SMS_SIGNATURE_ILLEGAL", "isv.SMS_SIGNATURE_SCENE_ILLEGAL"
	for _, test := range []struct {
		name, err, code, route, sign string
		sentAfter                    int64 // the refused message, in ms
		want                         bool
	}{
		{"the same signature", "032", rejected, "r", "银行", 1, true},
		{"an earlier call", "032", rejected, "r", "银行", -1, false},
		{"another signature", "032", rejected, "r", "商店", 1, false},
		{"another route", "032", rejected, "spare", "银行", 1, false},
		{"a signature only for codes", "032", wrongScene, "r", "银行", 1, false},
		{"a rejected template", "031", "isv.SMS_TEMPLATE_ILLEGAL", "r", "银行", 1, false},
	} {
		c, now := New(statetest.NewNode(t)), time.Now().UnixMilli()
		policy := testPolicy(false)
		policy.Templates = append(policy.Templates, configs.Template{Code: "U"})
		c.UsePolicy(policy)
		refused := store.PhoneResult{Account: "a", Phone: "139", Route: "r", Sign: "银行", Ending: store.EndRejected, Err: test.err, Code: test.code, At: now}
		c.ObserveEnd(refused, now, "T", nil, true)
		arrived := store.PhoneResult{Account: "a", Phone: "138", Route: test.route, Sign: test.sign, Ending: store.EndDelivered, At: now}
		c.ObserveEnd(arrived, now+test.sentAfter, "U", nil, true)
		const withoutProof = 2 // The series show the refusal of T, and the delivery of U.
		if got := len(c.templateMetrics()) > withoutProof; got != test.want {
			t.Errorf("%s: recovered = %t, want %t", test.name, got, test.want)
		}
	}
}

func TestPastCalls(t *testing.T) {
	const losses = "recent_failures (new_message|phone|.*_row)$"
	times := strings.Repeat
	for _, test := range []struct{ history, series, want string }{
		{"snapshot " + times("late-raw ", 10), losses, "message_row=10 new_message=10"},
		{"snapshot-of-batch " + times("late-raw ", 10), losses, ""},
		{"snapshot-of-batch " + times("late-raw ", 11), losses, "new_message=11"},
		{"snapshot-of-batch " + times("late-off ", 10), losses, ""},
		{"snapshot-of-batch " + times("late-delivered ", 50), "last_success|template_event", ""},
		{"snapshot-of-phones-off 5m delivered", "last_success.* phone", ""},
		{"blocked template snapshot", "recent_failures|template_event", ""},
		{"sent snapshot 5m 5m 5m 5m", "missing|unreported", "missing=0 =0"},
	} {
		expect(t, test.history, test.series, test.want)
	}
}

// BenchmarkResult measures a call, its report and its result, at 1,000 messages a second.
func BenchmarkResult(b *testing.B) {
	phones := make([]string, 9973)
	for i := range phones {
		phones[i] = fmt.Sprintf("139%08d", i)
	}
	for _, percent := range []int{0, 3, 100} {
		b.Run(fmt.Sprint(percent, "% lost"), func(b *testing.B) {
			c, start, text := New(statetest.NewNode(b)), time.Now().UnixMilli(), []byte(`{"code":"123456"}`)
			c.UsePolicy(testPolicy(false))
			for i := 0; b.Loop(); i++ {
				to, call := phones[i%len(phones):][:1], store.AttemptID(i+1)
				x := store.PhoneResult{Account: "a", Phone: to[0], Route: "r", Ending: store.EndDelivered, At: start + int64(i)}
				if i%100 < percent {
					x.Ending, x.Err = store.EndUndeliverable, "119"
				}
				c.Sent("a", "r", call, to, 0)
				c.ObserveEnd(x, x.At, "T", text, true)
				c.ObserveReport("r", x.Phone, call, x.At, x.At)
			}
		})
	}
}
