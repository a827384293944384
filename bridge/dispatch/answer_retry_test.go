package dispatch

import (
	"slices"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

func TestBackoff(t *testing.T) {
	for tries, maxCount := range map[int]time.Duration{0: time.Second, 1: 2 * time.Second, 5: 32 * time.Second, 6: time.Minute, 200: time.Minute} {
		var perTenth [10]int // of the jitter's range
		for n := range store.Number(1000) {
			d := backoff(n, tries)
			if d > maxCount || d <= maxCount*3/4 {
				t.Fatalf("backoff(%d, %d) = %v, want between %v and %v", n, tries, d, maxCount*3/4, maxCount)
			}
			perTenth[(maxCount-d)*40/maxCount]++
		}
		if slices.Min(perTenth[:]) < 50 {
			t.Errorf("after %d tries: delays of consecutive messages = %v, want an even spread", tries, perTenth)
		}
	}
}

// Messages that have left the same routes share calls again.
func TestListLeavesInFullBatchesAfterAFailover(t *testing.T) {
	const messages, batch = 200, 10
	for name, answer := range map[string]provider.Answer{"outage": noService, "throttling": queueFull} {
		inRefusingRig(t, name, failbackPolicy, func(t *testing.T, r *refusingRig) {
			r.fail(answer, onRoute("a1"))
			r.wantSent(time.Minute, r.accept("site", "批hello", messages)...)
			r.mu.Lock()
			defer r.mu.Unlock()
			const maxCalls = messages/batch + 1 // Fake time does not order the workers, so one batch can be split.
			if len(r.sent) > maxCalls {
				t.Errorf("accepted calls = %d, want at most %d", len(r.sent), maxCalls)
			}
		})
	}
}

func TestRejectedMessageMovesToAnotherProvider(t *testing.T) {
	rejected := provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "011"}
	rejectedHere := rejected
	rejectedHere.ProviderOnly = true
	inDoubt := provider.Answer{Kind: store.OutcomeUncertain, ProviderOnly: true}
	for _, tt := range []struct {
		name, account string
		answer        provider.Answer
		want          store.State
	}{
		{"only this provider rejects it", "main", rejectedHere, store.StateSent},
		{"not without another provider", "later", rejectedHere, store.StateFinal},
		{"not if every provider would reject it", "main", rejected, store.StateFinal},
		{"not if it may have been sent", "main", inDoubt, store.StateUncertain},
	} {
		inRefusingRig(t, tt.name, movePolicy("", "priority: 1"), func(t *testing.T, r *refusingRig) {
			r.fail(tt.answer, func(c provider.Call) bool { return c.Route == "old" })
			n := r.acceptTo(tt.account, "知hello", 1)
			pass(atOnce)
			if got := r.status(n).State; got != tt.want {
				t.Errorf("state = %v, want %v", got, tt.want)
			}
		})
	}
}
