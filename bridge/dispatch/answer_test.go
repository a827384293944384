package dispatch

import (
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/httpcall"
	"smppbridge/store"
)

func TestDecide(t *testing.T) {
	const accepted, rejected, retry, uncertain = store.OutcomeAccepted, store.OutcomeRejected, store.OutcomeRetry, store.OutcomeUncertain
	blocked := provider.Answer{Kind: retry, Code: httpcall.Blocked, Err: "095", Whole: true}
	limitFor := func(d time.Duration) provider.Answer {
		return provider.Answer{Kind: retry, After: d, LimitEnding: store.EndRejected}
	}
	for _, tt := range []struct {
		name           string
		messages       int
		prepare        func(*call)
		answer         provider.Answer
		want, storedAs store.OutcomeKind
		splits         bool
	}{
		{name: "an accepted batch", messages: 2, answer: provider.Answer{Kind: accepted}, want: accepted},
		{name: "a rejection", messages: 1, answer: provider.Answer{Kind: rejected}, want: rejected},
		{name: "a rejection that moves", messages: 1, prepare: func(c *call) { c.moves = true }, answer: provider.Answer{Kind: rejected}, want: retry},
		{name: "a batch that is rejected as a whole", messages: 2, answer: provider.Answer{Kind: rejected, Whole: true}, want: rejected},
		{name: "a batch that may be partly sent", messages: 2, prepare: func(c *call) { c.moves = true },
			answer: provider.Answer{Kind: rejected}, want: uncertain, splits: true},
		{name: "the first 403 page", messages: 2, answer: blocked, want: retry, storedAs: store.OutcomeBlocked},
		{name: "the second 403 page", messages: 2, prepare: func(c *call) { c.members[1].Status.Blocked = true }, answer: blocked, want: uncertain},
		{name: "a limit that resets in time", messages: 1, answer: limitFor(time.Second), want: retry},
		{name: "a limit that resets too late", messages: 1, answer: limitFor(1000 * time.Hour), want: rejected},
	} {
		inRigWith(t, tt.name, rigPolicy, func(t *testing.T, r *rig) {
			c := r.newCall(tt.messages)
			if tt.prepare != nil {
				tt.prepare(c)
			}
			d := r.decide(c, &tt.answer, r.node.Now())
			if d.Kind != tt.want || d.storedAs != tt.storedAs || d.splits != tt.splits {
				t.Errorf("kind, storedAs, splits = %v, %v, %t; want %v, %v, %t", d.Kind, d.storedAs, d.splits, tt.want, tt.storedAs, tt.splits)
			}
		})
	}
}
