package dispatch

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/feature/billing"
	"smppbridge/store"
)

// inPricedRig runs f with a policy in which a message of a batch costs 1.
func inPricedRig(t *testing.T, name string, f func(*testing.T, *rig)) {
	t.Helper()
	inRigWith(t, name, strings.Replace(rigPolicy, "many: {", "many: {cost: 1, ", 1), f)
}

// chargeRejected charges message n for a rejected batch with the given attempt.
func (r *rig) chargeRejected(n store.Number, id store.AttemptID) {
	p := r.planned(n)
	p.charge(r.route("a1"), r.node.Now())
	r.refunds.add(&call{members: []plannedMessage{p}}, id)
}

// rejected returns a new message whose rejected batch waits for queries.
func (r *rig) rejected() store.Number {
	n := r.acceptTo("main", "批hello", 1)
	id := r.beginCall(n, r.acceptTo("main", "批hello", 2))
	r.apply(&store.Finish{Outcomes: []store.Outcome{{Attempt: id, Kind: store.OutcomeUncertain, Alone: true}}})
	r.chargeRejected(n, id)
	return n
}

// resolve commits the result of a query about message n.
func (r *rig) resolve(n store.Number, wasSent bool) {
	item := store.FoundItem{Number: n, Revision: r.status(n).Revision, Sent: wasSent, Retry: !wasSent, DueAt: r.node.Now().UnixMilli()}
	r.apply(&store.Found{Items: []store.FoundItem{item}})
}

func (r *rig) settleWaiting() { r.refunds.settleWaiting(r.node.Store, r.node.Steady()) }

func (r *rig) wantSpent(day time.Time, want float64) {
	r.t.Helper()
	got := r.current.Load().Accounts["main"].Meter.Spending(day).Day.Spent
	if got != billing.AmountOf(want) {
		r.t.Errorf("spent %s, want %v", got, want)
	}
}

func TestOnlyARetryIsRefunded(t *testing.T) {
	for _, tt := range []struct {
		name    string
		prepare func(*rig)
		spent   float64
		pending int
	}{
		{"retry", func(r *rig) { r.resolve(r.rejected(), false) }, 0, 0},
		{"sent", func(r *rig) { r.resolve(r.rejected(), true) }, 1, 0},
		{"uncertain", func(r *rig) { r.rejected() }, 1, 1},
		{"ended as unknown", func(r *rig) {
			n := r.rejected()
			r.apply(&store.Close{Items: []store.CloseItem{{Number: n, Revision: r.status(n).Revision, Ending: store.EndUnknown}}})
		}, 1, 0},
		{"cancelled as soon as it was queued", func(r *rig) {
			n := r.rejected()
			r.resolve(n, false)
			r.apply(&store.Close{Items: []store.CloseItem{{Number: n, Revision: r.status(n).Revision, Ending: store.EndDeleted}}})
		}, 0, 0},
		{"the outcome is not committed yet", func(r *rig) {
			n := r.acceptTo("main", "批hello", 1)
			r.chargeRejected(n, r.beginCall(n))
		}, 1, 1},
		{"the store still shows an earlier retry", func(r *rig) {
			n := r.acceptTo("main", "批hello", 1)
			r.recordCall(n, store.Outcome{Kind: store.OutcomeRetry})
			r.chargeRejected(n, r.status(n).Attempt+1)
		}, 1, 1},
		{"no longer in the store", func(r *rig) {
			n := r.rejected()
			r.refunds.charges = map[store.Number]batchCharge{n + 100: r.refunds.charges[n]}
		}, 1, 0},
	} {
		inPricedRig(t, tt.name, func(t *testing.T, r *rig) {
			tt.prepare(r)
			for range 2 {
				r.settleWaiting()
				r.wantSpent(r.node.Now(), tt.spent)
				pass(settleInterval)
			}
			if got := len(r.refunds.charges); got != tt.pending {
				t.Errorf("%d refunds are pending, want %d", got, tt.pending)
			}
		})
	}
}

func TestRetryIsChargedOnce(t *testing.T) {
	for name, isSettled := range map[string]bool{"planned first": false, "settled first": true} {
		inPricedRig(t, name, func(t *testing.T, r *rig) {
			r.resolve(r.rejected(), false)
			if isSettled {
				r.settleWaiting()
			}
			plan := r.planRound(1)
			r.chargeBudgets(plan)
			if got := callsOf(plan); got != "SMS_3:1" {
				t.Fatalf("calls = %q, want the retry", got)
			}
			r.wantSpent(r.node.Now(), 1)
			pass(settleInterval)
			r.settleWaiting()
			r.wantSpent(r.node.Now(), 1)
		})
	}
}

func TestRefundBelongsToTheDayOfItsCharge(t *testing.T) {
	inPricedRig(t, "next day", func(t *testing.T, r *rig) {
		charged := r.node.Now()
		n := r.rejected()
		pass(24 * time.Hour)
		r.resolve(n, false)
		r.settleWaiting()
		r.wantSpent(charged, 0)
		r.wantSpent(r.node.Now(), 0)
	})
}

func TestRefundsOfALongListTakeTurns(t *testing.T) {
	inPricedRig(t, "one more than a pass reads", func(t *testing.T, r *rig) {
		for _, n := range r.accept("main", "批hello", settleLookups+1) {
			r.recordCall(n, store.Outcome{Kind: store.OutcomeRetry})
			r.chargeRejected(n, r.status(n).Attempt)
		}
		r.settleWaiting()
		r.settleWaiting()
		r.wantSpent(r.node.Now(), 1)
		pass(settleInterval)
		r.settleWaiting()
		r.wantSpent(r.node.Now(), 0)
	})
}

// reportOn commits a delivery report about message n in the given attempt.
func (r *rig) reportOn(n store.Number, id store.AttemptID, ending store.Ending) {
	r.apply(&store.Report{Reports: []store.DeliveryReport{{Number: n, Attempt: id, Ending: ending}}})
}

// refunded returns a new message of a rejected batch that has got its refund, and waits for its retry.
func (r *rig) refunded() store.Number {
	n := r.rejected()
	r.resolve(n, false)
	p := r.planned(n)
	r.refunds.settlePlanned(&p)
	return n
}

func TestLateReportTakesTheRefundBack(t *testing.T) {
	for _, tt := range []struct {
		name    string
		retry   store.OutcomeKind // the outcome of the message's own call, if it has one
		report  store.Ending
		ofRetry bool // whether the report is about that call
		spent   float64
		watched int
	}{
		{name: "the retry still waits", watched: 1},
		{name: "delivered before the retry", report: store.EndDelivered, spent: 1},
		{name: "undelivered before the retry", report: store.EndUndeliverable, spent: 1},
		{name: "delivered after a refused retry", retry: store.OutcomeRetry, report: store.EndDelivered, spent: 1},
		{name: "the retry is accepted", retry: store.OutcomeAccepted},
		{name: "the retry is delivered", retry: store.OutcomeAccepted, report: store.EndDelivered, ofRetry: true},
		{name: "the retry is rejected", retry: store.OutcomeRejected},
	} {
		inPricedRig(t, tt.name, func(t *testing.T, r *rig) {
			n := r.refunded()
			reported := r.status(n).Attempt
			if tt.retry != 0 {
				r.recordCall(n, store.Outcome{Kind: tt.retry, Ending: store.EndUndeliverable})
			}
			if tt.ofRetry {
				reported = r.status(n).Attempt
			}
			if tt.report != 0 {
				r.reportOn(n, reported, tt.report)
			}
			for range 2 {
				pass(settleInterval)
				r.settleWaiting()
				r.wantSpent(r.node.Now(), tt.spent)
			}
			if got := len(r.refunds.refunded); got != tt.watched {
				t.Errorf("%d refunds are watched, want %d", got, tt.watched)
			}
		})
	}
}

func TestRefundStaysWithoutProofOfTheBatch(t *testing.T) {
	for name, end := range map[string]func(*rig, store.Number){
		"cancelled": (*rig).cancel,
		"no longer in the store": func(r *rig, n store.Number) {
			r.refunds.refunded = map[store.Number]batchCharge{n + 100: r.refunds.refunded[n]}
		},
		"delivered by a retry without a response, which stays charged": func(r *rig, n store.Number) {
			r.recordCall(n, store.Outcome{Kind: store.OutcomeUncertain})
			unanswered := r.status(n).Attempt
			r.resolve(n, false)
			r.recordCall(n, store.Outcome{Kind: store.OutcomeRetry})
			r.reportOn(n, unanswered, store.EndDelivered)
		},
	} {
		inPricedRig(t, name, func(t *testing.T, r *rig) {
			end(r, r.refunded())
			r.settleWaiting()
			r.wantSpent(r.node.Now(), 0)
			if got := len(r.refunds.refunded); got != 0 {
				t.Errorf("%d refunds are watched, want none", got)
			}
		})
	}
}

func TestLateReportIsChargedToTheDayOfItsBatch(t *testing.T) {
	inPricedRig(t, "next day", func(t *testing.T, r *rig) {
		charged := r.node.Now()
		n := r.refunded()
		pass(24 * time.Hour)
		r.reportOn(n, r.status(n).Attempt, store.EndDelivered)
		r.settleWaiting()
		r.wantSpent(charged, 1)
		r.wantSpent(r.node.Now(), 0)
	})
}

func TestLateReportsOfALongListTakeTurns(t *testing.T) {
	inPricedRig(t, "one more than a pass reads", func(t *testing.T, r *rig) {
		for range settleLookups + 1 {
			n := r.refunded()
			r.reportOn(n, r.status(n).Attempt, store.EndDelivered)
		}
		r.settleWaiting()
		r.wantSpent(r.node.Now(), settleLookups)
		pass(settleInterval)
		r.settleWaiting()
		r.wantSpent(r.node.Now(), settleLookups+1)
	})
}
