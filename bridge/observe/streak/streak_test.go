package streak

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
)

func TestCounts(t *testing.T) {
	times := strings.Repeat
	for _, test := range []struct{ history, want string }{
		{"refused refused accepted refused", "submit=1"},
		{times("refused ", 101), "submit=100"},
		{"refused delivered", ""}, // through another node
		{"refused late-off", "phone=1 submit=1"},
		{"refused day", ""},
		{"refused day refused", "submit=2"},
		{times("off ", 20), "phone=12"},
		{times("same-off ", 20), "phone=1"},
		{times("delivered ", 12) + times("late-off ", 20), ""},
		{"expired unknown template", ""},
		{"refused removed", ""},
		{times("text text accepted ", 2), ""},
		{times("text text accepted ", 3), "text=6"},
		{times("accepted text ", 3) + times("accepted ", 99), "text=3"},
		{times("accepted text ", 3) + times("accepted ", 100), ""},
		{times("text "+times("accepted ", 39), 10), "text=5"},
		{"same-long other-long same-long", "long_text=2 submit=2"},
		{"same-long delivered 50-long same-long", "long_text=1 submit=1"},
		{"long long", "long_text=2 submit=2"},
		{"long " + times("accepted delivered ", 200), "long_text=1"},
		{"long delivered 50-long", ""},
	} {
		expect(t, test.history, `^recent_failures (submit|phone|text|long_text)$`, test.want)
	}
}

func TestRepeats(t *testing.T) {
	times := strings.Repeat
	for _, test := range []struct{ history, series, want string }{
		{times("same-text ", 10), "failures new_submit", "new_submit=10"},
		{"same-text accepted " + times("same-text ", 10), "failures .*submit", "submit=10"},
		{"same-text delivered same-text", "failures new_submit", ""}, // through another node
		{"same-text accepted same-text other-text other-phone", "failures new_submit", "new_submit=2"},
		{"same-text same-accepted same-text", "failures new_submit", "new_submit=1"},
		{"same-text accepted day same-text", "failures new_submit", "new_submit=1"},
		{"same-text accepted " + times("text same-text accepted ", 150) + "same-text", "failures new_submit", ""},
		{"blank accepted blank", "failures new_submit", "new_submit=1"},
		{"long", "failures new_submit", "new_submit=1"},
		{times("same-text accepted ", 10) + "other-text accepted other-phone", "failures text", "text=3"},

		{times("same-text ", 30) + "other-text other-phone quota", "invalid", "invalid=3"},
		{times("text ", 99), "invalid", "invalid=99"},
		{times("text ", 101), "invalid", "invalid=100"},
		{"text 5m", "invalid", "invalid=0"},
		{"text 5m 5m 5m", "invalid", ""},

		{times("same-full ", 10), "failures", "overload=1 overload=10"},
		{"same-full accepted same-full full", "failures", "overload=2 overload=1"},
		{"full 5m 5m", "recent", ""},
		{"accepted window window window", "failures window", ""},
		{"accepted window window window 5m", "failures window", "window=3"},

		{times("same-blocked delivered ", 10), "failures .*message$", "new_message=1"},
		{times("same-blocked other-blocked ", 100) + "blocked", "failures new_message", "new_message=3"},
		{"blocked " + times("same-blocked other-blocked ", 100), "failures new_message", "new_message=3"},
	} {
		expect(t, test.history, test.series, test.want)
	}
}

func TestRoutes(t *testing.T) {
	times := strings.Repeat
	for _, test := range []struct{ history, series, want string }{
		{"lost-batch", "route_failed", "r=1 r=1"},
		{times("same-down ", 3), "route_failed", "r=3 r=1"},
		{"down sent throttled", "route_failed", "r=1 r=2"},
		{"down rejected", "failed_calls", ""},
		{"down no-balance", "route_failed", "r=1 r=2"},
		{"lost-batch lost-query lost-query", "failed_calls", "r=3"},
		{"lost-batch lost-query lost-query query", "failed_calls", "r=1"},
		{"down lost-query sent lost-query down", "failed_calls", "r=1"},
		{"down election", "failed_calls", ""},
		{"down 5m 5m", "route_failed", "r=0"},
		{"down day down", "failed_calls", "r=2"},

		{times("sent ", 10) + "5m 5m", "unreported", "=0"},
		{times("sent ", 10) + "5m 5m 5m sent", "unreported", "=10"},
		{times("same-sent ", 10) + "5m 5m 5m", "unreported", "=1"},
		{"sent-batch 5m 5m 5m", "unreported", "=2"},
		{"sent 5m 5m 5m report", "unreported", "=0"},
		{"sent dry-sent dry-report rejected 5m 5m 5m", "unreported", "=1"},
		{"sent mark sent 5m 5m 5m late-report", "unreported|timely", "=0 =1"},
		{"sent mark 5m 5m 5m late-report", "unreported|timely", "=1 =0"},
		{"sent mark election 5m 5m 5m late-report", "timely", "=0"},
		{"sent mark sent late-report", "timely", "=1"},
		{"sent 5m 5m", "called", "missing=0 received=0"},
		{"same-sent same-sent sent overtaken 5m 5m 5m 5m", "called", "missing=2 received=1"},
		{"sent " + times("5m ", 10), "called", "missing=0 received=0"},
		{"overtaken 5m 5m 5m", "unreported", "=0"},
		{"sent day", "unreported", "=0"},
		{"sent day sent", "unreported", "=1"},
	} {
		expect(t, test.history, test.series, test.want)
	}
}

// expect plays a history, and compares the series whose name and last label match a pattern.
func expect(t *testing.T, history, pattern, want string) {
	synctest.Test(t, func(t *testing.T) {
		reg := prometheus.NewPedanticRegistry()
		c := New(statetest.NewNode(t))
		c.ExportTo(reg)
		c.UsePolicy(testPolicy(false))
		mark := time.Now().UnixMilli()
		c.ObservePast(nil, mark-1000, mark-1000)
		for i, event := range strings.Fields(history) {
			time.Sleep(time.Second)
			if event == "mark" {
				mark = time.Now().UnixMilli() - 1000
			}
			play(c, event, fmt.Sprint("139", i), mark)
		}
		families, err := reg.Gather()
		var got []string
		for _, f := range families {
			for _, m := range f.GetMetric() {
				label := ""
				for _, l := range m.GetLabel() {
					if l.GetValue() != "T" { // the only template
						label = l.GetValue()
					}
				}
				if regexp.MustCompile(pattern).MatchString(strings.TrimPrefix(f.GetName(), "smppbridge_bridge_") + " " + label) {
					if !strings.Contains(f.GetName(), "timestamp") {
						label += fmt.Sprint("=", m.GetGauge().GetValue()+m.GetCounter().GetValue())
					}
					got = append(got, label)
				}
			}
		}
		if strings.Join(got, " ") != want || err != nil {
			t.Errorf("after %q: %s = %v, %v; want %q", history, pattern, got, err, want)
		}
	})
}

func testPolicy(dryRun bool) *configs.Policy {
	return &configs.Policy{
		Accounts:  []configs.Account{{SystemID: "a", DryRun: dryRun}},
		Templates: []configs.Template{{Code: "T"}},
		Routes:    []configs.Route{{Name: "centre", Kind: configs.KindSMPP}},
	}
}

// play plays one event. The call of a "late-" event was at the mark, and that of an "old-" one is out of reach.
func play(c *Counts, event, phone string, mark int64) {
	now, route, text := time.Now().UnixMilli(), "r", phone
	calledAt := now
	if rest, ok := strings.CutPrefix(event, "late-"); ok {
		event, calledAt = rest, mark
	}
	if rest, ok := strings.CutPrefix(event, "old-"); ok {
		event, calledAt = rest, mark-1000
	}
	if rest, ok := strings.CutPrefix(event, "dry-"); ok {
		event, route = rest, configs.RouteDryRun
	}
	ended := func(route string, ending store.Ending, err string) store.PhoneResult {
		return store.PhoneResult{Account: "a", Phone: phone, Route: route, Ending: ending, Err: err, AcceptedAt: calledAt, At: now}
	}
	result := func(ending store.Ending, err string) {
		c.ObserveEnd(ended(route, ending, err), calledAt, "T", []byte(text), true)
	}
	unsent := func(ending store.Ending, err string) {
		c.ObserveEnd(ended("", ending, err), 0, "T", []byte(text), false)
	}
	if rest, ok := strings.CutPrefix(event, "same-"); ok {
		event, phone = rest, "139"
	}
	refuse := func(phone, text string, cause Cause) {
		c.RefusedSubmit("a", Message{phone, c.Hash(text)}, cause, time.Now())
	}
	id := store.AttemptID(calledAt)
	call := func(answer provider.Answer, phones ...string) {
		c.Called(route, phone, &answer)
		if answer.Kind == store.OutcomeAccepted {
			c.Sent("a", route, id, append(phones, phone), 0)
		}
	}
	accepted := provider.Answer{Kind: store.OutcomeAccepted}
	switch event {
	case "refused":
		refuse(phone, "same", Invalid)
	case "accepted":
		c.AcceptedSubmit("a", Message{phone, c.Hash("same")})
	case "text":
		refuse(phone, "same", Unmatched)
	case "other-text":
		refuse("139", "other", Unmatched)
	case "other-phone":
		refuse("138", "same", Unmatched)
	case "blank":
		refuse("", "", Invalid)
	case "quota":
		refuse(phone, "same", Barred)
	case "full":
		refuse(phone, "same", Overload)
	case "window":
		refuse(phone, "same", FullWindow)
	case "sent":
		call(accepted)
	case "sent-batch":
		call(accepted, "138")
	case "overtaken":
		c.ObserveReport(route, phone, id, now, now)
		call(accepted)
	case "rejected":
		call(provider.Answer{Kind: store.OutcomeRejected})
	case "down":
		call(provider.Answer{Kind: store.OutcomeRetry, Outage: true})
	case "throttled":
		call(provider.Answer{Kind: store.OutcomeRetry, Throttled: true})
	case "no-balance":
		call(provider.Answer{Kind: store.OutcomeRetry, Account: true})
	case "lost-batch":
		call(provider.Answer{Kind: store.OutcomeUncertain}, "137", "138")
	case "election":
		c.StoppedCalling()
	case "report":
		c.ObserveReport(route, phone, id, calledAt, now)
	case "other-blocked":
		phone = "139x"
		result(store.EndRejected, "111")
	case "5m":
		time.Sleep(5 * time.Minute)
	case "long":
		c.RefusedLongText("a", phone, "same")
	case "other-long":
		c.RefusedLongText("a", "139", "other")
	case "50-long":
		c.DeliveredLongTexts("a", 50)
	case "other-carrier":
		phone = "189"
		result(store.EndDelivered, "000")
	case "day":
		time.Sleep(24 * time.Hour)
	case "removed":
		c.Retain(func(string) bool { return false })
	case "account":
		c.UsePolicy(testPolicy(true))
	case "snapshot":
		c.ObservePast(nil, 0, now)
	case "snapshot-of-phones-off":
		past := make([]store.PhoneResult, 2*latestPhones)
		for i := range past {
			past[i] = store.PhoneResult{Account: "a", Phone: fmt.Sprint("138", i), Ending: store.EndDelivered, At: mark + int64(i)}
			if i >= latestPhones {
				past[i].Ending, past[i].Err = store.EndUndeliverable, "101"
			}
		}
		c.ObservePast(past, 0, now)
	case "snapshot-of-batch":
		var past []store.PhoneResult
		for i := range 190 {
			past = append(past, store.PhoneResult{Account: "a", Phone: fmt.Sprint("138", i), Ending: store.EndDelivered, At: mark + 1})
		}
		past[0].Ending, past[0].Err = store.EndUndeliverable, "101"
		past[0].At = mark // At the batch's time, chance could make it one of the latest phones.
		past = append(past, store.PhoneResult{Account: "a", Ending: store.EndRejected, Err: "111", At: mark + 2})
		c.ObservePast(past, 0, now)
	case "scrape":
		c.metricsOf("a")
	case "query", "lost-query":
		c.Queried("r", event == "query")
	case "delivered":
		result(store.EndDelivered, "000")
	case "off":
		result(store.EndUndeliverable, "101")
	case "blocked":
		result(store.EndRejected, "111")
	case "raw":
		result(store.EndExpired, "117")
	case "centre":
		route = event
		result(store.EndUndeliverable, "001")
	case "retried":
		text = "same"
		result(store.EndRejected, "037")
	case "template":
		result(store.EndRejected, "032")
	case "unroutable":
		c.Unroutable("T")
		c.Unroutable("not in the policy")
	case "unknown":
		result(store.EndUnknown, "099")
	case "expired":
		c.ObserveEnd(ended(route, store.EndExpired, "045"), calledAt, "T", nil, false)
	case "unsent":
		unsent(store.EndExpired, "117")
	case "hours":
		unsent(store.EndRejected, "095")
	case "limit":
		unsent(store.EndRejected, "040")
	case "cancelled":
		unsent(store.EndDeleted, "000")
	case "opted-out":
		unsent(store.EndRejected, "107")
	}
}
