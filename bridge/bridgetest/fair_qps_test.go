package bridgetest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
)

// sharingSlowRoute returns the policy of the routing tests, with more accounts on the route "slow".
func sharingSlowRoute(accounts ...string) string {
	doc := waysPolicy
	for _, name := range accounts {
		doc += fmt.Sprintf("  - {system_id: %s, password_hash: \"HASH\", sign_name: 测试, route: slow}\n", name)
	}
	return doc
}

// The route's qps refuses most planned calls. Such a call must not cost its account the turn.
func TestAccountsTakeTurnsWithinQPS(t *testing.T) {
	accounts := []string{"first", "second", "third"}
	inWays(t, func(t *testing.T, r *rig) {
		r.putPolicy(sharingSlowRoute(accounts...))
		pass(time.Second)
		for i, name := range accounts {
			r.bind(name, smpp.Transmitter).submits(fmt.Sprint("知", i), 40)
		}
		r.Resume()
		pass(15 * time.Second)
		order := r.order(func(c provider.Call) string { return strings.TrimPrefix(c.Recipients[0].Params, `{"content":`) })
		for i, name := range accounts {
			if got := strings.Count(order, fmt.Sprint(i)); got < 9 {
				t.Errorf("account %s has %d calls, want about 10; order: %s", name, got, order)
			}
		}
	})
}

// Codes get seven of eight calls, however many planned calls the route's qps refuses.
func TestLanesTakeTurnsWithinQPS(t *testing.T) {
	for name, codesBefore := range map[string]int{"at once": 0, "after many codes": 60} {
		t.Run(name, func(t *testing.T) {
			inWays(t, func(t *testing.T, r *rig) {
				r.putPolicy(sharingSlowRoute("codes"))
				pass(time.Second)
				// A scheduled notice keeps its lane from being empty.
				later := func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = smpp.FormatTime(time.Now().Add(time.Hour).UTC()) }
				r.bind("slow", smpp.Transmitter).accepted("知later", later)
				wantAnEighthAfter(t, r, codesBefore)
			})
		})
	}
}

// A notice that waits for a paused route earns its lane no calls on other routes.
func TestPausedRouteSavesUpNoCalls(t *testing.T) {
	for account, route := range map[string]string{"one": "one", "mixed": "part"} { // "mixed" has another route
		t.Run(account, func(t *testing.T) {
			inWays(t, func(t *testing.T, r *rig) {
				r.putPolicy(sharingSlowRoute("codes"))
				r.halt(policy.PauseRoute, route, policy.PauseHold)
				r.bind(account, smpp.Transmitter).accepted("知held")
				wantAnEighthAfter(t, r, 60)
			})
		})
	}
}

// wantAnEighthAfter sends some codes over the route "slow". Then codes and notices compete for it.
func wantAnEighthAfter(t *testing.T, r *rig, codesBefore int) {
	t.Helper()
	notices, codes := r.bind("slow", smpp.Transmitter), r.bind("codes", smpp.Transmitter)
	r.Resume()
	codes.submits("码4711", codesBefore)
	pass(time.Duration(codesBefore+2) * time.Second / 2)

	codes.submits("码4711", 50)
	notices.submits("知hello", 50)
	pass(20 * time.Second)
	order := r.order(func(c provider.Call) string { return c.Template[4:] })[codesBefore:]
	if got := strings.Count(order, "2"); got < 4 || got > 7 {
		t.Errorf("%d of %d calls are notices, want about an eighth; order: %s", got, len(order), order)
	}
}
