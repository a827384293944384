package bridgetest

import (
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

// In TestReceiptsGoOverAllNodes, an account has receivers on two nodes. Both nodes must deliver
// some of the account's receipts, and each receipt must arrive once.
func TestReceiptsGoOverAllNodes(t *testing.T) {
	inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
		for _, n := range []int{2, 3, 3} {
			l.terminal(f.at(n), "any", takesAll)
		}
		const n = 60
		l.submitted(f.at(1), "any", n)
		pass(time.Second)
		l.once(n)
		for i := 2; i <= 3; i++ {
			if got := l.at(f.at(i)); got < n/4 {
				t.Errorf("%s delivered %d of %d receipts, want about half", f.at(i).id, got, n)
			}
		}
	})
}

// untilWholeWindow is the time after which a new bind that has not responded gets its whole deliver_window.
const untilWholeWindow = 1500 * time.Millisecond

// answersAfter returns a callback for a test ESME. The ESME then acknowledges each receipt
// after the given delay.
func answersAfter(after time.Duration) func(string) (time.Duration, smpp.Status, bool) {
	return func(string) (time.Duration, smpp.Status, bool) { return after, smpp.StatusOK, true }
}

// Each receipt has one owner, the node that must deliver it. Here n1 owns all receipts at
// first. When a receiver binds to n2, some receipts move to n2. Node n2 must not deliver such a
// receipt while n1 still waits for the deliver_sm_resp.
func TestNewBindMovesNothingInFlight(t *testing.T) {
	inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
		const n = 40
		answers := func(id string) (time.Duration, smpp.Status, bool) {
			if id < store.Number(n/2).String() {
				return 5 * time.Second, smpp.StatusOK, true
			}
			return takesNothing(id)
		}
		l.terminal(f.at(1), "any", answers)
		l.submitted(f.at(3), "any", n)
		pass(untilWholeWindow)
		if got := l.at(f.at(1)); got != n {
			t.Fatalf("receipts delivered by n1 = %d, want %d", got, n)
		}
		l.terminal(f.at(2), "any", takesAll)
		pass(3 * time.Second)
		if got := l.at(f.at(2)); got != 0 {
			t.Errorf("n2 delivered %d receipts that were still in flight on n1", got)
		}
		pass(20 * time.Second)
		mine := 0
		for i := store.Number(n / 2); i <= n; i++ {
			times, accepted := l.heard(i)
			if mine2 := deliveredBy(f.book.Binds("any"), i) == "n2"; mine2 && (times != 2 || accepted != 1) {
				t.Errorf("receipt %d: deliveries = %d, acknowledgements = %d; want 2 and 1", i, times, accepted)
			} else if mine2 {
				mine++
			}
		}
		for i := store.Number(1); i < n/2; i++ {
			if times, accepted := l.heard(i); times != 1 || accepted != 1 {
				t.Errorf("receipt %d: deliveries = %d, acknowledgements = %d; want 1 and 1", i, times, accepted)
			}
		}
		if mine == 0 {
			t.Errorf("test setup failed: no receipt moved to n2")
		}
	})
}

// TestNewOwnerWaitsForOneThatLags binds a receiver to node n2 while node n1 lags behind the
// Raft log. So n1 does not see the new bind and keeps delivering all receipts. To avoid
// duplicates, n2 must wait until n1 has caught up.
func TestNewOwnerWaitsForOneThatLags(t *testing.T) {
	inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
		// The account "one" has a deliver_window of 1, so its receipts arrive one at a time.
		slow := l.terminal(f.at(1), "one", answersAfter(300*time.Millisecond))
		_ = slow
		l.submitted(f.at(3), "one", 20)
		f.lead(f.at(2))
		f.at(1).hold()
		l.terminal(f.at(2), "one", takesAll)
		before := l.at(f.at(1))
		pass(1500 * time.Millisecond)
		if got := l.at(f.at(2)); got != 0 {
			t.Errorf("n2 delivered %d receipts before n1 knew of the new bind", got)
		}
		if got := l.at(f.at(1)); got == before {
			t.Errorf("n1 stopped delivering receipts while it lagged")
		}
		f.at(1).release()
		pass(10 * time.Second)
		l.once(20)
		if got := l.at(f.at(2)); got == 0 {
			t.Errorf("n2 delivered no receipts after n1 caught up")
		}
	})
}

// In TestUnbindRepeatsNoAcknowledgedReceipt, an ESME acknowledges its receipts and unbinds. The
// acknowledgements are not yet committed at that point. Even so, no node may deliver these
// receipts again.
func TestUnbindRepeatsNoAcknowledgedReceipt(t *testing.T) {
	inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
		const n = 20
		answerAt := time.Now().Add(4 * time.Second)
		first := l.terminal(f.at(1), "any", func(string) (time.Duration, smpp.Status, bool) {
			return time.Until(answerAt), smpp.StatusOK, true
		})
		l.submitted(f.at(3), "any", n)
		pass(untilWholeWindow)
		l.terminal(f.at(2), "any", takesAll)
		f.decide(func(_ *member, c store.Command) fate {
			if _, ok := c.(*store.Delivered); ok {
				time.Sleep(time.Second) // a slow commit, in fake time
			}
			return applied
		})
		pass(time.Until(answerAt) + 10*time.Millisecond)
		first.unbind()
		pass(100 * time.Millisecond)
		l.terminal(f.at(1), "any", takesAll)
		pass(20 * time.Second)
		for i := range n {
			if times, _ := l.heard(store.Number(i + 1)); times != 1 {
				t.Errorf("receipt %d delivered %d times, want once", i+1, times)
			}
		}
		l.once(n)
	})
}

// In TestReceiptsMoveWhenABindGoes, either the receiver on n2 unbinds or n2 crashes. Node n3
// must take over n2's receipts as soon as that bind is removed from the store.
func TestReceiptsMoveWhenABindGoes(t *testing.T) {
	for name, crash := range map[string]bool{"unbind": false, "crash": true} {
		t.Run(name, func(t *testing.T) {
			inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
				const n = 30
				goes := l.terminal(f.at(2), "any", takesNothing)
				l.terminal(f.at(3), "any", takesAll)
				l.submitted(f.at(1), "any", n)
				left := n - l.at(f.at(3))
				if left == 0 || left == n {
					t.Fatalf("n2 owns %d of %d receipts, want some but not all", left, n)
				}
				if crash {
					f.at(2).crash()
					pass(reapAfter)
					f.reap(f.at(2))
				} else {
					goes.unbind()
				}
				pass(2 * mailboxLooks)
				l.once(n)
				if crash {
					f.at(2).start()
					l.terminal(f.at(2), "any", takesAll)
					l.submitted(f.at(1), "any", n)
					pass(time.Second)
					l.once(2 * n)
				}
			})
		})
	}
}

// TestNoDeliveryWithoutLeaderContact checks that a node stops delivering receipts when it loses
// contact with the leader. After reconnecting, the node must not repeat acknowledged receipts.
func TestNoDeliveryWithoutLeaderContact(t *testing.T) {
	inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
		const n = 20
		// The account "one" has a deliver_window of 1, so its receipts arrive one at a time.
		l.terminal(f.at(3), "one", answersAfter(200*time.Millisecond))
		l.submitted(f.at(1), "one", n)
		f.at(3).cut(refused)
		pass(reapAfter / 3)
		before := l.at(f.at(3))
		pass(2 * time.Second)
		if got := l.at(f.at(3)); got != before || before == 0 || before > n/2 {
			t.Errorf("delivered receipts = %d, want %d (the count when contact was lost)", got, before)
		}
		f.at(3).heal()
		pass(10 * time.Second)
		l.once(n)
	})
}

// TestNodeThatComesBackCatchesUp disconnects n3, and n2 takes over n3's receipts. After
// reconnecting, n3 must deliver nothing until it has caught up with the Raft log.
func TestNodeThatComesBackCatchesUp(t *testing.T) {
	inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
		const n = 40
		l.terminal(f.at(3), "one", answersAfter(200*time.Millisecond))
		l.submitted(f.at(1), "one", n)
		f.at(3).cut(lost)
		pass(reapAfter)
		cutAt := l.at(f.at(3))
		f.reap(f.at(3))
		l.terminal(f.at(2), "one", takesAll)
		pass(5 * time.Second)
		f.mu.Lock()
		// Reconnect n3. It applies no Raft log entries until the test calls release().
		f.at(3).cutOff = false
		f.tellLocked()
		f.mu.Unlock()
		pass(5 * time.Second)
		if got := l.at(f.at(3)); got != cutAt {
			t.Errorf("n3 delivered %d receipts before it caught up", got-cutAt)
		}
		f.at(3).release()
		pass(5 * time.Second)
		l.submitted(f.at(1), "one", n)
		pass(20 * time.Second)
		extra := 0
		for i := range 2 * n {
			times, accepted := l.heard(store.Number(i + 1))
			if accepted < 1 {
				t.Errorf("receipt %d: acknowledgements = %d after %d deliveries, want at least 1", i+1, accepted, times)
			}
			extra += accepted - 1
		}
		if extra > reapAfterAnswers {
			t.Errorf("%d receipts were acknowledged twice, want at most reapAfterAnswers", extra)
		}
		if got := l.at(f.at(3)); got == cutAt {
			t.Errorf("n3 did not resume delivery")
		}
	})
}

// A node needs some time to notice that it has lost contact with the leader. reapAfterAnswers
// is the maximum number of receipts that the node delivers in that time. The value assumes 200
// ms per acknowledgement.
const reapAfterAnswers = 7

// In TestUnreachableNodeIsWaitedFor, n2 and n3 can reach the leader but not each other. Node n3
// takes over some receipts, but cannot ask whether n2 has already sent them. So n3 must delay
// these receipts for as long as they could be in flight. Newer receipts must not be delayed.
func TestUnreachableNodeIsWaitedFor(t *testing.T) {
	inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
		const n = 20
		l.terminal(f.at(2), "any", answersAfter(8*time.Second))
		l.submitted(f.at(1), "any", n)
		f.links(func(from, to *member, subject string) (time.Duration, error) {
			if from != f.at(1) && to != f.at(1) {
				return 100 * time.Millisecond, errCut
			}
			return 0, nil
		})
		l.terminal(f.at(3), "any", takesAll)
		pass(time.Second)
		l.submitted(f.at(1), "any", n)
		if got := l.at(f.at(3)); got == 0 {
			t.Errorf("n3 has delivered no receipts, want it to deliver newer receipts at once")
		}
		pass(30 * time.Second)
		l.once(2 * n)
	})
}
