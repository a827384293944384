package store

import "bytes"

// TraceTLV is the header (tag and length) of the TLV that holds a client's trace id and span
// id. This TLV is stored in Message.Echo, together with other TLVs.
const TraceTLV = "\x14\x04\x00\x18"

// A StepSampler observes the steps (events) of selected messages, for tracing. Its methods must
// not block or call the store, because they run while the store applies commands. After a
// crash, the sampler can receive the same steps again.
type StepSampler interface {
	// Selects is called for every step. It reports whether Observe needs the step.
	Selects(kind StepKind, n Number, attempt AttemptID) bool
	// Observe receives a selected step. In a StepAccepted, the fields that follow Whole in the
	// Step struct are not set.
	Observe(Step)
	// Adopt receives the Echo field of each message that seems to contain TraceTLV. False
	// positives are possible, because the store only searches the encoded message for these
	// bytes. Adopt is called before the message's StepAccepted, and again before its StepEnded.
	Adopt(n Number, echo string)
}

// SampleSteps registers a sampler. Call it after ReportSteps and before the store receives its
// first log entry.
func SampleSteps(s *Store, sampler StepSampler) {
	s.turn.Lock()
	defer s.turn.Unlock()
	if s.steps == nil {
		s.steps = &stepsReporter{write: func(*StepBatch) error { return nil }}
	}
	s.steps.sampler = sampler
}

func (r *stepRecorder) sampleAccepted(n Number, raw []byte, status *Status) {
	if r.sampleEcho(n, raw); r.sampler == nil || !r.sampler.Selects(StepAccepted, n, 0) {
		return
	}
	s := Step{Kind: StepAccepted, Index: r.index, At: r.t.at, Number: n, AcceptedAt: r.t.at, State: status.State}
	r.describe(&s, n, raw)
	r.sampler.Observe(s)
}

// sampleEcho passes a traced message's Echo to the sampler. It first searches the encoded bytes
// for TraceTLV, because decoding every message is too slow.
func (r *stepRecorder) sampleEcho(n Number, raw []byte) {
	if r.sampler == nil || !bytes.Contains(raw, []byte(TraceTLV)) {
		return
	}
	if m, err := decodeMessage(raw); err == nil {
		r.sampler.Adopt(n, m.Echo)
	}
}
