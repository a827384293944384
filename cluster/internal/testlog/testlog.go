// Package testlog keeps the logs of nodes under test, and prints them if the test fails.
package testlog

import (
	"log/slog"
	"strings"
	"sync"
	"testing"
)

// A Log holds the lines of several nodes.
type Log struct {
	mu    sync.Mutex
	lines strings.Builder // guarded by mu
}

// New returns an empty log. Call it before the nodes start, so that a failed stop prints it too.
func New(t testing.TB) *Log {
	l := new(Log)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the nodes' logs:\n%s", l)
		}
	})
	return l
}

// Logger returns a node's logger. It also writes to the test's own logger, which may be nil.
func (l *Log) Logger(node string, own *slog.Logger) *slog.Logger {
	log := slog.New(slog.NewTextHandler(l, nil)).With("on", node)
	if own == nil {
		return log
	}
	return slog.New(slog.NewMultiHandler(log.Handler(), own.Handler()))
}

// Write implements io.Writer.
func (l *Log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lines.Write(p)
}

// String returns all lines so far.
func (l *Log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lines.String()
}
