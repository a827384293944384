package main

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"smppbridge/smpp"
)

// mustLoad runs a load test and returns its summary.
func mustLoad(t *testing.T, ctx context.Context, o fleetOptions) *summary {
	t.Helper()
	s, err := load(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestEveryReceiptIsMatched(t *testing.T) {
	c := &fakeSMSC{password: "secret"}
	s := mustLoad(t, t.Context(), optionsFor(c.serve(t)))
	if s.Submitted != 2000 || s.OK != 2000 || s.Statuses["ESME_ROK"] != 2000 || s.Unanswered != 0 || s.Repeated != 0 || s.Stray != 0 {
		t.Errorf("summary = %+v, want all 2000 submits accepted and all error counters 0", s)
	}
	r := s.Receipts
	if r == nil || r.Received != 2000 || r.Missing+r.Duplicate+r.Unknown+r.Odd+r.Incoming != 0 || !r.Awaited || r.States["DELIVRD"] != 2000 {
		t.Errorf("receipts = %+v, want 2000 DELIVRD receipts and all error counters 0", r)
	}
	if err := s.failed(); err != nil {
		t.Errorf("the load test failed: %v", err)
	}
	if !(0 < s.P50 && s.P50 <= s.P99 && s.P99 <= s.P999 && s.P999 <= s.Max && r.P50 > 0) {
		t.Errorf("response latency: p50 = %v, p99 = %v, p99.9 = %v, max = %v; receipt p50 = %v; want positive values and ascending response percentiles", s.P50, s.P99, s.P999, s.Max, r.P50)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.phones) != 2000 {
		t.Errorf("distinct phone numbers = %d, want 2000", len(c.phones))
	}
}

func TestWhatGoesWrongIsCounted(t *testing.T) {
	if testing.Short() {
		t.Skip("depends on real time; runs with LONG=1")
	}
	t.Parallel()
	c := &fakeSMSC{password: "secret", decide: func(n int) reaction {
		switch n % 100 {
		case 0:
			return reaction{status: smpp.StatusThrottled}
		case 1:
			return reaction{status: smpp.Status(0x400)}
		case 2:
			return reaction{receipts: -1}
		case 3:
			return reaction{receipts: 2}
		case 4:
			return reaction{unknown: true}
		case 5:
			return reaction{wrongTextID: true}
		case 6:
			return reaction{textOnly: true}
		}
		return reaction{}
	}}
	o := optionsFor(c.serve(t))
	o.receipts = 5 * time.Second // Shorten the wait, because some receipts never arrive.
	s := mustLoad(t, t.Context(), o)
	if s.OK != 1960 || s.Statuses["ESME_RTHROTTLED"] != 20 || s.Statuses["0x00000400"] != 20 {
		t.Errorf("statuses = %v, want 1960 ESME_ROK, 20 ESME_RTHROTTLED and 20 0x00000400", s.Statuses)
	}
	r := *s.Receipts
	if r.Received != 1920 || r.Missing != 40 || r.Duplicate != 40 || r.Unknown != 20 || r.Odd != 20 || r.States["DELIVRD"] != 1980 {
		t.Errorf("receipts = %+v, want Received = 1920, Missing = 40, Duplicate = 40, Unknown = 20, Odd = 20 and 1980 DELIVRD states", r)
	}
	if err := s.failed(); err == nil || !strings.Contains(err.Error(), "40 receipts missing") {
		t.Errorf("failed() = %v, want an error about 40 missing receipts", err)
	}
}

func TestRefusalsAloneAreNoFailure(t *testing.T) {
	c := &fakeSMSC{password: "secret", decide: func(int) reaction { return reaction{status: smpp.StatusMsgQFul} }}
	s := mustLoad(t, t.Context(), optionsFor(c.serve(t)))
	if s.OK != 0 || s.Statuses["ESME_RMSGQFUL"] != 2000 || s.OKRate != 0 {
		t.Errorf("summary = %+v, want 2000 responses with ESME_RMSGQFUL", s)
	}
	if err := s.failed(); err != nil {
		t.Errorf("failed() = %v, want nil", err)
	}
}

func TestLostSessionFailsTheRun(t *testing.T) {
	c := &fakeSMSC{password: "secret", decide: func(n int) reaction { return reaction{disconnect: n == 500} }}
	o := optionsFor(c.serve(t))
	o.receipts = 0
	s := mustLoad(t, t.Context(), o)
	if s.SessionsLost != 1 || s.Unanswered == 0 || s.LostBecause == "" {
		t.Errorf("lost sessions = %d (want 1), unanswered submits = %d (want at least 1), reason = %q (want non-empty)", s.SessionsLost, s.Unanswered, s.LostBecause)
	}
	// The three surviving sessions send 500 messages each.
	if s.OK < 1500 {
		t.Errorf("accepted = %d, want at least 1500", s.OK)
	}
	if s.failed() == nil {
		t.Error("failed() = nil, want an error about the lost session")
	}
}

func TestRatePlaysItsSchedule(t *testing.T) {
	c := &fakeSMSC{password: "secret"}
	o := optionsFor(c.serve(t))
	o.schedule = schedule{rate: 4000, duration: 500 * time.Millisecond}
	s := mustLoad(t, t.Context(), o)
	if s.OK != 2000 || s.Receipts.Missing != 0 {
		t.Errorf("accepted submits = %d, missing receipts = %d; want 2000 and 0", s.OK, s.Receipts.Missing)
	}
	if s.Seconds < 0.499 {
		t.Errorf("sending 2000 messages at 4000/s took %v s, want at least 0.5 s", s.Seconds)
	}
}

// If the server stalls, some messages are sent later than scheduled. Their measured latency
// must include this delay.
func TestLatencyIncludesAServerStall(t *testing.T) {
	var now time.Duration
	b := clockedBind(t, &now)
	take := func(at time.Duration) (submits int, wait time.Duration) {
		now = at
		out, wait := b.gather(nil)
		return len(out) / len(b.run.texts.forMessage(0).parts[0].pdu), wait
	}
	if n, _ := take(0); n != 1 {
		t.Errorf("submits at the start = %d, want 1", n)
	}
	if n, wait := take(4 * time.Millisecond); n != 0 || wait != 6*time.Millisecond {
		t.Errorf("at 4 ms: submits = %d, wait = %v; want 0 and 6ms", n, wait)
	}
	if n, _ := take(10 * time.Millisecond); n != 1 {
		t.Errorf("submits at 10 ms = %d, want 1", n)
	}
	if n, wait := take(900 * time.Millisecond); n != 48 || wait != forever {
		t.Errorf("after the stall: submits = %d, wait = %v; want 48 (a full window) and an unlimited wait", n, wait)
	}
	for seq := uint32(2); seq < 52; seq++ {
		b.answeredLocked(&smpp.Header{ID: smpp.SubmitSMRespID, Sequence: seq}, []byte("0000000001\x00"))
	}
	b.batch.now = 900 * time.Millisecond
	b.run.ledger.record(&b.batch)
	if got := b.run.ledger.latency.max; got != 900*time.Millisecond {
		t.Errorf("latency of the first message = %v, want 900ms, measured from its intended send time", got)
	}
	if got := b.run.ledger.late.max; got != 880*time.Millisecond {
		t.Errorf("maximum write delay = %v, want 880ms", got)
	}
	if n, _ := take(5 * time.Second); n != 50 {
		t.Errorf("submits at 5 s = %d, want the remaining 50", n)
	}
	if n, _ := take(6 * time.Second); n != 0 || b.phase != finishing {
		t.Errorf("after the last message: submits = %d, phase = %d; want 0 and %d", n, b.phase, finishing)
	}
}

// clockedBind returns a client session (type bind) that reads the time from *now. The session
// has a window of 50 and is scheduled to send 100 messages in one second. No goroutines run, so
// the test must call the session's methods directly.
func clockedBind(t *testing.T, now *time.Duration) *bind {
	t.Helper()
	b := newBind(&run{
		texts: mustTexts(t, messageOptions{text: "x", destPrefix: "138"}), window: 50, ledger: newLedger(nil, nil),
		clock:    func() time.Duration { return *now },
		schedule: schedule{rate: 100, duration: time.Second, binds: 1},
	}, smpp.Transceiver, 0)
	b.seq = 1     // The bind request has used this sequence_number.
	b.mu.Unlock() // newBind locks mu for the reader goroutine, which does not run here.
	return b
}

// A session keeps pending requests in a ring buffer, indexed by sequence_number. A new request
// must skip any slot that still holds an unanswered request.
func TestSequenceNumbersPassAnOverdueAnswer(t *testing.T) {
	b := newBind(&run{window: 2, ledger: newLedger(nil, nil), schedule: schedule{binds: 1}}, smpp.Transceiver, 0)
	b.seq = 0x7FFFFFFF - 100
	overdue := b.nextSeqLocked()
	*b.slotLocked(overdue) = request{seq: overdue}
	seen := map[uint32]bool{overdue: true}
	for range 1000 {
		seq := b.nextSeqLocked()
		if seen[seq] || seq == 0 || seq > 0x7FFFFFFF {
			t.Fatalf("sequence_number %#x is zero, too high or used twice", seq)
		}
		seen[seq] = true
	}
	if b.slotLocked(overdue).seq != overdue {
		t.Error("the overdue request was overwritten")
	}
}

func TestInterruptStopsSoon(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	c := &fakeSMSC{password: "secret", decide: func(n int) reaction {
		if n == 300 {
			cancel()
		}
		return reaction{receipts: -1}
	}}
	o := optionsFor(c.serve(t))
	o.schedule = schedule{} // no limit on messages or time
	s := mustLoad(t, ctx, o)
	if s.OK < 300 || s.Unanswered != 0 || s.SessionsLost != 0 {
		t.Errorf("summary = %+v, want at least 300 accepted submits and no unanswered submits", s)
	}
	if s.Receipts.Missing == 0 || s.Receipts.Awaited {
		t.Errorf("receipts = %+v, want Missing > 0 and Awaited = false", s.Receipts)
	}
	if err := s.failed(); err != nil {
		t.Errorf("failed() = %v, want nil because the run did not wait for receipts", err)
	}
}

func TestInterruptEndsTheWaitForReceipts(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	c := &fakeSMSC{password: "secret", decide: func(n int) reaction {
		if n == 2000 {
			cancel()
		}
		return reaction{receipts: -1}
	}}
	o := optionsFor(c.serve(t))
	o.receipts = time.Hour
	s := mustLoad(t, ctx, o)
	if s.Receipts.Awaited || s.failed() != nil {
		t.Errorf("Awaited = %v, failed() = %v; want false and nil", s.Receipts.Awaited, s.failed())
	}
}

func TestSilentServerEndsTheRun(t *testing.T) {
	if testing.Short() {
		t.Skip("depends on real time; runs with LONG=1")
	}
	t.Parallel()
	c := &fakeSMSC{password: "secret", decide: func(n int) reaction { return reaction{silent: n > 100} }}
	o := optionsFor(c.serve(t))
	// On a busy machine, a shorter timeout could expire before the server falls silent.
	o.timeout = 3 * time.Second
	o.schedule = schedule{} // no limit on messages or time
	s := mustLoad(t, t.Context(), o)
	if s.OK != 100 || s.Unanswered != 80 || s.SessionsLost != 0 {
		t.Errorf("accepted = %d, unanswered = %d, lost sessions = %d; want 100, 80 and 0", s.OK, s.Unanswered, s.SessionsLost)
	}
	if s.failed() == nil {
		t.Error("failed() = nil, want an error about unanswered submit_sm")
	}
}

func TestDrainedServerAnswersEverything(t *testing.T) {
	c, drained := &fakeSMSC{password: "secret"}, make(chan error, 1)
	c.decide = func(n int) reaction {
		if n == 1000 {
			go func() { drained <- c.server.Drain(context.Background()) }()
		}
		return reaction{}
	}
	o := optionsFor(c.serve(t))
	o.schedule = schedule{} // no limit on messages or time
	o.message.registered = false
	s := mustLoad(t, t.Context(), o)
	if err := <-drained; err != nil {
		t.Errorf("drain: %v", err)
	}
	if s.SessionsLost != 4 || s.Unanswered != 0 || s.LostBecause != errUnbound.Error() {
		t.Errorf("lost sessions = %d, unanswered = %d, reason = %q; want 4, 0 and errUnbound", s.SessionsLost, s.Unanswered, s.LostBecause)
	}
}

func TestReceiptsOfAnotherRunAreNotMissing(t *testing.T) {
	c := &fakeSMSC{password: "secret", forced: true}
	o := optionsFor(c.serve(t))
	o.message.registered = false
	s := mustLoad(t, t.Context(), o)
	if s.Receipts == nil || s.Receipts.Missing != 0 || len(s.Receipts.States) == 0 || s.failed() != nil {
		t.Errorf("receipts = %+v, failed() = %v; want some received receipts, no missing receipts and no error", s.Receipts, s.failed())
	}
}

func TestNoReceiptsAreAwaitedWithoutSessions(t *testing.T) {
	c := &fakeSMSC{password: "secret", decide: func(n int) reaction { return reaction{disconnect: n%10 == 0} }}
	o := optionsFor(c.serve(t))
	o.receipts = time.Hour
	s := mustLoad(t, t.Context(), o)
	if s.SessionsLost != 4 || s.failed() == nil {
		t.Errorf("lost sessions = %d, failed() = %v; want 4 and an error", s.SessionsLost, s.failed())
	}
}

func TestRefusedBindIsAnError(t *testing.T) {
	c := &fakeSMSC{password: "other"}
	_, err := load(t.Context(), optionsFor(c.serve(t)))
	var st *smpp.StatusError
	if !errors.As(err, &st) || st.Status != smpp.StatusInvPaswd {
		t.Errorf("load error = %v, want ESME_RINVPASWD", err)
	}
	if err != nil && strings.Contains(err.Error(), "secret") {
		t.Errorf("the error shows the password: %v", err)
	}
}

func TestEchoIsCounted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	out := &firstLine{line: make(chan string, 1)}
	done := make(chan error, 1)
	go func() { done <- serveEcho(ctx, echoFlags{listen: "127.0.0.1:0", window: 100}, out, t.Output()) }()
	_, addr, _ := strings.Cut(<-out.line, " ")
	o := optionsFor(strings.TrimSpace(addr))
	o.message.registered = false
	o.schedule = schedule{messages: 50_000}
	s := mustLoad(t, t.Context(), o)
	if s.OK != 50_000 || s.Repeated != 0 || s.Receipts != nil {
		t.Errorf("summary = %+v, want 50000 accepted with distinct ids, and no receipts", s)
	}
	cancel()
	if err := <-done; err != nil {
		t.Errorf("echo: %v", err)
	}
}

// firstLine is a writer that sends the first line to a channel.
type firstLine struct{ line chan string }

func (f *firstLine) Write(p []byte) (int, error) {
	line, _, _ := strings.Cut(string(p), "\n")
	select {
	case f.line <- line:
	default:
	}
	return len(p), nil
}
