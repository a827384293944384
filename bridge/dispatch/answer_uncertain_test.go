package dispatch

import (
	"testing"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// If an uncertain call has sent the SMS, the provider's limit per phone refuses the repeat.
func TestRefusedRepeatIsUncertain(t *testing.T) {
	for _, tt := range []struct {
		name     string
		err      string
		messages int
		repeat   bool
		want     store.OutcomeKind
	}{
		{"limit per minute", "038", 1, true, store.OutcomeUncertain},
		{"limit per hour", "039", 1, true, store.OutcomeUncertain},
		{"limit per day", "040", 1, true, store.OutcomeUncertain},
		{"another error", "045", 1, true, store.OutcomeRetry},
		{"the first call", "038", 1, false, store.OutcomeRetry},
		{"a batch", "038", 2, true, store.OutcomeRetry},
	} {
		inRigWith(t, tt.name, rigPolicy, func(t *testing.T, r *rig) {
			c := r.newCall(tt.messages)
			if first := &c.members[0]; tt.repeat {
				first.Status.Earlier = r.beginCall(first.Number)
			}
			answer := provider.Answer{Kind: store.OutcomeRetry, Err: tt.err, Whole: true}
			if got := r.decide(c, &answer, r.node.Now()).Kind; got != tt.want {
				t.Errorf("outcome = %v, want %v", got, tt.want)
			}
		})
	}
}
