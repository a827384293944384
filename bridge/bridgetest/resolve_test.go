package bridgetest

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// If a send has an unknown outcome, the leader asks the provider for the message's status. Once
// a query has found the final state, the leader must not ask again. This must hold even though
// the result takes 20 ms to appear in the store.
func TestResolvedIsNotAskedAgain(t *testing.T) {
	const messages = 100 // enough for several rounds of status queries
	inRig(t, func(t *testing.T, r *rig) {
		var asked atomic.Int64
		r.api.send = func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain, Whole: true} }
		r.api.find = func(string) (provider.Found, error) {
			asked.Add(1)
			return provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", DoneAt: r.node.Now()}, nil
		}
		r.node.ShowLate(20 * time.Millisecond)
		e := r.bind("any", smpp.Transmitter)
		for i := range messages {
			e.accepted("hello", to(1+i))
		}
		pass(30 * time.Second)
		if n := asked.Load(); n != messages {
			t.Errorf("queries = %d, want %d", n, messages)
		}
		if _, total, err := r.Uncertain(t.Context(), 0, 1); err != nil || total != 0 {
			t.Errorf("uncertain messages = %d (%v), want 0", total, err)
		}
	})
}

// A search of many days is slow, and reads the most likely day first. Its answer tells what the
// provider listed when the search began, so it cannot show that a call is missing after resend_after.
func TestSlowQueryCountsFromItsBeginning(t *testing.T) {
	for account, text := range map[string]string{"any": "hello", "otp": "您的验证码是1234。"} {
		inRig(t, func(t *testing.T, r *rig) {
			start := time.Now()
			r.api.send = func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain, Whole: true} }
			r.api.find = func(string) (provider.Found, error) {
				if age := time.Since(start); age > 290*time.Second {
					return provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", DoneAt: r.node.Now()}, nil
				} else if age > 3*time.Minute {
					time.Sleep(5*time.Minute + time.Second - age)
				}
				return provider.Found{}, nil
			}
			n := r.bind(account, smpp.Transmitter).accepted(text)
			pass(7 * time.Minute)
			if calls, got := len(r.api.called()), r.status(n).Ending; calls != 1 || got != store.EndDelivered {
				t.Errorf("%s: %d calls, and the ending %v; want 1 call and a delivery", account, calls, got)
			}
		})
	}
}

// One route has many sends with an unknown outcome, and does not answer status queries. This
// backlog must not delay the status queries on another route. When the first route responds
// again, its messages must get their final states.
func TestUnresponsiveRouteDelaysNoOtherQueries(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	const deaf = 1280 // enough messages for 20 query rounds
	inRig(t, func(t *testing.T, r *rig) {
		var dead atomic.Bool
		var asked atomic.Int64
		dead.Store(true)
		var routes sync.Map // maps an OutID to its route
		r.api.send = func(c provider.Call) provider.Answer {
			routes.Store(c.OutID, c.Route)
			return provider.Answer{Kind: store.OutcomeUncertain, Whole: true}
		}
		r.api.find = func(outID string) (provider.Found, error) {
			if route, _ := routes.Load(outID); route == "wide" && dead.Load() {
				asked.Add(1)
				time.Sleep(5 * time.Second)
				return provider.Found{}, errors.New("no answer")
			}
			return provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", DoneAt: r.node.Now()}, nil
		}
		r.putPolicy(strings.Replace(promisePolicy, "system_id: one,", "system_id: one, route: wide,", 1))
		e := r.bind("one", smpp.Transmitter)
		for i := range deaf {
			e.accepted("hello", to(1+i))
		}
		pass(time.Second)
		r.bind("any", smpp.Transmitter).accepted("hello")
		pass(30 * time.Second)
		if _, total, err := r.Uncertain(t.Context(), 0, 1); err != nil || total != deaf {
			t.Errorf("uncertain messages = %d (%v), want %d (all on the unresponsive route)", total, err, deaf)
		}
		pass(time.Minute)
		if n := asked.Load(); n > 10*8 {
			t.Errorf("the unresponsive route got %d queries in 90 s, want at most 80", n)
		}
		dead.Store(false)
		pass(time.Minute)
		if _, total, err := r.Uncertain(t.Context(), 0, 1); err != nil || total != 0 {
			t.Errorf("uncertain messages = %d (%v), want 0", total, err)
		}
	})
}
