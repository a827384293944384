package cluster

import (
	"testing"
	"time"
)

func TestClockVerdicts(t *testing.T) {
	const h, year = time.Hour, 365 * 24 * time.Hour
	start := time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC)
	api := func(d time.Duration) clockEvidence { return clockEvidence{api: start.Add(d)} }
	tests := map[string]struct {
		jump, wait, shown time.Duration
		restart           bool
		evidence          clockEvidence
		works, fault      bool
	}{
		"small step":                          {jump: time.Second, shown: time.Second, works: true},
		"API contradicts":                     {jump: year, evidence: api(0), works: true, fault: true},
		"API agrees":                          {jump: h, shown: h, evidence: api(h), works: true},
		"API's own clock jumps":               {evidence: api(year), works: true, fault: true},
		"NTP agrees":                          {jump: -h, shown: -h, evidence: clockEvidence{synchronized: true}, works: true},
		"voters agree":                        {jump: h, shown: h, evidence: clockEvidence{voters: clockView{agreed: true}}, works: true},
		"voters contradict":                   {jump: -h, evidence: clockEvidence{voters: clockView{offset: -h, outvoted: true}}, works: true, fault: true},
		"forward jump, no time source":        {jump: h, shown: h, fault: true},
		"forward jump, after the wait":        {jump: h, shown: h, wait: forwardJumpDelay, works: true},
		"backward jump, no time source":       {jump: -h, shown: -h, wait: forwardJumpDelay, works: true, fault: true},
		"backward jump, after the wait":       {jump: -h, shown: -h, wait: backwardJumpDelay, works: true},
		"restart with an empty clock battery": {jump: -50 * year, shown: -50 * year, wait: h, restart: true, works: true, fault: true},
		"restart, API unreachable":            {jump: h, shown: h, restart: true, fault: true},
		"restart, no API":                     {jump: h, shown: h, restart: true, evidence: clockEvidence{noAPI: true}, works: true},
	}
	for name, test := range tests {
		var up, off time.Duration
		wall, uptime := func() time.Time { return start.Add(up + off) }, func() time.Duration { return up }
		c, stopped := newCheckedClock(wall, uptime, 0), false
		c.hint(start)
		c.admit(func() { stopped = true })
		off = test.jump
		if c.now(); stopped != (off.Abs() > maxJump) {
			t.Errorf("%s: the clock jump ran admit's callback: got %t, want the opposite", name, stopped)
		}
		if test.restart {
			c = newCheckedClock(wall, uptime, start.UnixMilli())
		}
		up, test.evidence.jumps = test.wait, c.status().jumps
		c.judge(test.evidence)
		shown, works, fault := c.now().Sub(start)-up, c.admit(func() {}), c.status().fault()
		if shown != test.shown || works != test.works || (fault != nil) != test.fault {
			t.Errorf("%s: offset = %v, admit = %t, fault = %v; want offset = %v, admit = %t, fault present = %t",
				name, shown, works, fault, test.shown, test.works, test.fault)
		}
	}
}

func TestWithMonotonic(t *testing.T) {
	for _, year := range []int{1970, 2100} {
		want := time.Date(year, 1, 1, 0, 0, 0, 7, time.UTC)
		before, got, after := time.Now(), withMonotonic(want), time.Now()
		if !got.Equal(want) || got.Before(before) || got.After(after) {
			t.Errorf("withMonotonic = %v, want %v with a monotonic reading between %v and %v", got, want, before, after)
		}
	}
}
