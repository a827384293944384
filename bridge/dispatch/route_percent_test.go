package dispatch

import (
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// movePolicy returns a policy with two routes: a slow message centre (SMSC) and a fast cloud
// API. The arguments are extra YAML settings for these routes. Only the message centre can send
// the catch-all template SMS_OTHER.
func movePolicy(centre, api string) string {
	return fmt.Sprintf(`
signatures: [测试]
classes: {single: {}, many: {batch: 100}}
templates:
  - {code: SMS_2, class: single, text: "知${content}"}
  - {code: SMS_3, class: many, text: "批${content}"}
  - {code: SMS_OTHER, class: many, text: "${content}"}
routes:
  - {name: old, kind: smpp, endpoint: "127.0.0.1:1", credentials: old, qps: 50, %s}
  - {name: api, endpoint: "127.0.0.1:2", %s, templates: [SMS_2, SMS_3]}
accounts:
  - {system_id: main, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_OTHER}
  - {system_id: later, password_hash: "HASH", sign_name: 测试, route: old}
`, centre, api)
}

func (r *refusingRig) wantSentByAPI(minCount, maxCount int) {
	r.t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	got := 0
	for _, c := range r.sent {
		if c.Route == "api" {
			got += len(c.Recipients)
		}
	}
	if got < minCount || got > maxCount {
		r.t.Errorf("route api sent %d messages, want %d to %d", got, minCount, maxCount)
	}
}

func TestPercentagesCountMessages(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	for _, tt := range []struct {
		name, text, centre, api string
		minCount, maxCount      int
	}{
		{"0 percent", "批1", "priority: 1", "percent: 0", 0, 0},
		{"5 percent with batches", "批1", "", "percent: 5", 18, 22},
		{"50 percent on both routes", "批1", "percent: 50", "percent: 50", 197, 203},
		{"5 percent for the message centre", "批1", "percent: 5", "weight: 1", 378, 382},
		{"100 percent", "批1", "", "percent: 100, priority: 1", 400, 400},
		{"5 percent while the message centre is at its rate limit", "知1", "", "percent: 5", 18, 22},
		{"texts without a template", "hello", "", "percent: 50", 0, 0},
		{"with weights, traffic overflows from the busy message centre to the API", "知1", "weight: 95", "weight: 5", 200, 400},
	} {
		inRefusingRig(t, tt.name, movePolicy(tt.centre, tt.api), func(_ *testing.T, r *refusingRig) {
			r.wantSent(10*time.Second, r.accept("main", tt.text, 400)...)
			r.wantSentByAPI(tt.minCount, tt.maxCount)
		})
	}
	inRefusingRig(t, "low traffic mixed with the traffic of another account", movePolicy("", "percent: 5"), func(_ *testing.T, r *refusingRig) {
		for phone := range 60 {
			r.wantSent(atOnce, r.acceptTo("main", "批1", phone), r.acceptTo("later", "批1", phone))
		}
		r.wantSentByAPI(2, 4)
	})
}

func TestPercentagesAllowFailover(t *testing.T) {
	for broken, want := range map[string]int{"old": 40, "api": 0} {
		inRefusingRig(t, broken, movePolicy("", "percent: 50"), func(_ *testing.T, r *refusingRig) {
			r.fail(provider.Answer{Kind: store.OutcomeRetry, Outage: true}, func(c provider.Call) bool { return c.Route == broken })
			r.wantSent(3*time.Second, r.accept("main", "知1", 40)...)
			r.wantSentByAPI(want, want)
		})
	}
}
