package store

import "testing"

// For some ESME accounts, the node delays the submit_sm_resp until the SMS API has answered.
// The delay ends at Message.AnswerBy at the latest.
//
// If an unsent message fails before that deadline, the submit_sm_resp carries the error. The
// store then sets Status.Refused and creates no receipt.
func TestRefused(t *testing.T) {
	finish := func(k OutcomeKind, e Ending) func(h *harness, n Number) {
		return func(h *harness, n Number) {
			h.finish(Outcome{Attempt: h.status(n).Attempt, Kind: k, Ending: e, Err: "010", DueAt: h.now})
		}
	}
	closed := func(e Ending) func(h *harness, n Number) {
		return func(h *harness, n Number) {
			h.apply(&Close{Items: []CloseItem{{Number: n, Revision: h.status(n).Revision, Ending: e, Err: "010"}}})
		}
	}
	begin := func(h *harness, n Number) { h.begin(n) }
	lead := func(h *harness, _ Number) { h.apply(&Lead{DueAt: h.now}) }
	report := func(h *harness, n Number) {
		h.report(DeliveryReport{Number: n, Attempt: h.status(n).Attempt, Ending: EndUndeliverable, Err: "010"})
	}
	late := func(h *harness, _ Number) { h.now = t0 + 5000 }
	tests := []struct {
		name    string
		steps   []func(h *harness, n Number)
		refused bool
	}{
		{"rejected", []func(*harness, Number){begin, finish(OutcomeRejected, EndRejected)}, true},
		{"rejected as undeliverable", []func(*harness, Number){begin, finish(OutcomeRejected, EndUndeliverable)}, true},
		{"retried, then rejected", []func(*harness, Number){begin, finish(OutcomeRetry, 0), begin, finish(OutcomeRejected, EndRejected)}, true},
		{"uncertain, then rejected late", []func(*harness, Number){begin, lead, finish(OutcomeRejected, EndRejected)}, true},
		{"closed before an attempt", []func(*harness, Number){closed(EndRejected)}, true},
		{"cancelled", []func(*harness, Number){closed(EndDeleted)}, true},
		{"expired between attempts", []func(*harness, Number){begin, finish(OutcomeRetry, 0), closed(EndExpired)}, true},
		{"rejected at AnswerBy", []func(*harness, Number){begin, late, finish(OutcomeRejected, EndRejected)}, false},
		{"closed at AnswerBy", []func(*harness, Number){late, closed(EndRejected)}, false},
		{"reported", []func(*harness, Number){begin, report}, false},
		{"sent, then reported", []func(*harness, Number){begin, finish(OutcomeAccepted, 0), report}, false},
		{"sent, then closed as unknown", []func(*harness, Number){begin, finish(OutcomeAccepted, 0), closed(EndUnknown)}, false},
		{"uncertain, then closed as unknown", []func(*harness, Number){begin, lead, closed(EndUnknown)}, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h := newHarness(t)
			m := message("shop")
			m.AnswerBy = t0 + 5000
			n := h.accept(m)[0]
			h.now = t0 + 4999
			for _, step := range tt.steps {
				step(h, n)
			}
			h.restart()
			st, receipts := h.want(n, StateFinal, 0), 1
			if tt.refused {
				receipts = 0
			}
			if st.Refused != tt.refused || len(h.outbox("shop")) != receipts || (st.Receipt != 0) != (receipts == 1) || st.Err != "010" && !tt.refused {
				t.Errorf("status = %+v, receipts = %d; want Refused = %t, and a receipt only if Refused is false", st, len(h.outbox("shop")), tt.refused)
			}
		})
	}
}

// The parts of a long message never get Status.Refused, because their submit_sm_resp is not
// delayed. A later failure must be reported in a receipt.
func TestPartsAreNeverRefused(t *testing.T) {
	h := newHarness(t)
	one, two := part(1, 2, 1, "a"), part(1, 2, 2, "b")
	one.AnswerBy, two.AnswerBy = t0+5000, t0+5000
	n := h.accept(one, two)
	h.reject(h.status(n[0]).Whole)
	other := part(2, 2, 1, "c")
	other.AnswerBy = t0 + 5000
	n = append(n, h.accept(other)...)
	h.reject(n[2])
	for _, n := range n {
		if st := h.want(n, StateFinal, 0); st.Refused || st.Receipt == 0 {
			t.Errorf("status of part %s = %+v, want a receipt and Refused unset", n, st)
		}
	}
}

// If the submit_sm_resp carried an error (Status.Refused), the ESME can submit the message
// again. The store must not treat that submit as a duplicate.
func TestRefusedMessageMayComeAgain(t *testing.T) {
	h := newHarness(t)
	m := withDigest("shop", 1)
	m.AnswerBy = t0 + 5000
	n := h.accept(m)[0]
	h.apply(&Close{Items: []CloseItem{{Number: n, Revision: 1, Ending: EndUnknown}}})
	if st := h.status(n); !st.Refused {
		t.Fatalf("status = %+v, want Refused", st)
	}
	if it := h.item(m); it.Code != AcceptOK {
		t.Errorf("result of the second submit = %+v, want AcceptOK", it)
	}
}

// With OneReceipt, only the last part of a long message gets a receipt.
func TestOneReceiptForASet(t *testing.T) {
	tests := []struct {
		name   string
		wants  [3]Wants
		one    [3]bool
		ending Ending
		want   []int // indexes of the parts that get a receipt
	}{
		{"all parts request a receipt", [3]Wants{3, 3, 3}, [3]bool{true, true, true}, EndDelivered, []int{2}},
		{"only the first part requests a receipt", [3]Wants{WantsSuccess, 0, 0}, [3]bool{true, true, true}, EndDelivered, []int{2}},
		{"failure receipt requested, message delivered", [3]Wants{0, WantsFailure, 0}, [3]bool{true, true, true}, EndDelivered, nil},
		{"failure receipt requested, message failed", [3]Wants{0, WantsFailure, 0}, [3]bool{true, true, true}, EndUndeliverable, []int{2}},
		{"no part requests a receipt", [3]Wants{}, [3]bool{true, true, true}, EndUndeliverable, nil},
		{"OneReceipt changes between parts", [3]Wants{3, 3, 3}, [3]bool{true, true, false}, EndDelivered, []int{1, 2}},
		{"without OneReceipt", [3]Wants{3, 0, 3}, [3]bool{}, EndDelivered, []int{0, 2}},
	}
	for _, tt := range tests {
		for _, complete := range []bool{true, false} {
			if !complete && tt.ending == EndDelivered {
				continue // an incomplete long message is never delivered
			}
			h := newHarness(t)
			total := uint8(3)
			if !complete {
				total = 4
			}
			var numbers [3]Number
			for _, i := range []int{2, 0, 1} { // the parts arrive out of order
				m := part(1, total, uint8(i+1), "x")
				m.Wants, m.OneReceipt = tt.wants[i], tt.one[i]
				numbers[i] = h.accept(m)[0]
			}
			if complete {
				whole := h.status(numbers[0]).Whole
				h.report(DeliveryReport{Number: whole, Attempt: h.begin(whole).ID, Ending: tt.ending})
			} else {
				h.now = h.status(numbers[2]).DueAt
				h.apply(&Close{Items: []CloseItem{{Number: numbers[2], Revision: h.status(numbers[2]).Revision, Ending: EndExpired}}})
			}
			box := h.outbox("shop")
			if len(box) != len(tt.want) {
				t.Errorf("%s (all parts received: %t): receipts = %d, want %d", tt.name, complete, len(box), len(tt.want))
				continue
			}
			for i, r := range box {
				if r.Number != numbers[tt.want[i]] || h.status(r.Number).Receipt != r.Seq {
					t.Errorf("%s (all parts received: %t): receipt %d is for the wrong message %s", tt.name, complete, i, r.Number)
				}
			}
		}
	}
}
