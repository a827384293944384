package dispatch

import (
	"testing"
	"time"
)

// A probe is a real message that tests whether a failed route works again. After a restore from
// an old backup, a waiting message may have been sent already. The dispatcher must not use such
// a message as a probe before checking with the provider.
func TestProbeSkipsUncheckedMessages(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.accept("main", "知hello", probeReads+1)
		pass(time.Second)
		fresh := r.acceptTo("main", "知hello", 999)
		c := r.trip("a1")
		c.tryHalfOpen(c.until)
		plan := r.newPlan(64)
		r.planner.prepare(plan)
		r.planner.unchecked = r.status(fresh).AcceptedAt
		if err := r.planner.planProbes(plan); err != nil || len(plan.calls) != 1 {
			t.Fatalf("calls = %d, err = %v; want one probe and no error", len(plan.calls), err)
		}
		if got := plan.calls[0].members[0].Number; got != fresh {
			t.Errorf("the probe is message %d, want %d", got, fresh)
		}
	})
}

func TestSkippedMessagesAreSentAfterTheCheck(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.updateRules()
		r.acceptTo("mixed", "批hello", 1)
		pass(time.Second)
		r.planner.unchecked = r.node.Now().UnixMilli()
		r.queueOnFullRoute() // The planner's position in the backlog passes the first message.
		r.updateRules()      // No message is unchecked any longer.
		if got := callsOf(r.planRound(64)); got != "SMS_3:1" {
			t.Errorf("calls = %q, want SMS_3:1", got)
		}
	})
}
