package smpptrace

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"smppbridge/smpp"
)

// Errors of Recorder.
var (
	// ErrBusy is returned by Start while a trace is running. Open returns it for the file of
	// the running trace.
	ErrBusy = errors.New("a trace is running")
	// ErrInvalid is returned by Start for an invalid filter, time or size.
	ErrInvalid = errors.New("cannot be traced")
	// ErrClosed is returned by Start when the recorder is about to stop.
	ErrClosed = errors.New("the recorder has stopped")
)

// A Server passes the PDUs of its sessions to a tracer. *smpp.Server implements it.
type Server interface {
	// SetTracer passes all further PDUs to t. If t is nil, tracing stops.
	SetTracer(t smpp.Tracer)
}

// A Recorder starts and stops traces and manages their files. It runs only one trace at a time.
type Recorder struct {
	server Server
	folder folder
	log    *slog.Logger
	now    func() time.Time // clock for the names and ages of files

	mu       sync.Mutex
	closed   bool               // guarded by mu
	last     *Trace             // guarded by mu; the running or most recent trace
	cancel   context.CancelFunc // guarded by mu; stops the trace in Recorder.last
	finished chan struct{}      // guarded by mu; closed when that trace's file is complete
}

// NewRecorder returns a Recorder for the sessions of a server. The trace files are stored in
// dir.
func NewRecorder(server Server, dir string, log *slog.Logger) *Recorder {
	done := make(chan struct{})
	close(done)
	return &Recorder{server: server, folder: folder{dir}, log: log, now: time.Now, cancel: func() {}, finished: done}
}

// sweepEvery is the interval at which expired files are removed.
const sweepEvery = time.Hour

// Run periodically removes old files. When ctx ends, it stops any running trace and returns.
func (r *Recorder) Run(ctx context.Context) error {
	sweep := time.NewTicker(sweepEvery)
	defer sweep.Stop()
	for ctx.Err() == nil {
		if err := r.folder.prune(r.now(), maxFiles); err != nil {
			r.log.WarnContext(ctx, "cannot remove old traces", "err", err)
		}
		select {
		case <-ctx.Done():
		case <-sweep.C:
		}
	}
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	r.Stop()
	return nil
}

// Start starts a trace and returns its status. If another trace is running, Start returns that
// trace's status and ErrBusy.
func (r *Recorder) Start(f Filter, o Options) (Status, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.closed:
		return Status{}, ErrClosed
	case r.runsLocked():
		return r.last.Status(), ErrBusy
	}
	if _, err := o.withDefaults(); errors.Join(f.Check(), err) != nil {
		return Status{}, fmt.Errorf("%w: %w", ErrInvalid, errors.Join(f.Check(), err))
	}
	label := f.SystemID
	if label == "" {
		label = "number"
	}
	file, err := r.folder.create(label, r.now())
	if err != nil {
		return Status{}, fmt.Errorf("make a file for the trace: %w", err)
	}
	info, err := file.Stat()
	if err != nil {
		file.Close()
		return Status{}, fmt.Errorf("make a file for the trace: %w", err)
	}
	t, err := New(f, o, file, info.Name(), r.log)
	if err != nil {
		file.Close()
		return Status{}, fmt.Errorf("start trace: %w", err)
	}
	r.startLocked(t, file)
	return t.Status(), nil
}

func (r *Recorder) startLocked(t *Trace, file *os.File) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	r.last, r.cancel, r.finished = t, cancel, done
	s := t.Status()
	level := slog.LevelInfo
	if s.Unmasked {
		level = slog.LevelWarn // Texts and phone numbers will be written to disk.
	}
	r.log.Log(ctx, level, "trace started", "file", s.File, "system_id", s.SystemID, "number", s.Number,
		"unmasked", s.Unmasked, "until", s.Until)
	r.server.SetTracer(t)
	go func() { // exits when ctx ends or the trace reaches its time or size limit
		defer close(done)
		defer cancel()
		err := t.Run(ctx)
		r.server.SetTracer(nil)
		if err = errors.Join(err, file.Close()); err != nil {
			r.log.Error("trace failed", "file", s.File, "err", err)
		}
	}()
}

// runsLocked reports whether a trace is running.
func (r *Recorder) runsLocked() bool {
	select {
	case <-r.finished:
		return false
	default:
		return true
	}
}

// Stop ends the running trace, if any, and waits until its file is complete.
func (r *Recorder) Stop() {
	r.mu.Lock()
	cancel, done := r.cancel, r.finished
	r.mu.Unlock()
	cancel()
	<-done
}

// StopFile stops the trace that is writing the named file. It reports whether there was such a
// trace.
func (r *Recorder) StopFile(name string) bool {
	r.mu.Lock()
	ours := r.runsLocked() && r.last.Status().File == name
	cancel, done := r.cancel, r.finished
	r.mu.Unlock()
	if ours {
		cancel()
		<-done
	}
	return ours
}

// Status returns the status of the running or most recent trace. It returns false if no trace
// has been started.
func (r *Recorder) Status() (s Status, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.last == nil {
		return Status{}, false
	}
	s = r.last.Status()
	s.Running = r.runsLocked() // A trace counts as running until its file is closed.
	return s, true
}

// Open opens the file of a finished trace. An empty name means the most recent trace.
func (r *Recorder) Open(name string) (*os.File, error) {
	s, ok := r.Status()
	switch {
	case name == "" && !ok:
		return nil, ErrNoFile
	case name == "":
		name = s.File
	}
	if s.Running && s.File == name {
		return nil, ErrBusy
	}
	return r.folder.open(name)
}
