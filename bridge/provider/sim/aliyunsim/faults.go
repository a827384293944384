package aliyunsim

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// A FaultKind is a type of injected fault for an API call or a delivery report.
type FaultKind string

// These faults affect API calls. They apply after the simulated API gateway has done its
// checks, such as authentication. For most kinds, Fault.Executed decides whether the call takes
// effect despite the fault. The delay of a fault is Fault.DelayMS plus a random duration below
// Fault.JitterMS.
const (
	// FaultLatency delays the execution of the call.
	FaultLatency FaultKind = "latency"
	// FaultHang executes the call immediately, but delays the answer.
	FaultHang FaultKind = "hang"
	// FaultDrop closes the connection without an answer.
	FaultDrop FaultKind = "drop"
	// FaultReset is like FaultDrop, but sends RST instead of FIN.
	FaultReset FaultKind = "reset"
	// FaultBlackHole sends no answer and waits for the client to disconnect. Nothing is
	// executed.
	FaultBlackHole FaultKind = "black_hole"
	// FaultRedirect answers with HTTP status 302 and redirects to a login page on the same
	// host, like a captive portal.
	FaultRedirect FaultKind = "redirect"
	// FaultError500 answers InternalError with HTTP status 500.
	FaultError500 FaultKind = "error500"
	// FaultHTML502 answers HTTP status 502 with the HTML page of a load balancer.
	FaultHTML502 FaultKind = "html502"
	// FaultEmpty503 answers with HTTP status 503 and an empty body.
	FaultEmpty503 FaultKind = "empty503"
	// FaultThrottle returns a throttling error from the gateway. Fault.Code defaults to
	// Throttling.User. Nothing is executed.
	FaultThrottle FaultKind = "throttle"
	// FaultBusiness returns HTTP status 200 with the error code Fault.Code. The default code is
	// isp.SYSTEM_ERROR.
	FaultBusiness FaultKind = "business"
	// FaultGateway returns Fault.Code as a gateway error. Fault.Status sets the HTTP status and
	// defaults to 403. Nothing is executed.
	FaultGateway FaultKind = "gateway"
	// FaultSlowBody executes the call and sends the response body in pieces. The delay is
	// divided among the pieces.
	FaultSlowBody FaultKind = "slow_body"
	// FaultIdleClose answers normally. After the delay, it closes the connection without
	// warning.
	FaultIdleClose FaultKind = "idle_close"
	// FaultTruncated sends half of the answer's body and closes the connection.
	FaultTruncated FaultKind = "truncated"
	// FaultGarbage answers HTTP status 200 with a body that is not JSON.
	FaultGarbage FaultKind = "garbage"
)

// These faults affect delivery reports. They are chosen separately for each message when the
// message is sent.
const (
	// FaultReportDuplicate pushes the report a second time after the fault's delay.
	FaultReportDuplicate FaultKind = "report_duplicate"
	// FaultReportLate delays the report, so that later reports may arrive first.
	FaultReportLate FaultKind = "report_late"
	// FaultReportWithhold delays the report until ReleaseReports is called.
	FaultReportWithhold FaultKind = "report_withhold"
	// FaultReportEarly pushes the report before the call is answered.
	FaultReportEarly FaultKind = "report_early"
	// FaultReportNoOutID leaves out the report's out_id.
	FaultReportNoOutID FaultKind = "report_no_out_id"
	// FaultReportLose never pushes the report. QuerySendDetails still returns the result.
	FaultReportLose FaultKind = "report_lose"
	// FaultReportUnlisted delays the message's appearance in QuerySendDetails. The delay is
	// added to Config.DetailLag.
	FaultReportUnlisted FaultKind = "report_unlisted"
	// FaultReportFail makes the carrier report a failure with the err_code Fault.Code. The
	// default code is MOBILE_NOT_ON_SERVICE.
	FaultReportFail FaultKind = "report_fail"
	// FaultReportNone makes the carrier report nothing, so QuerySendDetails has no result either.
	FaultReportNone FaultKind = "report_none"
)

// Faults is a list of faults that is evaluated in order. All matching FaultLatency entries
// apply to a call, and their delays are added. Of the other kinds, only the first matching
// entry applies.
type Faults []Fault

// A Fault describes an injected failure and when it occurs.
type Fault struct {
	Kind FaultKind `json:"kind"`
	// Probability is the chance that the fault occurs, up to 1. The default 0 is treated as 1.
	Probability float64 `json:"probability,omitempty"`
	// Count is the remaining number of occurrences; 0 means no limit.
	Count int `json:"count,omitempty"`
	// Suffix limits the fault to phone numbers with this suffix. One matching number is enough
	// to affect a whole API call.
	Suffix string `json:"suffix,omitempty"`
	// Action limits the fault to one API. Empty means SendSms and SendBatchSms, and "*" means
	// all APIs.
	Action   string `json:"action,omitempty"`
	Executed bool   `json:"executed,omitempty"`
	DelayMS  int    `json:"delay_ms,omitempty"`
	JitterMS int    `json:"jitter_ms,omitempty"`
	Code     string `json:"code,omitempty"`
	Message  string `json:"message,omitempty"`
	Status   int    `json:"status,omitempty"`
}

// validate returns an error for the first invalid fault.
func (f Faults) validate() error {
	for i, fault := range f {
		switch {
		case !slices.Contains(kinds(), fault.Kind):
			return fmt.Errorf("fault %d: unknown kind %q; allowed: %v", i, fault.Kind, kinds())
		case fault.Probability < 0 || fault.Probability > 1:
			return fmt.Errorf("fault %d: the probability is not between 0 and 1", i)
		case fault.Count < 0 || fault.DelayMS < 0 || fault.JitterMS < 0:
			return fmt.Errorf("fault %d: count, delay_ms and jitter_ms must not be negative", i)
		case fault.Kind == FaultGateway && fault.Code == "":
			return fmt.Errorf("fault %d: %s needs a code", i, fault.Kind)
		}
		if _, ok := digits(fault.Suffix); !ok {
			return fmt.Errorf("fault %d: the suffix must contain only digits", i)
		}
	}
	return nil
}

func kinds() []FaultKind {
	return []FaultKind{FaultLatency, FaultHang, FaultDrop, FaultReset, FaultBlackHole, FaultRedirect, FaultError500, FaultHTML502, FaultEmpty503,
		FaultThrottle, FaultBusiness, FaultGateway, FaultSlowBody, FaultIdleClose, FaultTruncated, FaultGarbage, FaultReportDuplicate,
		FaultReportLate, FaultReportWithhold, FaultReportEarly, FaultReportNoOutID, FaultReportLose, FaultReportUnlisted,
		FaultReportFail, FaultReportNone}
}

func (k FaultKind) ofReport() bool { return len(k) > 7 && k[:7] == "report_" }

// A faultSet chooses the faults for calls and reports. Its choices depend only on the seed and
// the order of the calls.
type faultSet struct {
	realistic bool // see Config.Realistic

	mu   sync.Mutex
	rand *rand.Rand     // guarded by mu
	list Faults         // guarded by mu; Fault.Count decreases as faults occur
	hits map[string]int // guarded by mu; number of injected faults of each kind
}

func newFaultSet(cfg Config) *faultSet {
	return &faultSet{
		realistic: cfg.RealisticTiming,
		rand:      rand.New(rand.NewPCG(cfg.Seed, cfg.Seed)),
		list:      slices.Clone(cfg.Faults),
		hits:      map[string]int{},
	}
}

func (s *faultSet) set(list Faults) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = slices.Clone(list)
}

func (s *faultSet) get() Faults {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.list)
}

// A callFault holds the faults chosen for one call.
type callFault struct {
	latency time.Duration
	Fault   // the fault other than latency, or the zero value
	delay   time.Duration
}

// ofCall chooses the faults for a call. The phones function reports whether the call has a
// phone number with a given suffix.
func (s *faultSet) ofCall(name string, a *action, phones func(suffix string) bool) (out callFault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.realistic {
		out.latency = s.realisticLatency(name)
	}
	for i := range s.list {
		f := &s.list[i]
		if f.Kind.ofReport() || f.Kind != FaultLatency && out.Kind != "" {
			continue
		}
		if f.Action != "*" && f.Action != name && (f.Action != "" || !a.sends) {
			continue
		}
		if !phones(f.Suffix) || !s.trigger(f) {
			continue
		}
		if f.Kind == FaultLatency {
			out.latency += s.delay(f)
		} else {
			out.Fault, out.delay = *f, s.delay(f)
		}
	}
	s.list = slices.DeleteFunc(s.list, spent)
	return out
}

// A reportFault holds the faults chosen for one report.
type reportFault struct {
	late      time.Duration
	duplicate bool
	again     time.Duration // delay between the first copy and the duplicate
	withhold  bool
	early     bool
	noOutID   bool
	lose      bool
	none      bool
	errCode   string
	unlisted  time.Duration // delay added to Config.DetailLag
}

// ofReport chooses the faults for the report of a message to p.
func (s *faultSet) ofReport(p phone) (out reportFault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.realistic {
		out = s.realisticReport()
	}
	for i := range s.list {
		f := &s.list[i]
		if !f.Kind.ofReport() || !p.hasSuffix(f.Suffix) || !s.trigger(f) {
			continue
		}
		switch f.Kind {
		case FaultReportDuplicate:
			out.duplicate, out.again = true, s.delay(f)
		case FaultReportLate:
			out.late += s.delay(f)
		case FaultReportWithhold:
			out.withhold = true
		case FaultReportEarly:
			out.early = true
		case FaultReportNoOutID:
			out.noOutID = true
		case FaultReportLose:
			out.lose = true
		case FaultReportFail:
			out.errCode = cmp.Or(f.Code, "MOBILE_NOT_ON_SERVICE")
		case FaultReportNone:
			out.none = true
		case FaultReportUnlisted:
			out.unlisted += s.delay(f)
		}
	}
	s.list = slices.DeleteFunc(s.list, spent)
	return out
}

// trigger decides at random whether f occurs, and if so decrements f.Count. After the last
// occurrence it sets f.Count to -1, because 0 means no limit. The caller must hold s.mu.
func (s *faultSet) trigger(f *Fault) bool {
	if f.Count < 0 || f.Probability > 0 && s.rand.Float64() >= f.Probability {
		return false
	}
	s.hits[string(f.Kind)]++
	if f.Count == 1 {
		f.Count = -1
	} else if f.Count > 1 {
		f.Count--
	}
	return true
}

func spent(f Fault) bool { return f.Count < 0 }

func (s *faultSet) delay(f *Fault) time.Duration {
	d := time.Duration(f.DelayMS) * time.Millisecond
	if f.JitterMS > 0 {
		d += time.Duration(s.rand.Int64N(int64(f.JitterMS) * int64(time.Millisecond)))
	}
	return d
}

// jitter returns a random duration below d.
func (s *faultSet) jitter(d time.Duration) time.Duration {
	if d <= 0 {
		return 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Duration(s.rand.Int64N(int64(d)))
}
