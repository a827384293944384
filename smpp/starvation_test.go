package smpp_test

import (
	"bytes"
	"context"
	"errors"
	"net"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// acceptingBackend accepts every submit immediately.
type acceptingBackend struct{ sessions chan *smpp.Session }

func (b *acceptingBackend) Bind(_ context.Context, s *smpp.Session, _ *smpp.Bind) (smpp.Options, error) {
	b.sessions <- s
	return smpp.Options{}, nil
}

func (*acceptingBackend) SubmitSM(s *smpp.Session, r smpp.Request, _ *smpp.SubmitSM) {
	s.Respond(r, smpp.StatusOK, "00000000ab", uint64(r.Sequence))
}

func (*acceptingBackend) Handle(s *smpp.Session, r smpp.Request, _ smpp.PDU) {
	s.Respond(r, smpp.StatusInvCmdID, "", 0)
}

func (*acceptingBackend) Closed(*smpp.Session) {}

// A floodingESME submits as fast as it can and answers each deliver_sm.
type floodingESME struct {
	net.Conn
	each time.Duration // delay before each read of up to 8 KiB

	mu sync.Mutex
	// sentAt holds the time at which the server first tried to send each deliver_sm. The key is
	// the PDU's text. Guarded by mu.
	sentAt map[string]time.Time
	took   []time.Duration // latency of each deliver_sm (guarded by mu)

	answers   chan []byte
	responses int // number of submit_sm_resp
}

func (f *floodingESME) Read(p []byte) (int, error) {
	if f.each > 0 {
		time.Sleep(f.each)
	}
	return f.Conn.Read(p[:min(len(p), 8<<10)])
}

// submit keeps sending submit_sm PDUs until the connection is closed. In between, it sends the
// queued deliver_sm_resp PDUs.
func (f *floodingESME) submit() {
	octets := bytes.Repeat(smpp.Append(nil, 0, 2, hello), 50)
	for {
		next := octets
		select {
		case next = <-f.answers:
		default:
		}
		if _, err := f.Conn.Write(next); err != nil {
			return
		}
	}
}

// deliver sends the given number of deliver_sm PDUs from the server, one every 10 ms. It
// retries while the session's window is full.
func (f *floodingESME) deliver(s *smpp.Session, many int) {
	for i := range many {
		m := &smpp.DeliverSM{SourceAddr: "86", ShortMessage: strconv.Itoa(i)}
		f.mu.Lock()
		f.sentAt[m.ShortMessage] = time.Now()
		f.mu.Unlock()
		for {
			err := s.DeliverSM(m, func(smpp.Status, error) {})
			if err == nil {
				break
			}
			if !errors.Is(err, smpp.ErrWindowFull) {
				return // the test has ended
			}
			<-time.After(time.Millisecond)
		}
		<-time.After(10 * time.Millisecond)
	}
}

// read reads PDUs until the given number of deliver_sm has arrived.
func (f *floodingESME) read(many int) error {
	frames := smpp.NewReader(f, smpp.MaxPDU)
	for len(f.took) < many {
		h, body, err := frames.Next()
		if err != nil {
			return err
		}
		if h.ID != smpp.DeliverSMID {
			f.responses++
			continue
		}
		var m smpp.DeliverSM
		if err := m.Decode(body); err != nil {
			return err
		}
		f.mu.Lock()
		f.took = append(f.took, time.Since(f.sentAt[m.ShortMessage]))
		f.mu.Unlock()
		f.answers <- smpp.Append(nil, 0, h.Sequence, &smpp.DeliverSMResp{})
	}
	return nil
}

// play binds and then floods the server with submits. It returns the latencies of the
// deliver_sm PDUs in ascending order.
func (f *floodingESME) play(t *testing.T, b *acceptingBackend, many int) []time.Duration {
	f.sentAt, f.answers = make(map[string]time.Time), make(chan []byte, many)
	e := smpptest.New(t, f.Conn)
	e.MustBind(smpp.Transceiver, "test", "secret")
	if err := f.Conn.SetDeadline(time.Time{}); err != nil {
		t.Fatal(err)
	}
	s := <-b.sessions
	var wg sync.WaitGroup
	wg.Go(f.submit)
	wg.Go(func() { f.deliver(s, many) })
	if err := f.read(many); err != nil {
		t.Error(err)
	}
	f.Conn.Close()
	wg.Wait()
	if f.responses < 10*many {
		t.Errorf("answered submits = %d, want at least 10 for each of the %d deliver_sm", f.responses, many)
	}
	slices.Sort(f.took)
	return f.took
}

// The ESME reads only 8 MB/s, so responses to its submits pile up in the server. Each
// deliver_sm must still arrive within 100 ms.
func TestReceiptsAreNotStarved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := smpptest.NewListener()
		b := &acceptingBackend{sessions: make(chan *smpp.Session, 1)}
		stop := serve(t, smpp.NewServer(smpp.Config{}, b), l)
		defer stop()
		conn, err := l.Dial()
		if err != nil {
			t.Fatal(err)
		}
		took := (&floodingESME{Conn: conn, each: time.Millisecond}).play(t, b, 50)
		if longest := took[len(took)-1]; longest > 100*time.Millisecond {
			t.Errorf("the slowest of %d deliver_sm took %v, want at most 100ms", len(took), longest)
		}
	})
}

// A flood of submits must not delay receipts over a real TCP connection. Here the ESME reads at
// full speed and the clock is real. The test checks the median latency, because a busy machine
// may delay individual receipts.
func TestReceiptsAreNotStarvedOverTCP(t *testing.T) {
	if testing.Short() {
		t.Skip("depends on real time; runs with LONG=1")
	}
	b := &acceptingBackend{sessions: make(chan *smpp.Session, 1)}
	_, addr := startTCP(t, smpp.Config{}, b)
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	took := (&floodingESME{Conn: conn}).play(t, b, 100)
	t.Logf("median %v, slowest %v", took[len(took)/2], took[len(took)-1])
	if median := took[len(took)/2]; median > 100*time.Millisecond {
		t.Errorf("%d deliver_sm had a median latency of %v, want at most 100ms", len(took), median)
	}
}
