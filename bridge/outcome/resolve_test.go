package outcome

import (
	"testing"
	"time"
)

// If the outcome of an API call is unknown, the bridge queries the provider. It does so after
// 5, 15, 45 and 120 s, and then every two minutes. The setting resend_after (maxAge below) says
// when the message may be sent again. The bridge makes an extra query at that time.
func TestNextQuery(t *testing.T) {
	tests := []struct {
		name        string
		age, maxAge time.Duration
		asked       bool
		want        time.Duration
	}{
		{"before the first query", time.Second, 5 * time.Minute, true, 4 * time.Second},
		{"after the first query", 5 * time.Second, 5 * time.Minute, true, 10 * time.Second},
		{"after the second query", 15 * time.Second, 5 * time.Minute, true, 30 * time.Second},
		{"after the fourth query", 2 * time.Minute, time.Hour, true, 2 * time.Minute},
		{"resend_after is reached before the next regular query", 4 * time.Minute, 5 * time.Minute, true, time.Minute},
		{"resend_after is over", 10 * time.Minute, 5 * time.Minute, true, 2 * time.Minute},
		{"the query failed", time.Second, 5 * time.Minute, false, queryRetry},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := nextQuery(tt.age, tt.maxAge, tt.asked); got != tt.want {
				t.Errorf("nextQuery(%v, %v, %v) = %v, want %v", tt.age, tt.maxAge, tt.asked, got, tt.want)
			}
		})
	}
}
