package bridgetest

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// wantOrder checks that each of the phones got one call for each of the contents, in their order.
func (f *fleet) wantOrder(phones int, contents ...string) {
	f.t.Helper()
	got := map[string][]string{}
	for _, c := range f.api.called() {
		for _, to := range c.Recipients {
			got[to.Phone] = append(got[to.Phone], to.Params)
		}
	}
	var want []string
	for _, content := range contents {
		want = append(want, fmt.Sprintf(`{"content":%q}`, content))
	}
	wantValue(f.t, "phones", len(got), phones)
	for phone, params := range got {
		if !slices.Equal(params, want) {
			f.t.Errorf("calls to %s = %v, want %v", phone, params, want)
		}
	}
}

func inOrderFleet(t *testing.T, test func(*testing.T, *fleet)) {
	t.Helper()
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.putPolicy(waysPolicy)
		pass(time.Second)
		test(t, f)
	})
}

// A follower forwards two groups of submits at a time, and the first can reach the leader last.
func TestSlowCommitKeepsAPhonesOrder(t *testing.T) {
	inOrderFleet(t, func(_ *testing.T, f *fleet) {
		var accepts atomic.Int32
		f.decide(func(_ *member, c store.Command) fate {
			if _, ok := c.(*store.Accept); ok && accepts.Add(1) == 1 {
				time.Sleep(200 * time.Millisecond)
			}
			return applied
		})
		e := f.at(2).bind("any", smpp.Transmitter)
		e.submit("知booked")
		pass(20 * time.Millisecond)
		e.submit("批cancelled")
		e.number()
		e.number()
		pass(time.Second)
		f.wantOrder(1, "booked", "cancelled")
	})
}

func TestNewLeaderKeepsTheOrderOfABacklog(t *testing.T) {
	inOrderFleet(t, func(_ *testing.T, f *fleet) {
		const phones = 30
		f.api.mu.Lock()
		f.api.send = func(c provider.Call) provider.Answer {
			time.Sleep(100 * time.Millisecond)
			return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz" + c.OutID}
		}
		f.api.mu.Unlock()
		f.at(1).halt(policy.PauseAccount, "any", policy.PauseHold)
		f.at(2).bind("any", smpp.Transmitter).submits("知booked", phones)
		f.at(3).bind("any", smpp.Transmitter).submits("批moved", phones)
		f.at(1).bind("any", smpp.Transmitter).submits("众cancelled", phones)
		f.at(1).letGo(policy.PauseAccount, "any")
		pass(250 * time.Millisecond)
		f.lead(f.at(3))
		pass(10 * time.Second)
		f.wantOrder(phones, "booked", "moved", "cancelled")
	})
}

func TestWhereNamesTheEarlierMessage(t *testing.T) {
	inOrderFleet(t, func(t *testing.T, f *fleet) {
		f.api.mu.Lock()
		f.api.send = func(provider.Call) provider.Answer {
			return provider.Answer{Kind: store.OutcomeRetry, After: 30 * time.Second, Whole: true}
		}
		f.api.mu.Unlock()
		e := f.at(2).bind("any", smpp.Transmitter)
		first := e.accepted("知booked")
		second := e.accepted("批moved")
		long := e.accepted("众can", sar(1, 2, 1))
		e.accepted("celled", sar(1, 2, 2))
		pass(2500 * time.Millisecond)
		for _, m := range f.members {
			for later, earlier := range map[store.Number]store.Number{second: first, long: second} {
				m.wantWaits(later, "earlier_message")
				if w, _ := m.WhereNumber(t.Context(), later); w.Waits != nil {
					wantValue(t, "the earlier message", (*w.Waits)[0].Earlier, earlier.String())
				}
			}
		}

		f.at(1).halt(policy.PauseAccount, "any", policy.PauseHold)
		if status, _ := e.ask(&smpp.CancelSM{MessageID: first.String()}); status != smpp.StatusOK {
			t.Fatalf("status of the cancel = %v", status)
		}
		f.at(3).wantWaits(second, "account_paused")
	})
}
