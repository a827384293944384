package dispatch

import (
	"testing"
	"time"
)

// A probe is a real message that is sent to test whether a failed route works again. If the
// state file was restored from an old copy, its waiting messages may have been sent already.
// Such a message must not become a probe until the provider has been asked about it.
func TestProbeSkipsUncheckedMessages(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.accept("main", "知hello", probeReads+1)
		pass(time.Second)
		fresh := r.acceptTo("main", "知hello", 999)
		c := r.trip("a1")
		c.tryHalfOpen(c.until)
		dr := r.newPlan(64)
		r.planner.prepare(dr)
		r.planner.unchecked = r.status(fresh).AcceptedAt
		if err := r.planner.planProbes(dr); err != nil || len(dr.calls) != 1 {
			t.Fatalf("calls = %d, err = %v; want one probe and no error", len(dr.calls), err)
		}
		if got := dr.calls[0].members[0].Number; got != fresh {
			t.Errorf("the probe is message %d, want %d", got, fresh)
		}
	})
}
