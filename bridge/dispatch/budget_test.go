package dispatch

import (
	"testing"

	"smppbridge/store"
)

// A batch with an unknown outcome keeps its charge. Every other failed call is refunded.
func TestMessageIsChargedOnce(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		n := r.acceptTo("main", "批hello", 1)
		for _, tt := range []struct {
			name   string
			status store.Status
			want   bool
		}{
			{"retry after a batch with an unknown outcome", store.Status{State: store.StateRetry, Alone: true}, false},
			{"retry after an error of its own", store.Status{State: store.StateRetry, Alone: true, Err: "045"}, true},
			{"retry that was in no failed batch", store.Status{State: store.StateRetry}, true},
			{"sent alone, but no retry", store.Status{State: store.StateAccepted, Alone: true}, true},
		} {
			p := r.planned(n)
			p.Status = tt.status
			p.charge(r.route("a1"), r.node.Now())
			if got := !p.chargedAt.IsZero(); got != tt.want {
				t.Errorf("%s: charged = %t, want %t", tt.name, got, tt.want)
			}
		}
	})
}
