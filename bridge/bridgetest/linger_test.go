package bridgetest

import (
	"testing"
	"time"

	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

func TestSmallGroupWaitsForTheGroupInFlight(t *testing.T) {
	for name, endWait := range map[string]func(e *esme, resume func()){
		"until the previous commit has ended": func(_ *esme, resume func()) { resume() },
		"for at most 5 ms":                    func(*esme, func()) { pass(5 * time.Millisecond) },
		"until 64 messages are waiting": func(e *esme, _ func()) {
			for range 63 {
				e.submit("more")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				e := r.bind("any", smpp.Transmitter)
				e.accepted("answered")
				resume := r.delayNextGroup(applied, 0)
				for i, text := range []string{"in flight", "waiting"} {
					e.submit(text, to(i))
					pass(0)
				}
				if got := statetest.Proposed[*store.Accept](r.node); got != 2 {
					t.Fatalf("got %d Accept commands during the wait, want 2", got)
				}
				endWait(e, resume)
				pass(0)
				if got := statetest.Proposed[*store.Accept](r.node); got != 3 {
					t.Errorf("got %d Accept commands after the wait, want 3", got)
				}
			})
		})
	}
}
