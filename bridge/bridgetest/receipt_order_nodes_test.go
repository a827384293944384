package bridgetest

import (
	"context"
	"encoding/binary"
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/smpp"
)

// The helper "unread" submits n texts, but does not read the responses. The node therefore
// cannot finish writing the responses. The helper returns when all n receipts are in the
// delivery queue (outbox).
func (l *ledger) unread(m *member, account string, n int) *esme {
	l.f.t.Helper()
	l.reports(func() time.Duration { return 0 })
	e := m.bind(account, smpp.Transmitter)
	for i := range n {
		e.submit(fmt.Sprintf("hello %d", i))
	}
	pass(time.Second)
	if got := m.waiting(); got != n {
		l.f.t.Fatalf("receipts in the outbox = %d, want %d", got, n)
	}
	return e
}

// TestReceiptWaitsForTheResponseOfAnotherNode submits on node 2 and receives receipts on node
// 3. A receipt must wait until node 2 has written the submit_sm_resp, and must then follow
// promptly.
func TestReceiptWaitsForTheResponseOfAnotherNode(t *testing.T) {
	inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
		const n = 20
		l.terminal(f.at(3), "any", takesAll)
		e := l.unread(f.at(2), "any", n)
		pass(2 * time.Second)
		if got := l.at(f.at(3)); got != 0 {
			t.Errorf("%d receipts were delivered before their submit_sm_resp was written", got)
		}
		for range n {
			e.number()
		}
		pass(2 * mailboxLooks)
		l.once(n)
	})
}

// TestReceiptWaitsForALateResponseOfAnotherNode uses an account with "ack: submitted". Each
// submit_sm_resp then waits for the SMS API, so responses can be written out of order. A
// receipt must still wait for its own response.
func TestReceiptWaitsForALateResponseOfAnotherNode(t *testing.T) {
	inLedger(t, 2, func(t *testing.T, f *fleet, l *ledger) {
		const n = 12
		l.terminal(f.at(2), "acked", takesAll)
		e := l.unread(f.at(1), "acked", n)
		pass(time.Second)
		if got := l.at(f.at(2)); got != 0 {
			t.Errorf("%d receipts were delivered before their submit_sm_resp was written", got)
		}
		for range n {
			number := e.number()
			pass(2 * mailboxLooks)
			if times, _ := l.heard(number); times != 1 {
				t.Errorf("the receipt for %s was delivered %d times after the submit_sm_resp, want 1", number, times)
			}
		}
		l.once(n)
	})
}

// A receipt normally waits until the submit_sm_resp is written. In
// TestReceiptOfASessionThatIsGone, that never happens. If the submitting session has closed or
// its node has restarted, the receipt is delivered at once. If that node is unreachable, it
// might still write the response. The receipt then waits until the deadline for the response
// has passed.
func TestReceiptOfASessionThatIsGone(t *testing.T) {
	tests := []struct {
		name string
		goes func(f *fleet, e *esme)
		here int // number of receipts that are delivered at once
	}{
		{"ESME disconnected", func(_ *fleet, e *esme) { e.Close() }, 10},
		{"node died", func(f *fleet, _ *esme) { f.at(2).crash() }, 0},
		{"the leader removed the node's binds", func(f *fleet, _ *esme) { f.at(2).crash(); pass(reapAfter); f.reap(f.at(2)) }, 0},
		{"node restarted", func(f *fleet, _ *esme) { f.at(2).crash(); f.at(2).start() }, 10},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
				l.terminal(f.at(3), "any", takesAll)
				e := l.unread(f.at(2), "any", 10)
				tt.goes(f, e)
				pass(time.Second)
				if got := l.at(f.at(3)); got != tt.here {
					t.Errorf("%d receipts delivered, want %d", got, tt.here)
				}
				pass(state.AcceptTimeout + state.AnswerMargin)
				l.once(10)
			})
		})
	}
}

// In TestNodeThatCannotBeAsked, node 2 accepts messages and node 3 delivers the receipts. The
// connection between these nodes is cut, so node 3 cannot ask whether the submit_sm_resp PDUs
// were written. Node 3 must hold the receipts until the connection is restored or the deadline
// for the responses has passed.
func TestNodeThatCannotBeAsked(t *testing.T) {
	for name, heals := range map[string]bool{"heals": true, "does not heal": false} {
		t.Run(name, func(t *testing.T) {
			inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
				cut := func(from, to *member, _ string) (time.Duration, error) {
					if from != f.at(1) && to != f.at(1) {
						return 0, errCut
					}
					return 0, nil
				}
				f.links(cut)
				l.terminal(f.at(3), "any", takesAll)
				e := l.unread(f.at(2), "any", 5)
				for range 5 {
					e.number()
				}
				e.answering()
				pass((state.AcceptTimeout + state.AnswerMargin) / 2)
				if got := l.at(f.at(3)); got != 0 {
					t.Errorf("node 3 delivered %d receipts while it could not reach node 2, want 0", got)
				}
				if heals {
					f.links(nil)
				} else {
					pass((state.AcceptTimeout + state.AnswerMargin) / 2)
				}
				pass(5 * time.Second)
				l.once(5)
			})
		})
	}
}

// One node can accept a message, and another can deliver the receipt. The second node must
// first ask whether the submit_sm_resp was written. TestNodesAreAskedInGroups checks that these
// questions are batched into a few requests.
func TestNodesAreAskedInGroups(t *testing.T) {
	inLedger(t, 2, func(t *testing.T, f *fleet, l *ledger) {
		questions := 0
		f.links(func(_, _ *member, subject string) (time.Duration, error) {
			if subject == askWritten {
				questions++
			}
			return time.Millisecond, nil
		})
		const sessions, each = 3, 15
		l.reports(func() time.Duration { return 300 * time.Millisecond })
		for range sessions {
			e := f.at(1).bind("any", smpp.Transmitter)
			for range each {
				e.accepted("hello")
			}
			e.answering()
		}
		pass(2 * time.Second)
		l.terminal(f.at(2), "any", takesAll)
		pass(2 * time.Second)
		l.once(sessions * each)
		if questions == 0 || questions > 3 {
			t.Errorf("%d requests for %d receipts, want 1 to 3", questions, sessions*each)
		}
	})
}

// TestMalformedPeerRequestDoesNotPanic checks that a malformed request from another node causes
// an error, not a panic.
func TestMalformedPeerRequestDoesNotPanic(t *testing.T) {
	inFleet(t, 2, func(t *testing.T, f *fleet) {
		ask := f.at(2).state.Cluster.Ask
		for _, tt := range []struct {
			subject string
			request []byte
			wants   string
			bad     bool
		}{
			{askInFlight, nil, "", true},
			{askInFlight, make([]byte, 7), "", true},
			{askInFlight, make([]byte, 8), "\x01", false},
			{askInFlight, append(make([]byte, 8), "nobody"...), "\x01", false},
			{askInFlight, binary.BigEndian.AppendUint64(nil, 1<<40), "\x00", false},
			{askWritten, nil, "", false},
			{askWritten, make([]byte, questionOctets+1), "", true},
			{askWritten, make([]byte, questionOctets*4097), "", true},
			{askWritten, make([]byte, questionOctets), "\x01\xff\xff\xff\xff\xff\xff\xff\xff", false},
		} {
			answer, err := ask(context.Background(), "n1", tt.subject, tt.request)
			if err != nil != tt.bad || string(answer) != tt.wants {
				t.Errorf("%s request of %d bytes: unexpected response %q, %v", tt.subject, len(tt.request), answer, err)
			}
		}
	})
}
