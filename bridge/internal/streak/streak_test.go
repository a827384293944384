package streak

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/statetest"
	"smppbridge/store"
)

func TestCounts(t *testing.T) {
	times := strings.Repeat
	for _, test := range []struct{ history, want string }{
		{"refused refused accepted refused", "submit=1"},
		{times("refused ", 101), "submit=100"},
		{"refused delivered", ""}, // through another node
		{"refused late", "phone=1 submit=1"},
		{"refused day", ""},
		{"refused day refused", "submit=2"},
		{times("off ", 20), "phone=12"},
		{times("same ", 20), "phone=1"},
		{times("delivered ", 12) + times("late ", 20), ""},
		{"expired unknown template", ""},
		{"blocked " + times("delivered ", 49), "message=1"},
		{"blocked " + times("delivered ", 50), ""},
		{times("blocked "+times("delivered ", 19), 10), "message=5"},
		{"refused removed", ""},
		{"blocked " + times("other-carrier ", 50), "message=1"},
		{"blocked " + times("other-carrier ", 50) + "delivered", ""},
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
		synctest.Test(t, func(t *testing.T) {
			reg := prometheus.NewPedanticRegistry()
			c := In(reg, statetest.NewNode(t))
			for i, event := range strings.Fields(test.history) {
				time.Sleep(time.Second)
				play(c, event, fmt.Sprint("139", i))
			}
			families, err := reg.Gather()
			var got []string
			for _, f := range families {
				for _, m := range f.GetMetric() {
					if f.GetName() == "smppbridge_bridge_recent_failures" {
						got = append(got, fmt.Sprint(m.GetLabel()[1].GetValue(), "=", m.GetGauge().GetValue()))
					}
				}
			}
			if strings.Join(got, " ") != test.want || err != nil {
				t.Errorf("after %q: counts = %v, %v; want %q", test.history, got, err, test.want)
			}
		})
	}
}

func play(c *Counts, event, phone string) {
	now := time.Now().UnixMilli()
	result := func(phone string, acceptedAt int64, ending store.Ending, err string) {
		c.observe(store.PhoneResult{Account: "a", Phone: phone, Ending: ending, Err: err, AcceptedAt: acceptedAt, At: now})
	}
	switch event {
	case "refused":
		c.Refused("a", Submit, time.Now())
	case "accepted":
		c.Accepted("a", Submit)
	case "text":
		c.RefusedText("a", "same", nil)
	case "long":
		c.RefusedLongText("a", phone, "same")
	case "same-long":
		c.RefusedLongText("a", "same", "same")
	case "other-long":
		c.RefusedLongText("a", "same", "other")
	case "50-long":
		c.DeliveredLongTexts("a", 50)
	case "other-carrier":
		result("189", now, store.EndDelivered, "000")
	case "day":
		time.Sleep(24 * time.Hour)
	case "removed":
		c.Retain(func(string) bool { return false })
	case "delivered":
		result(phone, now, store.EndDelivered, "000")
	case "off":
		result(phone, now, store.EndUndeliverable, "101")
	case "same":
		result("same", now, store.EndUndeliverable, "101")
	case "late":
		result(phone, 1, store.EndUndeliverable, "101")
	case "blocked":
		result(phone, now, store.EndRejected, "111")
	case "template":
		result(phone, now, store.EndRejected, "032")
	case "expired":
		result(phone, now, store.EndExpired, "045")
	case "unknown":
		result(phone, now, store.EndUnknown, "099")
	}
}

func TestOneDeliveryEndsOnlyAnOutage(t *testing.T) {
	for history, want := range map[string]bool{"expired delivered": true, "delivered": false, "blocked expired delivered": false} {
		c := In(nil, statetest.NewNode(t))
		for event := range strings.FieldsSeq(history) {
			play(c, event, "139")
		}
		if got := c.lock("a").lastSuccess[message] > 0; got != want {
			t.Errorf("after %q: success = %v, want %v", history, got, want)
		}
	}
}
