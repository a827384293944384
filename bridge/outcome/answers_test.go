package outcome

import (
	"testing"
	"time"

	"smppbridge/store"
)

// A minute after the first query, a second one does not find the call.
func TestEarlierQueryIsRecalled(t *testing.T) {
	for _, tt := range []struct {
		name         string
		first        facts
		listedBefore bool
		missingFor   time.Duration
	}{
		{"not listed", facts{listing: notListed}, false, time.Minute},
		{"listed", facts{listing: listed}, true, time.Minute},
		{"the query has failed", facts{listing: queryFailed}, false, 0},
		{"the call counted as accepted", facts{listing: notListed, accepted: true}, false, 0},
	} {
		answers := queryAnswers{all: map[store.Number]queryAnswer{}}
		it, began := &store.DueItem{Number: 1}, time.Unix(1000, 0)
		answers.recall(it, &tt.first, began)
		k := facts{listing: notListed}
		answers.recall(it, &k, began.Add(time.Minute))
		if k.listedBefore != tt.listedBefore || k.missingFor != tt.missingFor {
			t.Errorf("%s: listed before = %t, missing for %v; want %t and %v", tt.name, k.listedBefore, k.missingFor, tt.listedBefore, tt.missingFor)
		}
	}
}

func TestReportShowsThatACallWasExecuted(t *testing.T) {
	inRig(t, "an uncertain call", func(t *testing.T, r *rig) {
		a := r.call("api", store.Outcome{Kind: store.OutcomeUncertain}, rigMessage())
		n := a.Members[0].Number
		if r.Executed(a.ID, n) {
			t.Error("the call counts as executed before its report")
		}
		r.apply(&store.Report{Reports: []store.DeliveryReport{{Number: n, Attempt: a.ID, Ending: store.EndDelivered}}})
		if !r.Executed(a.ID, n) {
			t.Error("the call does not count as executed after its report")
		}
		if r.Executed(a.ID+1, n) {
			t.Error("the report counts for another call too")
		}
	})
}
