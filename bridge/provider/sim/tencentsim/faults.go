package tencentsim

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/bridge/state"
)

// This simulator uses the fault kinds of package aliyunsim, in three groups. An API call gets
// at most one fault from each group.
var (
	latencyFaults = []aliyunsim.FaultKind{aliyunsim.FaultLatency}
	answerFaults  = []aliyunsim.FaultKind{
		aliyunsim.FaultHang, aliyunsim.FaultDrop, aliyunsim.FaultReset, aliyunsim.FaultBlackHole, aliyunsim.FaultRedirect,
		aliyunsim.FaultError500, aliyunsim.FaultHTML502, aliyunsim.FaultEmpty503, aliyunsim.FaultThrottle, aliyunsim.FaultBusiness,
		aliyunsim.FaultGateway, aliyunsim.FaultSlowBody, aliyunsim.FaultIdleClose, aliyunsim.FaultTruncated, aliyunsim.FaultGarbage,
	}
	reportFaults = []aliyunsim.FaultKind{
		aliyunsim.FaultReportDuplicate, aliyunsim.FaultReportLate, aliyunsim.FaultReportWithhold, aliyunsim.FaultReportEarly,
		aliyunsim.FaultReportNoOutID, aliyunsim.FaultReportLose, aliyunsim.FaultReportUnlisted,
	}
)

// FaultKinds returns all supported kinds of faults.
func FaultKinds() []aliyunsim.FaultKind {
	return slices.Concat(latencyFaults, answerFaults, reportFaults)
}

// SetFaults replaces the injected faults. A "business" fault returns its error code for each
// recipient, in SendStatusSet. A "gateway" fault returns its code for the whole call, in the
// Error field. Fault.Status and Fault.Message are ignored.
func (s *Server) SetFaults(faults aliyunsim.Faults) error {
	for i, f := range faults {
		switch {
		case !slices.Contains(FaultKinds(), f.Kind):
			return fmt.Errorf("fault %d: unknown kind %q; allowed: %v", i, f.Kind, FaultKinds())
		case f.Probability < 0 || f.Probability > 1 || min(f.Count, f.DelayMS, f.JitterMS) < 0:
			return fmt.Errorf("fault %d: numbers must not be negative, and the maximum probability is 1", i)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults = slices.Clone(faults)
	return nil
}

// Injected returns how often each kind of fault has occurred.
func (s *Server) Injected() map[aliyunsim.FaultKind]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.injected)
}

// A chosenFault is one occurrence of a fault. The zero value means no fault.
type chosenFault struct {
	aliyunsim.Fault
	delay time.Duration
}

// chooseFault selects the fault to inject into an API call, if any. It goes through the
// configured faults of the given kinds. Each fault can trigger with its own probability, and
// the first to trigger is returned. The caller must hold s.mu.
func (s *Server) chooseFault(kinds []aliyunsim.FaultKind, action string, phones []string) chosenFault {
	for i, f := range s.faults {
		applies := slices.Contains(kinds, f.Kind) && (f.Action == "*" || cmp.Or(f.Action, "SendSms") == action) &&
			slices.ContainsFunc(phones, func(p string) bool { return strings.HasSuffix(p, f.Suffix) })
		if !applies || s.random.Float64() >= cmp.Or(f.Probability, 1) {
			continue
		}
		if f.Count == 1 {
			s.faults = slices.Delete(s.faults, i, i+1)
		} else if f.Count > 1 {
			s.faults[i].Count--
		}
		s.injected[f.Kind]++
		return chosenFault{f, time.Duration(f.DelayMS+s.random.IntN(max(f.JitterMS, 1))) * time.Millisecond}
	}
	return chosenFault{}
}

// answer executes a valid API call and writes the response. An injected fault can prevent
// either step.
func (s *Server) answer(ctx context.Context, w http.ResponseWriter, c *call) {
	phones := append([]string{c.PhoneNumber}, c.PhoneNumberSet...)
	s.mu.Lock()
	latency, f := s.chooseFault(latencyFaults, c.action, phones), s.chooseFault(answerFaults, c.action, phones)
	s.mu.Unlock()
	// A client disconnect ends this sleep early, but does not cancel the API call.
	state.Sleep(ctx, latency.delay)
	response := object{}
	if f.executes() {
		s.mu.Lock()
		response = actions[c.action].run(s, c)
		s.mu.Unlock()
		s.pushReports(ctx, c.earlyReports)
	}
	f.write(ctx, w, envelope(f.replace(c, response)))
}

func (f *chosenFault) executes() bool {
	switch f.Kind {
	case "", aliyunsim.FaultHang, aliyunsim.FaultSlowBody, aliyunsim.FaultIdleClose:
		return true
	case aliyunsim.FaultBlackHole, aliyunsim.FaultThrottle, aliyunsim.FaultGateway:
		return false
	}
	return f.Executed
}

// replace returns an error response if f is a fault that simulates an API error. Otherwise it
// returns the given response unchanged.
func (f *chosenFault) replace(c *call, response object) object {
	switch f.Kind {
	case aliyunsim.FaultThrottle, aliyunsim.FaultGateway:
		return failure(cmp.Or(f.Code, "RequestLimitExceeded"))
	case aliyunsim.FaultError500:
		return failure("InternalError")
	case aliyunsim.FaultBusiness:
		code := cmp.Or(f.Code, "InternalError.Timeout")
		if c.action != "SendSms" {
			return failure(code)
		}
		var statuses []object
		for _, phone := range c.PhoneNumberSet {
			statuses = append(statuses, c.status(phone, code))
		}
		return object{"SendStatusSet": statuses}
	}
	return response
}

// write sends the response body and injects any HTTP or TCP fault.
func (f *chosenFault) write(ctx context.Context, w http.ResponseWriter, body []byte) {
	status := http.StatusOK
	switch f.Kind {
	case aliyunsim.FaultBlackHole:
		<-ctx.Done()
		return
	case aliyunsim.FaultDrop, aliyunsim.FaultReset:
		f.disconnect(w)
		return
	case aliyunsim.FaultHang:
		state.Sleep(ctx, f.delay)
	case aliyunsim.FaultRedirect:
		w.Header().Set("Location", "/login")
		status, body = http.StatusFound, nil
	case aliyunsim.FaultError500:
		status = http.StatusInternalServerError
	case aliyunsim.FaultHTML502:
		status, body = http.StatusBadGateway, []byte("<html>Bad Gateway</html>")
	case aliyunsim.FaultEmpty503:
		status, body = http.StatusServiceUnavailable, nil
	case aliyunsim.FaultGarbage:
		body = []byte("not JSON")
	}
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	_, _ = w.Write(body[:len(body)/2])
	if f.Kind == aliyunsim.FaultTruncated {
		// The body is now shorter than Content-Length, so net/http closes the connection.
		return
	}
	if f.Kind == aliyunsim.FaultSlowBody {
		f.flushAndWait(ctx, w)
	}
	_, _ = w.Write(body[len(body)/2:])
	if f.Kind == aliyunsim.FaultIdleClose {
		f.flushAndWait(ctx, w)
		f.disconnect(w)
	}
}

func (f *chosenFault) flushAndWait(ctx context.Context, w http.ResponseWriter) {
	_ = http.NewResponseController(w).Flush()
	state.Sleep(ctx, f.delay)
}

func (f *chosenFault) disconnect(w http.ResponseWriter) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	if tcp, ok := conn.(*net.TCPConn); ok && f.Kind == aliyunsim.FaultReset {
		_ = tcp.SetLinger(0)
	}
	_ = conn.Close()
}
