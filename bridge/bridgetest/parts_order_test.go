package bridgetest

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

// A client submits two long messages without waiting for responses. The parts are a1, a2, b1
// and b2, and all use the same concatenation reference. The commit of a1 is slow or fails. The
// other parts must not overtake a1, or the store could join parts of different messages.
func TestPartsOfASessionAreCommittedInOrder(t *testing.T) {
	tests := []struct {
		name      string
		outcome   fate  // how the commit of the first part fails
		attempts  int64 // how often that commit fails
		newPolicy bool
		want      string
	}{
		{name: "slow", want: "a1a2 b1b2"},
		{name: "retried", outcome: refused, attempts: 3, want: "a1a2 b1b2"},
		{name: "lost", outcome: lost, attempts: 3, want: "a1a2 b1b2"},
		{name: "refused", outcome: noRoom, attempts: 1000, want: "b1b2"},
		{name: "checked against a new policy", newPolicy: true, want: "a1a2 b1b2"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				e := r.bind("any", smpp.Transmitter)
				resume := r.delayNextGroup(tt.outcome, tt.attempts)
				e.submit("a1", udh8(7, 2, 1))
				pass(10 * time.Millisecond)
				if tt.newPolicy {
					r.putPolicy(partsPolicy)
					pass(time.Second)
				}
				for _, text := range []string{"a2", "b1", "b2"} {
					e.submit(text, udh8(7, 2, text[1]-'0'))
				}
				pass(10 * time.Millisecond)
				resume()
				for range 4 {
					e.Expect(smpp.SubmitSMRespID)
				}
				if got := strings.Join(r.sentContents(), " "); got != tt.want {
					t.Errorf("sent %q, want %q", got, tt.want)
				}
			})
		})
	}
}

func TestWaitingPartDoesNotDelayOtherSessions(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e, other := r.bind("any", smpp.Transmitter), r.bind("any", smpp.Transmitter)
		r.delayNextGroup(applied, 0)
		for seq := range uint8(2) {
			e.submit("part", udh8(7, 2, 1+seq))
			pass(10 * time.Millisecond)
		}
		other.submit("short")
		if got := strings.Join(r.sentContents(), " "); got != "short" {
			t.Errorf("sent %q while a part was in flight, want the other session's message", got)
		}
	})
}

// The bridge commits each group of submits as one store.Accept command. delayNextGroup blocks
// the next such command until resume is called. The command then fails with the given outcome
// for the given number of attempts, and finally succeeds. Other commands are applied at once.
func (r *rig) delayNextGroup(outcome fate, attempts int64) (resume func()) {
	resumed, resume := r.gate()
	var token atomic.Uint64
	r.node.Decide(func(c store.Command) fate {
		a, ok := c.(*store.Accept)
		if !ok || !token.CompareAndSwap(0, a.Token.Seq) && token.Load() != a.Token.Seq {
			return applied
		}
		<-resumed
		if attempts--; attempts < 0 {
			return applied
		}
		return outcome
	})
	return resume
}
