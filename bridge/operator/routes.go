package operator

import "time"

// A RouteStatus is the state of a route on the leader.
type RouteStatus struct {
	Name     string    `json:"route"`
	Account  string    `json:"account"` // the provider account
	Priority int       `json:"priority"`
	Weight   int       `json:"weight"`
	Percent  *int      `json:"percent,omitempty"` // the route's fixed share of the messages
	Circuit  string    `json:"circuit"`           // state of the circuit breaker: closed, open or half-open
	Since    time.Time `json:"since"`
	Until    time.Time `json:"until,omitzero"` // end of the open period
	Code     string    `json:"code,omitempty"` // API error code that opened the circuit
	QPS      int       `json:"qps"`
	// Rate is the current limit on API calls per second. It falls below QPS when the provider
	// throttles the route.
	Rate    float64 `json:"rate"`
	Workers int     `json:"workers"`
	Running int     `json:"running"`           // API calls in flight
	Stopped bool    `json:"stopped,omitempty"` // whether an operator has paused the route

	// Fault names what is wrong on the way to the provider, such as "dns" or "proxy_login". It is
	// set from the first failed call on, while the circuit may still be closed.
	Fault  string `json:"fault,omitempty"`
	Advice string `json:"advice,omitempty"` // the possible causes of Fault and their cure

	// The other fields stay on the leader.
	Calls   RecentCalls `json:"-"`
	Offline bool        `json:"-"` // whether the route cannot connect
	Refused bool        `json:"-"` // whether the provider refuses the route's account
	Tested  bool        `json:"-"` // whether a call has shown how the provider treats that account
}

// RecentCalls describes a route's calls under this leader. The node uses it to decide whether
// another member should lead. The times are those of the monotonic clock.
type RecentCalls struct {
	AcceptedAt time.Time // the last accepted call, or zero

	// The other fields describe the failures since then. They are zero if there was none.
	FirstFailure, LastFailure time.Time
	Code                      string // of the last failure
	Outage                    bool   // whether the last failure got no usable answer
	Stuck                     bool   // whether some of the route's messages have no working route
}

// These values say how a route's delivery reports arrive.
const (
	ReportsPushed = "pushed" // by the provider's push, a queue or a message centre's session
	ReportsAsked  = "asked"  // only as answers to the leader's queries
)
