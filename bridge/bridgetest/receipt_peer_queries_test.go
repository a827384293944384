package bridgetest

import (
	"context"
	"encoding/binary"
	"math"
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

// A receipt must not overtake its submit_sm_resp. So the node with the receipt asks the node
// with the SMPP session whether the response was written. This test asks about a session that
// existed before a restart. A new session has the same id, and the two sessions must not be
// confused.
func TestSessionIDFromBeforeARestartIsNotConfused(t *testing.T) {
	inLedger(t, 2, func(t *testing.T, f *fleet, l *ledger) {
		l.unread(f.at(2), "any", 3)
		b := f.at(2)
		own := b.state.Store.NodeBinds("n2")[0].Session
		ask := func(incarnation, session uint64) (byte, uint64) {
			t.Helper()
			request := binary.BigEndian.AppendUint64(nil, incarnation)
			request = binary.BigEndian.AppendUint64(request, session)
			answer, err := f.at(1).state.Cluster.Ask(context.Background(), "n2", askWritten, binary.BigEndian.AppendUint64(request, 3))
			if err != nil || len(answer) != answerOctets {
				t.Fatalf("response length = %d (%v), want answerOctets", len(answer), err)
			}
			return answer[0], binary.BigEndian.Uint64(answer[1:])
		}
		now := b.state.Incarnation.Load()
		if said, upTo := ask(now, own); said != 0 || upTo >= 3 {
			t.Errorf("response that the ESME has not read: written = %d, written up to = %d; want 0 and less than 3", said, upTo)
		}
		if said, upTo := ask(now-1, own); said != 1 || upTo != math.MaxUint64 {
			t.Errorf("session from before a restart: written = %d, written up to = %d; want 1 and MaxUint64", said, upTo)
		}
		if said, upTo := ask(now, own+1); said != 1 || upTo != math.MaxUint64 {
			t.Errorf("unknown session: written = %d, written up to = %d; want 1 and MaxUint64", said, upTo)
		}
	})
}

// Node n2 asks n1 whether a submit_sm_resp was written, and gets a malformed answer. Node n2
// must delay the receipts and ask again.
func TestMalformedPeerAnswerDelaysReceipts(t *testing.T) {
	for name, answer := range map[string][]byte{
		"empty": nil, "cut short": make([]byte, answerOctets-1), "too long": append([]byte{1}, make([]byte, 4*answerOctets)...),
	} {
		t.Run(name, func(t *testing.T) {
			inLedger(t, 2, func(t *testing.T, f *fleet, l *ledger) {
				const n = 3
				l.terminal(f.at(2), "any", takesAll)
				f.mu.Lock()
				handlers := f.at(1).handlers
				honest := handlers[askWritten]
				handlers[askWritten] = func(context.Context, string, []byte) ([]byte, error) { return answer, nil }
				f.mu.Unlock()
				e := l.unread(f.at(1), "any", n)
				if got := l.at(f.at(2)); got != 0 {
					t.Errorf("%d receipts were delivered before their submit_sm_resp was written", got)
				}
				for range n {
					e.number()
				}
				f.mu.Lock()
				handlers[askWritten] = honest
				f.mu.Unlock()
				pass(time.Second)
				l.once(n)
			})
		})
	}
}

// An ESME submits on n1 and receives its receipts on n2. Node n2 must deliver each receipt as
// soon as n1 has written the submit_sm_resp. Waiting for the next periodic check would be too
// slow.
func TestReceiptPromptlyFollowsAResponseOnAnotherNode(t *testing.T) {
	inLedger(t, 2, func(t *testing.T, f *fleet, l *ledger) {
		const n = 10
		l.terminal(f.at(2), "any", takesAll)
		e := l.unread(f.at(1), "any", n)
		for i := range n {
			pass(time.Duration(i) * mailboxLooks / n)
			number := e.number()
			pass(mailboxLooks / 4)
			if times, _ := l.heard(number); times != 1 {
				t.Errorf("the receipt for %s was delivered %d times, want 1", number, times)
			}
		}
	})
}

// A new bind makes n3 responsible for some receipts that belonged to n2. The two nodes cannot
// reach each other, so n3 cannot ask which receipts n2 is still delivering. Node n3 must wait
// until any deliver_sm from n2 has timed out, but no longer.
func TestNodeThatCannotHandOver(t *testing.T) {
	inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
		const n = 12
		l.terminal(f.at(2), "one", takesNothing) // one receipt is in flight, and the others wait
		l.submitted(f.at(1), "one", n)
		pass(time.Second)
		f.links(func(from, to *member, _ string) (time.Duration, error) {
			if from != f.at(1) && to != f.at(1) {
				return 100 * time.Millisecond, errCut
			}
			return 0, nil
		})
		l.terminal(f.at(3), "one", takesAll)
		owned := 0
		for i := range n {
			if deliveredBy(f.book.Binds("one"), store.Number(i+1)) == "n3" {
				owned++
			}
		}
		pass(smpp.DefaultResponseTimeout)
		if got := l.at(f.at(3)); got != 0 || owned < 2 {
			t.Errorf("n3 delivered %d of its %d receipts before the timeout, want 0", got, owned)
		}
		pass(4 * time.Second)
		if got := l.at(f.at(3)); got < owned-1 || got > owned {
			t.Errorf("n3 delivered %d receipts, want %d or one fewer", got, owned)
		}
	})
}
