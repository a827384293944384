package store

import "encoding/binary"

// A FinalMessage describes a message that has reached a final state, such as delivered or
// expired. A multipart message is one FinalMessage, even if some of its parts never arrived.
type FinalMessage struct {
	Step // the event that ended the message (StepEnded), with Step.OutID set
	// MessageID is the id that the client received. A long message has the id of its first
	// part.
	MessageID string
}

// A FinalReceiver receives final messages. Its methods are never called concurrently. They must
// be quick and must not call the store.
type FinalReceiver interface {
	// Wants reports whether the receiver needs message n. The argument "at" is the time of the
	// log entry, in Unix ms.
	Wants(n Number, e Ending, at int64) bool
	// Receive is called after the commit. It must not retain the slice.
	Receive([]FinalMessage)
}

// keptFinals limits the memory kept between commits. The slice finalReporter.messages is freed
// if its capacity is larger.
const keptFinals = 8192

// A finalReporter collects the messages for a FinalReceiver. It never changes the store. Its
// methods do nothing on a nil reporter.
type finalReporter struct {
	to       FinalReceiver
	node     string
	started  int64
	live     bool         // true when the replay of old log entries has finished
	leads    bool         // whether this node was the leader at the current log entry
	steps    stepRecorder // used only to build FinalMessage.Step
	messages []FinalMessage
}

// ReportFinals registers a receiver for final messages. Messages are reported only while the
// given node is the leader, as defined by [ObserveFinals]. ReportFinals works with or without
// ReportSteps.
//
// The argument "started" is the start time of the process, in Unix ms. Older log entries are
// not reported. This prevents repeated reports when a node replays its Raft log.
func ReportFinals(s *Store, node string, started int64, to FinalReceiver) {
	s.turn.Lock()
	defer s.turn.Unlock()
	s.finalReporter = &finalReporter{to: to, node: node, started: started, steps: stepRecorder{stepsReporter: &stepsReporter{}}}
}

func (r *finalReporter) beginEntry(t *txn, index uint64, leaders *beginWatches) {
	if r == nil {
		return
	}
	if r.steps.t != t { // the previous transaction was committed or rolled back
		r.messages = r.messages[:0]
	}
	t.finalReporter, r.steps.t, r.leads = r, t, leaders.isLeader(r.node)
	r.steps.beginEntry(index)
}

// endEntry sets r.live when a log entry's time reaches the start time of the process. The flag
// is never cleared, so reporting continues even if the clock is set back.
func (r *finalReporter) endEntry(at int64) {
	if r != nil && at >= r.started {
		r.live = true
	}
}

// add collects message n if the receiver wants it. A one-time code can be queued twice, for
// different providers (see SecondWay). A copy that is cancelled as unnecessary is not
// collected.
func (r *finalReporter) add(n Number, raw []byte, status *Status, e *end) {
	if r == nil || !r.leads || !r.live || e.parts && n != e.incomplete || e.code == CodeNotNeeded {
		return
	}
	t := r.steps.t
	if !r.to.Wants(n, e.ending, t.at) {
		return
	}
	m := FinalMessage{Step: r.steps.endedStep(n, raw, status, e)}
	m.Index, m.At, m.Number = r.steps.index, t.at, n
	m.AcceptedAt, m.State, m.Tries = status.AcceptedAt, status.State, status.Tries
	// Only a real API call has a route and an OutId. The placeholder calls that a cluster
	// recovery creates have neither.
	if m.Route != "" {
		m.OutID = outID(t.cluster, t.epochOf(m.Attempt), m.Attempt)
	}
	m.MessageID = t.clientID(&m.Step, raw)
	if first := status.Partner; first != 0 && first < n {
		// Message n is a copy for another provider (see SecondWay). The client knows only the id of
		// the original.
		s := Step{Number: first}
		raw, _ = t.message(first)
		r.steps.describe(&s, first, raw)
		m.MessageID = t.clientID(&s, raw)
	}
	r.messages = append(r.messages, m)
}

// epochOf returns the epoch in which an attempt (an API call) began. Each cluster recovery
// starts a new epoch.
func (t *txn) epochOf(id AttemptID) uint64 {
	epoch := t.meta.epoch
	for ; epoch > 1; epoch-- {
		if v := t.get(bktMeta, epochKey(epoch-1)); len(v) != 16 || uint64(id) > binary.BigEndian.Uint64(v) {
			break
		}
	}
	return epoch
}

// clientID returns the message_id that the client received. For a long message, this is the id
// of its first part.
func (t *txn) clientID(s *Step, raw []byte) string {
	if s.Part == 0 && s.Parts > 0 {
		if m, err := decodeMessage(raw); err == nil {
			return s.Shape.Spell(t.head(m.Parts[0]))
		}
	}
	if s.Head != 0 {
		return s.Shape.Spell(s.Head)
	}
	return s.Shape.Spell(s.Number)
}

// report passes the messages of a committed transaction to the receiver.
func (r *finalReporter) report() {
	if r == nil {
		return
	}
	if len(r.messages) > 0 {
		r.to.Receive(r.messages)
	}
	r.steps.t = nil
	if cap(r.messages) > keptFinals {
		r.messages = nil
	}
}
