package bridge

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

// If an API call has an unknown outcome, the leader queries the API about its message.
// TestResolvedIsNotAskedAgain checks that the queries stop once one has found the final state,
// even if the local store shows that state late.
func TestResolvedIsNotAskedAgain(t *testing.T) {
	const messages = 100 // the leader queries in rounds, and this many messages need several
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

// TestDeafRouteHoldsUpNobody creates many calls with an unknown outcome on a route that does
// not answer queries. This backlog must not delay the queries on another route. When the first
// route responds again, its messages must get their final states.
func TestDeafRouteHoldsUpNobody(t *testing.T) {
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
			t.Errorf("queries on the unresponsive route in 90 s = %d, want at most 80", n)
		}
		dead.Store(false)
		pass(time.Minute)
		if _, total, err := r.Uncertain(t.Context(), 0, 1); err != nil || total != 0 {
			t.Errorf("uncertain messages = %d (%v), want 0", total, err)
		}
	})
}
