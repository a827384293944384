package main

import (
	"bytes"
	"io"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

const (
	logQueueLines = 32 << 10
	logQueueBytes = 4 << 20
	logWithin     = 3 * time.Second // maximum time to flush the log at exit
)

// A logQueue passes lines to a writer that may fail or block forever. If the queue is full, it
// drops lines instead of blocking its callers.
type logQueue struct {
	out   io.Writer
	lines chan []byte
	last  chan string   // buffered channel that passes the final line to q.run
	done  chan struct{} // closed when q.run has returned
	bytes atomic.Int64  // total size of the queued lines
	lost  atomic.Int64  // number of lines dropped since the last "log lines lost" warning

	lostTotal atomic.Int64 // number of lines dropped since the start
	broken    atomic.Bool  // true if the last write failed

	// This logger bypasses the queue, and is used to warn about lost lines. It is nil until the
	// log format is known.
	direct atomic.Pointer[slog.Logger]
}

func newLogQueue(out io.Writer) *logQueue {
	q := &logQueue{out: out, lines: make(chan []byte, logQueueLines), last: make(chan string, 1), done: make(chan struct{})}
	go q.run() // runs until q.close is called
	return q
}

// register exports the queue's metrics. They are needed because a broken log cannot report its
// own failure.
func (q *logQueue) register(reg prometheus.Registerer) {
	reg.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "smppbridge_log_lines_lost_total",
		Help: "Log lines that were dropped because standard error was broken or too slow.",
	}, func() float64 { return float64(q.lostTotal.Load()) }))
	reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "smppbridge_log_broken",
		Help: "1 if the last write to standard error failed. Only a restart of the node repairs a broken pipe.",
	}, func() float64 {
		if q.broken.Load() {
			return 1
		}
		return 0
	}))
}

// Write queues one line. It never blocks or fails.
func (q *logQueue) Write(line []byte) (int, error) {
	size := int64(len(line))
	if q.bytes.Add(size) <= logQueueBytes {
		select {
		case q.lines <- bytes.Clone(line):
			return len(line), nil
		default:
		}
	}
	q.bytes.Add(-size)
	q.lost.Add(1)
	q.lostTotal.Add(1)
	return len(line), nil
}

func (q *logQueue) run() {
	defer close(q.done)
	for {
		select {
		case line := <-q.lines:
			q.pass(line)
		case last := <-q.last:
			for range len(q.lines) {
				q.pass(<-q.lines)
			}
			if last != "" {
				_, _ = io.WriteString(q.out, last) // A write error cannot be reported anywhere.
			}
			return
		}
	}
}

// pass writes one line. Once the queue is empty, it also logs how many lines were lost, if any.
func (q *logQueue) pass(line []byte) {
	_, err := q.out.Write(line)
	q.broken.Store(err != nil)
	q.bytes.Add(-int64(len(line)))
	if err != nil {
		q.lost.Add(1)
		q.lostTotal.Add(1)
	} else if log := q.direct.Load(); log != nil && len(q.lines) == 0 && q.lost.Load() > 0 {
		log.Warn("log lines lost", "lines", q.lost.Swap(0))
	}
}

// close writes the queued lines and then the given final line. The final line is written even
// if the queue is full. The method waits at most logWithin.
func (q *logQueue) close(last string) {
	q.last <- last
	select {
	case <-q.done:
	case <-time.After(logWithin):
	}
}
