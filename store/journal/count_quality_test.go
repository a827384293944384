package journal

import (
	"testing"

	"smppbridge/store"
)

func TestCountFirstTries(t *testing.T) {
	r := newSearchRig(t, t.TempDir())
	for i, extra := range []store.Step{
		{Kind: store.StepAnswer, Outcome: store.OutcomeAccepted},
		{Kind: store.StepAnswer, Outcome: store.OutcomeRetry},
		{Kind: store.StepChange, Reason: store.ReasonRetry},
	} {
		extra.Number, extra.AcceptedAt = store.Number(i+1), searchDay.Start().UnixMilli()
		r.add(store.Step{Number: extra.Number, Account: "shop", Route: "main"})
		r.step(extra, extra.Kind, store.StateSent, 200)
	}
	r.commitAndImport()
	if got := r.count(Filter{FirstTries: true}, "route").Total.Accepted; got != 1 {
		t.Errorf("counted messages = %d, want 1", got)
	}
}
