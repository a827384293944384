//go:build linux

package main

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// stalled is the delay at which the test machine counts as unresponsive. The test then
// tolerates refused submits and disconnects.
//
// A node refuses submits after eight seconds without a leader. An election starts within three
// seconds, and needs two votes of six disk syncs each. At 400 ms per sync, they use up the rest.
const stalled = 400 * time.Millisecond

// A probe detects periods in which the test machine is unresponsive. It measures how late a
// timer fires and how long a disk sync takes. On a shared machine, each can take seconds.
type probe struct {
	mu    sync.Mutex
	worst time.Duration // longest stall since the last probe.reset (guarded by mu)
	since time.Time     // start of the current measurement (guarded by mu)
}

// probeEvery is the interval between measurements.
const probeEvery = 100 * time.Millisecond

// run measures stalls until ctx ends.
func (p *probe) run(ctx context.Context, dir string) error {
	f, err := os.Create(filepath.Join(dir, "probe"))
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	for {
		p.begin()
		if pause(ctx, probeEvery) != nil {
			return nil
		}
		if _, err := f.WriteAt([]byte("probe"), 0); err != nil {
			return err
		}
		if err := f.Sync(); err != nil {
			return err
		}
		p.end()
	}
}

func (p *probe) begin() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.since = time.Now()
}

func (p *probe) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.worst = max(p.worst, time.Since(p.since)-probeEvery)
}

// peek returns the longest stall since the last reset, including a stall in progress.
func (p *probe) peek() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.since.IsZero() {
		return p.worst
	}
	return max(p.worst, time.Since(p.since)-probeEvery)
}

// reset forgets the stalls that have ended.
func (p *probe) reset() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.worst = 0
}
