package dispatch

import (
	"strings"
	"testing"

	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

var newestPolicy = strings.Replace(rigPolicy, "validity: 1m", "validity: 1m, newest_only: true", 1)

// A new leader finds a waiting message, and calls with newer messages to the same phone.
func TestOlderMessageAfterNewerOnes(t *testing.T) {
	const running store.OutcomeKind = 0
	const sent, waits, ends = "is sent", "waits", "ends"
	for _, tt := range []struct {
		name    string
		account string // of the newer messages
		calls   []store.OutcomeKind
		want    string
	}{
		{"accepted", "main", []store.OutcomeKind{store.OutcomeAccepted}, ends},
		{"accepted for another account", "one", []store.OutcomeKind{store.OutcomeAccepted}, sent},
		{"rejected", "main", []store.OutcomeKind{store.OutcomeRejected}, sent},
		{"running", "main", []store.OutcomeKind{running}, waits},
		{"uncertain", "main", []store.OutcomeKind{store.OutcomeUncertain}, waits},
		{"uncertain, then rejected", "main", []store.OutcomeKind{store.OutcomeUncertain, store.OutcomeRejected}, waits},
		{"rejected, then uncertain", "main", []store.OutcomeKind{store.OutcomeRejected, store.OutcomeUncertain}, waits},
		{"rejected, then accepted", "main", []store.OutcomeKind{store.OutcomeRejected, store.OutcomeAccepted}, ends},
	} {
		inRigWith(t, tt.name, newestPolicy, func(t *testing.T, r *rig) {
			r.acceptTo("main", "知old", 1)
			for _, kind := range tt.calls {
				if n := r.acceptTo(tt.account, "知new", 1); kind == running {
					r.beginCall(n)
				} else {
					r.recordCall(n, store.Outcome{Kind: kind, Ending: store.EndRejected})
				}
			}
			r.planner.newest = newNewest(r.node)
			plan := r.planRound(64)
			r.dropOutdated(plan)
			got := waits
			if len(plan.calls) > 0 {
				got = sent
			} else if len(plan.closing) > 0 {
				got = ends
			}
			if got != tt.want {
				t.Errorf("the older message %s, want that it %s", got, tt.want)
			}
			if freed := got != sent; plan.more != freed {
				t.Errorf("the next round starts at once = %t, want %t", plan.more, freed)
			}
		})
	}
}

func TestOlderMessageEndsAcrossAReplacement(t *testing.T) {
	inRigWith(t, "the newer one was sent with the former template", newestPolicy, func(t *testing.T, r *rig) {
		r.acceptTo("main", "知old", 1)
		r.recordCall(r.acceptTo("main", "知new", 1), store.Outcome{Kind: store.OutcomeAccepted})
		doc := strings.NewReplacer("HASH", testHash, "SMS_2", "SMS_9").Replace(newestPolicy)
		r.apply(&store.PutPolicy{Base: 1, Doc: []byte(doc + "former_templates: [{code: SMS_2, use: SMS_9}]")})
		if err := r.current.Reload(); err != nil {
			t.Fatal(err)
		}
		r.planner.newest = newNewest(r.node)
		plan := r.planRound(64)
		r.dropOutdated(plan)
		if len(plan.closing) != 1 || plan.closing[0].Err != errcode.Superseded {
			t.Errorf("ended messages = %+v, want one with err %s", plan.closing, errcode.Superseded)
		}
	})
}

func TestNewestMessageKeepsTheNextRoundDue(t *testing.T) {
	inRigWith(t, "a limit on reads was reached", newestPolicy, func(t *testing.T, r *rig) {
		r.acceptTo("main", "知hello", 1)
		plan := r.planRound(64)
		plan.more = true
		if r.dropOutdated(plan); !plan.more {
			t.Error("the next round no longer starts at once")
		}
	})
}

func TestEndOfASupersededMessage(t *testing.T) {
	for _, tt := range []struct {
		name   string
		status store.Status
		want   store.Ending
		err    string
	}{
		{"it was never sent", store.Status{}, store.EndDeleted, errcode.Superseded},
		{"an earlier call may have sent it", store.Status{Earlier: 1}, store.EndUnknown, errcode.Uncertain},
	} {
		if got := superseded(1, &tt.status); got.Ending != tt.want || got.Err != tt.err {
			t.Errorf("%s: end = %v with %s, want %v with %s", tt.name, got.Ending, got.Err, tt.want, tt.err)
		}
	}
}

func TestAcceptedCallEndsOlderRetries(t *testing.T) {
	for _, tt := range []struct {
		name             string
		failed, accepted int // indexes of two messages
		retryBegun       bool
		want             int
	}{
		{"an older message waits", 0, 1, false, 1},
		{"a newer message waits", 1, 0, false, 0},
		{"the retry of the older message has begun", 0, 1, true, 0},
	} {
		inRigWith(t, tt.name, newestPolicy, func(t *testing.T, r *rig) {
			numbers := []store.Number{r.acceptTo("main", "知old", 1), r.acceptTo("main", "知new", 1)}
			ended := func(n store.Number, kind store.OutcomeKind) endedCall {
				p, o := r.planned(n), store.Outcome{Kind: kind}
				r.recordCall(n, o)
				return endedCall{outcome: o, call: newCall(&p, r.route("a1"))}
			}
			batch := []endedCall{
				ended(numbers[tt.failed], store.OutcomeRetry),
				ended(numbers[tt.accepted], store.OutcomeAccepted),
			}
			if tt.retryBegun {
				r.beginCall(numbers[tt.failed])
			}
			err := r.recorder.endSuperseded(t.Context(), batch)
			if got := statetest.Proposed[*store.Close](r.cluster); got != tt.want || err != nil {
				t.Errorf("store.Close commands = %d, err = %v; want %d and no error", got, err, tt.want)
			}
		})
	}
}
