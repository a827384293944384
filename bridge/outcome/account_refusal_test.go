package outcome

import (
	"testing"
	"time"
)

func TestOnlyARecentRefusalConfirmsABatch(t *testing.T) {
	why := AccountRefusal{Route: "api", Code: "isv.AMOUNT_NOT_ENOUGH"}
	inRig(t, "in two periods of arrears", func(t *testing.T, r *rig) {
		for range 2 {
			r.NoteAccountRefusal(why, 0, 1)
			for _, want := range []bool{true, false} {
				batch := r.refusedCall()
				r.NoteAccountRefusal(why, batch.ID, 2)
				if got := r.refusals.confirmed(&batch); got != want {
					t.Errorf("confirmed = %t, want %t", got, want)
				}
				time.Sleep(referenceLead + time.Second)
			}
		}
	})
}
