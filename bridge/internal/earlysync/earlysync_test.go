package earlysync

import (
	"slices"
	"testing"
	"time"
)

func TestBackoff(t *testing.T) {
	const regular = 10 * time.Minute
	for name, tt := range map[string]struct {
		rejects func(minute int) bool
		want    []int // the minutes of the syncs
	}{
		"constant rejections":       {func(int) bool { return true }, []int{0, 1, 3, 7, 15, 25, 35}},
		"a rejection between syncs": {func(m int) bool { return m <= 2 }, []int{0, 1, 3}},
		"a second incident":         {func(m int) bool { return m < 8 || m == 20 || m == 21 }, []int{0, 1, 3, 7, 20, 21}},
	} {
		var b Backoff
		var last time.Time
		var got []int
		for minute := range 40 {
			now := time.Unix(int64(60*minute), 0)
			if tt.rejects(minute) {
				b.Rejected(now, regular)
			}
			if b.IsDue(now.Sub(last)) {
				b.Synced(regular)
				last = now
				got = append(got, minute)
			}
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: syncs at %v, want %v", name, got, tt.want)
		}
	}
}
