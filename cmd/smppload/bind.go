package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/bits"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"smppbridge/smpp"
)

const (
	bindTimeout = 30 * time.Second // password checks are deliberately slow and run one at a time
	maxWrite    = 32 << 10         // size in bytes at which collected submit_sm are written
)

// A bind is one SMPP session, including its reconnects. The reader goroutine holds mu except
// while it waits for input. All PDUs from one Read call are therefore handled together, and one
// Write call sends all their responses.
type bind struct {
	run    *run
	kind   smpp.BindType
	wake   chan struct{}  // tells the writer that something changed
	batch  batch          // owned by the reader
	deliv  smpp.DeliverSM // owned by the reader
	frames *smpp.Reader   // owned by the reader
	retry  backoff        // owned by the reader
	at     int            // owned by the reader; address index, incremented after a failed dial
	out    net.Conn       // the writer's private copy of conn

	idle  chan struct{} // closed when all submits are answered, or the session is over
	ended chan struct{} // closed when the session is over

	mu          sync.Mutex
	conn        net.Conn  // guarded by mu; only the reader sets it
	ring        []request // guarded by mu; unanswered submit_sm by sequence_number
	unanswered  int       // guarded by mu
	seq         uint32    // guarded by mu; the last sequence_number used
	next        int64     // guarded by mu; number of the next message
	part        int       // guarded by mu; index of the next part of that message
	again       []request // guarded by mu; resubmits, sent before new messages
	submitted   uint64    // guarded by mu; number of submit_sm written
	messages    uint64    // guarded by mu; number of completely submitted messages
	resubmitted uint64    // guarded by mu
	phase       phase     // guarded by mu
	down        bool      // guarded by mu; a reconnect is in progress
	told        bool      // guarded by mu; the server sent unbind, so submits must stop on this connection
	replies     []byte    // guarded by mu; our responses, not written yet
	writerWaits bool      // guarded by mu; the writer sleeps and must be woken for new work
	broken      int       // guarded by mu; number of broken connections
	remade      int       // guarded by mu; number of successful reconnects
	err         error     // guarded by mu; the first connection error, or nil
}

// A request is an unanswered submit_sm. seq is 0 in a free slot.
type request struct {
	seq   uint32
	late  uint32        // microseconds between the intended send time and the write
	at    time.Duration // intended send time
	piece piece
}

// A phase is a stage in a session's life.
type phase uint8

const (
	submitting phase = iota
	finishing        // no new submits; responses and receipts are still read
	unbinding        // unbind is queued
	over             // unbound, lost or closed
)

// A run holds the state that all binds share.
type run struct {
	dialer    *dialer
	request   smpp.Bind // each session sets its own Type
	texts     *texts
	schedule  schedule
	window    int
	reconnect bool
	resubmit  bool
	backoff   time.Duration // initial wait before a reconnect
	ledger    *ledger
	clock     func() time.Duration // returns the time since the start of the run
	conns     atomic.Uint32        // the number of the last connection
}

// dial connects and binds. The argument "at" is the index of the address. The argument "turn"
// is the bind's index in the schedule, or negative if the bind does not submit.
func dial(ctx context.Context, r *run, kind smpp.BindType, turn int64, at int) (*bind, error) {
	b := newBind(r, kind, turn)
	b.at = at
	if err := b.connectLocked(ctx); err != nil {
		return nil, err
	}
	return b, nil
}

// newBind returns an unconnected bind with mu locked for the reader.
func newBind(r *run, kind smpp.BindType, turn int64) *bind {
	b := &bind{
		run: r, kind: kind,
		wake:  make(chan struct{}, 1),
		idle:  make(chan struct{}),
		ended: make(chan struct{}),
	}
	b.mu.Lock()
	if turn < 0 {
		b.phase = finishing
		return b
	}
	b.next = r.schedule.first(turn)
	b.ring = make([]request, ringSize(r.window))
	return b
}

// ringSize returns the number of request slots. There are more slots than the window needs, so
// that new sequence numbers rarely collide with slow requests.
func ringSize(window int) int { return 1 << bits.Len(uint(4*window)) }

// connectLocked connects and binds. It releases the lock while it waits.
func (b *bind) connectLocked(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, bindTimeout)
	defer cancel()
	b.mu.Unlock()
	conn, err := b.run.dialer.dial(ctx, b.at)
	b.mu.Lock()
	if err != nil {
		return err
	}
	b.conn, b.seq = conn, 1 // the bind request has sequence_number 1
	b.batch.conn = b.run.conns.Add(1)
	b.frames = smpp.NewReader(input{b}, smpp.MaxPDU)
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	err = b.handshakeLocked()
	if !stop() {
		err = context.Cause(ctx) // ctx has ended, and AfterFunc closes the connection
	}
	if err != nil {
		conn.Close()
	}
	return err
}

// handshakeLocked sends the bind request and reads its response.
func (b *bind) handshakeLocked() error {
	req := b.run.request
	req.Type = b.kind
	if _, err := b.conn.Write(smpp.Append(nil, smpp.StatusOK, b.seq, &req)); err != nil {
		return err
	}
	h, _, err := b.frames.Next()
	resp, _ := req.CommandID().Response()
	switch {
	case errors.Is(err, io.EOF):
		return errors.New("closed without a bind response")
	case err != nil:
		return err
	case h.Status != smpp.StatusOK:
		return &smpp.StatusError{Status: h.Status}
	case h.ID != resp:
		return fmt.Errorf("answered with %s", h.ID)
	}
	return nil
}

// start runs the reader and the writer. Both end when the session is over. ctx cancels only
// reconnects.
func (b *bind) start(ctx context.Context, wg *sync.WaitGroup) {
	wg.Go(func() { b.read(ctx) })
	wg.Go(b.write)
}

// stop stops the submits. The channel b.idle is closed when all pending submits are answered.
func (b *bind) stop() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.again = nil
	b.advanceLocked(finishing)
	b.settleLocked()
}

// unbind queues an unbind request.
func (b *bind) unbind() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.advanceLocked(unbinding)
}

// advanceLocked moves the session to a later phase.
func (b *bind) advanceLocked(to phase) {
	if b.phase >= to {
		return
	}
	b.phase = to
	switch {
	case to == unbinding && b.down:
		b.phase = over // there is no connection to unbind
	case to == unbinding:
		b.replies = smpp.Append(b.replies, smpp.StatusOK, b.nextSeqLocked(), &smpp.Unbind{})
	}
	b.settleLocked()
	b.wakeLocked()
}

// lostLocked reports whether the session was lost before the end of the run.
func (b *bind) lostLocked() bool {
	return b.err != nil && (b.down || b.told || !b.run.reconnect)
}

func (b *bind) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.conn.Close()
}

// settleLocked closes the channels b.idle and b.ended if their conditions are met. The reader
// calls it after recording the received PDUs, so all responses are counted before b.idle is
// closed.
func (b *bind) settleLocked() {
	closeIf(b.idle, b.phase > submitting && b.unanswered == 0 && len(b.again) == 0 || b.phase == over)
	closeIf(b.ended, b.phase == over)
}

// closeIf closes c if the condition is true and c is still open.
func closeIf(c chan struct{}, when bool) {
	if !when {
		return
	}
	select {
	case <-c:
	default:
		close(c)
	}
}

// wakeLocked wakes the writer.
func (b *bind) wakeLocked() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

// nextSeqLocked returns the next sequence_number whose slot is free. A free slot exists because
// the ring is larger than the window.
func (b *bind) nextSeqLocked() uint32 {
	for {
		if b.seq++; b.seq > 0x7FFFFFFF {
			b.seq = 1
		}
		if len(b.ring) == 0 || b.slotLocked(b.seq).seq == 0 {
			return b.seq
		}
	}
}

func (b *bind) slotLocked(seq uint32) *request { return &b.ring[int(seq)&(len(b.ring)-1)] }
