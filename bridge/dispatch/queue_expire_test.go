package dispatch

import (
	"testing"
	"time"

	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

func TestScanEndsMessagesOnlyUnderTheLatestPolicy(t *testing.T) {
	// The scan reads the clock right after it has loaded the policy.
	renewDuringScan := func(r *rig) {
		r.node.Now = func() time.Time {
			r.node.Now = r.cluster.Now
			r.renewPolicy()
			return r.node.Now()
		}
	}
	for _, tt := range []struct {
		name   string
		age    time.Duration
		change func(*rig)
		want   int
	}{
		{"the message has expired", time.Hour, func(*rig) {}, 1},
		{"the message is valid", 2 * expireAge, func(*rig) {}, 0},
		{"a newer policy is not loaded yet", time.Hour, (*rig).storePolicy, 0},
		{"the policy changes during the scan", time.Hour, renewDuringScan, 0},
	} {
		inRigWith(t, tt.name, rigPolicy, func(t *testing.T, r *rig) {
			r.acceptTo("main", "知hello", 1)
			pass(tt.age)
			tt.change(r)
			err := (&expirer{node: r.node, current: r.current}).round(t.Context())
			if got := statetest.Proposed[*store.Close](r.cluster); got != tt.want || err != nil {
				t.Errorf("store.Close commands = %d, err = %v; want %d and no error", got, err, tt.want)
			}
		})
	}
}
