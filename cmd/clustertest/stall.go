//go:build linux

package main

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// If the machine stalls for this long, the test allows refusals and disconnects. An election
// needs about six disk syncs in a row, so it can then take more than two seconds. A node
// refuses a submit after two seconds without a leader.
const stalled = 400 * time.Millisecond

// A probe detects machine stalls. It measures timer delays and sync times on the disk that
// holds the nodes' images. On a shared machine, both can reach seconds.
type probe struct {
	mu    sync.Mutex
	worst time.Duration // guarded by mu; longest stall since the last call of probe.take
	since time.Time     // guarded by mu; start of the current measurement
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

// take returns the longest stall since the last call, including a stall in progress.
func (p *probe) take() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	worst := p.worst
	if !p.since.IsZero() {
		worst = max(worst, time.Since(p.since)-probeEvery)
	}
	p.worst = 0
	return worst
}
