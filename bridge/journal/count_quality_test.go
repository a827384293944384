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
		// Message 4 is a first try. Message 5 is the resend of message 4.
		{Kind: store.StepChange, Reason: store.ReasonSecondWay, Partner: 5},
		{Kind: store.StepChange, Reason: store.ReasonSecondOf, Partner: 4},
	} {
		extra.Number, extra.AcceptedAt = store.Number(i+1), searchDay.Start().UnixMilli()
		r.add(store.Step{Number: extra.Number, Account: "shop", Route: "main"})
		r.step(extra, extra.Kind, store.StateSent, 200)
	}
	r.commitAndImport()
	if got := r.count(Filter{FirstTries: true}, "route").Total.Accepted; got != 2 {
		t.Errorf("counted messages = %d, want 2", got)
	}
}

func TestDeliveryTimeIsRoundedUp(t *testing.T) {
	r := newImportRig(t)
	r.feed(deliveredSteps(1, importNoon)...)
	const times = "(SELECT state, value AS handset_ms FROM messages, json_each('[5000, 5001, 10001, 30001, 60000, 60001]'))"
	r.expect(importNoon, "SELECT "+withinSQL()+" FROM "+times, "5 10 30 60 60 ")
}

func TestUnneededSMSIsFoundOnlyByID(t *testing.T) {
	r := newSearchRig(t, t.TempDir())
	r.add(store.Step{Number: 1, Account: "shop", Route: "main", Ending: store.EndDelivered})
	second := store.Step{Number: 2, Account: "shop", Phone: "13900000000", AcceptedAt: searchDay.Start().UnixMilli()}
	r.add(second)
	r.commitAndImport()
	second.Ending, second.Err, second.Code = store.EndDeleted, "000", store.CodeNotNeeded
	r.step(second, store.StepEnded, store.StateFinal, 5000)
	r.commitAndImport()
	for _, by := range []string{"account", "minute", "carrier"} { // Each grouping reads a different database table.
		if got := r.count(Filter{Since: searchDay.Start()}, by).Total; got.Accepted != 1 || got.Ended != 1 || got.Failed != 0 {
			t.Errorf("total by %s = %+v, want only the delivered message", by, got)
		}
	}
	if got := r.find(Query{Filter: Filter{Phone: second.Phone}}).Messages; len(got) != 1 {
		t.Errorf("messages to the phone = %+v, want only the delivered message", got)
	}
	if got := r.find(Query{Filter: Filter{ID: second.Number.String()}}).Messages; len(got) != 1 || got[0].Reason != store.CodeNotNeeded {
		t.Errorf("messages with the id = %+v, want one with the reason NOT_NEEDED", got)
	}
}
