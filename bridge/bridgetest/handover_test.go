package bridgetest

import (
	"testing"
	"time"
)

// In TestNewOwnerThatLags, node n1 delivers an account's receipts and removes them from the
// replicated store. Node n2 then becomes responsible for that account's receipts. The store on
// n2 lags and still contains the delivered receipts. Node n2 must not deliver them again.
func TestNewOwnerThatLags(t *testing.T) {
	inLedger(t, 3, func(t *testing.T, f *fleet, l *ledger) {
		const n = 20
		l.terminal(f.at(1), "any", answersAfter(2*time.Second))
		l.submitted(f.at(3), "any", n)
		pass(untilWholeWindow)
		l.terminal(f.at(2), "any", takesAll)
		pass(100 * time.Millisecond)
		f.at(2).hold()
		pass(8 * time.Second)
		if got := f.at(1).waiting(); got != 0 {
			t.Fatalf("receipts in the outbox = %d, want 0", got)
		}
		if got := l.at(f.at(2)); got != 0 {
			t.Errorf("n2 repeated %d receipts that n1 had already delivered", got)
		}
		f.at(2).release()
		pass(2 * time.Second)
		l.once(n)
	})
}
