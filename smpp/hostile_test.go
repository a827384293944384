package smpp_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// An ESME that never reads is disconnected after the write timeout. Another ESME keeps getting
// responses.
func TestSlowReaderIsCut(t *testing.T) {
	inMemory(t, smpp.Config{}, func(t *testing.T, srv *smpp.Server, _ *backend, dial func() *smpptest.ESME) {
		slow, good := dial(), dial()
		slow.MustBind(smpp.Transmitter, "test", "secret")
		good.MustBind(smpp.Transmitter, "test", "secret")
		slow.Send(hello)
		for i := range 11 {
			if n := srv.Sessions(); n != 2 {
				t.Fatalf("sessions = %d after %d s, want 2", n, i)
			}
			good.Send(hello)
			good.Expect(smpp.SubmitSMRespID)
			time.Sleep(time.Second)
			synctest.Wait()
		}
		if n := srv.Sessions(); n != 1 {
			t.Errorf("%d sessions after the write timeout, want 1", n)
		}
		slow.ExpectClosed()
	})
}

// Over real TCP, the server's writes block only once the kernel's buffers are full. An ESME
// that never reads must then be disconnected.
func TestSlowReaderIsCutOverTCP(t *testing.T) {
	if testing.Short() {
		t.Skip("depends on real time; runs with LONG=1")
	}
	reg := prometheus.NewRegistry()
	b := newBackend()
	_, addr := startTCP(t, smpp.Config{WriteTimeout: time.Second, Registerer: reg}, b)
	e := smpptest.Dial(t, addr)
	e.MustBind(smpp.Receiver, "test", "secret")
	long := &smpp.DeliverSM{SourceAddr: "86", TLVs: smpp.TLVs("").With(smpp.TagMessagePayload, strings.Repeat("x", 60000))}
	err := eventually(func() error {
		switch err := b.session.DeliverSM(long, func(smpp.Status, error) {}); {
		case errors.Is(err, smpp.ErrClosed):
			return nil
		case err == nil || errors.Is(err, smpp.ErrWindowFull):
			return errors.New("the session is still open")
		default:
			return err
		}
	})
	if err != nil {
		t.Error(err)
	}
	if err := eventually(func() error {
		return checkMetric(reg, "smppbridge_smpp_session_ends_total{reason=slow_reader}", "1")
	}); err != nil {
		t.Error(err)
	}
}

// If an ESME does not read responses, the server stops reading that ESME's requests. This keeps
// the server's output buffer bounded.
func TestSlowReaderStopsBeingRead(t *testing.T) {
	inMemory(t, smpp.Config{}, func(t *testing.T, _ *smpp.Server, b *backend, dial func() *smpptest.ESME) {
		e := dial()
		e.MustBind(smpp.Transmitter, "test", "secret")
		links := bytes.Repeat(smpp.Append(nil, smpp.StatusOK, 1, &smpp.EnquireLink{}), 4096)
		written := 0
		e.Timeout = time.Second
		for range 100 {
			if err := e.Conn().SetWriteDeadline(time.Now().Add(time.Second)); err != nil {
				t.Fatal(err)
			}
			n, err := e.Conn().Write(links)
			if written += n; err != nil {
				break
			}
		}
		if limit := 1 << 20; written > limit {
			t.Errorf("the server read %d bytes although the ESME read no responses, want at most %d", written, limit)
		}
	})
}

func TestConnectionFlood(t *testing.T) {
	inMemory(t, smpp.Config{MaxUnbound: 3, MaxSessions: 5}, func(t *testing.T, srv *smpp.Server, b *backend, dial func() *smpptest.ESME) {
		var open []*smpptest.ESME
		for range 3 {
			open = append(open, dial())
		}
		for range 20 {
			dial().ExpectClosed()
		}
		for _, e := range open {
			e.MustBind(smpp.Receiver, "test", "secret")
		}
		for range 2 { // Bound sessions no longer count towards MaxUnbound.
			dial().MustBind(smpp.Receiver, "test", "secret")
		}
		dial().ExpectClosed()
		open[0].Close()
		synctest.Wait()
		dial().MustBind(smpp.Receiver, "test", "secret")
		if n := srv.Sessions(); n != 5 {
			t.Errorf("%d sessions, want 5", n)
		}
	})
}

// asyncBackend responds from another goroutine. It imitates a backend that must store each
// message first.
type asyncBackend struct {
	backend
	queue    chan func()
	accepted atomic.Int64
}

func (*asyncBackend) Handle(s *smpp.Session, r smpp.Request, _ smpp.PDU) {
	s.Respond(r, smpp.StatusInvCmdID, "", 0)
}

func (b *asyncBackend) SubmitSM(s *smpp.Session, r smpp.Request, _ *smpp.SubmitSM) {
	n := b.accepted.Add(1)
	b.queue <- func() { s.Respond(r, smpp.StatusOK, fmt.Sprint(n), uint64(n)) }
}

func (b *asyncBackend) run() {
	for answer := range b.queue {
		answer()
	}
}

// Every submit_sm that reaches the backend must get its response before the server's unbind. No
// submit_sm reaches the backend after the unbind.
func TestDrainUnderLoad(t *testing.T) {
	b := &asyncBackend{queue: make(chan func(), 10000)}
	go b.run()
	defer close(b.queue)
	srv, addr := startTCP(t, smpp.Config{}, b)
	const clients = 8
	var ok, throttled atomic.Int64
	var wg sync.WaitGroup
	var started sync.WaitGroup
	started.Add(clients)
	for range clients {
		wg.Go(func() {
			n, refused, err := floodUntilUnbind(addr, started.Done)
			if err != nil {
				t.Error(err)
			}
			ok.Add(int64(n))
			throttled.Add(int64(refused))
		})
	}
	started.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	if err := srv.Drain(ctx); err != nil {
		t.Errorf("Drain: %v", err)
	}
	wg.Wait()
	if got := b.accepted.Load(); got != ok.Load() || got == 0 {
		t.Errorf("the backend received %d submits; the clients got %d successful and %d throttled responses; want equal, non-zero numbers of submits and successes", got, ok.Load(), throttled.Load())
	}
}

// floodUntilUnbind submits continuously until the server sends unbind, and then answers with
// unbind_resp. The results count the accepted and throttled submits.
func floodUntilUnbind(addr string, started func()) (ok, throttled int, err error) {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		return 0, 0, err
	}
	defer conn.Close()
	stop := make(chan struct{})
	var wg sync.WaitGroup
	frames := smpp.NewReader(conn, smpp.MaxPDU)
	if _, err := conn.Write(smpp.Append(nil, 0, 1, &smpp.Bind{Type: smpp.Transmitter, Password: "secret"})); err != nil {
		return 0, 0, err
	}
	wg.Go(func() { flood(conn, stop) })
	for {
		h, _, err := frames.Next()
		switch {
		case err != nil:
			close(stop)
			return ok, throttled, fmt.Errorf("read failed before the server sent unbind: %w", err)
		case h.ID == smpp.UnbindID:
			close(stop)
			// Wait for flood to return. Its writes could otherwise delay the unbind_resp
			// indefinitely.
			wg.Wait()
			_, err = conn.Write(smpp.Append(nil, 0, h.Sequence, &smpp.UnbindResp{}))
			return ok, throttled, err
		case h.ID == smpp.SubmitSMRespID && h.Status == smpp.StatusOK:
			if ok++; ok == 1000 {
				started()
			}
		case h.Status == smpp.StatusThrottled:
			throttled++
		}
	}
}

func flood(conn net.Conn, stop <-chan struct{}) {
	octets := bytes.Repeat(smpp.Append(nil, 0, 2, hello), 50)
	for {
		select {
		case <-stop:
			return
		default:
			if _, err := conn.Write(octets); err != nil {
				return
			}
		}
	}
}

// A session ends while deliver_sm PDUs are still unanswered. Each PDU's callback must run
// exactly once, before the server calls Backend.Closed.
func TestCloseWhileDelivering(t *testing.T) {
	for round := range 20 {
		b := &deliveringBackend{ended: make(chan struct{})}
		_, addr := startTCP(t, smpp.Config{}, b)
		e := smpptest.Dial(t, addr)
		e.MustBind(smpp.Receiver, "test", "secret")
		for range 50 {
			h, _ := e.Expect(smpp.DeliverSMID)
			e.Respond(h.Sequence, smpp.StatusOK, &smpp.DeliverSMResp{})
		}
		switch round % 3 {
		case 0:
			e.Close()
		case 1:
			e.Send(&smpp.Unbind{})
		case 2:
			b.session.Load().Close(errors.New("enough"))
		}
		<-b.ended
		b.wg.Wait()
		if taken, done := b.taken.Load(), b.done.Load(); taken != done {
			t.Errorf("round %d: queued deliver_sm = %d, callbacks = %d; want them equal", round, taken, done)
		}
		if late := b.late.Load(); late != 0 {
			t.Errorf("round %d: callbacks after Backend.Closed = %d, want 0", round, late)
		}
	}
}

// deliveringBackend sends deliver_sm PDUs until its session ends.
type deliveringBackend struct {
	session           atomic.Pointer[smpp.Session]
	taken, done, late atomic.Int64
	closed            atomic.Bool
	ended             chan struct{}
	wg                sync.WaitGroup
}

func (b *deliveringBackend) Bind(_ context.Context, s *smpp.Session, _ *smpp.Bind) (smpp.Options, error) {
	b.session.Store(s)
	for range 2 {
		b.wg.Go(func() { b.deliver(s) })
	}
	return smpp.Options{}, nil
}

func (b *deliveringBackend) deliver(s *smpp.Session) {
	slot := make(chan struct{}, 1)
	for {
		err := s.DeliverSM((*smpp.DeliverSM)(hello), func(smpp.Status, error) {
			b.done.Add(1)
			if b.closed.Load() {
				b.late.Add(1)
			}
			select {
			case slot <- struct{}{}:
			default:
			}
		})
		switch {
		case err == nil:
			b.taken.Add(1)
		case errors.Is(err, smpp.ErrWindowFull):
			select {
			case <-slot:
			case <-b.ended:
				return
			}
		default:
			return
		}
	}
}

func (*deliveringBackend) Handle(s *smpp.Session, r smpp.Request, _ smpp.PDU) {
	s.Respond(r, smpp.StatusInvCmdID, "", 0)
}

func (b *deliveringBackend) SubmitSM(*smpp.Session, smpp.Request, *smpp.SubmitSM) {}

func (b *deliveringBackend) Closed(*smpp.Session) {
	if b.closed.Swap(true) {
		panic("Backend.Closed was called twice")
	}
	close(b.ended)
}

// While the submit window is full, the server stops reading and cannot see a deliver_sm_resp. A
// pending deliver_sm must therefore not time out during this pause.
func TestStalledReaderIsNotHeldAgainstTheESME(t *testing.T) {
	inMemory(t, smpp.Config{}, func(t *testing.T, _ *smpp.Server, b *backend, dial func() *smpptest.ESME) {
		b.hold = true
		e := dial()
		e.MustBind(smpp.Transceiver, "window2", "secret")
		if err := b.deliver(); err != nil {
			t.Fatal(err)
		}
		h, _ := e.Expect(smpp.DeliverSMID)
		for range 3 {
			e.Send(hello) // The third submit waits for a window slot.
		}
		e.Timeout = time.Hour
		go e.Respond(h.Sequence, smpp.StatusOK, &smpp.DeliverSMResp{})
		time.Sleep(time.Minute) // This is longer than the response timeout of 10 s.
		if len(b.results) != 0 {
			t.Fatalf("the DeliverSM callback ran while the server was not reading: %v", <-b.results)
		}
		if err := b.answer(2); err != nil {
			t.Fatal(err)
		}
		if err := <-b.results; err != nil {
			t.Errorf("deliver_sm: %v", err)
		}
	})
}
