package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"smppbridge/smpp"
)

// checkReconnected checks that the given number of connections broke and reconnected.
func checkReconnected(t *testing.T, c *fakeSMSC, s *summary, connections int) {
	t.Helper()
	if s.Broken != connections || s.Remade != connections || s.SessionsLost != 0 || s.Unanswered != 0 {
		t.Errorf("broken connections = %d, reconnects = %d, lost sessions = %d, unanswered submits = %d; want %d, %d, 0 and 0",
			s.Broken, s.Remade, s.SessionsLost, s.Unanswered, connections, connections)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.binds != 4+connections {
		t.Errorf("binds received by the server = %d, want %d", c.binds, 4+connections)
	}
}

func TestBrokenConnectionIsMadeAgain(t *testing.T) {
	c := &fakeSMSC{password: "secret", decide: func(n int) reaction { return reaction{disconnect: n == 500} }}
	o := optionsFor(c.serve(t))
	o.reconnect, o.strict = true, true
	s := mustLoad(t, t.Context(), o)
	checkReconnected(t, c, s, 1)
	if s.Submitted != 2000 || s.Unknown == 0 || s.Unknown > 20 || s.OK+s.Unknown != 2000 || s.Resubmitted != 0 {
		t.Errorf("submitted = %d (want 2000), accepted = %d (want 2000 minus unknown), unknown = %d (want 1 to 20), resubmitted = %d (want 0)",
			s.Submitted, s.OK, s.Unknown, s.Resubmitted)
	}
	if s.LostBecause == "" || s.failed() != nil {
		t.Errorf("LostBecause = %q, failed() = %v; want a non-empty reason and no error", s.LostBecause, s.failed())
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.marked != 0 {
		t.Errorf("%d submit_sm PDUs are marked as resubmits, want 0", c.marked)
	}
	for phone, n := range c.phones {
		if n != 1 {
			t.Fatalf("submits to %s = %d, want 1", phone, n)
		}
	}
}

func TestResubmittingIsWantedAndMarked(t *testing.T) {
	c := &fakeSMSC{password: "secret", decide: func(n int) reaction { return reaction{disconnect: n == 500} }}
	o := optionsFor(c.serve(t))
	o.reconnect, o.resubmit, o.strict = true, true, true
	s := mustLoad(t, t.Context(), o)
	checkReconnected(t, c, s, 1)
	if s.OK != 2000 || s.Messages != 2000 || s.Unknown == 0 || s.Resubmitted != s.Unknown || s.Submitted != 2000+s.Unknown {
		t.Errorf("submitted = %d, messages = %d, accepted = %d, unknown = %d, resubmitted = %d; want 2000 accepted, at least 1 unknown, and each unknown submit sent again",
			s.Submitted, s.Messages, s.OK, s.Unknown, s.Resubmitted)
	}
	if err := s.failed(); err != nil {
		t.Errorf("the load test failed: %v", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if uint64(c.marked) != s.Resubmitted || len(c.phones) != 2000 {
		t.Errorf("the server got %d marked resubmits and %d phone numbers, want %d and 2000", c.marked, len(c.phones), s.Resubmitted)
	}
}

// The connection breaks before the submit_sm_resp, so the client never learns the message_id.
// The client must still recognize the receipt for that message.
func TestReceiptOfALostAnswerIsNoUnknownID(t *testing.T) {
	for name, reconnect := range map[string]bool{"reconnected": true, "lost": false} {
		t.Run(name, func(t *testing.T) {
			c := &fakeSMSC{password: "secret", redeliver: true, decide: func(n int) reaction { return reaction{lost: n == 500} }}
			o := optionsFor(c.serve(t))
			o.reconnect = reconnect
			s := mustLoad(t, t.Context(), o)
			r := s.Receipts
			if r.OfUnanswered != 1 || r.Unknown != 0 || r.Missing != 0 || r.Received != s.OK {
				t.Errorf("receipts = %+v, want one receipt for an unanswered submit, and no unknown or missing receipts", r)
			}
			if lost := s.failed() != nil; lost == reconnect {
				t.Errorf("failed() = %v with reconnect = %v, want an error only without reconnect", s.failed(), reconnect)
			}
		})
	}
}

// The connection breaks before the deliver_sm_resp, so the server repeats the receipt.
func TestReceiptAfterABreakMayComeTwice(t *testing.T) {
	c := &fakeSMSC{password: "secret", redeliver: true, decide: func(n int) reaction { return reaction{cut: n == 1000} }}
	o := optionsFor(c.serve(t))
	o.reconnect, o.strict = true, true
	s := mustLoad(t, t.Context(), o)
	s.SessionsLost = 0 // If the broken session has sent its share, the run can end before it is back.
	r := s.Receipts
	if r.Redelivered == 0 || r.Duplicate != 0 || r.Missing != 0 || s.failed() != nil {
		t.Errorf("receipts = %+v, failed() = %v; want Redelivered > 0, Duplicate = 0, Missing = 0 and no error", r, s.failed())
	}
}

func TestReconnectAfterUnbind(t *testing.T) {
	if testing.Short() {
		t.Skip("depends on real time; runs with LONG=1")
	}
	t.Parallel()
	// The server unbinds all sessions and stops listening. The client tries to reconnect until
	// its timeout expires.
	c, drained := &fakeSMSC{password: "secret"}, make(chan error, 1)
	c.decide = func(n int) reaction {
		if n == 1000 {
			go func() { drained <- c.server.Drain(context.Background()) }()
		}
		return reaction{}
	}
	o := optionsFor(c.serve(t))
	o.schedule = schedule{} // Send without a limit on messages or time.
	o.reconnect, o.timeout = true, 3*time.Second
	s := mustLoad(t, t.Context(), o)
	if err := <-drained; err != nil {
		t.Errorf("drain: %v", err)
	}
	if s.SessionsLost != 4 || s.Remade != 0 || s.LostBecause != errUnbound.Error() || s.failed() == nil {
		t.Errorf("lost sessions = %d, reconnects = %d, reason = %q, failed() = %v; want 4, 0, errUnbound and an error", s.SessionsLost, s.Remade, s.LostBecause, s.failed())
	}
}

func TestEveryConnectionBreaks(t *testing.T) {
	c := &fakeSMSC{password: "secret", redeliver: true, decide: func(n int) reaction { return reaction{disconnect: n%300 == 0, lost: n%350 == 0} }}
	o := optionsFor(c.serve(t))
	o.reconnect, o.resubmit = true, true
	s := mustLoad(t, t.Context(), o)
	if s.OK != 2000 || s.SessionsLost != 0 || s.Unanswered != 0 || s.Receipts.Missing != 0 || s.Remade < 8 || s.Remade != s.Broken {
		t.Errorf("summary = %+v, receipts = %+v; want 2000 accepted submits, at least 8 reconnects and no missing receipts", s, s.Receipts)
	}
	if r := s.Receipts; r.Unknown != 0 || r.OfUnanswered == 0 || r.Duplicate != 0 || r.WrongAddresses != 0 || r.Early != 0 {
		t.Errorf("receipts = %+v, want some receipts for unanswered submits, and no wrong receipts", r)
	}
}

// Ctrl-C must end the load test even while a reconnecting session waits for its bind response.
func TestInterruptWhileReconnecting(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	ctx, cancel := context.WithCancel(t.Context())
	served := make(chan error, 1)
	go func() { served <- bindOnceThen(l, cancel) }()
	o := optionsFor(l.Addr().String())
	o.binds, o.reconnect, o.schedule = 1, true, schedule{rate: 1}
	s := mustLoad(t, ctx, o)
	if err := <-served; !errors.Is(err, io.EOF) {
		t.Errorf("the second connection ends with %v, want EOF", err)
	}
	if s.SessionsLost != 1 || s.Broken != 1 || s.Remade != 0 {
		t.Errorf("lost sessions = %d, broken connections = %d, reconnects = %d; want 1, 1 and 0", s.SessionsLost, s.Broken, s.Remade)
	}
}

// bindOnceThen answers the first bind and closes that connection. When the client binds again,
// bindOnceThen calls interrupt and sends no response. It returns the error that ends the second
// connection.
func bindOnceThen(l net.Listener, interrupt func()) error {
	for first := true; ; first = false {
		conn, err := l.Accept()
		if err != nil {
			return err
		}
		r := smpp.NewReader(conn, smpp.MaxPDU)
		h, _, err := r.Next()
		if err != nil {
			return err
		}
		if first {
			if _, err := conn.Write(smpp.Append(nil, smpp.StatusOK, h.Sequence, &smpp.BindResp{Type: smpp.Transceiver})); err != nil {
				return err
			}
			conn.Close()
			continue
		}
		interrupt()
		_, _, err = r.Next()
		conn.Close()
		return err
	}
}

// The connection breaks while the last three submits have no response. After reconnecting, the
// client must resend these submits in the order of their message numbers. The test puts them
// into the SMPP window in reverse order, so the client has to sort them.
func TestReconnectResubmitsInOrder(t *testing.T) {
	var now time.Duration
	b := clockedBind(t, &now)
	b.run.reconnect, b.run.resubmit = true, true
	here, there := net.Pipe()
	defer there.Close()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.conn, b.phase, b.unanswered = here, finishing, 3
	for i := range 3 {
		*b.slotLocked(uint32(10 + i)) = request{seq: uint32(10 + i), key: newSubmitKey(int64(9-i), 0)}
	}
	b.breakLocked(here, io.EOF)
	// A real break is reported twice, by the reading and the writing goroutine.
	b.breakLocked(here, io.ErrUnexpectedEOF)
	closed := func() bool {
		select {
		case <-b.idle:
			return true
		default:
			return false
		}
	}
	if closed() || !b.reconnecting || b.broken != 1 || !errors.Is(b.err, io.EOF) || b.run.ledger.unknown != 3 {
		t.Fatalf("finished = %v, reconnecting = %v, broken connections = %d, error = %v, unknown outcomes = %d; want false, true, 1, EOF and 3", closed(), b.reconnecting, b.broken, b.err, b.run.ledger.unknown)
	}
	b.conn, b.reconnecting = nil, false // Simulate the reconnect.
	out, _ := b.submitLocked(nil)
	if got, want := strings.Join(destinations(t, out), " "), "13800000007 13800000008 13800000009"; got != want {
		t.Errorf("destinations of the resubmits = %s, want %s", got, want)
	}
	b.signalDoneLocked()
	if closed() || b.unanswered != 3 || b.resubmitted != 3 {
		t.Errorf("idle = %v, unanswered = %d, resubmitted = %d; want false, 3 and 3", closed(), b.unanswered, b.resubmitted)
	}
}

// destinations returns the destination of each submit_sm in out.
func destinations(t *testing.T, out []byte) []string {
	t.Helper()
	var order []string
	for r := smpp.NewReader(bytes.NewReader(out), smpp.MaxPDU); ; {
		_, body, err := r.Next()
		if errors.Is(err, io.EOF) {
			return order
		}
		var sm smpp.SubmitSM
		if err := errors.Join(err, sm.Decode(body)); err != nil {
			t.Fatal(err)
		}
		order = append(order, sm.DestinationAddr)
	}
}

func TestBackoffGrowsAndForgets(t *testing.T) {
	var r backoff
	between := func(got, least, most time.Duration) {
		t.Helper()
		if got < least || got >= most {
			t.Errorf("backoff = %v, want %v to %v", got, least, most)
		}
	}
	const first = 100 * time.Millisecond
	between(r.next(first, 0), 50*time.Millisecond, 150*time.Millisecond)
	between(r.next(first, 0), 100*time.Millisecond, 300*time.Millisecond)
	for range 10 {
		r.next(first, 0)
	}
	between(r.next(first, 0), 2500*time.Millisecond, 7500*time.Millisecond)
	r.since = time.Minute
	between(r.next(first, time.Minute+time.Second), 2500*time.Millisecond, 7500*time.Millisecond) // A short-lived connection does not reset the backoff.
	between(r.next(first, 2*time.Minute), 50*time.Millisecond, 150*time.Millisecond)
}
