package aliyunsim

import "time"

// Realistic returns c with the profile "realistic", in which the provider takes time:
//
//   - API calls take 135 ms on average. Most take 50 to 300 ms, and 2% take 0.5 to 2 s.
//   - A round trip to a queue takes 30 ms.
//   - Alibaba Cloud's documented quotas apply.
//   - Delivery reports follow after 3 to 10 s, but 2% are two hours late, and 1% never come.
//     [Counters] has these as FaultReportLate and FaultReportNone.
//
// The times and shares are assumptions, not measurements. Injected faults apply in addition.
func (c Config) Realistic() Config {
	c.RealisticTiming = true
	c.QPS = nil
	c.Reports.Delay = 3 * time.Second
	c.Reports.Jitter = 7 * time.Second
	return c
}

// realisticLatency draws the duration of a call. The caller must hold s.mu.
func (s *faultSet) realisticLatency(action string) time.Duration {
	if action == actionReceive || action == actionDelete {
		return 30 * time.Millisecond
	}
	switch percentile := s.rand.IntN(100); {
	case percentile < 88:
		return s.delay(&Fault{DelayMS: 50, JitterMS: 100})
	case percentile < 98:
		return s.delay(&Fault{DelayMS: 150, JitterMS: 150})
	}
	return s.delay(&Fault{DelayMS: 500, JitterMS: 1500})
}

// realisticReport draws whether a report is late or missing. The caller must hold s.mu.
func (s *faultSet) realisticReport() reportFault {
	switch percentile := s.rand.IntN(100); {
	case percentile < 97:
		return reportFault{}
	case percentile < 99:
		s.hits[string(FaultReportLate)]++
		return reportFault{late: 2 * time.Hour}
	}
	s.hits[string(FaultReportNone)]++
	return reportFault{none: true}
}
