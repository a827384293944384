package aliyunsim

import (
	"math"
	"testing"
	"time"
)

func TestRealisticProfile(t *testing.T) {
	const draws = 100_000
	s := newFaultSet(DevConfig().Realistic())
	s.set(nil) // Replacing the injected faults keeps the profile.
	var seconds, usual, slow, late, missing float64
	for range draws {
		latency := s.ofCall("QuerySendDetails", nil, nil).latency
		seconds += latency.Seconds()
		switch {
		case latency >= 50*time.Millisecond && latency <= 300*time.Millisecond:
			usual++
		case latency >= 500*time.Millisecond && latency <= 2*time.Second:
			slow++
		}
		switch report := s.ofReport(13900000000); {
		case report.late == 2*time.Hour:
			late++
		case report.none:
			missing++
		}
	}
	for what, tt := range map[string]struct{ sum, want float64 }{
		"seconds per call": {seconds, 0.135},
		"usual calls":      {usual, 0.98},
		"slow calls":       {slow, 0.02},
		"late reports":     {late, 0.02},
		"missing reports":  {missing, 0.01},
	} {
		if got := tt.sum / draws; math.Abs(got-tt.want) > 0.002 {
			t.Errorf("%s: got %.4f, want %v", what, got, tt.want)
		}
	}
	if got := s.ofCall(actionReceive, nil, nil).latency; got != 30*time.Millisecond {
		t.Errorf("a round trip to the queue takes %v, want 30 ms", got)
	}
}
