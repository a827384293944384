package main

import (
	"strings"
	"testing"
	"time"

	"smppbridge/smpp"
)

// everyHundredth returns a function for fakeSMSC.decide. Every hundredth message gets the
// reaction v, and the others are handled normally.
func everyHundredth(v reaction) func(int) reaction {
	return func(n int) reaction {
		if n%100 == 7 {
			return v
		}
		return reaction{}
	}
}

// In each test case, the server makes one kind of mistake in 20 of 2,000 receipts. smppload
// must count that kind of mistake, and no other kind.
func TestEachFaultOfAReceiptIsCounted(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name  string
		fault reaction
		want  receiptSummary // Only the counters are compared.
		says  string
	}{
		{"none", reaction{}, receiptSummary{Received: 2000}, ""},
		{"lost", reaction{receipts: -1}, receiptSummary{Received: 1980, Missing: 20}, "20 receipts missing"},
		{"twice", reaction{receipts: 1}, receiptSummary{Received: 2000, Duplicate: 20}, "20 receipts came twice"},
		{"unknown message_id", reaction{unknown: true}, receiptSummary{Received: 1980, Missing: 20, Unknown: 20}, "20 receipts missing"},
		{"before the submit_sm_resp", reaction{early: true}, receiptSummary{Received: 2000, Early: 20}, "20 receipts before their submit_sm_resp"},
		{"wrong phone number", reaction{from: "13899999999"}, receiptSummary{Received: 2000, WrongAddresses: 20}, "20 receipts with wrong addresses"},
		{"phone number with a plus sign", reaction{from: "+8613800000001"}, receiptSummary{Received: 2000, WrongAddresses: 20}, "20 receipts with wrong addresses"},
		{"too early and with a wrong phone number", reaction{early: true, from: "13899999999"}, receiptSummary{Received: 2000, Early: 20, WrongAddresses: 20}, "20 receipts before"},
		{"undelivered", reaction{state: smpp.StateUndeliverable}, receiptSummary{Received: 2000, WrongState: 20}, "20 receipts with a wrong state"},
		{"text and TLV have different states", reaction{textState: smpp.StateExpired}, receiptSummary{Received: 2000, WrongState: 20}, "20 receipts with a wrong state"},
		{"text and TLV have different ids", reaction{wrongTextID: true}, receiptSummary{Received: 2000, Odd: 20}, "20 receipts whose text"},
		{"state is not final", reaction{state: smpp.StateEnroute}, receiptSummary{Received: 1980, Missing: 20, Interim: 20}, "20 receipts missing"},
		{"no TLVs", reaction{textOnly: true}, receiptSummary{Received: 2000}, ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			c := &fakeSMSC{password: "secret", decide: everyHundredth(tt.fault)}
			o := optionsFor(c.serve(t))
			o.strict = true
			if tt.want.Missing > 0 {
				// Some receipts will never arrive, so shorten the wait.
				o.receipts = 5 * time.Second
			}
			s := mustLoad(t, t.Context(), o)
			if got := countersOf(s.Receipts); got != countersOf(&tt.want) {
				t.Errorf("receipt counters = %+v, want %+v", got, countersOf(&tt.want))
			}
			err := s.failed()
			if tt.says == "" && err != nil || tt.says != "" && (err == nil || !strings.Contains(err.Error(), tt.says)) {
				t.Errorf("failed() = %v, want %q", err, tt.says)
			}
			if s.strict = false; tt.want.Missing == 0 && s.failed() != nil {
				t.Errorf("failed() without --strict = %v, want nil", s.failed())
			}
		})
	}
}

// countersOf returns the counters of r without the timings.
func countersOf(r *receiptSummary) [12]uint64 {
	return [...]uint64{
		r.Received, r.Missing, r.Duplicate, r.Redelivered, r.Unknown, r.OfUnanswered, r.Early,
		r.Odd, r.WrongAddresses, r.WrongState, r.Interim, r.Incoming,
	}
}

func TestExpectedStatesAreRight(t *testing.T) {
	c := &fakeSMSC{password: "secret", decide: func(n int) reaction {
		return reaction{state: []smpp.MessageState{smpp.StateDelivered, smpp.StateUndeliverable, smpp.StateExpired}[n%3]}
	}}
	o := optionsFor(c.serve(t))
	o.schedule.messages = 300
	if err := o.expect.Set("DELIVRD,undeliv"); err != nil {
		t.Fatal(err)
	}
	s := mustLoad(t, t.Context(), o)
	if s.Receipts.WrongState != 100 || s.Receipts.Received != 300 {
		t.Errorf("%d of %d receipts have a wrong state, want 100 of 300", s.Receipts.WrongState, s.Receipts.Received)
	}
	if got := o.expect.String(); got != "DELIVRD,UNDELIV" {
		t.Errorf("the states are %q, want DELIVRD,UNDELIV", got)
	}
}

func TestAnyStateMeansAnyFinalOne(t *testing.T) {
	var s states
	if err := s.Set("any"); err != nil {
		t.Fatal(err)
	}
	for st := smpp.MessageState(0); st < 20; st++ {
		final := st >= smpp.StateDelivered && st <= smpp.StateRejected && st != smpp.StateAccepted
		if s.has(st) != final {
			t.Errorf("after Set(\"any\"): has(%d) = %v, want %v", st, s.has(st), final)
		}
	}
}

// A receipt may arrive before its submit_sm_resp if the two PDUs use different connections. On
// a single connection, an early receipt is an error. This holds even when one Read returns both
// PDUs.
func TestEarlyReceiptIsAllowedOnAnotherConnection(t *testing.T) {
	all := mustTexts(t, messageOptions{text: "x", destPrefix: "138", registered: true})
	id := func(n uint64) messageID { return messageID{numeric: true, number: n} }
	l := newLedger(newChecks(all, 0), nil)
	got := func(n, conn uint32, after int) receipt {
		return receipt{id: id(uint64(n)), state: smpp.StateDelivered, validAddrs: true, phone: uint64(n), conn: conn, after: after}
	}
	l.record(&batch{conn: 2, receipts: []receipt{got(1, 2, 0)}})
	l.record(&batch{conn: 1, answers: []answer{
		{id: id(1), key: newSubmitKey(1, 0)}, {id: id(2), key: newSubmitKey(2, 0)}, {id: id(3), key: newSubmitKey(3, 0)},
	}, receipts: []receipt{got(2, 1, 2), got(3, 1, 2)}})
	c := l.checks
	if c.overtook != 1 || c.early != 1 || c.wrongAddresses != 0 || len(c.held) != 0 || l.matches.both != 3 {
		t.Errorf("early on another connection = %d, early on the same connection = %d, wrong addresses = %d, unmatched = %d, matched = %d; want 1, 1, 0, 0 and 3",
			c.overtook, c.early, c.wrongAddresses, len(c.held), l.matches.both)
	}
}

// One submit_sm gets no response. Then three receipts arrive with the same phone number and
// unknown message_ids. Only one of these receipts can belong to the unanswered submit_sm.
func TestEachLostAnswerExplainsOneReceipt(t *testing.T) {
	c := newChecks(mustTexts(t, messageOptions{text: "x", destPrefix: "138"}), 0)
	l := newLedger(c, nil)
	l.abandon([]submitKey{newSubmitKey(7, 0)})
	for n := range uint64(3) {
		r := receipt{id: messageID{numeric: true, number: n}, state: smpp.StateDelivered, validAddrs: true, phone: 7}
		l.record(&batch{receipts: []receipt{r}})
	}
	r := l.receiptSummaryLocked(true)
	if r.OfUnanswered != 1 || r.Unknown != 2 || l.unknown != 1 {
		t.Errorf("got %d receipts for unanswered submits, %d receipts with unknown ids and %d unanswered submits; want 1, 2 and 1", r.OfUnanswered, r.Unknown, l.unknown)
	}
}

func TestSeriesAddsUp(t *testing.T) {
	c := &fakeSMSC{password: "secret", decide: everyHundredth(reaction{status: smpp.StatusThrottled})}
	o := optionsFor(c.serve(t))
	o.series = true
	o.schedule = schedule{plan: mustPlan(t, "500/s:1s,2000/s:200ms")}
	s := mustLoad(t, t.Context(), o)
	var sum seriesRow
	for i, row := range s.Series {
		if row.Second != i {
			t.Errorf("Series[%d].Second = %d, want the row's index", i, row.Second)
		}
		sum.Submitted += row.Submitted
		sum.Accepted += row.Accepted
		sum.Refused += row.Refused
		sum.Receipts += row.Receipts
	}
	if sum != (seriesRow{Submitted: 900, Accepted: 891, Refused: 9, Receipts: 891}) {
		t.Errorf("the rows add up to %+v; want 900 submitted, 891 accepted, 9 refused, 891 receipts", sum)
	}
	if len(s.Series) < 2 {
		t.Errorf("got %d rows after a run of 1.2 s, want at least 2", len(s.Series))
	}
}

func TestSeriesHasEachSecondsOwn(t *testing.T) {
	const ms = time.Millisecond
	l := newLedger(nil, newSeries())
	enter := func(now time.Duration, statuses ...smpp.Status) {
		b := batch{now: now}
		for i, st := range statuses {
			n := l.latency.count + uint64(i)
			b.answers = append(b.answers, answer{status: st, id: messageID{numeric: true, number: n}, at: now - 300*ms, late: 100 * ms})
		}
		l.record(&b)
	}
	enter(500*ms, smpp.StatusOK, smpp.StatusThrottled)
	// The next response arrives in second 1. Its submit_sm was written at 900 ms, so the submit
	// belongs to second 0.
	enter(1100*ms, smpp.StatusOK)
	l.record(&batch{now: 3200 * ms, receipts: []receipt{{state: smpp.StateDelivered, id: messageID{numeric: true}}}})
	want := []seriesRow{
		{Second: 0, Submitted: 3, Accepted: 1, Refused: 1, RespP50: 300, RespP99: 300, RespMax: 300},
		{Second: 1, Accepted: 1, RespP50: 300, RespP99: 300, RespMax: 300},
		{Second: 2},
		{Second: 3, Receipts: 1, DoneP50: 3000, DoneP99: 3000},
	}
	got := l.series.result()
	if len(got) != len(want) {
		t.Fatalf("number of rows = %d, want %d: %+v", len(got), len(want), got)
	}
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("row = %+v\nwant %+v", got[i], want[i])
		}
	}
}
