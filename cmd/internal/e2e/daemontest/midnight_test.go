package daemontest

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyTheFirstNodeWaitsForMidnight(t *testing.T) {
	const midnight = 16 * time.Hour // The fake clock starts at 00:00 UTC.
	for left, want := range map[time.Duration]string{time.Second: "16:01:02", 150 * time.Second: "15:58:30"} {
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(midnight - left)
			AvoidMidnight(t)
			time.Sleep(time.Minute)
			AvoidMidnight(t)
			if got := time.Now().UTC().Format(time.TimeOnly); got != want {
				t.Errorf("%v before midnight: the second node starts at %s UTC, want %s", left, got, want)
			}
		})
	}
}
