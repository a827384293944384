package service

import (
	"context"
	"fmt"
	"syscall"
	"time"

	"smppbridge/bridge/state"
)

const (
	progressEvery = 2 * time.Second
	busyCPU       = progressEvery / 20 // minimum CPU time per interval that counts as progress
	extendBy      = time.Minute
	// After maxStart, systemd's start timeout is no longer extended. Without this limit, an
	// endless loop would count as progress forever.
	maxStart = time.Hour
)

// usage is the work that the process has done so far.
type usage struct {
	blocks int64 // number of blocks read from or written to disk
	cpu    time.Duration
}

// ExtendStart extends systemd's start timeout while the process makes progress, until ctx ends.
// bbolt and Raft do not report their progress, so disk I/O or CPU use counts as progress. A
// hung disk or a deadlock stops this activity, and the timeout then expires.
func (n Notifier) ExtendStart(ctx context.Context) {
	onProgress(ctx, processUsage, func() { n.Notify(fmt.Sprint("EXTEND_TIMEOUT_USEC=", extendBy.Microseconds())) })
}

// onProgress calls extend immediately, and again after each interval in which the process made
// progress.
func onProgress(ctx context.Context, measure func() usage, extend func()) {
	ctx, cancel := context.WithTimeout(ctx, maxStart)
	defer cancel()
	extend()
	for last := measure(); state.Sleep(ctx, progressEvery); {
		now := measure()
		if now.blocks > last.blocks || now.cpu-last.cpu >= busyCPU {
			extend()
		}
		last = now
	}
}

func processUsage() usage {
	var r syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &r) // fails only for invalid arguments
	return usage{blocks: int64(r.Inblock + r.Oublock), cpu: time.Duration(r.Utime.Nano() + r.Stime.Nano())}
}
