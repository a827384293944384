package dispatch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/smpp"
	"smppbridge/store"
)

// These tests cover concatenated messages whose parts an SMSC accepts after the route's timeout of 5 s.

// delaysSubmits is an SMSC that responds to the first submits after the given delays.
func delaysSubmits(delays ...time.Duration) func(smpp.CommandID) time.Duration {
	return func(id smpp.CommandID) time.Duration {
		if id != smpp.SubmitSMID || len(delays) == 0 {
			return 0
		}
		delay := delays[0]
		delays = delays[1:]
		return delay
	}
}

// queues is an SMSC that never throttles, and needs the given time for each PDU.
func queues(each time.Duration) func(smpp.CommandID) time.Duration {
	var free time.Time
	return func(smpp.CommandID) time.Duration {
		wait := max(time.Until(free), 0) + each
		free = time.Now().Add(wait)
		return wait
	}
}

func TestLateResponseCompletesOnlyAnOpenMessage(t *testing.T) {
	const unknownAfter = 5 * time.Minute
	for name, tt := range map[string]struct {
		delays []time.Duration
		parts  []int
		state  store.State
	}{
		"open":                    {[]time.Duration{20 * time.Second}, []int{1, 2, 3}, store.StateSent},
		"ended":                   {[]time.Duration{unknownAfter + time.Minute}, []int{1}, store.StateFinal},
		"ended between two parts": {[]time.Duration{unknownAfter - time.Second, 4 * time.Second}, []int{1, 2}, store.StateFinal},
	} {
		inPartsRig(t, name, "qps: 50", unlimited, func(t *testing.T, r *partsRig) {
			r.smsc.stallWith(delaysSubmits(tt.delays...))
			phone := r.notices(3)[0]
			pass(2 * unknownAfter)
			parts, status := r.handset(phone).parts, r.status(r.node.Store.LastNumber())
			if !slices.Equal(parts, tt.parts) || status.State != tt.state {
				t.Errorf("parts = %v, status = %+v; want %v and the state %v", parts, status, tt.parts, tt.state)
			}
		})
	}
}

// An isolated cluster cannot confirm that the store is up to date.
type isolated struct{ state.Cluster }

func (isolated) Sync(context.Context) error { return errors.New("no quorum") }

func TestResumedMessageIsWanted(t *testing.T) {
	deliver := func(r *rig, n store.Number) {
		report := store.DeliveryReport{Number: n, Attempt: r.status(n).Attempt, Ending: store.EndDelivered}
		r.apply(&store.Report{Reports: []store.DeliveryReport{report}})
	}
	sendSecond := func(r *rig, p *plannedMessage) store.Number {
		m := &p.Message
		item := store.SecondWayItem{
			Number: p.Number, Attempt: r.status(p.Number).Attempt, Expires: m.Expires,
			Class: m.Class, SignName: m.SignName, TemplateCode: m.TemplateCode, Params: m.Params, Text: m.Text,
		}
		r.apply(&store.SecondWay{PolicyVersion: p.Message.PolicyVersion, Items: []store.SecondWayItem{item}})
		second := r.status(p.Number).Partner
		r.recordCall(second, store.Outcome{Kind: store.OutcomeAccepted})
		return second
	}
	for name, tt := range map[string]struct {
		change func(*rig, *plannedMessage)
		want   bool
	}{
		"uncertain":               {func(*rig, *plannedMessage) {}, true},
		"ended":                   {func(r *rig, p *plannedMessage) { deliver(r, p.Number) }, false},
		"expired":                 {func(_ *rig, p *plannedMessage) { pass(time.Until(store.FromMillis(p.Message.Expires))) }, false},
		"isolated leader":         {func(r *rig, _ *plannedMessage) { r.node.Cluster = isolated{r.cluster} }, false},
		"second SMS is sent":      {func(r *rig, p *plannedMessage) { sendSecond(r, p) }, true},
		"second SMS is delivered": {func(r *rig, p *plannedMessage) { deliver(r, sendSecond(r, p)) }, false},
	} {
		inRigWith(t, name, fmt.Sprintf(partsPolicy, "qps: 20"), func(t *testing.T, r *rig) {
			(&partsRig{rig: r}).code(2)
			p := r.planned(r.node.Store.LastNumber())
			r.recordCall(p.Number, store.Outcome{Kind: store.OutcomeUncertain})
			tt.change(r, &p)
			if got := r.isWanted(t.Context(), &p); got != tt.want {
				t.Errorf("isWanted = %t, want %t", got, tt.want)
			}
		})
	}
}

func TestOnlyLongBulkMessagesWaitForResumedParts(t *testing.T) {
	inPartsRig(t, "one late part", "qps: 50", unlimited, func(t *testing.T, r *partsRig) {
		r.smsc.stallWith(delaysSubmits(7*time.Second, 4*time.Second))
		resumed := r.notices(3)[0]
		pass(8 * time.Second)
		long, short, code := r.notices(2)[0], r.notices(1)[0], r.code(2)
		r.wantAllWhole()
		end := r.handset(resumed).last
		for phone, want := range map[string]bool{long: true, short: false, code: false} {
			if waited := r.handset(phone).first.After(end); waited != want {
				t.Errorf("%s waited = %t, want %t", phone, waited, want)
			}
		}
	})
}

func TestResumedCallCountsForTheCircuit(t *testing.T) {
	inPartsRig(t, "two late parts", "qps: 50", unlimited, func(t *testing.T, r *partsRig) {
		r.smsc.stallWith(delaysSubmits(7*time.Second, time.Minute))
		r.notices(3)
		pass(6 * time.Second)
		r.wantCircuit(circuitClosed, 1)
		pass(3 * time.Second)
		r.wantCircuit(circuitClosed, 0)
		r.wantAllWhole()
	})
}

// After timeouts have opened the circuit, resumed calls admit only the messages without a backup route.
func TestResumedCallsTakeNoTrafficFromABackup(t *testing.T) {
	for backupHas, codesByBackup := range map[string]int{"SMS_1, SMS_2": 1, "SMS_1": 1, "SMS_2": 0} {
		inPartsRig(t, backupHas, withBackup+", templates: ["+backupHas+"]", unlimited, func(t *testing.T, r *partsRig) {
			r.smsc.stallWith(delaysSubmits(slices.Repeat([]time.Duration{6 * time.Second}, 2*circuitFailures)...))
			r.notices(lengths(circuitFailures, 2)...)
			pass(7 * time.Second)
			r.code(1)
			pass(time.Second)
			r.wantSubmits(circuitFailures+1-codesByBackup, codesByBackup)
			pass(time.Minute)
		})
	}
}

func TestResumedCallExemptsOnlyAfterTimeouts(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*routeState)
		want   exemption
	}{
		"timeouts":      {func(*routeState) {}, exemptUnrefused},
		"a refusal":     {func(x *routeState) { x.unanswered = nil }, exemptNone},
		"no connection": {func(x *routeState) { x.circuit.offline = true }, exemptNone},
		"closed again":  {func(x *routeState) { x.circuit.close(time.Now()) }, exemptNone},
	} {
		inRigWith(t, name, fmt.Sprintf(partsPolicy, "qps: 20"), func(t *testing.T, r *rig) {
			(&partsRig{rig: r}).code(2)
			p := r.planned(r.node.Store.LastNumber())
			c := &call{route: r.route("carrier"), members: []plannedMessage{p}}
			x := r.routes.get(c.route)
			x.circuit.become(circuitOpen, time.Now())
			x.unanswered = []unansweredCall{{call: c}}
			x.outages.add(p.phone())
			tt.change(x)
			done := r.routes.noteResumed(c)
			defer done()
			exempts := tt.want != exemptNone
			if x.circuit.exempt != tt.want || exempts != (x.outages == nil) {
				t.Errorf("exemption = %d, outages = %v; want %d, and outages only without it", x.circuit.exempt, x.outages, tt.want)
			}
		})
	}
}

func TestFailoverWaitsForNoLatePart(t *testing.T) {
	inPartsRig(t, "frozen primary", withBackup, unlimited, func(t *testing.T, r *partsRig) {
		r.smsc.stallWith(frozenFor(30 * time.Second))
		r.notices(lengths(circuitFailures, 3)...)
		pass(time.Second)
		r.code(1)
		pass(5 * time.Second)
		r.wantSubmits(circuitFailures, 1)
		pass(time.Minute)
		r.phones = r.phones[:circuitFailures]
		r.wantAllWhole()
	})
}

func TestQueueingSMSCCutsNoMessage(t *testing.T) {
	for _, workers := range []int{20, 40, 64} {
		settings := fmt.Sprintf("qps: 1000, workers: %d", workers)
		inPartsRig(t, settings, settings, unlimited, func(t *testing.T, r *partsRig) {
			r.smsc.stallWith(queues(100 * time.Millisecond))
			r.notices(lengths(200, 6)...)
			r.wantAllWhole()
		})
	}
}

// After the freeze, the resumed messages together exceed the SMSC's limit.
func TestFreezeOfALimitedSMSCCutsNoMessage(t *testing.T) {
	for _, qps := range []int{1, 5, 20} {
		settings := fmt.Sprintf("qps: %d", qps)
		inPartsRig(t, settings, settings, inAnySecond(qps), func(t *testing.T, r *partsRig) {
			r.notices(lengths(60, 4)...)
			pass(2500 * time.Millisecond)
			r.smsc.stallWith(frozenFor(30 * time.Second))
			r.wantAllWhole()
		})
	}
}
