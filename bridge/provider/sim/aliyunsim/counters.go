package aliyunsim

import (
	"maps"
	"sync"
	"sync/atomic"
)

// Counters holds a Server's totals since its creation.
type Counters struct {
	// Calls[action][code] counts the responses by API action and result code. Unknown actions
	// count as "other". The result code is "OK", an error code, or "fault_" followed by the
	// kind of an injected fault.
	Calls    map[string]map[string]int64 `json:"calls"`
	Executed int64                       `json:"executed"` // number of sent messages
	Faults   map[string]int              `json:"faults"`   // number of injected faults of each kind
	Reports  ReportCounters              `json:"reports"`
}

// ReportCounters holds the totals for the delivery reports that the Server pushes over HTTP.
type ReportCounters struct {
	Pushed   int64 `json:"pushed"` // reports that the receiver acknowledged
	Posts    int64 `json:"posts"`  // number of POST requests
	Failed   int64 `json:"failed"` // POSTs that were refused or not answered
	Retried  int64 `json:"retried"`
	Lost     int64 `json:"lost"` // reports dropped after the last retry
	Pending  int   `json:"pending"`
	Withheld int   `json:"withheld"`
}

type counters struct {
	executed atomic.Int64

	mu    sync.Mutex
	calls map[string]map[string]int64 // guarded by mu
}

func (c *counters) answer(action, code string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	byCode := c.calls[action]
	if byCode == nil {
		if c.calls == nil {
			c.calls = map[string]map[string]int64{}
		}
		byCode = map[string]int64{}
		c.calls[action] = byCode
	}
	byCode[code]++
}

// Counters returns the current totals.
func (s *Server) Counters() Counters {
	out := Counters{Calls: map[string]map[string]int64{}, Executed: s.counters.executed.Load()}
	s.counters.mu.Lock()
	for action, byCode := range s.counters.calls {
		out.Calls[action] = maps.Clone(byCode)
	}
	s.counters.mu.Unlock()
	s.faults.mu.Lock()
	out.Faults = maps.Clone(s.faults.hits)
	s.faults.mu.Unlock()
	n := &s.pusher.counts
	out.Reports = ReportCounters{Pushed: n.pushed.Load(), Posts: n.posts.Load(), Failed: n.failed.Load(),
		Retried: n.retried.Load(), Lost: n.lost.Load()}
	out.Reports.Pending, out.Reports.Withheld = s.pusher.waiting()
	return out
}
