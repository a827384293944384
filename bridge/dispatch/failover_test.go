package dispatch

import (
	"testing"
	"time"
)

func TestBackoff(t *testing.T) {
	for tries, maxCount := range map[int]time.Duration{0: time.Second, 1: 2 * time.Second, 5: 32 * time.Second, 6: time.Minute, 200: time.Minute} {
		for range 100 {
			if d := backoff(tries); d > maxCount || d < maxCount*3/4 {
				t.Fatalf("backoff(%d) = %v, want between %v and %v", tries, d, maxCount*3/4, maxCount)
			}
		}
	}
}
