package smpptrace

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"smppbridge/smpp"
)

// Limits of a trace.
const (
	DefaultTime = time.Minute
	MaxTime     = 10 * time.Minute
	DefaultSize = 64 << 20 // file size in bytes

	queueBytes = 4 << 20
)

// Options sets the limits and the masking of a trace. Zero values mean the defaults.
type Options struct {
	Time     time.Duration // duration of the trace; at most MaxTime
	Size     int64         // maximum file size in bytes; at most DefaultSize
	Unmasked bool          // show texts and phone numbers unmasked
}

var errOptions = fmt.Errorf("time and size of a trace must be positive and at most %s and %d bytes", MaxTime, DefaultSize)

func (o Options) withDefaults() (Options, error) {
	if o.Time == 0 {
		o.Time = DefaultTime
	}
	if o.Size == 0 {
		o.Size = DefaultSize
	}
	if o.Time < 0 || o.Time > MaxTime || o.Size < fileHeadLen+noteRoom || o.Size > DefaultSize {
		return o, errOptions
	}
	return o, nil
}

// A Reason says why a trace ended.
type Reason string

// A trace ends for one of these reasons.
const (
	EndedTime    Reason = "time is up"
	EndedSize    Reason = "file is full"
	EndedStopped Reason = "stopped"
	EndedFailed  Reason = "file cannot be written"
)

// A Status describes a running or finished trace. Number is the traced phone number, in masked
// form.
type Status struct {
	Running  bool      `json:"running"`
	File     string    `json:"file"`
	SystemID string    `json:"system_id,omitempty"`
	Number   string    `json:"number,omitempty"`
	Unmasked bool      `json:"unmasked"`
	Started  time.Time `json:"started"`
	Until    time.Time `json:"until"` // the deadline, or the actual end of a finished trace
	Reason   Reason    `json:"reason,omitempty"`
	PDUs     uint64    `json:"pdus"`    // number of PDUs written
	Dropped  uint64    `json:"dropped"` // number of selected PDUs that could not be written
	Octets   int64     `json:"octets"`  // file size in bytes
}

// A Trace writes selected PDUs to a file and to the log. The trace ends at a time limit or a
// size limit. Trace implements smpp.Tracer.
type Trace struct {
	opts  Options
	log   *slog.Logger
	sel   *selector
	queue *queue
	over  atomic.Bool // true after the trace has ended
	out   *bufio.Writer
	pcap  *pcap

	mu     sync.Mutex
	status Status // guarded by mu
}

// New returns a Trace that will write to w. The name is reported in Status.File.
func New(f Filter, o Options, w io.Writer, name string, log *slog.Logger) (*Trace, error) {
	o, err := o.withDefaults()
	if err = errors.Join(f.Check(), err); err != nil {
		return nil, err
	}
	out := bufio.NewWriterSize(w, 256<<10)
	p, err := newPcap(out, o.Size)
	if err != nil {
		return nil, err
	}
	now := time.Now()
	return &Trace{
		opts: o, log: log, sel: newSelector(f), queue: newQueue(queueBytes), out: out, pcap: p,
		status: Status{
			Running: true, File: name, SystemID: f.SystemID, Number: masked(f.Number), Unmasked: o.Unmasked,
			Started: now, Until: now.Add(o.Time), Octets: p.size,
		},
	}, nil
}

// Status returns the current status.
func (t *Trace) Status() Status {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.status
}

// PDU implements smpp.Tracer. It queues the selected PDUs without blocking.
func (t *Trace) PDU(s *smpp.Session, sent bool, pdus []byte) {
	if t.over.Load() {
		return
	}
	p := peer{s.ID(), s.SystemID()}
	for len(pdus) >= smpp.HeaderLen {
		n := int(headerOf(pdus).Length)
		if n < smpp.HeaderLen || n > len(pdus) {
			// This cannot happen, because sessions pass only complete PDUs.
			return
		}
		wanted, lost := t.sel.wants(p, sent, pdus[:n])
		if wanted {
			t.queue.put(newRecord(p.id, s.RemoteAddr(), sent), pdus[:n])
		}
		if lost {
			t.queue.lose(1)
		}
		pdus = pdus[n:]
	}
}

// errFull ends a trace whose file has no room for the next PDU.
var errFull = errors.New("the file is full")

// Run writes the queued PDUs until ctx ends or a limit is reached. It returns any write error.
func (t *Trace) Run(ctx context.Context) error {
	timer := time.NewTimer(time.Until(t.Status().Until))
	defer timer.Stop()
	reason, err := t.run(ctx, timer.C)
	t.over.Store(true)
	t.queue.close()
	if err == nil {
		err = t.writeWaiting(nil)
	}
	if errors.Is(err, errFull) {
		reason, err = EndedSize, nil
	}
	s := t.finish(reason)
	if err == nil {
		err = t.pcap.note(s.Until, s.note())
	}
	err = errors.Join(err, t.out.Flush())
	if err != nil {
		s = t.finish(EndedFailed)
	}
	t.end(&s)
	if err != nil {
		return fmt.Errorf("write trace: %w", err)
	}
	return nil
}

// run writes batches of PDUs until the trace ends. After each batch, it sleeps for as long as
// the writing took. Tracing therefore uses at most half of one CPU core. If PDUs arrive too
// fast, the queue fills and drops some.
func (t *Trace) run(ctx context.Context, timeUp <-chan time.Time) (Reason, error) {
	var spare batch
	rest := time.NewTimer(0)
	defer rest.Stop()
	var wake <-chan struct{} // nil while the loop sleeps
	for {
		select {
		case <-ctx.Done():
			return EndedStopped, nil
		case <-timeUp:
			return EndedTime, nil
		case <-rest.C:
			wake = t.queue.wake
		case <-wake:
			began := time.Now()
			if err := t.writeWaiting(&spare); err != nil {
				return "", err
			}
			rest.Reset(time.Since(began))
			wake = nil
		}
	}
}

// yieldEvery is the number of PDUs to write between calls of runtime.Gosched. Writing this many
// PDUs takes about 50 µs.
const yieldEvery = 16

// writeWaiting writes the queued PDUs. The optional argument is the previous batch, whose
// memory is reused.
func (t *Trace) writeWaiting(spare *batch) error {
	if spare == nil {
		spare = new(batch)
	}
	full, dropped := t.queue.take(*spare)
	*spare = full
	octets := full.octets
	var written uint64
	var err error
	for i := range full.records {
		r := &full.records[i]
		if err = t.write(r, octets[:r.octets:r.octets]); err != nil {
			dropped += uint64(len(full.records) - i)
			break
		}
		written++
		octets = octets[r.octets:]
		if i%yieldEvery == yieldEvery-1 {
			// Let the SMPP sessions run. Otherwise they could wait 10 ms until the scheduler
			// preempts this goroutine.
			runtime.Gosched()
		}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.status.PDUs += written
	t.status.Dropped = dropped
	t.status.Octets = t.pcap.size
	return err
}

// write masks one PDU, and then writes it to the file and the log.
func (t *Trace) write(r *record, pdu []byte) error {
	h := headerOf(pdu)
	pdu = mask(pdu, r.sent, t.opts.Unmasked)
	ok, err := t.pcap.write(r, pdu)
	if err == nil && !ok {
		err = errFull
	}
	if err == nil {
		logPDU(t.log, r, h, pdu[smpp.HeaderLen:])
	}
	return err
}

// finish records when and why the trace ended.
func (t *Trace) finish(why Reason) Status {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.status.Reason = why
	t.status.Until = time.Now()
	return t.status
}

// end logs the result and marks the trace as finished.
func (t *Trace) end(s *Status) {
	t.log.Info("trace ended", "file", s.File, "reason", string(s.Reason), "pdus", s.PDUs, "dropped", s.Dropped)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.status.Running = false
	t.status.Octets = t.pcap.size
}

// note returns a summary of the trace, which is written as the last packet of the pcap file.
func (s *Status) note() string {
	masking := "masked"
	if s.Unmasked {
		masking = "not masked"
	}
	return fmt.Sprintf("smppbridge trace of system_id=%q number=%q, %s: %s, %d PDUs, %d more dropped",
		s.SystemID, s.Number, masking, s.Reason, s.PDUs, s.Dropped)
}
