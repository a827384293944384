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
	// bindTimeout is long, because the server checks passwords slowly and one at a time.
	bindTimeout = 30 * time.Second
	maxWrite    = 32 << 10 // bytes that the writer buffers before it flushes
)

// A bind is one SMPP session, which can continue over several connections. It has a reader
// goroutine and a writer goroutine.
//
// The reader holds mu except while it waits for input. So it handles all PDUs from one Read
// call without interruption, and the writer can send all responses to them in one Write call.
type bind struct {
	run       *run
	kind      smpp.BindType
	wake      chan struct{}  // tells the writer that something changed
	batch     batch          // used only by the reader
	deliv     smpp.DeliverSM // used only by the reader
	frames    *smpp.Reader   // used only by the reader
	retry     backoff        // used only by the reader
	addrIndex int            // index of the server address (used only by the reader)
	out       net.Conn       // the writer's private copy of conn

	// idle is closed when the last submit has its response, or when the session ends.
	idle  chan struct{}
	ended chan struct{} // closed when the session ends

	mu           sync.Mutex // guards the fields below
	conn         net.Conn   // set only by the reader
	ring         []request  // unanswered submits, indexed by the low bits of the sequence_number
	unanswered   int
	seq          uint32    // last sequence_number used
	next         int64     // number of the next message
	part         int       // index of the next part of that message
	resubmits    []request // submits to send again, before any new messages
	submitted    uint64    // number of submit_sm PDUs written
	messages     uint64    // number of messages whose parts have all been submitted
	resubmitted  uint64
	phase        phase
	reconnecting bool   // true during a reconnect
	gotUnbind    bool   // true if the server sent unbind on this connection
	replies      []byte // encoded responses that wait to be written
	writerWaits  bool   // true while the writer sleeps
	broken       int    // number of broken connections
	reconnects   int    // number of successful reconnects
	err          error  // first connection error, or nil
}

// A request is a submit_sm that waits for its response. An unused entry in bind.ring has seq 0.
type request struct {
	seq  uint32
	late uint32        // microseconds between the intended send time and the write
	at   time.Duration // intended send time
	key  submitKey
}

// A phase is the state of a session. A session passes through the phases in order.
type phase uint8

const (
	submitting phase = iota
	finishing        // The session sends no new messages, but still reads responses and receipts.
	unbinding        // The session has queued its unbind request.
	over             // The session was unbound, lost or closed.
)

// A run holds the state that all sessions of a load test share.
type run struct {
	dialer    *dialer
	request   smpp.Bind // bind request without its Type
	texts     *textSet
	schedule  schedule
	window    int
	reconnect bool
	resubmit  bool
	backoff   time.Duration // initial wait before a reconnect
	ledger    *ledger
	clock     func() time.Duration // returns the time since the start of the run
	conns     atomic.Uint32        // counter that gives each connection an ID
}

// dial connects and binds. addrIndex selects the server address. bindIndex determines which
// messages the session submits. With a negative bindIndex, the session submits nothing.
func dial(ctx context.Context, r *run, kind smpp.BindType, bindIndex int64, addrIndex int) (*bind, error) {
	b := newBind(r, kind, bindIndex)
	b.addrIndex = addrIndex
	if err := b.connectLocked(ctx); err != nil {
		return nil, err
	}
	return b, nil
}

// newBind returns an unconnected session with b.mu locked. The reader goroutine starts later
// and takes over the lock.
func newBind(r *run, kind smpp.BindType, bindIndex int64) *bind {
	b := &bind{
		run: r, kind: kind,
		wake:  make(chan struct{}, 1),
		idle:  make(chan struct{}),
		ended: make(chan struct{}),
	}
	b.mu.Lock()
	if bindIndex < 0 {
		b.phase = finishing
		return b
	}
	b.next = r.schedule.first(bindIndex)
	b.ring = make([]request, ringSize(r.window))
	return b
}

// ringSize returns the length of bind.ring. The ring is several times larger than the SMPP
// window. So a new sequence_number rarely maps to an occupied slot.
func ringSize(window int) int { return 1 << bits.Len(uint(4*window)) }

// connectLocked connects and binds. It releases the lock while it waits.
func (b *bind) connectLocked(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, bindTimeout)
	defer cancel()
	b.mu.Unlock()
	conn, err := b.run.dialer.dial(ctx, b.addrIndex)
	b.mu.Lock()
	if err != nil {
		return err
	}
	b.conn, b.seq = conn, 1 // The bind request has sequence_number 1.
	b.batch.conn = b.run.conns.Add(1)
	b.frames = smpp.NewReader(input{b}, smpp.MaxPDU)
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	err = b.handshakeLocked()
	if !stop() {
		err = context.Cause(ctx) // The context has ended, so AfterFunc closes the connection.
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

// start starts the reader and writer goroutines. Both run until the session ends. Cancelling
// ctx does not end the session; it only stops attempts to reconnect.
func (b *bind) start(ctx context.Context, wg *sync.WaitGroup) {
	wg.Go(func() { b.read(ctx) })
	wg.Go(b.write)
}

// stop makes the session stop submitting. The channel b.idle is closed when all pending submits
// have a response.
func (b *bind) stop() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.resubmits = nil
	b.advanceLocked(finishing)
	b.signalDoneLocked()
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
	case to == unbinding && b.reconnecting:
		b.phase = over // There is no connection to unbind.
	case to == unbinding:
		b.replies = smpp.Append(b.replies, smpp.StatusOK, b.nextSeqLocked(), &smpp.Unbind{})
	}
	b.signalDoneLocked()
	b.wakeLocked()
}

// lostLocked reports whether the session was lost before the end of the run.
func (b *bind) lostLocked() bool {
	return b.err != nil && (b.reconnecting || b.gotUnbind || !b.run.reconnect)
}

func (b *bind) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.conn.Close()
}

// signalDoneLocked closes b.idle if the session has finished its submits. It closes b.ended if
// the session has ended. The reader records PDUs before it calls this method. So the statistics
// include all responses by the time b.idle is closed.
func (b *bind) signalDoneLocked() {
	closeIf(b.idle, b.phase > submitting && b.unanswered == 0 && len(b.resubmits) == 0 || b.phase == over)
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

// nextSeqLocked returns the next sequence_number whose slot in b.ring is free. There is always
// a free slot, because the ring is larger than the window.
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
